package nodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers/agent/server"
	"github.com/capsize-dev/capsize/targets/internal/injector"
	"github.com/capsize-dev/capsize/targets/internal/survey"
)

// surveyTimeout is how long a survey of all nodes may take.
const surveyTimeout = 10 * time.Second

// surveys holds what is known about the files of a node. See package survey.
type surveys struct {
	mu      sync.Mutex
	started time.Time        // when the server that was surveyed first had started
	last    survey.Timestamp // of the latest survey; 0 if there was none
	found   *survey.Node     // nil before the second survey
}

// surveyAtStart takes the first survey, once the cluster is ready.
func (d *deployment) surveyAtStart(ctx context.Context) error {
	d.surveyAll(ctx, func(s *surveys, result survey.Result, now State) { s.started = now.Started })
	return nil
}

// SurveyBeforeFaults notes which files the servers have written so far in order to serve requests. The harness calls it before the
// first fault.
func (d *deployment) SurveyBeforeFaults(ctx context.Context) {
	d.surveyAll(ctx, func(s *surveys, result survey.Result, now State) {
		if s.last != 0 && now.Started.Equal(s.started) {
			s.found = &survey.Node{Load: result}
		}
	})
}

// SurveyAfterFaults reports the servers that keep their state where disk faults do not act, as harness.StateOutsideDisk events. The
// harness calls it at the end of the run.
func (d *deployment) SurveyAfterFaults(ctx context.Context) {
	d.surveyAll(ctx, func(s *surveys, result survey.Result, now State) {
		if s.found != nil {
			s.found.End = result
			s.found.Restarted = !now.Started.Equal(s.started)
		}
	})
	for _, c := range d.roles {
		c.reportStateOutside()
	}
}

// surveyAll surveys each node whose server is running, if the run has disk faults, and calls record with the result.
func (d *deployment) surveyAll(ctx context.Context, record func(*surveys, survey.Result, State)) {
	host, ok := d.host.(injector.Files)
	if !ok || !d.env.HasDiskFaults() {
		return
	}
	take := func(ctx context.Context, n *Node) {
		if err := n.survey(ctx, host, record); err != nil && !n.hasExited(ctx) {
			n.note("cannot tell whether %s keeps its files where disk faults act: %v", n.name, cmp.Or(ctx.Err(), err))
		}
	}

	// A survey must not change a simulated history, which goroutines and timers would do.
	if _, isSimulated := d.host.(injector.Simulator); isSimulated {
		for _, n := range d.allNodes {
			take(ctx, n)
		}
		return
	}

	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	_ = inParallel(d.allNodes, func(n *Node) error {
		take(ctx, n)
		return nil
	})
}

func (n *Node) survey(ctx context.Context, host injector.Files, record func(*surveys, survey.Result, State)) error {
	processes := n.made()
	if len(processes) == 0 {
		return nil
	}
	now, err := n.cluster.host.State(ctx, processes[0].id)
	if err != nil || !now.Running {
		return err
	}

	s := &n.surveys
	s.mu.Lock()
	defer s.mu.Unlock()
	request := survey.Request{Disk: n.cluster.spec.Data, Since: s.last}
	if s.found != nil {
		request.Follow = s.found.Load.Paths()
	}
	result, err := host.SurveyFiles(ctx, n.name, processes[0].id, request)
	if err != nil {
		return err
	}

	record(s, result, now)
	s.last = result.Now
	return nil
}

// surveyed returns what the surveys of the node have found so far.
func (n *Node) surveyed() survey.Node {
	n.surveys.mu.Lock()
	defer n.surveys.mu.Unlock()
	if n.surveys.found == nil {
		return survey.Node{}
	}
	return *n.surveys.found
}

func (c *Cluster) reportStateOutside() {
	found := make([]survey.Node, len(c.nodes))
	for i, n := range c.nodes {
		found[i] = n.surveyed()
	}

	for i, paths := range survey.StateOutside(found) {
		for _, inMemory := range []bool{false, true} {
			isElsewhere := func(path string) bool { return strings.HasPrefix(path, server.SharedMemory+"/") != inMemory }
			if files := slices.DeleteFunc(slices.Clone(paths), isElsewhere); len(files) > 0 {
				n := c.nodes[i]
				c.env.Event(harness.Event{Kind: harness.StateOutsideDisk, Node: n.name, Text: n.describeOutside(files), InMemory: inMemory})
			}
		}
	}
}

// describeOutside says which files of the node are outside its disk, and what to change.
func (n *Node) describeOutside(paths []string) string {
	files := harness.Listed(paths, 3)
	switch spec := n.cluster.spec; {
	case spec.Data == "":
		return printable(fmt.Sprintf("%s writes %s, but the target has no data directory; set one that contains its files", n.name, files))
	case spec.DataPlaceholder != "":
		return printable(fmt.Sprintf("%s writes %s, outside %s; configure the server to keep its files in %[3]s", n.name, files, spec.DataPlaceholder))
	default:
		return printable(fmt.Sprintf("%s writes %s, outside %s; keep its files there, or change the target's data directory", n.name, files, spec.Data))
	}
}

// explainNoFile returns what to add to the error of a fault that has found no file on the node's disk, or "".
func (n *Node) explainNoFile() string {
	if paths := n.surveyed().Load.Paths(); len(paths) > 0 {
		return ": " + n.describeOutside(paths)
	}
	return ""
}

// emptySharedMemory removes what only survives as long as the node's machine runs.
func (n *Node) emptySharedMemory(ctx context.Context) error {
	host, ok := n.cluster.host.(injector.Files)
	if !ok {
		return nil
	}
	if err := host.EmptySharedMemory(ctx, n.name); err != nil {
		return fmt.Errorf("cannot empty %s on %s: %w", server.SharedMemory, n.name, err)
	}
	return nil
}

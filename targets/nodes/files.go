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
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/node/survey"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// surveyTimeout is how long a survey of all nodes, or a trial, may take. A busy container engine needs seconds to start a helper.
const surveyTimeout = time.Minute

// surveys holds what is known about the files of a node. See package survey.
type surveys struct {
	node *Node

	mu      sync.Mutex
	started time.Time        // when the server that was surveyed first had started
	last    survey.Timestamp // of the latest survey; 0 if there was none
	found   *survey.Node     // nil before the second survey
	failure error            // of the first survey that failed although the server was running
}

// surveyRecorder stores the result of a survey. It is called with the lock held, and with the state of the server.
type surveyRecorder func(*surveys, survey.Result, State)

// surveyAtStart takes the first survey, once the cluster is ready.
func (d *deployment) surveyAtStart(ctx context.Context) error {
	d.surveyAll(ctx, func(s *surveys, _ survey.Result, now State) { s.started = now.Started })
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
// harness calls it last, because it may restart a node of each role, after which it calls readAgain and reports no more crashes.
func (d *deployment) SurveyAfterFaults(ctx context.Context, readAgain func(context.Context)) {
	d.surveyAll(ctx, func(s *surveys, result survey.Result, now State) {
		if s.found != nil {
			s.found.End = result
			s.found.Restarted = !now.Started.Equal(s.started)
		}
	})
	for _, c := range d.roles {
		c.reportStateOutside(ctx, readAgain)
	}
}

// needsSurveys reports whether a fault could miss the state. Any cluster can be wiped, which erases all files but the shared ones.
func (d *deployment) needsSurveys() bool {
	return d.env.HasDiskFaults() || len(d.shared.sharers) > 0 && d.roles[0].servesClients
}

// surveyAll surveys each node whose server is running.
func (d *deployment) surveyAll(ctx context.Context, record surveyRecorder) {
	if _, ok := d.host.(injector.Files); !ok || !d.needsSurveys() {
		return
	}

	// A survey must not change a simulated history, which goroutines and timers would do.
	if _, isSimulated := d.host.(injector.Simulator); isSimulated {
		for _, n := range d.allNodes {
			n.surveys.take(ctx, n.surveys.result().Load.Paths(), record)
		}
		return
	}

	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	_ = inParallel(d.allNodes, func(n *Node) error {
		n.surveys.take(ctx, n.surveys.result().Load.Paths(), record)
		return nil
	})
}

// take calls record if the node's server is running and its files can be surveyed. The result includes the files to follow.
func (s *surveys) take(ctx context.Context, follow []string, record surveyRecorder) {
	n := s.node
	processes := n.made()
	if len(processes) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()

	var result survey.Result
	now, err := n.cluster.host.State(ctx, processes[0].id)
	if err == nil && now.Running {
		request := survey.Request{Disk: n.cluster.spec.Data, Since: s.last, Follow: follow}
		for _, m := range n.sharedMounts() {
			request.Shared = append(request.Shared, survey.SharedMount{Path: m.Target, IsLast: n.isLastToShare(m.Store)})
		}
		result, err = n.cluster.host.(injector.Files).SurveyFiles(ctx, n.name, processes[0].id, request)
	}

	switch {
	case err == nil && now.Running:
		record(s, result, now)
		s.last = result.Now
	case err != nil && !n.hasExited(ctx):
		s.failure = cmp.Or(s.failure, ctx.Err(), err)
	}
}

// result returns what the surveys of the node have found so far.
func (s *surveys) result() survey.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.found == nil {
		return survey.Node{}
	}
	return *s.found
}

// unsurveyed returns a node whose survey has failed, and the cause, unless another node can stand for it.
func (c *Cluster) unsurveyed() (failed *Node, cause error) {
	for _, n := range c.nodes {
		n.surveys.mu.Lock()
		failure := n.surveys.failure
		hasResult := n.surveys.found != nil
		n.surveys.mu.Unlock()

		switch {
		case failure == nil && hasResult:
			return nil, nil
		case failure != nil && failed == nil:
			failed = n
			cause = failure
		}
	}
	return failed, cause
}

func (c *Cluster) reportStateOutside(ctx context.Context, readAgain func(context.Context)) {
	if n, cause := c.unsurveyed(); n != nil {
		text := fmt.Sprintf("the files of %s could not be listed: %v", n.name, cause)
		c.env.Event(harness.Event{Kind: harness.StateOutsideDisk, Node: n.name, Text: printable(text)})
		return
	}

	var found []survey.Node
	for _, n := range c.nodes {
		found = append(found, n.surveys.result())
	}
	suspects := survey.SuspectsOf(found)
	if len(suspects.Paths) == 0 {
		return
	}
	n := c.nodes[suspects.Node]
	var trial survey.Result
	if suspects.NeedTrial() {
		trial = n.surveys.tryRestart(ctx, suspects.Paths, readAgain)
	}
	state := suspects.State(trial)
	shared := slices.DeleteFunc(slices.Clone(state), func(path string) bool { return !suspects.IsShared(path) })
	state = slices.DeleteFunc(state, suspects.IsShared)

	for _, inMemory := range []bool{false, true} {
		isElsewhere := func(path string) bool { return strings.HasPrefix(path, server.SharedMemory+"/") != inMemory }
		if files := slices.DeleteFunc(slices.Clone(state), isElsewhere); len(files) > 0 {
			c.env.Event(harness.Event{Kind: harness.StateOutsideDisk, Node: n.name, Text: n.surveys.describeOutside(files), InMemory: inMemory})
		}
	}
	if len(shared) > 0 {
		sharers := strings.Join(c.shared.sharers, ",")
		c.env.Event(harness.Event{Kind: harness.StateOutsideDisk, Node: n.name, Text: n.surveys.describeOutside(shared), SharedBy: sharers})
	}
}

// tryRestart restarts the node, has the data read again, and returns a survey of some files. It returns the zero value if the node
// does not become ready.
func (s *surveys) tryRestart(ctx context.Context, paths []string, readAgain func(context.Context)) (after survey.Result) {
	n := s.node
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()

	// The plan has no such restart, so a crash that it causes is no finding.
	n.cluster.unwatch()
	n.cluster.watching.Wait()

	if n.Kill(ctx) != nil || n.Restart(ctx) != nil || n.Until(ctx, n.cluster.checkReady) != nil {
		return after
	}
	readAgain(ctx)
	s.take(ctx, paths, func(_ *surveys, result survey.Result, _ State) { after = result })
	return after
}

// describeOutside says which files of the node are outside its disk, and what to change.
func (s *surveys) describeOutside(paths []string) string {
	n := s.node
	files := prose.Listed(paths, 3)
	switch spec := n.cluster.spec; {
	case s.result().IsShared(paths[0]):
		return printable(fmt.Sprintf("the servers write %s, %s", files, n.explainShared(paths[0])))
	case spec.Project != nil:
		return printable(fmt.Sprintf(`%s writes %s, outside its own volumes; mount a volume there, or name the directory in "data"`, n.name, files))
	case spec.Image != "" && spec.Image != Sandbox && spec.DataPlaceholder != "":
		return printable(fmt.Sprintf(`%s writes %s, outside %s; keep its files there, or name their directory in "data"`, n.name, files, spec.DataPlaceholder))
	case spec.Data == "":
		return printable(fmt.Sprintf("%s writes %s, but the target has no data directory; set one that contains its files", n.name, files))
	case spec.DataPlaceholder != "":
		return printable(fmt.Sprintf("%s writes %s, outside %s; configure the server to keep its files in %[3]s", n.name, files, spec.DataPlaceholder))
	default:
		return printable(fmt.Sprintf("%s writes %s, outside %s; keep its files there, or change the target's data directory", n.name, files, spec.Data))
	}
}

// explainNoFile returns what to add to the error of a fault that has found no file on the node's disk, or "".
func (s *surveys) explainNoFile() string {
	var paths []string
	for _, f := range s.result().Load.Files {
		if f.HasData {
			paths = append(paths, f.Path)
		}
	}
	if len(paths) == 0 {
		return ""
	}
	return ": " + s.describeOutside(paths)
}

// emptySharedMemory removes what only survives as long as the node's machine runs.
func (s *storage) emptySharedMemory(ctx context.Context) error {
	n := s.node
	host, ok := n.cluster.host.(injector.Files)
	if !ok {
		return nil
	}
	if err := host.EmptySharedMemory(ctx, n.name); err != nil {
		return fmt.Errorf("cannot empty %s on %s: %w", server.SharedMemory, n.name, err)
	}
	return nil
}

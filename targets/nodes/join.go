package nodes

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// startInTurn starts the nodes of a cluster that forms by joining: each one when Spec.Admit has succeeded for the one before.
func (c *Cluster) startInTurn(ctx context.Context) error {
	ctx, cancel := withStartLimit(ctx)
	defer cancel()

	for i, n := range c.Members() {
		c.env.Progress(fmt.Sprintf("starting %s (%d of %d)", n.name, i+1, len(c.nodes)))
		if err := n.Restart(ctx); err != nil {
			return err
		}

		// The node may be waiting for an earlier one that has exited.
		var exited error
		err := n.Until(ctx, func(ctx context.Context, n *Node) error {
			for _, earlier := range c.Members()[:i] {
				if exited = earlier.checkCrashed(ctx); exited != nil {
					return nil
				}
			}
			return c.spec.Admit(ctx, n)
		})
		if err != nil {
			return err
		}
		if exited != nil {
			return exited
		}
	}
	return nil
}

// A restarted joiner that cannot join is started again after rejoinInterval. Its exit counts as a crash when it has failed
// maxRejoins times more although it could reach the founder, which by then has had the time to start and to elect a leader.
const (
	rejoinInterval = 500 * time.Millisecond
	maxRejoins     = 10
)

// supervisor tracks the restarts of a node whose server exits if it cannot join the cluster. A run of that server is identified by its
// State.Started.
type supervisor struct {
	node *Node

	mu       sync.Mutex
	active   bool      // a fault has ended the server at least once
	retried  time.Time // the last run that the supervisor started itself
	failures int       // of consecutive runs that could reach the founder
	crashed  time.Time // the last run whose exit was reported
	noted    bool      // the report says that the node was started again
}

// applies reports whether the node's server is started again if it exits because it cannot join. The supervisor's lock must be held.
func (s *supervisor) applies() bool { return s.active || s.node.cluster.spec.GaveUpJoining != nil }

// willRetry reports whether a run that has ended may still be followed by another.
func (s *supervisor) willRetry(run time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.applies() && !s.crashed.Equal(run)
}

// reportExit reports the end of one of the node's processes.
//
// A joiner gets the arguments for joining at every start, because some servers need them to be part of a cluster at all. Many exit if
// their request fails, which is no bug while a fault keeps the founder away. Such a joiner is started again, as a service manager
// would do. So is a server that [Spec].GaveUpJoining recognizes.
func (s *supervisor) reportExit(ctx context.Context, e Exit, end harness.Event) {
	c := s.node.cluster
	processes := s.node.made()
	if !s.isJoiner() && c.spec.GaveUpJoining == nil || len(processes) == 0 || e.Process != processes[0].name {
		c.env.Event(end)
		return
	}

	s.mu.Lock()
	s.active = s.active || end.Kind == harness.NodeStopped
	supervised := s.applies()
	s.mu.Unlock()
	if !supervised || end.Kind == harness.NodeStopped {
		c.env.Event(end)
		return
	}

	state, _ := c.host.State(ctx, e.ID) // it fails only if the cluster is lost
	if end.Kind != harness.NodeCrashed || !c.couldNotJoin(ctx, e.ID, state.Started, end.Log) {
		s.giveUp(state.Started, end)
		return
	}
	c.watching.Go(func() { s.rejoin(ctx, state.Started, end) })
}

// isJoiner reports whether the node gets arguments for joining the founder at every start.
func (s *supervisor) isJoiner() bool {
	return s.node.cluster.spec.Admit != nil && s.node != s.node.cluster.nodes[0]
}

// couldNotJoin reports whether a run of a server has ended because it could not join the cluster.
func (c *Cluster) couldNotJoin(ctx context.Context, id string, run time.Time, excerpt string) bool {
	if c.spec.GaveUpJoining == nil {
		return c.blamesJoin(excerpt)
	}
	const lines = 100 // a server logs its shutdown after the cause
	ctx, cancel := context.WithTimeout(ctx, inspectLimit)
	defer cancel()
	var log strings.Builder
	err := c.copyLog(ctx, &log, id, run, lines)
	return err == nil && !isFailure(excerpt) && c.spec.GaveUpJoining(log.String())
}

// blamesJoin reports whether a log, which has no panic or other failure, ends with a line about joining or about the founder.
func (c *Cluster) blamesJoin(log string) bool {
	const lines = 3
	founder := c.nodes[0]
	words := regexp.MustCompile(`(?i)join|\b(` + regexp.QuoteMeta(founder.name) + `|` + regexp.QuoteMeta(founder.IP().String()) + `)\b`)
	return !isFailure(log) && words.MatchString(nodelog.LastLines(log, lines))
}

// isFailure reports whether the excerpt of a log has the full form of a panic, a failed assertion or a sanitizer's report.
func isFailure(excerpt string) bool { return nodelog.KindOf(excerpt) != nodelog.NoFailure }

// rejoin starts a joiner again after a run that could not join, unless that has happened too often.
func (s *supervisor) rejoin(ctx context.Context, run time.Time, end harness.Event) {
	n := s.node
	reachable := s.reachesFounder(ctx)

	s.mu.Lock()
	if !reachable || !s.retried.Equal(run) {
		s.failures = 0
	}
	s.failures++
	exhausted := s.failures > maxRejoins
	noted := s.noted
	s.noted = true
	s.mu.Unlock()

	if exhausted {
		s.giveUp(run, end)
		return
	}
	if !noted {
		what := "rejoin the cluster"
		if s.isJoiner() {
			what = "join " + n.cluster.nodes[0].name + " after a restart"
		}
		n.note("%s exited because it could not %s; capsize starts it again until it can", n.name, what)
	}
	if !harness.Wait(ctx, rejoinInterval) {
		return
	}

	n.acting.Lock()
	defer n.acting.Unlock()
	if n.down.Load() || n.wasEnded(n.made()[0].name) {
		return // a fault has taken over, and will restart the node
	}
	if err := n.start(ctx); err != nil {
		if ctx.Err() == nil {
			s.giveUp(run, end)
		}
		return
	}
	state, _ := n.cluster.host.State(ctx, n.made()[0].id)
	s.mu.Lock()
	s.retried = state.Started
	s.mu.Unlock()
}

// giveUp reports the exit of a restarted joiner, with a note if the plan may have caused it.
func (s *supervisor) giveUp(run time.Time, end harness.Event) {
	n := s.node
	s.mu.Lock()
	s.crashed = run
	s.mu.Unlock()

	n.cluster.env.Event(end)
	if s.isJoiner() && end.Kind == harness.NodeCrashed && !isFailure(end.Log) {
		n.note("%s was restarted with its arguments for joining; if it exited because it is already a member, "+
			"or because %s no longer leads, the cause is the plan and not a bug", n.name, n.cluster.nodes[0].name)
	}
}

// reachesFounder reports whether the founder runs and no partition separates it from the node.
func (s *supervisor) reachesFounder(ctx context.Context) bool {
	n := s.node
	founder := n.cluster.nodes[0]
	if now, err := founder.ProcessState(ctx); err != nil || now.State != harness.Running {
		return false
	}

	there := harness.Link{From: n.name, To: founder.name}
	back := harness.Link{From: founder.name, To: n.name}
	if w, hasAgents := n.cluster.linkFaults.(*network); hasAgents { // a probe of theirs would disturb the evidence of a fault
		return !w.isBlocked(there) && !w.isBlocked(back)
	}
	open, err := n.cluster.Probe(ctx)
	return err == nil && open[there] && open[back]
}

func (w *network) isBlocked(l harness.Link) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.state.cuts[l] > 0 || w.state.refusals[l] > 0
}

// IsFounder reports whether the node starts a new cluster whenever its disk is empty, and has other nodes that join it. The fault wipe
// therefore erases its disk only together with theirs. If a server keeps its membership in memory, killing the founder starts a second
// cluster too, so its plan must aim kills at the other nodes.
func (n *Node) IsFounder() bool {
	c := n.cluster
	return c.spec.Admit != nil && n == c.nodes[0] && len(c.nodes) > 1
}

// Workload returns the workload of the run, or the zero value.
func (c *Cluster) Workload() harness.Workload { return c.env.Workload }

// ReportOmitted records that a step of the test could not be done, which keeps the run from being valid. The text says which, and why.
func (c *Cluster) ReportOmitted(text string) {
	c.env.Event(harness.Event{Kind: harness.StepOmitted, Text: printable(text)})
}

// ReportRepair records that Spec.Current has made the replicas agree, instead of finding that they did. The text says how. differedFor is
// how long they had been seen to differ, or 0 if they were not compared.
func (c *Cluster) ReportRepair(text string, differedFor time.Duration) {
	c.env.Event(harness.Event{Kind: harness.ReplicasRepaired, Text: text, For: differedFor})
}

// ReportSyncedWrites records that every member has a setting with which its vendor promises to sync each write before acknowledging it.
// The promises then exclude neither a power loss nor a kill.
func (c *Cluster) ReportSyncedWrites(setting string) {
	setting = printable(setting)
	c.env.Event(harness.Event{Kind: harness.WritesSynced, Text: setting})
	if c.Project() != nil {
		c.env.Event(harness.Event{Kind: harness.Noticed, Text: "with " + setting + ", the promises also cover a power loss"})
	}
}

// Note adds a remark about the node to the run's report.
func (n *Node) Note(text string) {
	n.cluster.env.Event(harness.Event{Kind: harness.Noticed, Node: n.name, Text: text})
}

func (n *Node) note(format string, args ...any) { n.Note(fmt.Sprintf(format, args...)) }

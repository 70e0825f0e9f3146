package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file meets the prerequisite of a restart. No single moment suits all bugs. A node that stays stuck, or that appends to a torn
// record, must keep running after the heal. A node that acknowledges what it cannot store must not, because its next snapshot would repair
// the files, and later writes would replace the lost ones.

// latestWrites knows whether each node acknowledged the latest write that it completed. It is safe for concurrent use.
type latestWrites struct {
	accesses history.Accesses

	mu           sync.Mutex
	acknowledged []acknowledgement // not a map, whose creation would change the history of every simulated seed
}

type acknowledgement struct {
	node string
	at   time.Time
}

func (w *latestWrites) add(completion history.Op, input any) {
	p := history.Pair{F: completion.F, Input: input, Declared: w.accesses[completion.F]}
	if !p.Stores() || completion.ConditionFailed || completion.Abandoned {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acknowledged = slices.DeleteFunc(w.acknowledged, func(a acknowledgement) bool { return a.node == completion.Node })
	if completion.Type == history.OK {
		w.acknowledged = append(w.acknowledged, acknowledgement{completion.Node, time.Now()})
	}
}

func (w *latestWrites) wasAcknowledgedAfter(node string, start time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.acknowledged, func(a acknowledgement) bool { return a.node == node && a.at.After(start) })
}

// healWithRestart returns a heal that also restarts the fault's nodes if one of them still acknowledges writes during the fault. A
// node causes that only once, so that later strikes test whether it recovers by itself.
func (l *lanes) healWithRestart(id int, injection Injection) func(context.Context) error {
	return func(ctx context.Context) error {
		start := l.origin.Add(l.snapshot()[id].Start)
		isSuspect := func(node string) bool {
			return l.writes.wasAcknowledgedAfter(node, start) && !slices.Contains(l.restartedByHeal, node)
		}
		if !slices.ContainsFunc(injection.Nodes, isSuspect) {
			return injection.Heal(ctx)
		}

		killed, killErr := killRunning(ctx, l.cluster, injection.Nodes)
		healErr := injection.Heal(ctx)
		restartErr := killed.restart(ctx)
		if len(killed) > 0 {
			l.restartedByHeal = append(l.restartedByHeal, killed.names()...)
			l.update(id, func(entry *history.Strike) { entry.Detail += "; the heal restarted " + prose.And(killed.names()) })
		}
		return errors.Join(killErr, healErr, restartErr)
	}
}

// restartAfterFaults restarts the nodes of the strikes that need it, and lets the cluster recover each time. Only nodes that a strike hit
// together are restarted together, because the system need not survive more. It leaves a cluster alone that has not recovered,
// because a restart could hide that.
func (r *run) restartAfterFaults(ctx context.Context, loaded *load) error {
	waiting := slices.DeleteFunc(r.lanes.snapshot(), func(s history.Strike) bool { return !s.Prerequisites.Restart || !s.TookEffect })
	for len(waiting) > 0 && r.isServing && r.info.Recovered && ctx.Err() == nil && r.lost.Err() == nil {
		nodes := slices.MaxFunc(waiting, func(a, b history.Strike) int { return len(a.Nodes) - len(b.Nodes) }).Nodes

		r.watcher.phase(PhaseHeal, "restarting "+prose.And(nodes), 0)
		at := time.Since(r.info.Origin)
		killed, err := r.restartNodes(ctx, nodes)
		if err != nil {
			return err
		}

		isCovered := func(s history.Strike) bool { return len(nodesAmong(s, nodes)) == len(s.Nodes) }
		for _, s := range waiting {
			if restarted := nodesAmong(s, killed.names()); isCovered(s) && len(restarted) > 0 {
				r.lanes.recordRestart(s.ID, restarted, at)
			}
		}
		waiting = slices.DeleteFunc(waiting, isCovered)
		if len(killed) == 0 {
			continue
		}

		r.beginRecovery(time.Now())
		r.settle(ctx)
		if err := r.testRecovery(ctx, loaded); err != nil {
			return err
		}
	}
	return nil
}

// nodesAmong returns the nodes of a strike that have one of the names.
func nodesAmong(s history.Strike, names []string) []string {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(node string) bool { return !slices.Contains(names, node) })
}

func (r *run) restartNodes(ctx context.Context, nodes []string) (killedNodes, error) {
	ctx, cancel := context.WithTimeout(ctx, healLimit)
	defer cancel()
	return contain.Call(ctx, faultGrace, func(ctx context.Context) (killedNodes, error) {
		killed, err := killRunning(ctx, r.cluster, nodes)
		return killed, errors.Join(err, killed.restart(ctx))
	})
}

// recordRestart is the only change to a strike after [lanes.close].
func (l *lanes) recordRestart(id int, nodes []string, at time.Duration) {
	l.mu.Lock()
	s := &l.strikes[id]
	s.Restarted = at
	s.Evidence += fmt.Sprintf(" The restart of %s at %s tested what was on disk.", prose.And(nodes), prose.At(at))
	changed := *s
	l.mu.Unlock()
	l.write(changed)
}

type killableNode interface {
	Node
	Killer
}

type killedNodes []killableNode

// killRunning kills the named nodes. It leaves a node alone that is paused or down, because another fault may be responsible for it.
func killRunning(ctx context.Context, cluster Cluster, names []string) (killedNodes, error) {
	var killed killedNodes
	for _, n := range cluster.Nodes() {
		if killable, ok := n.(killableNode); ok && slices.Contains(names, n.Name()) && stateOf(ctx, n) == Running {
			killed = append(killed, killable)
		}
	}
	return killed, AtOnce(len(killed), func(i int) error { return wrap("kill "+killed[i].Name(), killed[i].Kill(ctx)) })
}

func (k killedNodes) restart(ctx context.Context) error {
	return AtOnce(len(k), func(i int) error { return wrap("restart "+k[i].Name(), k[i].Restart(ctx)) })
}

func (k killedNodes) names() []string {
	names := make([]string, len(k))
	for i, n := range k {
		names[i] = n.Name()
	}
	return names
}

package raft

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/virtual"
)

// Cluster is a running service whose nodes are processes.
type Cluster struct {
	*local.Cluster
	watchers
	record func(harness.Event)
}

// Recovered waits until every node follows one leader and has applied all that is in its log.
func (c *Cluster) Recovered(ctx context.Context) error { return c.awaitSettled(ctx, c.record) }

// Stop ends the nodes.
func (c *Cluster) Stop(ctx context.Context) error {
	c.watchers.close()
	return c.Cluster.Stop(ctx)
}

// simulated is a running service whose nodes are simulated.
type simulated struct {
	*virtual.Cluster
	watchers
	record    func(harness.Event)
	joined    sync.Map // how often each node has joined again, by name
	including sync.WaitGroup
	life      context.Context // ends with the cluster
	end       context.CancelFunc

	hasLearners bool // see joinsSetting
}

// Stop ends the nodes.
func (c *simulated) Stop(ctx context.Context) error {
	c.end()
	c.including.Wait()
	c.watchers.close()
	return c.Cluster.Stop(ctx)
}

// Recovered waits until every node follows one leader and has applied all that is in its log.
func (c *simulated) Recovered(ctx context.Context) error { return c.awaitSettled(ctx, c.record) }

// Leaders returns the node that was elected last. It takes no time, so a fault can hit a leader as soon as there is one.
func (c *simulated) Leaders(context.Context) ([]string, error) {
	if leader := c.Leader(); leader != "" {
		return []string{leader}, nil
	}
	return nil, nil
}

func prototype(runtime string) harness.Prototype {
	if runtime == harness.VirtualRuntime {
		return harness.Prototype{Cluster: (*simulated)(nil), Node: (*virtual.Node)(nil)}
	}
	return harness.Prototype{Cluster: (*Cluster)(nil), Node: (*local.Node)(nil)}
}

// watchers are clients of all nodes, which only ask for their status. Unlike a runtime they know Raft, so they can name
// the leader and tell when every node has caught up.
type watchers []*Client

// A node that is frozen or down must not delay the status of the others.
const (
	statusLimit = 300 * time.Millisecond
	settlePace  = 25 * time.Millisecond
)

func (w watchers) close() {
	for _, c := range w {
		_ = c.Close()
	}
}

// statuses returns the status of every node that answers, and why the others do not.
func (w watchers) statuses(ctx context.Context) (all []status, silent []string) {
	ctx, cancel := context.WithTimeout(ctx, statusLimit)
	defer cancel()
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, c := range w {
		asking.Go(func() {
			s, err := c.status(ctx)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				silent = append(silent, err.Error())
				return
			}
			all = append(all, s)
		})
	}
	asking.Wait()
	return all, silent
}

func (w watchers) names() []string {
	names := make([]string, len(w))
	for i, c := range w {
		names[i] = c.line.name
	}
	return names
}

// Leaders returns the node that a majority of all nodes follows, itself included, or none if there is no such node. A
// leader that was cut off may still believe that it leads, but no majority follows it.
func (w watchers) Leaders(ctx context.Context) ([]string, error) {
	all, _ := w.statuses(ctx)
	leader := elected(all, len(w))
	if leader == "" {
		return nil, ctx.Err()
	}
	return []string{leader}, nil
}

// elected returns the leader that more than half of all nodes follow in the same term, or "" if there is none.
func elected(all []status, nodes int) string {
	type leadership struct {
		leader string
		term   uint64
	}
	followers := map[leadership]int{}
	for _, s := range all {
		if s.Leader != "" {
			followers[leadership{s.Leader, s.Term}]++
		}
	}
	for l, n := range followers {
		if n > nodes/2 {
			return l.leader // two majorities would share a node, and a node follows one leader
		}
	}
	return ""
}

// awaitSettled repeats [watchers.settled] until it succeeds or ctx ends.
func (w watchers) awaitSettled(ctx context.Context, record func(harness.Event)) error {
	var progress catchup.Progress
	for {
		err := w.settled(ctx)
		if err == nil {
			return nil
		}
		progress.Observe(ctx, err)
		if !harness.Wait(ctx, settlePace) {
			return fmt.Errorf("the cluster has not recovered: %w (%w)", progress.GiveUp(record), ctx.Err())
		}
	}
}

// settled returns nil if every node follows one leader and has applied all that is in its log.
func (w watchers) settled(ctx context.Context) error {
	all, silent := w.statuses(ctx)
	if err := unsettled(all, w.names()); err != nil {
		return fmt.Errorf("%w%s", err, strings.Join(append([]string{""}, silent...), "; "))
	}
	return nil
}

// unsettled returns why the cluster has not recovered yet, or nil if it has.
func unsettled(all []status, names []string) error {
	leader := elected(all, len(names))
	if leader == "" {
		return errors.New("no majority agrees on a leader")
	}
	at := slices.IndexFunc(all, func(s status) bool { return s.Node == leader })
	if at < 0 {
		return fmt.Errorf("the leader %s does not respond", leader)
	}
	lead := all[at]
	if lead.Commit < lead.Last {
		return fmt.Errorf("the leader %s has not committed its whole log", leader)
	}
	for _, name := range names {
		at := slices.IndexFunc(all, func(s status) bool { return s.Node == name })
		switch {
		case at < 0:
			return fmt.Errorf("%s does not respond", name)
		case all[at].Leader != leader || all[at].Term != lead.Term:
			return fmt.Errorf("%s does not yet follow the leader %s", name, leader)
		case all[at].Commit < lead.Commit || all[at].Applied < lead.Applied:
			return lagOf(all[at], lead)
		}
	}
	return nil
}

func lagOf(follower, leader status) catchup.Lag {
	return catchup.Lag{
		Node:     follower.Node,
		Position: catchup.Position{Stored: follower.Last, Committed: follower.Commit, Applied: follower.Applied},
		Detail: fmt.Sprintf("%s has commit index %d and applied index %d, but the leader %s has %d and %d",
			follower.Node, follower.Commit, follower.Applied, leader.Node, leader.Commit, leader.Applied),
	}
}

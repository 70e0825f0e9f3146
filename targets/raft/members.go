package raft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/virtual"
)

// Reconfigure makes a change to a node: (*Client).AddVoter or (*Client).RemoveVoter. It asks the other nodes in turn, again
// and again as long as no leader is known. There must be a client of every node.
func Reconfigure(
	ctx context.Context, clients []*Client, change func(*Client, context.Context, string) error, node string,
) error {
	for {
		var failed error
		for _, c := range clients {
			if c.line.name == identity(node).name() {
				continue
			}
			asking, cancel := context.WithTimeout(ctx, rpcTimeout)
			failed = change(c, asking, node)
			cancel()
			if failed == nil {
				return nil
			}
		}
		if !harness.Wait(ctx, settlePace) {
			return fmt.Errorf("%w (%w)", failed, ctx.Err())
		}
	}
}

// Voters returns the members of the cluster according to its leader. There must be a client of every node.
func Voters(ctx context.Context, clients []*Client) ([]string, error) {
	all, silent := watchers(clients).statuses(ctx)
	var last status
	for _, s := range all {
		if s.Leader == s.Node && s.Term > last.Term { // a former leader may not know better
			last = s
		}
	}
	if last.Term == 0 {
		return nil, fmt.Errorf("%w: no node is the leader (%s)", harness.ErrNoCandidate, strings.Join(silent, "; "))
	}
	return last.Voters, nil
}

// Members returns the names of the current members.
func (c *simulated) Members(ctx context.Context) ([]string, error) { return Voters(ctx, c.watchers) }

func (c *simulated) timesJoined(name string) int {
	n, _ := c.joined.Load(name)
	joined, _ := n.(int)
	return joined
}

func (c *simulated) node(name string) (*virtual.Node, error) {
	for _, n := range c.Cluster.Members() {
		if n.Name() == name {
			return n, nil
		}
	}
	return nil, fmt.Errorf("unknown node %q", name)
}

// membersPatience is how long a change of the members may hold up the faults of other lanes, without whose heal there may be no
// majority for it.
const membersPatience = time.Second

// removalTimeout returns how long a removal may take. The removed node may have been the leader, and split votes can repeat the
// election several times. While another fault is in effect, there is time for only one election.
func removalTimeout(ctx context.Context) time.Duration {
	if harness.Overlaps(ctx) {
		return membersPatience + electionTimeout + heartbeatTimeout
	}
	return 12 * electionTimeout
}

// RemoveMember kills the node and removes it from the members. If no majority agrees in time, the node stays, and the error wraps
// harness.ErrNoCandidate.
func (c *simulated) RemoveMember(ctx context.Context, name string) error {
	n, err := c.node(name)
	if err != nil {
		return err
	}
	if err := n.Kill(ctx); err != nil {
		return err
	}
	asking, cancel := context.WithTimeout(ctx, removalTimeout(ctx))
	defer cancel()
	if err := Reconfigure(asking, c.watchers, (*Client).RemoveVoter, name); err != nil {
		c.include(ctx, name) // the others may still agree later
		return errors.Join(fmt.Errorf("%w: %w", harness.ErrNoCandidate, err), n.Restart(context.WithoutCancel(ctx)))
	}
	return nil
}

// AddMember starts the node with an empty disk, and adds it to the members as soon as a majority agrees. It does not wait long
// for that.
func (c *simulated) AddMember(ctx context.Context, name string) error {
	n, err := c.node(name)
	if err != nil {
		return err
	}
	state, err := n.ProcessState(ctx)
	if err != nil {
		return err
	}
	if state.State == harness.Dead {
		c.joined.Store(name, c.timesJoined(name)+1)
		if err := errors.Join(n.Wipe(ctx), n.Restart(ctx)); err != nil {
			return err
		}
	}
	c.include(ctx, name)
	return nil
}

// teach adds a learner through a client of another node. It returns an error unless the learner has caught up.
func (c *simulated) teach(ctx context.Context, client *Client, who string) error {
	before, err := client.status(ctx)
	if err != nil {
		return err
	}
	learner := c.watchers[slices.Index(c.watchers.names(), identity(who).name())]
	if s, err := learner.status(ctx); err == nil && s.Leader != "" && s.Last >= before.Commit {
		return nil
	}
	return cmp.Or(client.reconfigure(ctx, opTeach, who), fmt.Errorf("%s has not caught up", who))
}

// include makes a node a member. It goes on with that until the cluster is stopped.
func (c *simulated) include(ctx context.Context, name string) {
	done := make(chan struct{})
	c.including.Go(func() {
		defer close(done)
		add := func(client *Client, ctx context.Context, name string) error {
			who := Identity(name, c.timesJoined(name)) // it may have joined again since the first attempt
			if c.hasLearners {
				if err := c.teach(ctx, client, who); err != nil {
					return err
				}
			}
			return client.AddVoter(ctx, who)
		}
		_ = Reconfigure(c.life, c.watchers, add, name) // ends only with the cluster
	})
	waiting, cancel := context.WithTimeout(ctx, membersPatience)
	defer cancel()
	select {
	case <-done:
	case <-waiting.Done():
	}
}

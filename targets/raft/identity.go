package raft

import (
	"context"
	"fmt"
	"strings"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/capsize-dev/capsize/harness"
)

// identity is what the library takes for a node's ID and for its address. A node that joins again with an empty disk is another member,
// because it has forgotten how it voted: nobody may take its votes for those of the member that was removed.
type identity string

// Identity returns what a node is called as a member that has joined again so many times. See [Client.AddVoter].
func Identity(name string, joined int) string {
	if joined == 0 {
		return name
	}
	return fmt.Sprintf("%s+%d", name, joined)
}

func (i identity) name() string {
	name, _, _ := strings.Cut(string(i), "+")
	return name
}

func (o options) identity() identity { return identity(Identity(o.Node, o.joined)) }

// members are the voters of the last configuration in the log.
func (n *node) members() (all []identity) {
	for _, server := range n.servers() {
		if server.Suffrage == hraft.Voter {
			all = append(all, identity(server.ID))
		}
	}
	return all
}

// servers are the members and the learners.
func (n *node) servers() []hraft.Server {
	future := n.raft.GetConfiguration()
	if future.Error() != nil {
		return nil
	}
	return future.Configuration().Servers
}

// reconfigure removes a node from the members or adds it again, as the leader. Reads are still confirmed by a majority of all nodes,
// removed ones included. That is never less than a majority of the members.
func (n *node) reconfigure(ctx context.Context, req request) response {
	select {
	case n.reconfiguring <- struct{}{}:
		defer func() { <-n.reconfiguring }()
	case <-ctx.Done():
		return failure(harness.NotApplied(ctx.Err()))
	}
	// The network may deliver a request long after its sender has given up and has undone the change.
	if req.Term != n.raft.CurrentTerm() || req.Commit < n.reconfiguredAt {
		return response{Outcome: notApplied, Error: n.Node + ": the leader or the members have changed since the request was sent"}
	}

	deadline, _ := ctx.Deadline()
	who, includes := identity(req.Key), req.Op != opExclude
	err := n.raft.Barrier(time.Until(deadline)).Error() // then earlier changes are committed
	for _, server := range n.servers() {
		if m := identity(server.ID); err == nil && m.name() == who.name() && (m != who || !includes) {
			err = n.raft.RemoveServer(hraft.ServerID(m), 0, time.Until(deadline)).Error()
		}
	}
	if err == nil && includes {
		add := n.raft.AddVoter
		if req.Op == opTeach {
			add = n.raft.AddNonvoter // a voter keeps its vote
		}
		err = add(hraft.ServerID(who), hraft.ServerAddress(who), 0, time.Until(deadline)).Error()
	}
	n.reconfiguredAt = n.raft.LastIndex()
	if err != nil {
		return failure(fmt.Errorf("%s: %w", n.Node, classify(err)))
	}
	return response{Outcome: done}
}

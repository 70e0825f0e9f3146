package raft

import (
	"context"
)

// What follows is for nodes that another runtime than package local runs, such as package raftcontainers.

// Leader returns the node that this node follows, or "" if it knows no leader, and the voters of the configuration in
// its log.
func (c *Client) Leader(ctx context.Context) (leader string, voters []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, statusLimit)
	defer cancel()
	s, err := c.status(ctx)
	return s.Leader, s.Voters, err
}

// AddVoter makes a node a voter again. If its disk was emptied since, it is called by its [Identity]. It fails if this node does not know
// a leader.
func (c *Client) AddVoter(ctx context.Context, node string) error {
	return c.reconfigure(ctx, opInclude, node)
}

// RemoveVoter removes a node from the configuration. It fails if this node does not know a leader.
func (c *Client) RemoveVoter(ctx context.Context, node string) error {
	return c.reconfigure(ctx, opExclude, node)
}

// reconfigure requests a change that the leader rejects if another one comes first.
func (c *Client) reconfigure(ctx context.Context, op, node string) error {
	s, err := c.status(ctx)
	if err != nil {
		return err
	}
	_, err = c.call(ctx, request{Op: op, Key: node, Term: s.Term, Commit: s.Commit})
	return err
}

// Recovered returns nil if the nodes follow one leader and have applied its whole log. There must be a client of every
// node.
func Recovered(ctx context.Context, clients []*Client) error { return watchers(clients).settled(ctx) }

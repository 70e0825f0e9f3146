package raft

import (
	"context"
	"slices"
	"time"
)

// The extent of the bugs of a change of leader.
const (
	takenBack = 10                    // writes; see bugs.failoverWrites
	staleFor  = 50 * time.Millisecond // see bugs.failoverReads
)

// outdated is the state that a new leader had at first, and from which it answers reads for a while.
type outdated struct {
	data     tables
	revision uint64
	until    time.Time
}

// takeOver is called when this node was elected.
func (n *node) takeOver() {
	switch {
	case n.bugs.failoverWrites:
		n.takeBack()
	case n.bugs.failoverReads && n.raft.Barrier(rpcTimeout).Error() == nil: // from now on it acknowledges writes
		n.keepOutdated()
	}
}

// takeBack writes the values that the last writes have replaced.
func (n *node) takeBack() {
	ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
	defer cancel()
	n.state.mu.RLock()
	undo := slices.Clone(n.state.undo)
	n.state.mu.RUnlock()
	done := map[string]bool{}
	for _, c := range undo { // the oldest value of each key
		if !done[c.Key] {
			done[c.Key] = true
			n.replicate(ctx, c)
		}
	}
}

// keepOutdated makes the node answer reads from its present state for a while.
func (n *node) keepOutdated() {
	n.state.mu.RLock()
	defer n.state.mu.RUnlock()
	now := outdated{data: n.state.data.clone(), revision: n.state.revision, until: time.Now().Add(staleFor)}
	now.data.index()
	n.outdated.Store(&now)
}

// readOutdated answers a read from the state that keepOutdated has kept. It returns false if that is too long ago.
func (n *node) readOutdated(req request) (response, bool) {
	old := n.outdated.Load()
	if old == nil || time.Now().After(old.until) {
		return response{}, false
	}
	r := old.data.read(req)
	r.Revision = old.revision
	return r, true
}

// remember keeps the command that undoes a write. The caller holds the lock.
func (s *state) remember(c request) {
	before, found := s.data.Registers[c.Key]
	if found && (c.Op == opWrite || c.Op == opCAS) {
		s.undo = append(s.undo, request{Op: opWrite, Key: c.Key, Value: before, Padding: s.data.Paddings[c.Key]})
		s.undo = s.undo[max(0, len(s.undo)-takenBack):]
	}
}

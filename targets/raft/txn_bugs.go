package raft

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"
)

// txnWindow is how long the planted bugs of transactions wait between two steps that should be one. It is longer than a
// commit takes, so that other transactions run in between.
const txnWindow = 3 * time.Millisecond

// widenRace waits, so that other transactions run in between.
func (n *node) widenRace(ctx context.Context) {
	select {
	case <-time.After(txnWindow):
	case <-ctx.Done():
	case <-n.over:
	}
}

// commitLater is the code of bugs.lostUpdate and bugs.writeSkew: the reads see the current state, and the writes are
// committed later.
func (n *node) commitLater(ctx context.Context, req request) response {
	if refusal := n.confirm(ctx); refusal != nil {
		return *refusal
	}
	c, seen, refusal := n.compute(req)
	if refusal != nil {
		return *refusal
	}
	n.widenRace(ctx)
	r := n.replicate(ctx, c)
	if r.Outcome == done {
		r.Txn = seen
	}
	return r
}

// compute applies a request to a copy of its keys. It returns the command that later stores the result, and what the
// reads of a transaction saw. If refusal is not nil, there is nothing to store.
func (n *node) compute(req request) (c request, seen []micro, refusal *response) {
	n.state.mu.RLock()
	defer n.state.mu.RUnlock()
	now := &n.state.data
	if req.Op == opTransfer {
		copied := tables{Accounts: slices.Clone(now.Accounts)}
		if why := copied.transfer(req.From, req.To, req.Value); why != "" {
			r := answerTo(why)
			r.Revision = n.state.revision
			return c, nil, &r
		}
		return request{Op: opPutBalances, Elements: []int64{
			req.From, copied.Accounts[req.From], req.To, copied.Accounts[req.To],
		}}, nil, nil
	}
	copied := now.part(req.Txn)
	seen = copied.transact(req.Txn)
	if n.bugs.writeSkew {
		return request{Op: opTxn, Txn: req.Txn, Expect: now.currentValues(req.Txn)}, seen, nil
	}
	return request{Op: opTxn, Txn: copied.finalValues(req.Txn)}, seen, nil
}

// part copies the keys of a transaction.
func (t *tables) part(steps []micro) tables {
	p := tables{Registers: map[string]int64{}, Lists: map[string][]int64{}}
	for _, step := range steps {
		if value, found := t.Registers[step.Key]; found {
			p.Registers[step.Key] = value
		}
		if list, found := t.Lists[step.Key]; found {
			p.Lists[step.Key] = slices.Clip(list)
		}
	}
	return p
}

// currentValues reads the keys that a transaction is about to write.
func (t *tables) currentValues(steps []micro) []micro {
	var reads []micro
	for _, step := range steps {
		if step.F != stepRead {
			reads = append(reads, t.readKey(step.Key))
		}
	}
	return reads
}

// finalValues returns writes of the values that a transaction left in the keys it wrote, whole lists included.
func (t *tables) finalValues(steps []micro) []micro {
	var writes []micro
	for _, step := range steps {
		switch step.F {
		case stepWrite:
			writes = append(writes, micro{F: stepWrite, Key: step.Key, Value: t.Registers[step.Key]})
		case stepAppend:
			writes = append(writes, micro{F: stepPutList, Key: step.Key, Elements: t.Lists[step.Key]})
		}
	}
	return writes
}

// conflict names a key that has another value now than in these reads: the first committer has won. Workloads write no
// value twice, so a key with the same value was not written in between.
func (t *tables) conflict(reads []micro) string {
	for _, read := range reads {
		now := t.readKey(read.Key)
		if now.Found != read.Found || now.Value != read.Value || !slices.Equal(now.Elements, read.Elements) {
			return fmt.Sprintf("conflict: another transaction changed %s", read.Key)
		}
	}
	return ""
}

// readApart is the code of bugs.readSkew: it reads the keys of a request one after the other, and calls between before
// each but the first.
func (n *node) readApart(req request, between func()) response {
	if req.Op == opBalances {
		r := n.state.read(req)
		for account := 1; account < len(r.Elements); account++ {
			between()
			r.Elements[account] = n.state.read(req).Elements[account]
		}
		return r
	}
	r := response{Outcome: done}
	for i, step := range req.Txn {
		if i > 0 {
			between()
		}
		one := n.state.read(request{Op: opTxn, Txn: []micro{step}})
		r.Txn, r.Revision = append(r.Txn, one.Txn...), one.Revision
	}
	return r
}

// uncommitted is the code of bugs.dirtyRead: the open transactions of the leader, whose writes its reads see already. If
// two of them write the same key, the later one is aborted in the end.
type uncommitted struct {
	mu   sync.Mutex
	open []*openTxn // in the order in which they began
}

type openTxn struct {
	steps   []micro
	aborted bool // an earlier open transaction writes the same key
}

// commit makes the writes of a transaction visible, and then commits or aborts it.
func (d *uncommitted) commit(ctx context.Context, n *node, req request) response {
	txn := d.begin(req.Txn)
	defer d.end(txn)
	n.widenRace(ctx)
	if txn.aborted {
		return response{Outcome: notApplied, ConditionFailed: true, Error: "conflict: another transaction writes the same key"}
	}
	return n.replicate(ctx, req)
}

func (d *uncommitted) begin(steps []micro) *openTxn {
	d.mu.Lock()
	defer d.mu.Unlock()
	txn := &openTxn{steps: steps}
	for _, other := range d.open {
		txn.aborted = txn.aborted || (!other.aborted && writeSameKey(steps, other.steps))
	}
	d.open = append(d.open, txn)
	return txn
}

// writeSameKey reports whether two transactions write the same key.
func writeSameKey(a, b []micro) bool {
	for _, x := range a {
		for _, y := range b {
			if x.F != stepRead && y.F != stepRead && x.Key == y.Key {
				return true
			}
		}
	}
	return false
}

func (d *uncommitted) end(txn *openTxn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.open = slices.DeleteFunc(d.open, func(other *openTxn) bool { return other == txn })
}

// read answers a read-only transaction from the state with the writes of the open transactions.
func (d *uncommitted) read(s *state, req request) response {
	d.mu.Lock()
	defer d.mu.Unlock()
	s.mu.RLock()
	defer s.mu.RUnlock()
	top := s.data.part(req.Txn)
	for _, txn := range d.open {
		for _, step := range txn.steps {
			applied := step.F == stepAppend && slices.Contains(top.Lists[step.Key], step.Value)
			if step.F != stepRead && !applied {
				top.transact([]micro{step})
			}
		}
	}
	return response{Outcome: done, Txn: top.transact(req.Txn), Revision: s.revision}
}

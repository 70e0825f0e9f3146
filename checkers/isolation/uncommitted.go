package isolation

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
)

// judgeUncommitted decides read uncommitted (Adya's PL-1) for a history that is not read committed. Reads may then show
// anything that some transaction wrote, but the committed writes must still have an order. It marks the findings that
// break the level, and adds a write cycle if it finds one.
func (c txnChecker) judgeUncommitted(ctx context.Context, all *txnHistory, found findings) consistency.Validity {
	h := all.committedOnly()
	shown := findings{}
	part := c.infer(h, shown)
	part = slices.DeleteFunc(part, func(t int32) bool { return !h.txns[t].committed })

	const level = consistency.ReadUncommitted
	answer, near := h.decide(ctx, level, part)
	if answer == consistency.Invalid {
		wrong := h.smallest(ctx, level, part, near)
		p := h.problemOf(wrong)
		shown.add(writeCycle, "", len(wrong), func() proof {
			return proof{explanation: p.explainCycle(shortestCycle(p.overwrites(), false)), witness: wrong, impossible: none}
		})
		shown[writeCycle].atLeast = true
	}

	for _, name := range []string{garbageRead, futureRead, duplicate, incompatibleOrders, writeCycle} {
		if shown[name] == nil {
			continue
		}
		if found[name] == nil {
			found[name] = shown[name]
		}
		found[name].proof = shown[name].proof
		found[name].breaks = []consistency.Guarantee{level}
		answer = consistency.Invalid
	}
	return answer
}

// committedOnly returns the history before anything was inferred, with lists that lack the elements of transactions that
// failed or may have failed. Such an element can be read, and disappear when its transaction is rolled back.
func (h *txnHistory) committedOnly() *txnHistory {
	only := *h
	only.ops = slices.Clone(h.ops)
	only.listsRead = slices.Clone(h.listsRead)
	only.observed = slices.Repeat([]int32{none}, len(h.ops))
	for i := range only.ops {
		op := &only.ops[i]
		op.external = false
		uncommitted := func(element valueID) bool {
			by := h.index.find(op.key, element)
			return by != none && !h.txns[h.ops[by].txn].committed
		}
		if h.lists && op.read && slices.ContainsFunc(h.listRead(op), uncommitted) {
			only.listsRead[op.value] = slices.DeleteFunc(slices.Clone(h.listRead(op)), uncommitted)
		}
	}
	return &only
}

// overwrites returns the graph of the write dependencies. A list shows the order of its appends. For a register, the
// order is only known where a transaction read a version and then wrote the key.
func (p *problem) overwrites() *graph {
	g := newGraph(len(p.members), len(p.writes))
	for _, d := range p.known {
		if d.kinds == ww {
			g.addEdge(d.from, d.to, ww)
		}
	}
	for _, r := range p.reads {
		if !p.lists && r.write != none && p.writeOf(r.txn, r.key) != none {
			g.addEdge(p.writes[r.write].txn, r.txn, replaced)
		}
	}
	return g
}

// explainReplaced explains that a transaction read what another one wrote to a register, and then overwrote it.
func (p *problem) explainReplaced(s step) string {
	reads := p.readsOf(s.to)
	r := reads[slices.IndexFunc(reads, func(r externalRead) bool {
		return r.write != none && p.writes[r.write].txn == s.from && p.writeOf(s.to, r.key) != none
	})]
	value := func(v int32) string { return p.formatValue(p.ops[p.lastWrite(p.members[v], r.key)].value) }
	return "{to} read {from}'s write of " + value(s.from) + " to key " + p.formatKey(r.key) + " and overwrote it with " + value(s.to)
}

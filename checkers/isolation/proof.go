package isolation

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// smallest returns transactions that do not have a level by themselves, although they would without any one of them. It
// begins its search around one that is part of a contradiction.
func (h *txnHistory) smallest(ctx context.Context, level consistency.Guarantee, part []int32, near int32) []int32 {
	breaks := func(part []int32) bool {
		answer, _ := h.decide(ctx, level, part)
		return answer == consistency.Invalid
	}
	at, _ := slices.BinarySearch(part, near)
	for size := 8; size < len(part); size *= 4 {
		if around := part[max(0, at-size):min(at+size, len(part))]; breaks(around) {
			part = around
			break
		}
	}
	var needed []int32
	rest := slices.Clone(part)
	for !breaks(needed) && len(rest) > 0 {
		// The last of the fewest that break the level is needed, whichever end of the history they are counted from.
		n := sort.Search(len(rest)-1, func(n int) bool { return breaks(sortedSet(append(rest[:n+1:n+1], needed...))) })
		needed = sortedSet(append(needed, rest[n]))
		rest = rest[:n]
		slices.Reverse(rest)
	}
	return needed
}

// step is an edge of a cycle, between transactions of a problem.
type step struct {
	from, to int32
	kinds    edgeKinds
}

// cycle returns a shortest cycle of what the transactions say about their order, or nil if they contradict each other
// only in a longer way: whatever choice is made, there is one.
func (p *problem) cycle(level consistency.Guarantee) []step {
	if level == consistency.ReadCommitted {
		return shortestCycle(p.visibility(level), false)
	}
	if level == consistency.ReadAtomic {
		level = consistency.Serializable // which says the same with the words of Adya
	}
	s, possible := newSolver(p, level)
	if possible && s.prune() {
		return nil
	}
	return shortestCycle(s.graph, s.split)
}

// shortestCycle is for small graphs. If split is set, each transaction has two vertices.
func shortestCycle(g *graph, split bool) []step {
	var best []step
	for v := range int32(g.transactions) {
		if c := g.shortestFrom(v, split); c != nil && (best == nil || len(c) < len(best)) {
			best = c
		}
	}
	return best
}

// shortestFrom returns a shortest cycle through a vertex, or nil.
func (g *graph) shortestFrom(start int32, split bool) []step {
	reachedBy := map[int32]step{}
	for queue := []int32{start}; len(queue) > 0; queue = queue[1:] {
		for e := g.first[queue[0]]; e != 0; e = g.edges[e].next {
			to := g.edges[e].to
			if _, again := reachedBy[to]; again {
				continue
			}
			reachedBy[to] = step{queue[0], to, g.edges[e].kinds}
			if to == start {
				return g.stepsTo(start, reachedBy, split)
			}
			queue = append(queue, to)
		}
	}
	return nil
}

// stepsTo returns the steps by which a search came back to its beginning, without junctions.
func (g *graph) stepsTo(start int32, reachedBy map[int32]step, split bool) []step {
	transaction := func(v int32) int32 {
		if split {
			return v / 2
		}
		return v
	}
	var steps []step
	last := step{to: transaction(start)}
	for v := start; ; {
		last.kinds |= reachedBy[v].kinds
		v = reachedBy[v].from
		if int(v) < g.transactions && transaction(v) != last.to {
			last.from = transaction(v)
			steps = append(steps, last)
			last = step{to: last.from}
		}
		if v == start {
			slices.Reverse(steps)
			return steps
		}
	}
}

// nameOf returns the name of a cycle that breaks a level and no lower one.
func (p *problem) nameOf(level consistency.Guarantee, cycle []step) string {
	count := func(kinds edgeKinds) int {
		n := 0
		for _, s := range cycle {
			if s.kinds&kinds != 0 {
				n++
			}
		}
		return n
	}
	if _, future := p.futureRead(cycle); future {
		return futureRead
	}
	switch level {
	case consistency.ReadCommitted:
		if count(wr) > 0 {
			return circularFlow
		}
		return writeCycle
	case consistency.ReadAtomic:
		return fracturedRead
	case consistency.Causal:
		return causalityViolation
	case consistency.SnapshotIsolation:
		switch {
		case p.isLostUpdate(cycle):
			return lostUpdate
		case count(rw) == 1:
			return readSkew
		}
		return longFork
	case consistency.Serializable:
		return writeSkew
	}
	if count(rw) == 1 {
		return staleRead
	}
	return realTimeViolation
}

// futureRead returns the step of a cycle of two transactions in which one read what the other wrote, if it had returned
// before the other was called.
func (p *problem) futureRead(cycle []step) (s step, found bool) {
	if len(cycle) != 2 || (cycle[0].kinds|cycle[1].kinds)&rw != 0 {
		return s, false
	}
	for _, s := range cycle {
		if s.kinds&wr != 0 && p.precedes(p.members[s.to], p.members[s.from]) {
			return s, true
		}
	}
	return s, false
}

// precedes reports whether a transaction had returned before another was called.
func (h *txnHistory) precedes(a, b int32) bool { return h.txns[a].completed < h.txns[b].invoked }

// isLostUpdate reports whether two transactions read the same version of a key and both changed it.
func (p *problem) isLostUpdate(cycle []step) bool {
	if len(cycle) != 2 {
		return false
	}
	for _, a := range p.readsOf(cycle[0].from) {
		for _, b := range p.readsOf(cycle[0].to) {
			if a.key == b.key && a.write == b.write && p.writeOf(a.txn, a.key) != none && p.writeOf(b.txn, b.key) != none {
				return true
			}
		}
	}
	return false
}

// addContradiction reports transactions that do not have a level although they would without any one of them.
func (f findings) addContradiction(ctx context.Context, h *txnHistory, part []int32) {
	broken, _ := h.decideAll(ctx, part)
	level := levels()[slices.IndexFunc(levels(), func(g consistency.Guarantee) bool { return broken[g] == consistency.Invalid })]
	p := h.problemOf(part)
	cycle := p.cycle(level)
	name := p.nameOf(level, cycle)
	f.add(name, "", len(part), func() proof {
		found := proof{explanation: p.explainSearch(), witness: part, impossible: none}
		if cycle != nil {
			found.explanation = p.explainCycle(cycle)
		}
		missed := slices.DeleteFunc(slices.Clone(cycle), func(s step) bool { return s.kinds&rw == 0 })
		if s, future := p.futureRead(cycle); future {
			found.impossible = p.members[s.to]
		} else if len(missed) == 1 {
			found.impossible = p.members[missed[0].from]
		}
		return found
	})
	f[name].breaks, f[name].atLeast = weakest(append(f[name].breaks, broken.lowest()...)), true
}

func (p *problem) explainSearch() string {
	return fmt.Sprintf("No order of these %d transactions explains their reads, because every possible version order "+
		"contradicts at least one read.", len(p.members))
}

func (p *problem) explainCycle(cycle []step) string {
	if s, future := p.futureRead(cycle); future {
		from, to := p.members[s.from], p.members[s.to]
		return fmt.Sprintf("%s observed the %s before its writer, %s, had begun.", p.describe(to), p.observedWrite(from, to), p.timedTitle(from))
	}

	var b strings.Builder
	for i, s := range cycle {
		separator := ", "
		switch i {
		case 0:
			separator = "Let "
		case len(cycle) - 1:
			separator = ", and "
		}
		fmt.Fprintf(&b, "%sT%d be %s", separator, i+1, p.timedTitle(p.members[s.from]))
	}
	b.WriteString(". ")

	for i, s := range cycle {
		next := (i+1)%len(cycle) + 1
		if next == 1 {
			b.WriteString("However, ")
		}
		reason := named(p.explain(s), fmt.Sprintf("T%d", i+1), fmt.Sprintf("T%d", next))
		fmt.Fprintf(&b, "T%d must precede T%d, because %s. ", i+1, next, reason)
	}
	b.WriteString("These dependencies form a cycle.")
	return b.String()
}

// named replaces {from} and {to} by the names of two transactions.
func named(text, from, to string) string {
	return strings.NewReplacer("{from}", from, "{to}", to).Replace(text)
}

// explain says why one transaction comes before another. {from} and {to} stand for their names.
func (p *problem) explain(s step) string {
	from, to := p.members[s.from], p.members[s.to]
	switch {
	case s.kinds&realTime != 0:
		return fmt.Sprintf("{to} began %s {from} completed", words.After(p.pairs[from], p.pairs[to]))
	case s.kinds&processOrder != 0:
		return fmt.Sprintf("process %d executed {from} before {to}", p.pairs[from].Process)
	case s.kinds&replaced != 0:
		return p.explainReplaced(s)
	case s.kinds&wr != 0:
		return p.explainRead(from, to)
	case s.kinds&rw != 0:
		return p.explainMissed(s)
	}
	return p.explainWrites(s)
}

func (p *problem) explainRead(from, to int32) string {
	text := "{to} observed {from}'s " + p.observedWrite(from, to)
	if p.precedes(to, from) {
		text += ", even though {to} completed before {from} began"
	}
	return text
}

// observedWrite names a write of one transaction that another one read.
func (p *problem) observedWrite(from, to int32) string {
	for i := p.txns[to].from; i < p.txns[to].to; i++ {
		for by := p.observed[i]; by >= 0; by = p.appendBefore(by) {
			if op := &p.ops[by]; op.txn == from {
				return p.formatWrite(op)
			}
		}
	}
	return p.writeNoun()
}

// explainMissed explains that a transaction did not see what another wrote.
func (p *problem) explainMissed(s step) string {
	for _, r := range p.readsOf(s.from) {
		w := p.writeOf(s.to, r.key)
		if w == none || w == r.write {
			continue
		}
		ops := p.opsOf(p.members[s.from])
		read := &ops[slices.IndexFunc(ops, func(op microOp) bool { return op.external && op.key == r.key })]
		missed := &p.ops[p.lastWrite(p.members[s.to], r.key)]
		if p.lists || r.write == none {
			return fmt.Sprintf("{from} did not observe {to}'s %s ({from} read %s)", p.formatWrite(missed), p.formatResult(read))
		}
		return fmt.Sprintf("{from} read %s, and {to} later wrote %s to that key%s", p.formatRead(read), p.formatValue(missed.value),
			p.explainOrder(p.writes[r.write].txn, s.to, r.key))
	}
	return "{from} did not observe {to}'s " + p.writeNoun()
}

// explainWrites explains that a transaction wrote a key before another did.
func (p *problem) explainWrites(s step) string {
	from, to := &p.txns[p.members[s.from]], &p.txns[p.members[s.to]]
	for a := from.from; a < from.to; a++ {
		for b := to.from; b < to.to; b++ {
			first, second := &p.ops[a], &p.ops[b]
			if first.read || second.read || first.key != second.key {
				continue
			}
			if p.lists && (p.version[a] == none || p.version[b] != none && p.version[a] > p.version[b]) {
				continue
			}
			return fmt.Sprintf("{from} %s %s to key %s before {to} %s %s%s", p.stored(), p.formatValue(first.value),
				p.formatKey(first.key), p.stored(), p.formatValue(second.value), p.explainOrder(s.from, s.to, first.key))
		}
	}
	return "both transactions wrote the same key, and {from} wrote it first"
}

// explainOrder says how it is known that a transaction wrote a register before another did.
func (p *problem) explainOrder(first, second, key int32) string {
	if p.lists {
		return ""
	}
	a, b := p.members[first], p.members[second]
	for _, r := range p.readsOf(second) {
		if r.key == key && r.write != none && p.writes[r.write].txn == first {
			return " ({to} read the earlier value before overwriting it)"
		}
	}
	if p.precedes(a, b) {
		return fmt.Sprintf(" ({to} began %s %s committed the earlier value)", words.After(p.pairs[a], p.pairs[b]), words.Who(p.pairs[a]))
	}
	return " (the other reads imply this order)"
}

func (h *txnHistory) stored() string {
	if h.lists {
		return "appended"
	}
	return "wrote"
}

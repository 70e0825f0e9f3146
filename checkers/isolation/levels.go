package isolation

import (
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
)

// levels returns the isolation levels, each before those that include it. Repeatable read is missing: it differs from
// serializable only for reads by predicates. So is read uncommitted, which is decided on other reads: see
// judgeUncommitted.
func levels() []consistency.Guarantee {
	return []consistency.Guarantee{
		consistency.ReadCommitted, consistency.ReadAtomic, consistency.Causal, consistency.SnapshotIsolation, consistency.Serializable,
		consistency.StrictSerializable,
	}
}

// answers says which levels some transactions have. One that takes too long is missing.
type answers map[consistency.Guarantee]consistency.Validity

// decideAll decides every level within the scope that it returns.
func (h *txnHistory) decideAll(ctx context.Context, part []int32) (answers, scope) {
	all := answers{}
	var within scope
	// Most histories have a high level, and then the lower ones need no search.
	for _, level := range []consistency.Guarantee{
		consistency.StrictSerializable, consistency.ReadCommitted, consistency.ReadAtomic, consistency.Causal, consistency.Serializable,
		consistency.SnapshotIsolation,
	} {
		if all[level] != consistency.Unknown {
			continue
		}
		answer, near := h.decide(ctx, level, within.of(level, part))
		if level == consistency.StrictSerializable && answer == consistency.Invalid {
			within = scopeAround(ctx, part, near)
		}
		if answer == consistency.Valid && within.limits(level) {
			continue // the other transactions may lack it
		}
		for _, other := range levels() {
			if answer == consistency.Valid && level.Includes(other) || answer == consistency.Invalid && other.Includes(level) {
				all[other] = answer
			}
		}
	}
	return all, within
}

// lowest returns the weakest of the guarantees that are broken.
func (a answers) lowest() []consistency.Guarantee {
	var all []consistency.Guarantee
	for _, g := range append(levels(), consistency.RepeatableRead) {
		if a.of(g) == consistency.Invalid {
			all = append(all, g)
		}
	}
	return weakest(all)
}

// weakest returns the guarantees that include none of the others.
func weakest(all []consistency.Guarantee) []consistency.Guarantee {
	var weakest []consistency.Guarantee
	for _, g := range all {
		if !slices.Contains(weakest, g) &&
			!slices.ContainsFunc(all, func(other consistency.Guarantee) bool { return other != g && g.Includes(other) }) {
			weakest = append(weakest, g)
		}
	}
	return weakest
}

// of returns the answer for any guarantee that strict serializability includes. It does not know of what single reads
// show to be wrong.
func (a answers) of(g consistency.Guarantee) consistency.Validity {
	switch g {
	case consistency.RepeatableRead:
		return a[consistency.Serializable]
	case consistency.ReadYourWrites, consistency.MonotonicReads:
		if a[consistency.Causal] == consistency.Valid {
			return consistency.Valid
		}
	}
	return a[g]
}

// decide decides a level in half of the time that is left. If the transactions do not have it, near is one of them that
// has a part in a contradiction.
func (h *txnHistory) decide(ctx context.Context, level consistency.Guarantee, part []int32) (answer consistency.Validity, near int32) {
	if end, limited := ctx.Deadline(); limited {
		half, cancel := context.WithTimeout(ctx, time.Until(end)/2)
		defer cancel()
		ctx = half
	}
	p := h.problemOf(part)
	switch level {
	case consistency.ReadUncommitted, consistency.ReadCommitted, consistency.ReadAtomic, consistency.Causal:
		if cyclic, _ := p.visibility(level).components(); len(cyclic) > 0 {
			return consistency.Invalid, p.members[cyclic[0][0]]
		}
		return consistency.Valid, none
	}
	s, possible := newSolver(p, level)
	if possible {
		answer = s.solve(ctx)
	} else {
		answer = consistency.Invalid
	}
	if answer != consistency.Invalid {
		return answer, none
	}
	return answer, p.members[s.transaction(s.near)]
}

// visibility returns the graph whose cycles break a level below snapshot isolation. At such a level a transaction need
// not see all that came before it, but if it sees a write, then not an older version of the key (Biswas & Enea, OOPSLA
// 2019). With read atomicity it sees all writes of a transaction of which it read any, with causality also those that
// came causally before. So the order of the writes follows from the reads, and there is nothing to search.
func (p *problem) visibility(level consistency.Guarantee) *graph {
	if level == consistency.ReadUncommitted {
		return p.overwrites()
	}
	g := newGraph(len(p.members), 2*len(p.known)+len(p.members))
	for _, d := range p.known {
		g.addEdge(d.from, d.to, d.kinds)
	}
	// A transaction that read the version of write saw that of writer, too.
	see := func(reader, writer int32, r externalRead) {
		switch {
		case r.write == none:
			g.addEdge(reader, writer, rw)
		default:
			g.addEdge(writer, p.writes[r.write].txn, ww)
		}
	}
	switch level {
	case consistency.ReadAtomic:
		for _, d := range p.known {
			if d.kinds != wr {
				continue
			}
			for _, r := range p.readsOf(d.to) {
				if p.writeOf(d.from, r.key) != none {
					see(d.to, d.from, r)
				}
			}
		}
	case consistency.Causal:
		p.addSessions(g)
		p.findCauses(g, see)
	}
	return g
}

package history

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
)

// findLost finds the values of writes that were called without one, and whose answer was lost: what was read and has no
// other writer. The first value that was there belongs to the first of them, and so on. If any order explains the
// history, this one does. The others left something that nobody read. chosen says that the store chooses what is
// written: else a register that is set to nil has no value.
func (h *History) findLost(chosen bool) {
	lost := map[string][]*Pair{} // by key
	for i := range h.Pairs {
		p := &h.Pairs[i]
		does := roleOf(p.F)
		if p.Input == nil && p.Outcome != Fail && (does == adds || does == writes && chosen && p.Outcome == Info) {
			lost[p.Key] = append(lost[p.Key], p)
		}
	}
	if len(lost) == 0 {
		return
	}
	at := placesIn(h.Pairs)
	if !at.known || at.sums {
		return
	}
	orphans, found, example := h.orphans(at, lost), 0, ""
	for _, key := range slices.Sorted(maps.Keys(lost)) {
		writers := lost[key]
		for _, p := range writers {
			p.Outcome = Info // an answer that does not name the value is none
		}
		for _, o := range orphans[key] {
			if len(writers) > 0 && writers[0].Index < o.by {
				writers[0].Input, writers = o.value, writers[1:]
				found++
				example = cmp.Or(example, textOf(o.value))
			}
		}
		for _, p := range writers {
			p.Input = fmt.Sprintf("(never read: %d)", p.Index)
		}
	}
	h.noteSome(found, "read result", "attributed to an indeterminate write because no other write matches (for example, "+example+")")
}

// orphan is a value that was read and that no known write left.
type orphan struct {
	value any
	by    int // when the first operation that found it completed
	rank  int // those of a lower rank were written before
}

// orphans returns the orphans of some keys, in their order. What only grows had fewer elements before.
func (h *History) orphans(at places, of map[string][]*Pair) map[string][]*orphan {
	known, seen, all := map[sight]bool{}, map[sight]*orphan{}, map[string][]*orphan{}
	h.values(at, func(of place, v any, writes bool) {
		if writes {
			known[sight{of, Identity(v)}] = true
		}
	})
	grows := at.lists && !slices.ContainsFunc(h.Pairs, func(p Pair) bool { return roleOf(p.F) == asks })
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if of[p.Key] == nil || p.Outcome != OK {
			continue
		}
		found, rank := at.found(p), p.End
		if grows {
			rank = len(found)
		}
		for _, v := range found {
			s := sight{place{key: p.Key}, Identity(v)}
			if v == nil || known[s] {
				continue
			}
			if seen[s] == nil {
				seen[s] = &orphan{v, math.MaxInt, math.MaxInt}
				all[p.Key] = append(all[p.Key], seen[s])
			}
			seen[s].by, seen[s].rank = min(seen[s].by, p.End), min(seen[s].rank, rank)
		}
	}
	for _, list := range all {
		slices.SortStableFunc(list, func(a, b *orphan) int { return a.rank - b.rank })
	}
	return all
}

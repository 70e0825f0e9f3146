package logs

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// offsetRange has the offsets from first to last, both included.
type offsetRange struct{ first, last int64 }

// trims explains the gaps that a fault leaves by discarding the oldest records of a log. A client that fetches by offset cannot report
// that: it just gets the oldest record that is left.
type trims struct {
	order   []record
	strikes []history.Strike // that may have discarded records
	entered []time.Duration  // by position in the order: the earliest time at which the record can have entered the log
}

// trimsOf returns the trims of a log. There are none if the clients report discarded records, because a gap is then always wrong.
func trimsOf(l *log, order []record, h history.History) trims {
	t := trims{order: order}
	if l.hidesTrims {
		t.strikes = slices.DeleteFunc(slices.Clone(h.Strikes), func(s history.Strike) bool { return !s.Discards })
	}
	if len(t.strikes) == 0 {
		return t
	}

	var entered time.Duration
	for _, r := range order {
		entered = max(entered, l.writes[r.value].Call)
		t.entered = append(t.entered, entered)
	}
	return t
}

// excuse removes from the gaps of a subscription the records that a fault may have discarded, and notes them in the subscription.
func (t trims) excuse(s *subscription, gaps []gap) []gap {
	var remaining []gap
	for _, g := range gaps {
		if end := min(t.discardable(g), g.to); end > g.from {
			s.trimmed = append(s.trimmed, offsetRange{t.order[g.from].offset, t.order[end-1].offset})
			g.from = end
		}
		if g.from < g.to {
			remaining = append(remaining, g)
		}
	}
	return remaining
}

// discardable returns how many of the log's first records a fault may have discarded in time to leave a gap.
func (t trims) discardable(g gap) int {
	// A trim discards a prefix, so it came after the delivery of the record before the gap. It may lag behind its fault, though,
	// which is why a subscriber that has merely fallen behind between two polls of the load gets the benefit of the doubt.
	var since time.Duration
	if g.before != nil && (g.before.op == g.after.op || g.after.op.Final) {
		since = g.before.op.Call
	}

	count := 0
	for _, s := range t.strikes {
		if !s.Overlaps(since, g.after.op.Return) {
			continue
		}
		end := g.after.op.Return
		if s.End != 0 {
			end = min(end, s.End)
		}
		written, _ := slices.BinarySearch(t.entered, end+1)
		count = max(count, written)
	}
	return count
}

// wasTrimmed reports whether the subscription passed over an offset because a fault may have discarded its record.
func (s *subscription) wasTrimmed(offset int64) bool {
	i, _ := slices.BinarySearchFunc(s.trimmed, offset, func(r offsetRange, offset int64) int { return cmp.Compare(r.last, offset) })
	return i < len(s.trimmed) && s.trimmed[i].first <= offset
}

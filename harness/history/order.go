package history

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// order puts the records of a file into the order of events. That is the order of the file, unless it was joined of
// several, as by cat client-*.jsonl: then the indices tell it, or the times.
func (h *foreign) order(all []*record) problem {
	byIndex := func(a, b *record) int { return cmp.Compare(a.Index, b.Index) }
	indexed := !slices.ContainsFunc(all, func(r *record) bool { return r.seen&seenIndex == 0 })
	switch {
	case indexed && slices.IsSortedFunc(all, byIndex):
		return nil
	case distinctIndices(all):
		slices.SortFunc(all, byIndex)
		h.b.Note("the operations were out of order in the file and were sorted by index")
		return nil
	}
	return h.joined(all)
}

// distinctIndices reports whether every record has an index of its own.
func distinctIndices(all []*record) bool {
	indices := make([]int, 0, len(all))
	for _, r := range all {
		if r.seen&seenIndex == 0 {
			return false
		}
		indices = append(indices, r.Index)
	}
	slices.Sort(indices)
	return len(slices.Compact(indices)) == len(all)
}

// joined sorts records by time if they are the logs of several clients, one after the other. Elsewhere, times that step
// back a little are none of the order's business: Jepsen's do.
func (h *foreign) joined(all []*record) problem {
	logs := 1
	logOf := make(map[int]int) // of a process
	for i, r := range all {
		if r.seen&seenTime == 0 {
			return nil
		}
		if i > 0 && r.Time < all[i-1].Time {
			logs++
		}
		if log, ok := logOf[r.Process]; ok && log != logs {
			return several(all)
		}
		logOf[r.Process] = logs
	}
	if logs == 1 {
		return nil
	}
	h.b.Note("the file consists of %d concatenated logs, so the operations were sorted by time, "+
		"which assumes that all processes share a clock", logs)
	copy(all, h.sortByTime(all))
	return nil
}

// sortByTime returns the records sorted by time. Those of each process must be in order already.
func (h *foreign) sortByTime(all []*record) []*record {
	events := make([]event, len(all))
	for i, r := range all {
		events[i] = event{source: i, process: r.Process, time: r.Time, invokes: r.Type == Invoke}
	}
	if sortEvents(events, func(process int) bool { return process != nemesis }) {
		h.b.history.Order = TiedTimes
	}

	sorted := make([]*record, len(all))
	for i, e := range events {
		sorted[i] = all[e.source]
		sorted[i].seen &^= seenIndex
	}
	return sorted
}

// several returns an error if many times are far behind others before them. Then the file has more than one log or
// history, and processes of the same number in them may be different ones.
func several(all []*record) problem {
	var end, last time.Duration
	for _, r := range all {
		end = max(end, r.Time)
	}
	late := 0
	for _, r := range all {
		last = max(last, r.Time)
		if r.Time >= last-end/10 {
			continue
		}
		if late++; late > len(all)/10 {
			return r.bad("time %v appears after time %v: expected a single history, or concatenated logs with distinct processes",
				r.Time, last)
		}
	}
	return nil
}

// sameUnit brings all times into nanoseconds, and counts those of a calendar from the first one on.
func sameUnit(all []*record) {
	seconds := slices.ContainsFunc(all, func(r *record) bool { return r.seen&seenSeconds != 0 })
	first := time.Duration(math.MaxInt64)
	for _, r := range all {
		if seconds && r.seen&seenSeconds == 0 {
			r.Time *= time.Second
		}
		if r.seen&seenTime != 0 {
			first = min(first, r.Time)
		}
	}
	const year = 365 * 24 * time.Hour
	for _, r := range all {
		if first > year && r.seen&seenTime != 0 {
			r.Time -= first
		}
	}
}

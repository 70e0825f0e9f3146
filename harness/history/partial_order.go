package history

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Order says how much of the real-time order of its operations a history records. The order of each process is always
// recorded.
//
// Unless it is [RealTime], the indices of the operations are one of several possible orders of events. What is correct
// in this order is consistent with the file, but a violation may be the result of the order alone. harness.Judge
// allows for that; a checker that is called directly does not.
type Order uint8

const (
	// RealTime means that the indices are the order of events.
	RealTime Order = iota
	// TiedTimes means that the times are the order of events, and that the order within equal times is assumed.
	TiedTimes
	// ProcessOrder means that the order between different processes is assumed, except that final operations are last.
	ProcessOrder
)

// Relaxed returns the history with only such an order between operations as is certain, so that every violation in it
// is real. Intervals cannot express the order of several processes without ordering them against each other. Therefore
// only the given process keeps all of its own order; the operations of others may overlap.
//
// original maps the Index of each operation to its Index in h.
func (h History) Relaxed(process int) (relaxed History, original map[int]int) {
	h.Pairs = slices.Clone(h.Pairs)
	events := h.events()
	sortEvents(events, func(p int) bool { return p == process })

	original = make(map[int]int, len(h.Pairs))
	for index, e := range events {
		p := &h.Pairs[e.source]
		if e.invokes {
			original[index] = p.Index
			p.Index = index
		} else {
			p.End = index
		}
	}

	slices.SortFunc(h.Pairs, func(a, b Pair) int { return cmp.Compare(a.Index, b.Index) })
	h.Order = RealTime
	return h, original
}

// events returns the invocations and completions in the order of their indices, with the times that are certain.
func (h History) events() []event {
	lastOrdinary := -1
	for i := range h.Pairs {
		if p := &h.Pairs[i]; !p.Final {
			lastOrdinary = max(lastOrdinary, p.Index, p.End)
		}
	}

	events := make([]event, 0, 2*len(h.Pairs))
	for i := range h.Pairs {
		p := &h.Pairs[i]
		call, done := p.Call, p.Return
		if h.Order == ProcessOrder {
			call = 0
			if p.Index > lastOrdinary {
				call = 1
			}
			done = call
		}
		if i < h.Initial {
			call, done = -1, -1
		}
		events = append(events, event{source: i, process: p.Process, time: call, invokes: true})
		if p.End >= 0 {
			events = append(events, event{source: i, process: p.Process, time: done})
		}
	}

	index := func(e event) int {
		if e.invokes {
			return h.Pairs[e.source].Index
		}
		return h.Pairs[e.source].End
	}
	slices.SortFunc(events, func(a, b event) int { return cmp.Compare(index(a), index(b)) })
	return events
}

// event is an invocation or a completion that is to be sorted by time.
type event struct {
	source  int // the position of its record or operation
	process int
	time    time.Duration
	invokes bool
	rank    int // among the events of the same time
}

// The ranks of events with the same time. Invocations precede completions, so that their operations are concurrent.
// The exception is a process that completes one operation and invokes the next.
const (
	rankInvocation = iota
	rankSuccession
	rankCompletion
)

// sortEvents sorts events by time. Those of each process must be in order already, and stay so if keepOrder is true for
// the process. It reports whether that put operations of different processes into an order that the times do not give.
func sortEvents(events []event, keepOrder func(process int) bool) (assumed bool) {
	previous := make(map[int]*event) // by process
	for i := range events {
		e := &events[i]
		e.rank = rankCompletion
		if e.invokes {
			e.rank = rankInvocation
		}
		before := previous[e.process]
		if e.invokes && before != nil && before.time == e.time && keepOrder(e.process) {
			before.rank = rankSuccession
			e.rank = rankSuccession
		}
		previous[e.process] = e
	}

	slices.SortStableFunc(events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.rank, b.rank))
	})

	last := event{time: math.MinInt64}
	for _, e := range events {
		if e.rank == rankSuccession {
			assumed = assumed || e.time == last.time && e.process != last.process
			last = e
		}
	}
	return assumed
}

package recovery

import (
	"slices"
	"sort"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// Work says whether acknowledged writes became visible. That is the only sign of an application's background work in the history of a
// datatype.
type Work struct {
	Seen   []int // the Index of each write whose value a read returned
	Missed int   // other writes, whose key was read after their acknowledgement
	// FirstMiss is the earliest missed write, followed by the last read of its key.
	FirstMiss []history.Pair
}

// WorkIn matches the writes among some operations with the reads among them. The operations must be in the order of their invocations,
// and belong to registers, lists or sets with unique values.
func WorkIn(ops []history.Pair) Work {
	var work Work
	reads := map[string][]*history.Pair{} // the later ones of each key, the latest first
	for i := range slices.Backward(ops) {
		p := &ops[i]
		if p.Outcome != history.OK || p.Key == "" {
			continue
		}
		if p.OnlyReads() {
			reads[p.Key] = append(reads[p.Key], p)
			continue
		}

		value, isWrite := p.Input.(int64)
		switch {
		case !isWrite:
		case slices.ContainsFunc(reads[p.Key], func(read *history.Pair) bool { return returns(read, value) }):
			work.Seen = append(work.Seen, p.Index)
		case slices.ContainsFunc(reads[p.Key], func(read *history.Pair) bool { return read.Call >= p.Return }):
			work.Missed++
			work.FirstMiss = append(work.FirstMiss[:0], *p, *reads[p.Key][0])
		}
	}
	return work
}

func returns(read *history.Pair, value int64) bool {
	elements, _ := read.Output.([]int64)
	single, isSingle := read.Output.(int64)
	return isSingle && single == value || slices.Contains(elements, value)
}

// works reports whether recent writes have become visible. It is also true if there has been nothing to see for a while.
func (p Period) works() bool {
	work := WorkIn(p.Last(max(sparseWait, p.Tail().Length())).Ops)
	return len(work.Seen) > 0 || p.Length() >= sparseWait && WorkIn(p.Ops).Missed == 0
}

// stalledWrites returns how many writes of the period were missed, if they show that no work is done. Otherwise it is 0.
func (p Period) stalledWrites() int {
	work := WorkIn(p.Ops)
	if len(work.Seen) > 0 || work.Missed < enoughSamples {
		return 0
	}
	return work.Missed
}

// workResumed returns when a read first showed a write of the period, to the second.
func (p Period) workResumed() time.Duration {
	seconds := sort.Search(int(p.Length()/time.Second), func(n int) bool {
		return len(WorkIn(p.Between(p.From, p.From+time.Duration(n)*time.Second).Ops).Seen) > 0
	})
	return p.From + time.Duration(seconds)*time.Second
}

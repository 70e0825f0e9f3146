package facts

import (
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// This file has the observations that narrow what a power loss or a kill may have lost.

// WithObservedDurability returns the record with only the exclusions that apply to the servers' settings, and in which a power loss has
// discarded nothing only if that holds for all of the nodes' state.
func WithObservedDurability(rec Record) Record {
	if slices.ContainsFunc(rec.Events, func(e record.Event) bool { return e.Kind == record.WritesSynced }) {
		rec.Info.Exclusions = slices.DeleteFunc(slices.Clone(rec.Info.Exclusions), needsUnsynced)
	}

	// A power loss also empties /dev/shm, which no disk counts.
	mayBeInMemory := func(e record.Event) bool { return e.Kind == record.StateOutsideDisk && e.SharedBy == "" }
	if slices.ContainsFunc(rec.Events, mayBeInMemory) {
		rec.History.Strikes = slices.Clone(rec.History.Strikes)
		for i := range rec.History.Strikes {
			rec.History.Strikes[i].Effects.DiscardedNothing = false
		}
	}
	return rec
}

// readBackAfter returns a test for the writes that a read returned after a fault had restarted the only node. Those came from its disk.
//
// It returns nil for several nodes. The read may then have come from a replica that had kept the write, and that later yields to one that
// had lost it.
func readBackAfter(s history.Strike, rec Record) func(write *history.Pair) bool {
	if len(rec.Info.Nodes) != 1 || !s.Effects.Restarts || s.Effects.Process != "" || s.End == 0 {
		return nil
	}
	survivors := sync.OnceValue(func() map[element]bool { return elementsReadAfter(s, rec.History) })
	return func(write *history.Pair) bool {
		added, isElement := elementAddedBy(write)
		return isElement && survivors()[added]
	}
}

// element is a member of a set, or the value of a record in a log.
type element struct {
	key   string
	value int64
}

func elementAddedBy(op *history.Pair) (element, bool) {
	value, isNumber := op.Input.(int64)
	return element{op.Key, value}, isNumber && op.Stores()
}

// elementsReadAfter returns the elements that were read after a fault, and that only one operation can have added.
func elementsReadAfter(s history.Strike, h history.History) map[element]bool {
	writers := map[element]int{}
	for i := range h.Pairs {
		if added, isElement := elementAddedBy(&h.Pairs[i]); isElement {
			writers[added]++
		}
	}

	read := map[element]bool{}
	for i := range h.Pairs {
		op := &h.Pairs[i]
		if op.Call < s.End || op.Outcome != history.OK || !op.OnlyReads() {
			continue
		}
		for _, value := range elementsIn(op) {
			if e := (element{op.Key, value}); writers[e] == 1 {
				read[e] = true
			}
		}
	}
	return read
}

// elementsIn returns nothing for a single value, which in a counter identifies no write.
func elementsIn(read *history.Pair) (values []int64) {
	switch output := read.Output.(type) {
	case []int64:
		return output
	case []any:
		for _, item := range output {
			if entry, _ := item.([]int64); read.F == "poll" && len(entry) == 2 { // an offset and a value
				values = append(values, entry[1])
			}
		}
	}
	return values
}

package facts

import (
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// Lull is a part of the load in which the harness sent nothing, as when it waited for a check to pass.
type Lull struct{ From, To time.Duration }

// Lulls returns the lulls of a run, in order. Such time is neither available nor unavailable.
func Lulls(h history.History, info record.RunInfo) (lulls []Lull) {
	// This is longer than the pauses of a reduced load, and than any gap that a low rate explains.
	shortest := 5 * time.Second
	if info.Rate > 0 {
		shortest = max(shortest, time.Duration(float64(20*time.Second)/info.Rate))
	}
	if !info.HasClients() || info.Application == nil && len(info.Invariants) == 0 { // nothing else suspends the load
		return nil
	}

	end := LoadEnd(h, info)
	var busyUntil time.Duration
	idleUntil := func(next time.Duration) {
		if next-busyUntil > shortest {
			lulls = append(lulls, Lull{busyUntil, next})
		}
	}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.InLoad() && p.Call < end {
			idleUntil(p.Call)
			busyUntil = max(busyUntil, p.Call)
			if p.End >= 0 {
				busyUntil = max(busyUntil, p.Return)
			}
		}
	}
	idleUntil(end)
	return lulls
}

// untilLull returns when a time that has begun with a call ends, if a lull may end it early.
func untilLull(lulls []Lull, call, end time.Duration) time.Duration {
	for _, lull := range lulls {
		if lull.From >= call {
			return min(end, lull.From)
		}
	}
	return end
}

package harness

import (
	"context"
	"os"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/store"
)

const (
	// failFastEvery is how often a run with FailFast or Preview looks at what it has recorded.
	failFastEvery = time.Second
	// restAfter bounds the cost of looking: after a look the next one waits this many times as long as it took.
	restAfter, restAfterPreview = 3, 19
)

// watchForViolation checks the history while the run writes it, and with FailFast returns true at the first violation. Each look
// checks the keys that were used since the last one, so a look stays cheap while the workload rotates its keys. A
// violation in a prefix of a history is one in the whole, since a pending operation may still return.
func (r *run) watchForViolation(ctx context.Context) bool {
	file, err := os.Open(r.folder.Path(store.HistoryFile))
	if err != nil {
		r.test.Log.Error("fail fast", "error", err)
		return false
	}
	defer func() { _ = file.Close() }()
	follower := history.Follow(file, file.Name())
	seen, rested, rest := 0, time.Now(), time.Duration(restAfterPreview)
	if r.test.FailFast {
		rest = restAfter
	}
	for (r.test.FailFast || !r.found.Load()) && Wait(ctx, failFastEvery) {
		began := time.Now()
		if began.Before(rested) {
			continue
		}
		h, err := follower.Read()
		if err != nil {
			r.test.Log.Error("fail fast", "error", err)
			return false
		}
		recent := only(h, usedSince(h, seen))
		seen, recent.Strikes = h.Lines, r.lanes.snapshot()
		if len(recent.Pairs) == 0 {
			continue
		}
		if r.violated(ctx, recent) {
			return true
		}
		end := time.Now()
		rested = end.Add(rest * end.Sub(began))
	}
	return false
}

// violated reports whether a part of the history breaks something that is promised or required. Which weaker guarantees
// it breaks is only decided if that matters.
func (r *run) violated(ctx context.Context, h history.History) bool {
	budget := r.test.Budget
	if !r.test.FailFast {
		budget.Time = failFastEvery // a hard key is left to the real check
	}
	for _, ctx := range []context.Context{WithVerdictOnly(ctx), ctx} {
		check, verdict := runChecker(ctx, r.test.Workload.Checker, h, budget)
		if check.Verdict != Invalid {
			return false
		}
		if r.found.Store(true); !r.test.FailFast {
			return false
		}
		res := Results{Promises: r.info.Promises, Require: r.info.Require}
		if res.add(check, verdict.Anomalies, h.Strikes); res.holdTo() {
			return true
		}
	}
	return false
}

// usedSince returns the keys with an event at or after a line.
func usedSince(h history.History, from int) map[string]bool {
	used := make(map[string]bool)
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.Index >= from || p.End >= from {
			used[p.Key] = true
		}
	}
	return used
}

// only returns the operations of some keys.
func only(h history.History, keys map[string]bool) history.History {
	var some history.History
	for i := range h.Pairs {
		if keys[h.Pairs[i].Key] {
			some.Pairs = append(some.Pairs, h.Pairs[i])
		}
	}
	return some
}

package harness

import (
	"bytes"
	"context"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/store"
)

const (
	// failFastEvery is how often a run with FailFast or Preview looks at what it has recorded.
	failFastEvery = time.Second
	// restAfter bounds the cost of looking: after a look the next one waits this many times as long as it took.
	restAfter, restAfterPreview = 3, 19
)

// Monitor checks the history of a run while the run writes it. Each look checks the keys that were used since the last one, so a
// look stays cheap while the workload rotates its keys. A violation in a prefix of a history is one in the whole, since a pending
// operation may still return.
//
// [Run] has its own Monitor for [Test].FailFast. This type is for a run that another process records.
type Monitor struct {
	test    Test
	folder  store.Folder
	strikes func() ([]history.Strike, error)
	found   *atomic.Bool // set once any anomaly is proven, even if it is no violation

	file     *os.File // opened at the first look
	follower *history.Follower
	seen     int // lines of the history
}

// NewMonitor returns a monitor for the run of a test in a directory. The caller must close it.
func NewMonitor(test Test, folder store.Folder) *Monitor {
	test.FailFast = true
	return &Monitor{test: test, folder: folder, strikes: followStrikes(folder.Path(store.FaultsFile)), found: new(atomic.Bool)}
}

// followStrikes returns a function that returns the strikes of a growing file. Each call parses only the lines that are new.
func followStrikes(path string) func() ([]history.Strike, error) {
	var strikes []history.Strike // sorted by ID
	parsed := 0                  // bytes
	return func() ([]history.Strike, error) {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		whole := bytes.LastIndexByte(text, '\n') + 1
		if whole <= parsed {
			return strikes, nil
		}
		updates, err := history.ReadStrikes(text[parsed:whole], path)
		if err != nil {
			return nil, err
		}
		parsed = whole

		for _, s := range updates {
			at, known := slices.BinarySearchFunc(strikes, s.ID, func(s history.Strike, id int) int { return s.ID - id })
			if known {
				strikes[at] = s
			} else {
				strikes = slices.Insert(strikes, at, s)
			}
		}
		return strikes, nil
	}
}

// Violated reports whether the history so far breaks something that is promised or required.
func (m *Monitor) Violated(ctx context.Context) (bool, error) {
	if m.file == nil {
		file, err := os.Open(m.folder.Path(store.HistoryFile))
		if err != nil {
			return false, err
		}
		m.file = file
		m.follower = history.Follow(file, file.Name())
	}
	h, err := m.follower.Read()
	if err != nil {
		return false, err
	}

	recent := only(h, usedSince(h, m.seen))
	m.seen = h.Lines
	if len(recent.Pairs) == 0 {
		return false, nil
	}
	if recent.Strikes, err = m.strikes(); err != nil {
		return false, err
	}
	// Only the final reads can show whether wrong data from a damaged node has spread.
	if d := facts.DamageIn(recent.Strikes); len(d) > 0 {
		recent = d.Hide(recent, facts.Mask{Writes: true, ForwardedUntil: facts.Never})
	}
	rec, err := readInfo(m.folder) // for the nodes, of which a wipe may have erased a majority
	if err != nil {
		return false, err
	}
	rec.History = recent
	if rec.Info.Application != nil || len(rec.Info.Exclusions) > 0 { // an event can change the default promise, or void an excuse
		if rec.Events, err = history.ReadLines[Event](m.folder.Path(store.EventsFile)); err != nil {
			return false, err
		}
	}
	return m.violates(ctx, rec.facts().WithoutRequests()), nil
}

// Close releases the history file.
func (m *Monitor) Close() {
	if m.file != nil {
		_ = m.file.Close() // it was only read
	}
}

// violates reports whether a part of the history breaks something that is promised or required. Which weaker guarantees
// it breaks is only decided if that matters.
func (m *Monitor) violates(ctx context.Context, rec facts.Record) bool {
	var ignored Results // the final check reports its notes and doubts
	rec.Info.Promises = AboutOf(m.test.Target).Promises
	rec = ignored.assumePromises(rec, m.test.Workload.Checker)
	h := ignored.doubtPages(rec)
	if held := slices.Concat(rec.Info.Promises, m.test.Require.Guarantees); slices.Contains(held, ExactlyOnce) {
		ctx = withNeeded(ctx, held)
	}

	budget := m.test.Budget
	if !m.test.FailFast {
		budget.Time = failFastEvery // a hard key is left to the real check
	}
	for _, ctx := range []context.Context{WithVerdictOnly(ctx), ctx} {
		check, verdict := runChecker(ctx, m.test.Workload.Checker, h, budget)
		if check.Verdict != Invalid {
			return false
		}
		// The final check may take the anomalies of an application for a delay that it allows.
		if rec.Info.Application == nil || len(rec.Info.Promises) == 0 {
			m.found.Store(true)
		}
		if !m.test.FailFast {
			return false
		}

		res := Results{Promises: rec.Info.Promises, Exclusions: AboutOf(m.test.Target).Exclusions, Require: m.test.Require}
		res.add(check, verdict.Anomalies, h.Strikes)
		res.excuseLosses(ctx, rec, m.test.Workload.Checker, budget)
		if res.holdTo() {
			return true
		}
	}
	return false
}

// watchForViolation checks the history while the run writes it, and with FailFast returns true at the first violation.
func (r *run) watchForViolation(ctx context.Context) bool {
	strikes := func() ([]history.Strike, error) { return r.lanes.snapshot(), nil }
	monitor := Monitor{test: r.test, folder: r.folder, strikes: strikes, found: &r.found}
	defer monitor.Close()

	rest := time.Duration(restAfterPreview)
	if r.test.FailFast {
		rest = restAfter
	}
	rested := time.Now()
	for (r.test.FailFast || !r.found.Load()) && Wait(ctx, failFastEvery) {
		began := time.Now()
		if began.Before(rested) {
			continue
		}
		violated, err := monitor.Violated(ctx)
		if err != nil {
			r.test.Log.Error("could not check the history during the load", "error", err)
			return false
		}
		if violated {
			return true
		}
		end := time.Now()
		rested = end.Add(rest * end.Sub(began))
	}
	return false
}

// activeLoad is the context of the load, with the function that ends it.
type activeLoad struct {
	ctx    context.Context
	cancel context.CancelFunc
}

// checkpoint ends the load if the process that monitors this run has found a violation.
func (r *run) checkpoint() {
	load := r.loading.Load()
	if r.shouldStop == nil || load == nil || load.ctx.Err() != nil {
		return
	}
	if r.shouldStop() {
		r.endLoad(false)
	}
}

// endLoad ends the load early, unless it is over.
func (r *run) endLoad(finalReads bool) {
	if load := r.loading.Load(); load != nil && load.ctx.Err() == nil {
		r.caught.Store(!finalReads)
		load.cancel()
	}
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

// only returns the operations of some keys, and those without a key, which may write to any.
func only(h history.History, keys map[string]bool) history.History {
	var some history.History
	for i := range h.Pairs {
		if key := h.Pairs[i].Key; keys[key] || key == "" && len(keys) > 0 {
			some.Pairs = append(some.Pairs, h.Pairs[i])
		}
	}
	return some
}

package harness

import (
	"bytes"
	"context"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge"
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

	keys := usedSince(h, m.seen)
	m.seen = h.Lines
	if len(keys) == 0 && m.test.Workload.Datatype != testcommand.Workload { // a command may fail an assertion long before it ends
		return false, nil
	}
	if h.Strikes, err = m.strikes(); err != nil {
		return false, err
	}
	rec, err := readInfo(m.folder)
	if err != nil {
		return false, err
	}
	if err := rec.complete(h, m.folder); err != nil {
		return false, err
	}
	return m.violates(ctx, rec, keys), nil
}

// Close releases the history file.
func (m *Monitor) Close() {
	if m.file != nil {
		_ = m.file.Close() // it was only read
	}
}

// violates asks the judge whether the operations on some keys break something that is promised or required. Which weaker guarantees they
// break is decided only if that matters.
func (m *Monitor) violates(ctx context.Context, rec Recorded, keys map[string]bool) bool {
	budget := m.test.Budget
	if !m.test.FailFast {
		budget.Time = failFastEvery // a hard key is left to the real check
	}
	recent := func(h history.History) history.History { return only(h, keys) }

	quick := consistency.CheckOptionsOf(ctx)
	quick.VerdictOnly = true
	for _, ctx := range []context.Context{quick.With(ctx), ctx} {
		preview := judge.JudgePrefix(ctx, rec.facts(), m.test.Workload.Checker, budget, recent)
		if preview.HasAnomaly && !preview.MayBeTolerated {
			m.found.Store(true)
		}
		if !m.test.FailFast || !preview.HasAnomaly {
			return false
		}
		if preview.IsViolated {
			return true
		}
	}
	return false
}

// monitorLoad ends the load if [run.watchForViolation] says so.
func (r *run) monitorLoad(loading context.Context) {
	if r.watchForViolation(loading) {
		r.caught.Store(true)
		r.loading.Load().cancel()
	}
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
	some := h
	some.Pairs = nil
	for i := range h.Pairs {
		if key := h.Pairs[i].Key; keys[key] || key == "" && len(keys) > 0 {
			some.Pairs = append(some.Pairs, h.Pairs[i])
		}
	}
	return some
}

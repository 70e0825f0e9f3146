package cli

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// followCheck shows how far the check of some operations is, until stop is called.
func (v *liveView) followCheck(ctx context.Context, ops int, limit time.Duration) (_ context.Context, stop func()) {
	ctx, checked := watchCheck(ctx)
	began := time.Now()
	return ctx, v.follow(func() progress {
		s := checked()
		s.PhaseDetail, s.Elapsed, s.Limit = "checking "+harness.Counted(ops, "operation"), time.Since(began), limit
		return checkProgress(s)
	})
}

// followVirtual shows how far a run in virtual time is, and then its check, until stop is called.
func (v *liveView) followVirtual(ctx context.Context, test *harness.Test) (_ context.Context, stop func()) {
	ctx, checked := watchCheck(ctx)
	var simulated atomic.Int64
	test.Watch = func(s harness.Status) { simulated.Store(int64(s.Elapsed)) }
	began, limit := time.Now(), test.TimeLimit
	return ctx, v.follow(func() progress {
		s, done := checked(), time.Duration(simulated.Load())
		if s.PhaseDetail = "checking"; s.ToCheck > 0 || s.Found || done >= limit {
			return checkProgress(s)
		}
		p := loadProgress(done, limit, time.Since(began))
		p.done += " simulated"
		return p
	})
}

// watchCheck returns a context for a check, and a function that says what the checker has reported.
func watchCheck(ctx context.Context) (context.Context, func() harness.Status) {
	var done, all atomic.Int64
	var found atomic.Bool
	options := harness.CheckOptionsOf(ctx)
	options.Progress = func(keys, of int) { done.Store(int64(keys)); all.Store(int64(of)) }
	options.Found = func() { found.Store(true) }
	return options.With(ctx), func() harness.Status {
		return harness.Status{Checked: int(done.Load()), ToCheck: int(all.Load()), Found: found.Load()}
	}
}

// checkProgress describes a check. Keys differ too much to tell how long the others will take, so it says when the check gives up.
func checkProgress(s harness.Status) progress {
	p := progress{done: s.PhaseDetail, found: foundText(s.Found)}
	if s.ToCheck > 0 {
		p.done = fmt.Sprintf("%s of %s", harness.Number(s.Checked), harness.Counted(s.ToCheck, "key"))
		p.share = float64(s.Checked) / float64(s.ToCheck)
	}
	if left := s.Limit - s.Elapsed; left > 0 {
		p.left = "at most " + timeLeft(left)
	}
	return p
}

// loadProgress describes a load of which some is done, which took so long on the clock of this machine.
func loadProgress(done, all, took time.Duration) progress {
	p := progress{done: harness.HowLong(done.Truncate(time.Second)) + " of " + harness.HowLong(all), share: done.Seconds() / all.Seconds()}
	if done > 0 {
		p.left = timeLeft(time.Duration(float64(took)/p.share) - took)
	}
	return p
}

// soFar is what the runs of a command have shown until now, in all its batches.
type soFar struct {
	view   *liveView
	began  time.Time
	last   time.Time // when a run ended
	counts runcount.Counts

	building atomic.Pointer[string] // what the build of a server is doing; nil or "" if there is none
}

func (s *soFar) add(e pool.Result) {
	s.last = time.Now()
	s.counts.Add(e.Exit)
}

func (s *soFar) show(ctx context.Context, o batchOptions) {
	p := s.progress(o, time.Now())
	if o.progress != nil {
		p = o.progress()
	}
	if detail := s.building.Load(); detail != nil && *detail != "" {
		p.left = *detail
	}
	if ctx.Err() == nil {
		p.details = []string{faintStyle.Styled("Ctrl-C stops and keeps the results so far")}
	}
	s.view.Show(p)
}

// progress says how many runs were made, what they found, and how long the others will take.
func (s *soFar) progress(o batchOptions, now time.Time) progress {
	runs := s.counts.Total()
	p := progress{done: harness.Counted(runs, "run"), found: "no violation yet"}
	if o.runs > 0 {
		p.done, p.share = fmt.Sprintf("%s of %s", harness.Number(runs), harness.Counted(o.runs, "run")), float64(runs)/float64(o.runs)
	}
	if s.counts.Violations > 0 {
		p.found = harness.Counted(s.counts.Violations, "violation")
	}
	if s.counts.NoVerdict() > 0 {
		p.found += fmt.Sprintf(" · %d without a verdict", s.counts.NoVerdict())
	}
	left, known := time.Duration(0), false
	if o.runs > 0 && runs > 0 {
		all := s.last.Sub(s.began) / time.Duration(runs) * time.Duration(max(o.runs-runs, 0))
		left, known = max(all-now.Sub(s.last), 0), true
	}
	if !o.until.IsZero() {
		if limit := max(o.until.Sub(now), 0); !known || limit < left {
			left, known = limit, true
		}
	}
	if known {
		p.left = timeLeft(left)
	}
	return p
}

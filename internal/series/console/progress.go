package console

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// FollowCheck shows how far the check of some operations is, until stop is called.
func (v *LiveView) FollowCheck(ctx context.Context, ops int, limit time.Duration) (_ context.Context, stop func()) {
	ctx, checked := watchCheck(ctx)
	began := time.Now()
	return ctx, v.Follow(func() runner.Progress {
		s := checked()
		s.PhaseDetail, s.Elapsed, s.Limit = "checking "+prose.Counted(ops, "operation"), time.Since(began), limit
		return checkProgress(s)
	})
}

// followVirtual shows how far a run in virtual time is, and then its check, until stop is called.
func (v *LiveView) followVirtual(ctx context.Context, test *harness.Test) (_ context.Context, stop func()) {
	ctx, checked := watchCheck(ctx)
	var simulated atomic.Int64
	var again atomic.Pointer[furtherPass]
	began := time.Now()
	test.Watch = func(s harness.Status) {
		if s.Phase != harness.PhaseCheck {
			simulated.Store(int64(s.Elapsed))
			return
		}
		pass := &furtherPass{purpose: s.PhaseDetail, began: time.Now(), expected: time.Since(began)}
		if earlier := again.Load(); earlier != nil {
			pass.expected = earlier.expected
		}
		again.Store(pass)
	}
	load := loadTimeOf(*test)
	if load.isOneRound && !v.terminal {
		fmt.Fprintf(v, "simulating about %s of load\n", prose.HowLong(load.round))
	}
	if warning := load.warning(); warning != "" {
		fmt.Fprintln(v, warning)
	}
	return ctx, v.Follow(func() runner.Progress {
		if pass := again.Load(); pass != nil {
			return pass.progress(time.Now())
		}
		s, done := checked(), time.Duration(simulated.Load())
		if s.PhaseDetail = "checking"; s.ToCheck > 0 || s.Found || done >= load.limit {
			return checkProgress(s)
		}
		return load.simulatedProgress(done, time.Since(began))
	})
}

// furtherPass is a simulation that the verdict needs after the first. It is expected to take as long as that.
type furtherPass struct {
	purpose  string
	began    time.Time
	expected time.Duration
}

func (f furtherPass) progress(now time.Time) runner.Progress {
	p := runner.Progress{Done: f.purpose}
	if elapsed := now.Sub(f.began); elapsed < f.expected {
		p.Share = elapsed.Seconds() / f.expected.Seconds()
		p.Left = runner.TimeLeft(f.expected - elapsed)
	}
	return p
}

// watchCheck returns a context for a check, and a function that says what the checker has reported.
func watchCheck(ctx context.Context) (context.Context, func() harness.Status) {
	var done, all atomic.Int64
	var found atomic.Bool
	options := consistency.CheckOptionsOf(ctx)
	options.Progress = func(keys, of int) { done.Store(int64(keys)); all.Store(int64(of)) }
	options.Found = func() { found.Store(true) }
	return options.With(ctx), func() harness.Status {
		return harness.Status{Checked: int(done.Load()), ToCheck: int(all.Load()), Found: found.Load()}
	}
}

// checkProgress describes a check. Keys differ too much to tell how long the others will take, so it says when the check gives up.
func checkProgress(s harness.Status) runner.Progress {
	p := runner.Progress{Done: s.PhaseDetail, Found: foundText(s.Found)}
	if s.ToCheck > 0 {
		p.Done = fmt.Sprintf("%s of %s", prose.Number(s.Checked), prose.Counted(s.ToCheck, "key"))
		p.Share = float64(s.Checked) / float64(s.ToCheck)
	}
	if left := s.Limit - s.Elapsed; left > 0 {
		p.Left = "at most " + runner.TimeLeft(left)
	}
	return p
}

// soFar is what the runs of a command have shown until now, in all its batches.
type soFar struct {
	view   *LiveView
	began  time.Time
	last   time.Time // when a run ended
	counts runcount.Counts

	building atomic.Pointer[string] // what the build of a server is doing; nil or "" if there is none
}

func (s *soFar) add(e pool.Result) {
	s.last = time.Now()
	s.counts.Add(e.Exit)
}

func (s *soFar) show(ctx context.Context, o runner.BatchOptions) {
	p := s.progress(o, time.Now())
	if o.Progress != nil {
		p = o.Progress()
	}
	if detail := s.building.Load(); detail != nil && *detail != "" {
		p.Left = *detail
	}
	if ctx.Err() == nil {
		p.Details = []string{faintStyle.Styled("Ctrl-C stops and keeps the results so far")}
	}
	s.view.Show(p)
}

// progress says how many runs were made, what they found, and how long the others will take.
func (s *soFar) progress(o runner.BatchOptions, now time.Time) runner.Progress {
	runs := s.counts.Total()
	p := runner.Progress{Done: prose.Counted(runs, "run"), Found: "no violation yet"}
	if o.Runs > 0 {
		planned := max(o.Runs, runs) // a nightly run repeats a run that erred
		p.Done = fmt.Sprintf("%s of %s", prose.Number(runs), prose.Counted(planned, "run"))
		p.Share = float64(runs) / float64(planned)
	}
	if s.counts.Violations > 0 {
		p.Found = prose.Counted(s.counts.Violations, "violation")
	}
	if s.counts.NoVerdict() > 0 {
		p.Found += fmt.Sprintf(" · %d without a verdict", s.counts.NoVerdict())
	}
	left, known := time.Duration(0), false
	if o.Runs > 0 && runs > 0 {
		all := s.last.Sub(s.began) / time.Duration(runs) * time.Duration(max(o.Runs-runs, 0))
		left, known = max(all-now.Sub(s.last), 0), true
	}
	// With a number of runs, the budget is only an upper bound, which may be far off.
	if !o.Until.IsZero() && (known || o.Runs == 0) {
		if limit := max(o.Until.Sub(now), 0); !known || limit < left {
			left, known = limit, true
		}
	}
	if known {
		p.Left = runner.TimeLeft(left)
	}
	return p
}

package console

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestProgressText(t *testing.T) {
	now := time.Now()
	one := runcount.Counts{Valid: 1}
	for want, c := range map[string]struct {
		soFar *soFar
		o     runner.BatchOptions
	}{
		"0 of 1,000 runs · no violation yet": {&soFar{began: now}, runner.BatchOptions{Runs: 1000}},
		"10 of 1,000 runs · 6 violations · 1 without a verdict · 16 min 30 s left": {
			&soFar{began: now.Add(-10 * time.Second), last: now, counts: runcount.Counts{Valid: 3, Violations: 6, Unknown: 1}},
			runner.BatchOptions{Runs: 1000}},
		"1 run · no violation yet · 3 h 20 min left": {&soFar{began: now, counts: one}, runner.BatchOptions{Until: now.Add(200 * time.Minute)}},
		"1 of 2 runs · no violation yet · 5 s left": {&soFar{began: now.Add(-time.Hour), last: now, counts: one},
			runner.BatchOptions{Runs: 2, Until: now.Add(5 * time.Second)}},
		"1 of 2 runs · no violation yet · 7 s left": {
			&soFar{began: now.Add(-13 * time.Second), last: now.Add(-3 * time.Second), counts: one}, runner.BatchOptions{Runs: 2}},
		"0 of 1 run · no violation yet": {&soFar{began: now}, runner.BatchOptions{Runs: 1, Until: now.Add(4 * time.Hour)}},
		"7 runs · no violation yet":     {&soFar{counts: runcount.Counts{Valid: 7}, began: now}, runner.BatchOptions{}},
	} {
		if got := c.soFar.progress(c.o, now).String(); got != want {
			t.Errorf("%q, expected %q", got, want)
		}
	}
}

func TestProgressCountsOnlyVerdicts(t *testing.T) {
	var s soFar
	for _, exit := range []int{exitcode.Violation, exitcode.Valid, exitcode.Unknown, exitcode.Environment} {
		s.add(pool.Result{Exit: exit})
	}
	if got, want := s.progress(runner.BatchOptions{}, time.Now()).String(), "4 runs · 1 violation · 2 without a verdict"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestALongCheckSaysHowFarItIs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said strings.Builder
		ctx, stop := (&Console{Stderr: &said}).NewLiveView().FollowCheck(t.Context(), 5000, time.Minute)
		time.Sleep(15500 * time.Millisecond)
		consistency.CheckOptionsOf(ctx).Progress(3, 8)
		consistency.TellFound(ctx)
		time.Sleep(20 * time.Second)
		stop()
		want := "  checking 5,000 operations · no anomaly yet · at most 50 s left\n  3 of 8 keys · found an anomaly · at most 30 s left\n"
		if said.String() != want {
			t.Errorf("it said %q", said.String())
		}
	})
}

func TestALongVirtualRunSaysHowFarItIs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said strings.Builder
		test := harness.Test{TimeLimit: time.Hour}
		ctx, stop := (&Console{Stderr: &said}).NewLiveView().followVirtual(t.Context(), &test)
		test.Watch(harness.Status{Elapsed: 15 * time.Minute})
		time.Sleep(15500 * time.Millisecond)
		consistency.CheckOptionsOf(ctx).Progress(3, 8)
		time.Sleep(20 * time.Second)
		stop()
		if want := "  15 min of 1 h simulated · 30 s left\n  3 of 8 keys · no anomaly yet\n"; said.String() != want {
			t.Errorf("it said %q", said.String())
		}
	})
}

func TestAControlIsExpectedToTakeAsLongAsItsRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said strings.Builder
		test := harness.Test{TimeLimit: time.Hour}
		_, stop := (&Console{Stderr: &said}).NewLiveView().followVirtual(t.Context(), &test)
		time.Sleep(25 * time.Second)
		test.Watch(harness.Status{Phase: harness.PhaseCheck, PhaseDetail: "running a control"})
		time.Sleep(5500 * time.Millisecond)
		stop()
		if !strings.HasSuffix(said.String(), "  running a control · 20 s left\n") {
			t.Errorf("it said %q", said.String())
		}
	})
}

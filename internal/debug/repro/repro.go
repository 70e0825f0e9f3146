// Package repro repeats recorded runs. It measures how often a violation recurs, tests commits for git bisect, and replays a simulated run
// for the commands that investigate it.
package repro

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/series/trust"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// Repeater repeats runs, and prints what they showed. All fields are required.
type Repeater struct {
	*console.Console
	Runner  *runner.Runner
	Gate    *trust.Gate // admits the commands of a run's plan
	Records *records.Library
}

// Options says how a run is repeated.
type Options struct {
	Out        string
	Runs       int
	HasRuns    bool // the user has said how many runs
	Jobs       int
	UntilFail  bool
	Bisect     bool
	Violation  string // "" means that of the run's headline
	otherSeeds bool   // each run has another seed
	Futures    bool
	Settings   ServerSettings
	Runtime    string // "" means that of the run

	until   time.Time   // when a search is cut off, unless it is zero
	onFound func(Found) // if it is set, a successful search in simulation prints nothing
}

// repetition repeats a run.
type repetition struct {
	*Repeater
	KnownViolation
	Options
	recurrence
	series   runner.Series
	servers  harness.Servers // as they are now
	exact    bool            // each run is the same, so one is enough
	changed  error           // what may keep the recorded seed from giving the same history
	isSearch bool            // for a simulated run with the violation of a real one
	begun    int
	took     time.Duration // by the latest run
	why      error         // why the first run without results had none
	// difference compares the original history with that of its seed now. It is nil unless the run is simulated.
	difference *investigate.Difference
}

// Repeat repeats the run or the plan that ref names, and returns the exit code.
func (rp *Repeater) Repeat(ctx context.Context, ref string, r Options) (exit int, err error) {
	if r.Futures {
		return rp.reproFutures(ctx, ref, r)
	}
	if r.Settings.given() && rp.isFromGoTest(ref, r.Out) {
		return rp.reproGoTest(ctx, ref, r)
	}

	s, err := rp.KnownViolation(ctx, ref, r.Out)
	if err == nil {
		err = s.LookFor(r.Violation)
	}
	if err == nil {
		s.Plan, err = r.Settings.applyTo(s.Plan)
	}
	if err != nil {
		return 0, err
	}
	if !r.Bisect {
		defer rp.Pin(ctx, s.Results.Dir, s.Plan)()
	}
	changesRuntime := r.Runtime != "" && r.Runtime != s.Plan.Runtime
	if changesRuntime {
		s.Plan = inRuntime(s.Plan, r.Runtime)
	}

	s.Plan, err = rp.Runner.Prepare(ctx, s.Plan)
	if err == nil {
		s.Plan, err = rp.Runner.SizeFaultsOfBatch(ctx, s.Plan)
	}
	if err != nil {
		return 0, err
	}
	series, err := rp.Runner.Series(s.Plan)
	if err != nil {
		return 0, err
	}
	if len(r.Settings.Options) > 0 && s.Want != (nights.Fingerprint{}) {
		s.Want.Target = series.Plan.Target // options are a part of its name
	}

	rep := &repetition{Repeater: rp, KnownViolation: s, Options: r, series: series}
	if rep.servers, err = rp.Runner.Build(ctx, series.Test); err != nil {
		return 0, err
	}
	switch {
	case s.Plan.Runtime != harness.VirtualRuntime:
	case changesRuntime:
		rep.searchSimulation()
	default:
		rep.chooseSeeds()
	}
	return rep.repeat(ctx)
}

// repeat makes the runs, prints what they showed, and returns the exit code.
func (r *repetition) repeat(ctx context.Context) (exit int, err error) {
	o := runner.BatchOptions{Out: r.Out, Jobs: r.Jobs, Runs: r.Runs, Until: r.until, Cutoff: r.until}
	if r.UntilFail {
		o.Runs = 0 // the number of runs is unknown
	}
	if r.isSearch {
		o.HasEnough = func() bool { return r.rate.Hits > 0 }
	}
	for more := true; more && err == nil; { // the batch ends when next has no run, and more may be needed after all
		before := r.begun
		err = r.Runner.Batch(ctx, o, r.next, r.done)
		more = r.begun > before && (r.until.IsZero() || time.Now().Before(r.until))
	}
	switch {
	case err != nil:
		exit = exitcode.Interrupted
	case r.Bisect:
		exit = r.bisected(r.Runs)
	case r.rate.Runs == 0 && r.why != nil:
		return 0, fmt.Errorf("no run produced a verdict: %w", r.why)
	case r.isSearch && r.rate.Hits == 0 && len(r.others) == 0: // the real run has shown that the violation exists
		exit = exitcode.Unknown
	default:
		exit = r.tally.Summarize(runcount.Policy{}).Exit
	}
	if r.isSearch && r.shown != "" { // a discarded run may have ended later
		r.Warn(store.Folder{Dir: r.shown}.Point(r.shownExit == exitcode.Violation))
	}
	r.tell()
	return exit, nil
}

// next returns the next run to make, if there is one.
func (r *repetition) next() (pool.Job, bool) {
	enough := r.begun >= r.Runs || r.exact && r.begun > 0
	if r.Bisect { // a run without a verdict is repeated, but not for ever
		running := r.begun - r.tally.Total()
		enough = r.rate.Runs+running >= r.Runs || r.begun >= 2*r.Runs
	}
	if enough || r.rate.Hits > 0 && (r.UntilFail || r.Bisect) {
		return pool.Job{}, false
	}
	p := r.Plan
	if r.otherSeeds {
		p = r.series.Nth(r.begun)
	}
	if r.isSearch && r.begun >= sameFaultRuns {
		p = withOtherSchedule(p)
	}
	r.begun++
	return pool.Job{Name: fmt.Sprintf("%s, run %d", r.Name, r.begun), Plan: p}, true
}

func (r *repetition) done(e pool.Result) {
	e.Results = r.WithNamesakesApart(e.Results)
	// Without a recorded run, at most the name of the violation is known. The first match supplies the rest.
	for _, found := range Violations(e.Results) {
		if r.Want == (nights.Fingerprint{}) || r.Want == (nights.Fingerprint{Anomaly: found.Anomaly}) {
			r.Want = found
		}
	}
	hit := r.add(e, r.Want)
	r.took = e.Took
	r.why = cmp.Or(r.why, e.Err)
	fmt.Fprintf(r.Stderr, "  run %-3d %s\n", r.tally.Total(), whatHappened(e, hit))
	r.compareWithOriginal(e, hit)
}

// whatHappened describes the result of a run in a line.
func whatHappened(e pool.Result, hit bool) string {
	switch found := Violations(e.Results); {
	case e.Err != nil:
		return layout.Printable("! " + strings.SplitN(e.Err.Error(), "\n", 2)[0])
	case hit:
		return "✗ reproduced   " + e.Dir
	case len(found) > 0:
		return fmt.Sprintf("✗ different violation: %s   %s", layout.Printable(found[0].Anomaly), e.Dir)
	}
	return fmt.Sprintf("- %s   %s", e.Results.Verdict, e.Dir)
}

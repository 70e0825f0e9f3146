package repro

import (
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// recurrence counts what runs have shown.
type recurrence struct {
	rate         stats.Rate           // of the violation, among the runs with a verdict
	silent       int                  // runs without a verdict
	others       []nights.Fingerprint // one for each run that showed only others
	shown        string               // the folder of the last run with the violation
	shownSeed    uint64
	shownExit    int
	shownAnomaly string         // in its headline
	tally        runcount.Tally // no run is excused, because each was expected to show the violation
}

func (t *recurrence) add(e pool.Result, want nights.Fingerprint) (hit bool) {
	t.tally.Add(runcount.Run{Seed: seedOf(e), Exit: e.Exit, Cause: runcount.CauseOf(e.Results)})
	found := Violations(e.Results)
	switch {
	case slices.Contains(found, want):
		hit = true
		t.shown = e.Dir
		t.shownSeed = e.Results.Seed
		t.shownExit = e.Exit
		t.shownAnomaly = found[0].Anomaly
	case len(found) > 0:
		t.others = append(t.others, found[0])
	case e.Err != nil || !e.Results.CouldShowViolation():
		t.silent++
		return false
	}
	t.rate.Add(hit)
	return hit
}

// seedOf returns the seed of a run, even if the run has no results.
func seedOf(e pool.Result) uint64 {
	if e.Plan.Seed != nil {
		return *e.Plan.Seed
	}
	return e.Results.Seed
}

// tell prints how often the violation recurred.
func (r *repetition) tell() {
	if r.isSearch && r.tally.Total() == 0 && !r.until.IsZero() {
		fmt.Fprintln(r.Stdout, "? no simulated run ended in time; give the search a longer --budget")
		return
	}
	if r.isSearch && r.rate.Runs > 0 {
		r.tellSearch()
		return
	}
	mark, what := "✓", fmt.Sprintf("the violation recurred in %s: %s", r.rate, r.Anomaly())
	switch {
	case r.rate.Hits > 0:
		mark = "✗"
	case r.tally.Summarize(runcount.Policy{}).Doubts != "":
		mark = "?"
	}
	switch {
	case r.exact:
		what = r.exactly()
	case r.Settings.given() && r.otherSeeds && r.rate.Hits > 0: // the search stopped at its first success, so it has no rate
		what = fmt.Sprintf("the violation recurred with seed %d: %s", r.shownSeed, r.Anomaly())
	}
	if r.rate.Runs == 0 && !r.exact {
		fmt.Fprintf(r.Stdout, "? cannot tell how often the violation recurs: %s produced no verdict\n",
			prose.Counted(r.tally.Total(), "run"))
		r.tellReasons()
		return
	}
	fmt.Fprintf(r.Stdout, "%s %s\n", mark, layout.Printable(what))
	r.tellOthers()
	if r.Bisect {
		return
	}
	if r.Settings.given() {
		printNewLogs(r.Stdout, r.difference, r.shown)
		return
	}
	if r.rate.Hits > 0 {
		r.adviseNextSteps()
	}
	if r.exact {
		r.adviseSeeds()
	}
}

// tellOthers prints what the runs without the violation have shown.
func (r *repetition) tellOthers() {
	counts := map[string]int{}
	for _, v := range r.others {
		counts[v.Anomaly]++
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		note := ""
		if slices.ContainsFunc(Violations(r.Results), func(v nights.Fingerprint) bool { return v.Anomaly == name }) {
			note = " (also in the original run; select it with --violation)"
		}
		fmt.Fprintf(r.Stdout, "  %s found a different violation: %s%s\n", prose.Counted(counts[name], "run"), layout.Printable(name), note)
	}
	if r.silent > 0 {
		fmt.Fprintf(r.Stdout, "  %s produced no verdict\n", prose.Counted(r.silent, "additional run"))
	}
	r.tellReasons()
}

// tellReasons prints why runs have no verdict.
func (r *repetition) tellReasons() {
	for _, reason := range r.tally.Summarize(runcount.Policy{}).Reasons {
		fmt.Fprintf(r.Stdout, "  no verdict: %s\n", reason)
	}
}

// adviseNextSteps prints the commands that explain, shrink and bisect a violation that has recurred.
func (r *repetition) adviseNextSteps() {
	name := r.Name
	if r.Results.Dir == "" {
		name = r.shown // a plan cannot be shrunk
	}
	shrink := r.Records.Replay("shrink", name, r.Plan)
	if r.Violation != "" {
		shrink = shrink.With("violation", r.Violation)
	}

	steps := []string{cmdline.New("explain", records.ShortName(r.shown)).Typed()}
	repro := shrink.As("repro").Allowing(r.Plan.NeedsTrust()) // another commit may have other commands
	if r.Plan.Runtime == harness.VirtualRuntime {
		steps = append(steps, r.Records.Replay("why", r.shown, r.Plan).Typed())
	} else { // in simulation, other programs need other seeds, and more of them
		repro = repro.With("runs", r.rate.RunsToRuleOut())
	}
	steps = append(steps, shrink.Typed(), r.bisectCommand(repro))
	console.PrintSteps(r.Stdout, steps...)
}

// bisectCommand returns the command that builds the system under test from each commit, and then runs repro with --bisect.
func (r *repetition) bisectCommand(repro cmdline.Command) string {
	switch {
	case !r.Plan.IsProgram():
		return seriesreport.BisectCommand(repro.Arguments())
	case len(r.servers) > 0 || r.Plan.Build != "": // repro builds the server itself
		return "git bisect run " + repro.Enable("bisect").Typed()
	}
	script := fmt.Sprintf("make || exit %d; %s", exitcode.SkipCommit, cmdline.New("repro").Typed())
	return "git bisect run " + shell.Script(script, repro.Arguments(), "--bisect")
}

package report

import (
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/rulename"
)

func TestRuns(t *testing.T) {
	finished := func(exit int, seed uint64, anomaly string) Run {
		run := Run{Seed: seed, Exit: exit}
		run.Results.Ops.Total = 10
		if exit == exitcode.Unknown {
			run.Results.Vacuous = true
			run.Results.Coverage = []harness.CoverageRule{{Rule: rulename.SomeFault}}
		}
		if anomaly != "" {
			run.Results.Findings = []harness.Finding{{Name: anomaly}}
		}
		return run
	}
	unconfirmed := Run{Seed: 14, Exit: exitcode.Unknown, Results: harness.Results{Unconfirmed: []harness.Finding{{Name: "stale read"}}}}
	for name, c := range map[string]struct {
		runs     []Run
		virtual  bool
		shown    uint64
		text     string
		needless int
	}{
		"interrupted": {[]Run{finished(exitcode.Interrupted, 1, ""), finished(exitcode.Valid, 3, ""), finished(exitcode.Violation, 5, "stale read"),
			finished(exitcode.Unknown, 2, ""), finished(exitcode.Violation, 4, "stale read"), finished(exitcode.Violation, 6, "lost write")}, false, 4,
			"3 of 5 runs of raft (60%); in all, 1 valid, 3 violating, 1 inconclusive; interrupted with 95 runs remaining. " +
				"Also found: lost write in 1 run (--seed 6). No verdict: a fault without effect in 1 run (--seed 2)", 1},
		"undecided": {[]Run{finished(exitcode.Unknown, 12, ""), finished(exitcode.Valid, 13, ""), finished(exitcode.Unknown, 11, "")}, true, 11,
			"2 of 3 runs of raft (67%); in all, 1 valid, 2 inconclusive; interrupted with 97 runs remaining. " +
				"No verdict: a fault without effect in 2 runs (--seed 11)", 1},
		"mostly valid": {[]Run{finished(exitcode.Unknown, 11, ""), finished(exitcode.Valid, 13, ""), finished(exitcode.Valid, 12, "")}, true, 12,
			"3 runs of raft: no anomalies in 30 operations; no faults were injected, so these runs say little about how the system " +
				"handles failures; 2 valid, 1 inconclusive: a fault without effect in 1 run (--seed 11); interrupted with 97 runs remaining", 1},
		"unconfirmed": {[]Run{finished(exitcode.Valid, 12, ""), finished(exitcode.Valid, 13, ""), unconfirmed}, true, 14,
			"1 of 3 runs of raft (33%); in all, 2 valid, 1 inconclusive; interrupted with 97 runs remaining. " +
				"No verdict: an unconfirmed finding in 1 run (--seed 14)", 1},
		"nothing else": {[]Run{finished(exitcode.Interrupted, 21, "")}, false, 21, "", 0},
	} {
		all := Runs{Target: "raft", Wanted: 100, Virtual: c.virtual}
		needless := 0
		for _, run := range c.runs {
			if all.Add(run).Seed != 0 {
				needless++
			}
		}
		if shown := all.Kept()[0]; shown.Seed != c.shown || needless != c.needless || len(all.Kept())+needless != len(c.runs) {
			t.Errorf("%s: the run with seed %d is shown, expected %d; %d are needless, expected %d", name, shown.Seed, c.shown, needless, c.needless)
		}
		if c.text != "" && all.String() != c.text {
			t.Errorf("%s: %q, expected %q", name, all.String(), c.text)
		}
	}
}

func TestManyRunsCountIncompleteUpgrades(t *testing.T) {
	runs := Runs{Target: "server", Wanted: 3}
	for seed, at := range []*float64{new(10.0), nil, nil} {
		upgrades := []harness.NodeUpgrade{{Node: "n1", AtMS: new(5.0)}, {Node: "n2", AtMS: at}}
		runs.Add(Run{Seed: uint64(seed), Exit: exitcode.Valid, Results: harness.Results{Upgrades: upgrades}})
	}
	if text := runs.String(); !strings.Contains(text, "the upgrade was incomplete in 2 runs") {
		t.Errorf("the summary of the runs is %q", text)
	}
}

// unsimulatedEvent is the text of the event in [unsimulatedRuns].
const unsimulatedEvent = "n1 made the system call inotify_init1"

// unsimulatedRuns returns three valid runs, of which all but the first have an unsimulated event.
func unsimulatedRuns() []Input {
	runs := []Input{fixtureOf(200), fixtureOf(200), fixtureOf(200)}
	for i := 1; i < len(runs); i++ {
		runs[i].Results.Unsimulated = []harness.Event{{Kind: harness.Unsimulated, Text: unsimulatedEvent}}
	}
	return runs
}

func TestManyRunsNameAnUnsimulatedEvent(t *testing.T) {
	runs := Runs{Target: "server", Wanted: 3, Virtual: true}
	for seed, in := range unsimulatedRuns() {
		runs.Add(Run{Seed: uint64(seed), Exit: exitcode.Valid, Results: in.Results})
	}
	if text := runs.String(); !strings.Contains(text, "with seed 1, "+unsimulatedEvent) {
		t.Errorf("the summary of the runs is %q", text)
	}
}

func TestAComparisonNamesAnUnsimulatedEvent(t *testing.T) {
	compared := &Compared{Target: "server"}
	for _, in := range unsimulatedRuns() {
		compared.Add(in)
	}
	comparison := Comparison{Targets: []*Compared{compared}}
	comparison.Finish()

	if notes := strings.Join(compared.notes(), "; "); !strings.Contains(notes, unsimulatedEvent) {
		t.Errorf("the notes of the comparison are %q", notes)
	}
}

func TestJUnitOfManyRunsHasEachReason(t *testing.T) {
	in := violation(400)
	weak := harness.Results{Vacuous: true, Coverage: []harness.CoverageRule{{Rule: rulename.SomeFault}}}
	runs := Runs{Virtual: true}
	for seed := range uint64(3) {
		runs.Add(Run{Seed: seed, Exit: exitcode.Violation, Results: in.Results})
	}
	runs.Add(Run{Seed: 3, Exit: exitcode.Unknown, Results: weak})
	runs.Add(Run{Seed: 4, Exit: exitcode.Environment, Err: errors.New("n1 did not start")})
	extrasOf(&in).Search = new(runs.summary())

	var text strings.Builder
	if err := JUnit(&text, in); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`tests="3" failures="1" errors="1" skipped="1"`, "3 violating, 1 inconclusive, 1 failed", "seed 4: n1 did not start",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("%q is missing from:\n%s", want, &text)
		}
	}
}

func TestOneSuspectRunKeepsATargetFromBeingCorrect(t *testing.T) {
	unmet := func(rule string) func(*harness.Results) {
		return func(r *harness.Results) {
			r.Vacuous = true
			r.Coverage = []harness.CoverageRule{{Rule: rule}}
		}
	}
	for name, c := range map[string]struct {
		change    func(*harness.Results)
		isSuspect bool
	}{
		"unconfirmed": {func(r *harness.Results) { r.Unconfirmed = []harness.Finding{{Name: "stale read"}} }, true},
		"undecided":   {func(*harness.Results) {}, true},
		"no recovery": {unmet(rulename.Recovered), true},
		"weak":        {unmet(rulename.EnoughOperations), false},
	} {
		inconclusive := fixtureOf(200)
		inconclusive.Results.Verdict = harness.Unknown
		c.change(&inconclusive.Results)

		compared := &Compared{Target: "server"}
		compared.Add(fixtureOf(200))
		compared.Add(fixtureOf(200))
		compared.Add(inconclusive)
		comparison := Comparison{Targets: []*Compared{compared}}
		comparison.Finish()
		if isUndecided := compared.placed.data == dataUndecided && compared.verdictWord() == "unknown"; isUndecided != c.isSuspect {
			t.Errorf("%s: %s", name, comparison.Choices[0].Text)
		}
	}
}

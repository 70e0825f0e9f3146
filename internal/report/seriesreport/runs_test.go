package seriesreport

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestRuns(t *testing.T) {
	finished := func(exit int, seed uint64, anomaly string) Run {
		run := Run{Seed: seed, Exit: exit}
		run.Results.Ops.Total = 10
		if exit == exitcode.Unknown {
			run.Results.Vacuous = true
			run.Results.Coverage = []record.CoverageRule{{Rule: "a fault took effect"}}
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
		upgrades := []record.NodeUpgrade{{Node: "n1", AtMS: new(5.0)}, {Node: "n2", AtMS: at}}
		runs.Add(Run{Seed: uint64(seed), Exit: exitcode.Valid, Results: harness.Results{Upgrades: upgrades}})
	}
	if text := runs.String(); !strings.Contains(text, "the upgrade was incomplete in 2 runs") {
		t.Errorf("the summary of the runs is %q", text)
	}
}

func TestManyRunsNameAnUnsimulatedEvent(t *testing.T) {
	runs := Runs{Target: "server", Wanted: 3, Virtual: true}
	for seed, in := range reporttest.UnsimulatedRuns() {
		runs.Add(Run{Seed: uint64(seed), Exit: exitcode.Valid, Results: in.Results})
	}
	if text := runs.String(); !strings.Contains(text, "with seed 1, "+reporttest.UnsimulatedEvent) {
		t.Errorf("the summary of the runs is %q", text)
	}
}

func TestJUnitOfManyRunsHasEachReason(t *testing.T) {
	in := reporttest.Violation(400)
	weak := harness.Results{Vacuous: true, Coverage: []record.CoverageRule{{Rule: "a fault took effect"}}}
	runs := Runs{Virtual: true}
	for seed := range uint64(3) {
		runs.Add(Run{Seed: seed, Exit: exitcode.Violation, Results: in.Results})
	}
	runs.Add(Run{Seed: 3, Exit: exitcode.Unknown, Results: weak})
	runs.Add(Run{Seed: 4, Exit: exitcode.Environment, Err: errors.New("n1 did not start")})
	in.Search = new(runs.summary())

	var text strings.Builder
	if err := runreport.JUnit(&text, in); err != nil {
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

func TestALongOutageStandsBesideTheVerdict(t *testing.T) {
	const says = "Long outage: during partition:leader (n1), the healthy majority served no writes for 30 s, until the heal. " +
		"A failover should take at most 5 s."
	for outage, isLong := range map[time.Duration]bool{2 * time.Second: false, 30 * time.Second: true} {
		in := reporttest.Partitioned(reporttest.Minority{}, 30*time.Second, outage, time.Millisecond)
		var screen strings.Builder
		if err := runreport.Text(&screen, in, layout.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		top, _, _ := strings.Cut(screen.String(), "\n\n")
		if strings.Contains(strings.Join(strings.Fields(top), " "), says) != isLong || strings.Contains(reporttest.Rendered(t, runreport.HTML, in), says) != isLong {
			t.Errorf("after an outage of %v:\n%s", outage, &screen)
		}
		if exit := layout.OutcomeOf(in.Results).Exit; exit != 0 {
			t.Errorf("the exit code is %d", exit)
		}

		runs := Runs{Target: "kv"}
		runs.Add(Run{Seed: 7, Results: in.Results})
		if notes := fmt.Sprint(runs.Together().Notes); strings.Contains(notes, "long outage: in 1 run") != isLong {
			t.Errorf("the notes of many runs are %s", notes)
		}
	}
}

func TestManyRunsSayWhatWasLeftOut(t *testing.T) {
	summary := reporttest.NoCAS.String()
	in := reporttest.Valid(200)
	in.Results.LeftOut = reporttest.NoCAS

	runs := Runs{Target: "kv", Wanted: 2}
	runs.Add(Run{Seed: 1, Results: in.Results})
	runs.Add(Run{Seed: 2, Results: in.Results})
	reporttest.SaysOnce(t, "a batch", runs.String(), summary)

	line := nights.Run{Night: "tonight", Cell: "kv", Target: "kv", Verdict: harness.Valid, LeftOut: summary}
	again := line
	again.Seed++
	night := nights.Judge(nights.State{Name: "tonight"}, []nights.Run{line, again})
	var text, markdown bytes.Buffer
	if err := NightText(&text, night, "nightly.html", layout.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := NightMarkdown(&markdown, night); err != nil {
		t.Fatal(err)
	}
	reporttest.SaysOnce(t, "a nightly run", text.String(), summary)
	reporttest.SaysOnce(t, "its summary", markdown.String(), "tested reads and writes")
}

func TestALongOutageNamesTheOperationsThatStopped(t *testing.T) {
	in := reporttest.Partitioned(reporttest.Minority{}, 30*time.Second, 2*time.Second, time.Millisecond)
	fault := in.Results.Faults[0].ID
	in.Results.LongOutage = &record.LongOutage{Fault: fault, FailoverMS: 5000, F: "poll", LengthMS: 30_000, UntilHeal: true}
	in.Results.OtherLongOutages = []record.LongOutage{{Fault: fault, FailoverMS: 5000, F: "commit", LengthMS: 20_000}}

	const says = "served no poll operations for 30 s, until the heal. A failover should take at most 5 s. " +
		"The majority also served no commit operations for 20 s."
	if page := reporttest.Rendered(t, runreport.HTML, in); !strings.Contains(page, says) {
		t.Errorf("the page lacks %q", says)
	}
}

func TestRunsOfAnApplicationHaveTheWorstOfTheirGrids(t *testing.T) {
	calm := reporttest.Shop("")
	calm.Rules = nil
	var all Runs
	for seed, rec := range []harness.Recorded{calm.Record(t), reporttest.Shop("").Record(t), calm.Record(t)} {
		all.Add(Run{Seed: uint64(seed), Results: reporttest.ShopInput(t, rec).Results})
	}

	var text strings.Builder
	if err := runreport.Text(&text, figure.Input{Results: all.Together()}, layout.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if got := text.String(); !strings.Contains(got, "failed service") || !strings.Contains(got, "■ hung") || strings.Contains(got, "affected nodes") {
		t.Error(got)
	}
}

package comparereport

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

var (
	staleRead = harness.Finding{Name: "stale read", Guarantee: harness.Linearizable, StaleMS: 2500, Required: true}
	lostWrite = harness.Finding{Name: "lost write", Guarantee: harness.Durable, Required: true}
)

func TestASettingIsPlacedByItsRuns(t *testing.T) {
	checking := func(g harness.Guarantee, verdict harness.Validity) figure.Input {
		in := usualPartition(reporttest.Minority{})
		in.Results.Require = harness.Needs{}
		in.Results.Checks = []record.Check{{Guarantee: g, Verdict: verdict}}
		return in
	}
	tolerated := withWrong(usualPartition(reporttest.Minority{ServesReads: true}), staleRead, "read")
	tolerated.Results.Require = harness.Needs{Guarantees: []harness.Guarantee{harness.Durable}}
	crashed := withWrong(usualPartition(reporttest.Minority{}), harness.Finding{Name: "crash", Guarantee: harness.StaysUp, Promised: true}, "")
	noticesLate := usualPartition(reporttest.Minority{ServesReads: true})
	for i := range noticesLate.History.Pairs {
		if p := &noticesLate.History.Pairs[i]; p.Node == "n1" && p.Call > 7*time.Second && p.Call < 9*time.Second {
			p.Outcome = history.Fail
		}
	}
	withoutClients := usualPartition(reporttest.Minority{})
	withoutClients.Results.Faults[0].Nodes = []string{"db"}

	for name, c := range map[string]struct {
		in     figure.Input
		want   position
		caveat string
	}{
		"CP":                       {usualPartition(reporttest.Minority{}), position{dataConsistent, reachOneSide}, ""},
		"AP":                       {withWrong(usualPartition(reporttest.Minority{ServesReads: true, ServesWrites: true}), staleRead, "read"), position{dataStaleOrWrong, reachWritesOnBoth}, ""},
		"lossy":                    {withWrong(usualPartition(reporttest.Minority{ServesReads: true, ServesWrites: true}), lostWrite, "write"), position{dataLost, reachWritesOnBoth}, ""},
		"tolerated stale reads":    {tolerated, position{dataStaleOrWrong, reachReadsOnBoth}, ""},
		"reads until it notices":   {noticesLate, position{dataConsistent, reachOneSide}, ""},
		"a crash":                  {crashed, position{dataConsistent, reachOneSide}, "Crashed or did not recover in a partition."},
		"inconclusive":             {reporttest.Inconclusive(400), position{dataUndecided, reachUnknown}, "No conclusive run"},
		"only convergence":         {checking(harness.Converges, harness.Valid), position{dataUndecided, reachOneSide}, "No run checked"},
		"an undecided check":       {checking(harness.Linearizable, harness.Unknown), position{dataUndecided, reachOneSide}, "No run checked"},
		"in the impossible corner": {usualPartition(reporttest.Minority{ServesReads: true, ServesWrites: true}), position{dataUndecided, reachWritesOnBoth}, "Served both sides"},
		"beside that corner":       {usualPartition(reporttest.Minority{ServesReads: true}), position{dataUndecided, reachReadsOnBoth}, "Served both sides"},
		"no clients on one side":   {withoutClients, position{dataConsistent, reachUnknown}, "No run measured both sides"},
	} {
		target := targetWith("kv", c.in)
		comparison := &Comparison{Targets: []*Compared{target}}
		forms(t, comparison)
		if target.placed.position != c.want || !strings.Contains(caveats(comparison, target), c.caveat) {
			t.Errorf("%s: %s", name, comparison.Choices[0].Text)
		}

		shown := comparison.tradeoffMap()
		entries := shown.Unplaced
		if c.want.isOnMap() {
			entries = shown.Rows[c.want.data].Cells[c.want.reach].Entries
		}
		if len(entries) != 1 || entries[0].Evidence != "kv-0/report.html" {
			t.Errorf("%s: the map is %+v", name, shown)
		}
	}
}

func TestOnlyAPartitionHasAMap(t *testing.T) {
	for in, want := range map[*figure.Input]bool{new(usualPartition(reporttest.Minority{})): true, new(reporttest.Faultless()): false} {
		all := forms(t, &Comparison{Targets: []*Compared{targetWith("kv", *in)}})
		for _, form := range []string{"page", "markdown"} {
			if strings.Contains(all[form], "Impossible, by the CAP theorem") != want {
				t.Errorf("the %s is: %s", form, all[form])
			}
		}
	}
}

func TestAKnownViolationIsNotPlacedAsConsistent(t *testing.T) {
	for name, c := range map[string]struct {
		in          figure.Input
		hasFootnote bool
	}{
		"the run missed it": {usualPartition(reporttest.Minority{}), true},
		"the run showed it": {withWrong(usualPartition(reporttest.Minority{ServesReads: true}), staleRead, "read"), false},
	} {
		for _, required := range []harness.Guarantee{harness.Linearizable, harness.Durable} {
			target := targetWith("kv", reporttest.WithPromise(c.in, harness.Durable, required))
			target.KnownViolations = map[harness.Guarantee]string{harness.Linearizable: "failed in version 1"}
			comparison := &Comparison{Targets: []*Compared{target}, Require: string(required)}
			comparison.Finish()

			screen := screenOf(t, comparison)
			if target.placed.data != dataStaleOrWrong || strings.Contains(screen, "¹ In an earlier test, it failed in version 1.") != c.hasFootnote {
				t.Errorf("%s, and %s is required:\n%s", name, required, screen)
			}
		}
	}
}

func TestTheFiguresOfEventualConsistency(t *testing.T) {
	const heal = 9 * time.Second
	stale := func() figure.Input {
		return withWrong(usualPartition(reporttest.Minority{ServesReads: true, ServesWrites: true}), staleRead, "read")
	}
	idle := func(change func(*figure.Input)) figure.Input {
		in := stale()
		in.Folder = "idle"
		in.Info.LoadEnd = heal
		in.Info.CaughtUp = heal + 12*time.Second
		change(&in)
		return in
	}
	repaired := func(at, differedFor time.Duration) func(*figure.Input) {
		return func(in *figure.Input) {
			in.Events = []harness.Event{{Kind: harness.ReplicasRepaired, At: at, For: differedFor}}
		}
	}

	for name, c := range map[string]struct {
		change func(*figure.Input)
		want   []string // the time until the replicas agreed, and whether that needed a repair
	}{
		"by themselves":            {func(*figure.Input) {}, []string{"12 s", "no"}},
		"after a repair":           {repaired(heal+11*time.Second, 10*time.Second), []string{"12 s", "yes"}},
		"a repair before the load": {repaired(-time.Second, 0), []string{"12 s", "no"}},
		"repaired at once":         {repaired(heal+time.Second, 0), []string{"–", "–"}},
		"the load continued":       {func(in *figure.Input) { in.Info.LoadEnd += time.Second }, []string{"–", "–"}},
		"never compared":           {func(in *figure.Input) { in.Info.CaughtUp = 0 }, []string{"–", "–"}},
		"never": {
			func(in *figure.Input) {
				in.Results.Findings = append(in.Results.Findings, harness.Finding{Name: consistency.Divergence, Guarantee: harness.Converges})
			},
			[]string{"never", "–"},
		},
		"in the final reads": {
			func(in *figure.Input) {
				in.Info.CaughtUp = 0
				in.Results.Checks = append(in.Results.Checks, record.Check{Guarantee: harness.Converges, Verdict: harness.Valid})
				final := history.Pair{F: "read", Node: "n1", Call: heal + 3*time.Second, Return: heal + 4*time.Second, Outcome: history.OK, Final: true}
				in.History.Pairs = append(in.History.Pairs, final)
			},
			[]string{"4 s", "no"},
		},
	} {
		target := targetWith("kv", stale())
		target.AddTrial(IdleAfterHeal, idle(c.change))
		comparison := &Comparison{Targets: []*Compared{target, targetWith("cp", usualPartition(reporttest.Minority{}))}}
		all := forms(t, comparison)

		rows := comparison.eventualTable().Rows
		cells := rows[0].Cells
		if len(rows) != 1 || cells[0].Text != "2.5 s" || !slices.Equal([]string{cells[1].Text, cells[2].Text}, c.want) {
			t.Errorf("%s: got %+v, want %q", name, rows, c.want)
		}
		for form, text := range all {
			if !strings.Contains(text, "replicas agreed") || strings.Contains(text, "idle afterwards") {
				t.Errorf("%s: the %s is: %s", name, form, text)
			}
		}
	}
}

func TestALossInTheIdleRunCounts(t *testing.T) {
	target := targetWith("kv", withWrong(usualPartition(reporttest.Minority{ServesReads: true, ServesWrites: true}), staleRead, "read"))
	idle := withWrong(usualPartition(reporttest.Minority{ServesReads: true, ServesWrites: true}), lostWrite, "write")
	idle.Folder = "idle"
	target.AddTrial(IdleAfterHeal, idle)
	c := &Comparison{Targets: []*Compared{target}}
	c.Finish()

	if lost := c.eventualTable().Rows[0].Cells[3]; target.placed.data != dataLost || target.placed.evidence != "idle" || lost.Text != "59" {
		t.Errorf("%+v, with %+v", target.placed, lost)
	}
}

func TestAnEntryOfTheMapSaysWhetherItMeetsTheRequirementsAndWhatWentWrong(t *testing.T) {
	tolerated := staleRead
	tolerated.Required = false
	stale := func(f harness.Finding) figure.Input {
		return withWrong(usualPartition(reporttest.Minority{ServesReads: true}), f, "read")
	}
	for name, c := range map[string]struct {
		in       figure.Input
		required harness.Guarantee
		want     string
	}{
		"no anomaly":      {usualPartition(reporttest.Minority{}), harness.Durable, "✓ "},
		"a violation":     {stale(staleRead), harness.Linearizable, "✗ stale read"},
		"a tolerated one": {stale(tolerated), harness.Durable, "✓ stale read, which is tolerated"},
		"no requirements": {stale(tolerated), harness.Nothing, " stale read"},
	} {
		target := searched(targetWith("kv", reporttest.WithPromise(c.in, harness.Durable, c.required)))
		comparison := &Comparison{Targets: []*Compared{target}, Require: string(c.required)}
		comparison.Finish()

		entry := comparison.tradeoffMap().Rows[target.placed.data].Cells[target.placed.reach].Entries[0]
		if got := string(entry.Mark) + " " + entry.Note; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

package comparereport

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/compare/correctness"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

func TestASearchSupportsOrRefutesATarget(t *testing.T) {
	inconclusive := func(rule string) figure.Input {
		in := reporttest.Inconclusive(400)
		in.Results.Coverage = []record.CoverageRule{{Rule: rule}}
		return in
	}
	crashed := reporttest.Violation(400)
	crashed.Results.Findings = []harness.Finding{{Name: "crash", Guarantee: harness.StaysUp, Promised: true, Summary: "n1 panicked"}}
	unconfirmed := reporttest.Inconclusive(400)
	unconfirmed.Results.Unconfirmed = reporttest.Lossy().Results.Findings

	// 59 clean runs bound the failure rate by 5%, and 60 by 4.9%.
	for name, c := range map[string]struct {
		last         figure.Input
		kept         int
		cell, answer string
		need         correctness.Standing
	}{
		"clean":           {reporttest.Valid(400), 0, "✓ 60 runs (failure rate ≤4.9%)", "Choose kv.", correctness.NeedHeld},
		"weak":            {inconclusive("every type of operation succeeded often enough"), 0, "✓ 59 runs (failure rate ≤5%)", "Choose kv.", correctness.NeedHeld},
		"no recovery":     {inconclusive("the cluster recovered before the final reads"), 0, "✓ 59 runs (failure rate ≤5%)", "Choose kv.", correctness.NeedHeld},
		"another promise": {crashed, 1, "✓ 60 runs (failure rate ≤4.9%); tolerated: crash", "Choose kv.", correctness.NeedHeld},
		"lost write":      {reporttest.Lossy(), 1, "✗ lost 3 writes (in 1 of 60 runs)", "No setting met", correctness.NeedBroken},
		"unconfirmed":     {unconfirmed, 1, "? inconclusive", "No setting is known", correctness.NeedUndecided},
	} {
		target := targetWith("kv", reporttest.WithOutage(reporttest.Valid(400), 700))
		target.Search = &Search{}
		clean := reporttest.Valid(400)
		kept := 0
		for seed := range uint64(60) {
			in := clean
			if seed == 59 {
				in = c.last
			}
			in = reporttest.WithPromise(in, harness.Durable, harness.Durable)
			in.Results.Seed = seed
			if target.Search.Add(in.Results) {
				target.AddTrial(Swarm, in)
				kept++
			}
		}

		all := &Comparison{Targets: []*Compared{target}, Require: "durable"}
		forms(t, all)
		cell := all.table().Rows[0].Search.String()
		if cell != c.cell || kept != c.kept || target.Search.Runs() != 60 || !strings.Contains(all.Answer, c.answer) {
			t.Errorf("%s: the cell is %q, %d runs were kept, and the answer is %q", name, cell, kept, all.Answer)
		}
		if met, isDecided := target.Needs["durable"]; met != (c.need == correctness.NeedHeld) || isDecided == (c.need == correctness.NeedUndecided) {
			t.Errorf("%s: the requirements are %v, and %v are open", name, target.Needs, target.Open)
		}
	}
}

func TestARowSaysWhyItWasNotSearched(t *testing.T) {
	sound, refuted := targetWith("sound", reporttest.WithOutage(reporttest.Valid(400), 700)), targetWith("refuted", reporttest.WithOutage(reporttest.Lossy(), 700))
	sound.Search = &Search{Stopped: "kv-server is not installed"}
	refuted.Search = &Search{}
	c := &Comparison{Targets: []*Compared{sound, refuted}, Require: "durable"}

	markdown := forms(t, c)["markdown"]
	for _, want := range []string{"The best candidate is sound.", "– not tested |", "Not searched: kv-server is not", "– not needed |"} {
		if !strings.Contains(markdown, want) {
			t.Errorf("%q is missing from: %s", want, markdown)
		}
	}
}

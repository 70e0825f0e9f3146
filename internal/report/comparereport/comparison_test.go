package comparereport

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestComparison: targets are grouped by what they give up. A run that failed is not counted, and one without a verdict proves
// nothing.
func TestComparison(t *testing.T) {
	sound := &Compared{Target: "sound"}
	again := &Compared{Target: "again"}
	stale := &Compared{Target: "stale"}
	lossy := &Compared{Target: "lossy"}
	hollow := &Compared{Target: "hollow"}
	need := harness.Needs{Guarantees: []harness.Guarantee{harness.Sequential, harness.Linearizable}}
	for range 3 {
		in := reporttest.Valid(400)
		in.Results.Require = need
		sound.Add(in)
		again.Add(reporttest.Valid(400))
		in = reporttest.Violation(400)
		in.Results.Require = need
		stale.Add(in)
		in = reporttest.Violation(400)
		f := &in.Results.Findings[0]
		f.Guarantee, f.Also, f.Count, f.Summary = harness.LinearizableWrites, []harness.Guarantee{harness.Durable}, 3, "3 updates were lost"
		lossy.Add(in)
		in = reporttest.Valid(400)
		in.Results.Require = need
		in.Results.Verdict, in.Results.Reason = harness.Unknown, "too few writes succeeded"
		in.Results.Vacuous = true
		in.Results.Coverage = []record.CoverageRule{{Rule: "every type of operation succeeded often enough", Detail: in.Results.Reason}}
		hollow.Add(in)
	}
	sound.Add(reporttest.Broken(400))
	sound.Add(hollow.runs[0])
	c := Comparison{Targets: []*Compared{lossy, stale, hollow, sound, again, {Target: "mute"}}, Command: "capsize compare", Setting: "3 nodes."}
	c.Finish()
	var order []string
	for _, target := range c.Targets {
		order = append(order, target.Target)
	}
	if want := []string{"sound", "again", "stale", "lossy", "hollow", "mute"}; !slices.Equal(order, want) {
		t.Errorf("the order is %v, expected %v", order, want)
	}
	if sound.Runs != 4 || len(sound.Errors) != 1 || sound.BadRuns != 0 || stale.BadRuns != 3 || lossy.LostWrites != 3 || lossy.Lost != 9 ||
		lossy.Finding != "9 of 717 acknowledged writes were lost" {
		t.Errorf("%+v\n%+v\n%+v", sound, stale, lossy)
	}
	if !slices.Equal(sound.Equal, []string{"again"}) || len(stale.Equal) > 0 {
		t.Errorf("equal to %v and %v", sound.Equal, stale.Equal)
	}
	if !sound.Needs["linearizable"] || len(sound.Open) > 0 || stale.Needs["linearizable"] || len(hollow.Needs) > 0 || len(hollow.Open) != 2 {
		t.Errorf("the needs are %v %v, %v, and %v %v", sound.Needs, sound.Open, stale.Needs, hollow.Needs, hollow.Open)
	}
	for name, render := range map[string]func(*strings.Builder) error{
		"text":     func(b *strings.Builder) error { return c.Text(b, layout.TextOptions{Full: true}) },
		"markdown": func(b *strings.Builder) error { return c.Markdown(b) },
		"page":     func(b *strings.Builder) error { return c.HTML(b) },
	} {
		var b strings.Builder
		if err := render(&b); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"sound", "3 of 239 acknowledged writes were lost", "No run completed", "?"} {
			if !strings.Contains(strings.Join(strings.Fields(b.String()), " "), want) {
				t.Errorf("the %s does not say %q:\n%s", name, want, b.String())
			}
		}
		for line := range strings.Lines(b.String()) {
			if name == "text" && layout.Width(strings.TrimSuffix(line, "\n")) > 80 {
				t.Errorf("wider than 80 columns: %s", line)
			}
		}
	}
}

// TestReadsAndWritesAreApart: on the side that was cut off, reads have answers and writes have none.
func TestReadsAndWritesAreApart(t *testing.T) {
	in := reporttest.Valid(400)
	for i := range in.History.Pairs {
		if p := &in.History.Pairs[i]; p.F == "read" {
			p.Outcome, p.Return = history.OK, p.Call+1
		}
	}
	target := &Compared{Target: "reads on"}
	target.Add(in)
	if *target.Reads.NoAnswer > 0 || *target.Reads.Failed > 0 || *target.Writes.NoAnswer < 0.3 || *target.Writes.Failed < 0.3 {
		t.Errorf("%v %v, %v %v", *target.Reads.NoAnswer, *target.Reads.Failed, *target.Writes.NoAnswer, *target.Writes.Failed)
	}
	text, err := json.Marshal(target)
	if err != nil || !strings.Contains(string(text), `"reads":{"no_answer":0,"failed":0,"answered":{"hit":1,"others":1}`) {
		t.Errorf("%s, %v", text, err)
	}
}

func TestAComparisonNamesTheDatastoreBehindAService(t *testing.T) {
	info := harness.RunInfo{Target: "shop", Runtime: harness.NativeRuntime, Nodes: []string{"db", "app"},
		Versions: map[string]string{"server": "etcd 3.6.4"}}
	info.Roles = harness.Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "app", Nodes: []string{"app"}, ServesClients: true}}
	var compared Compared
	compared.Add(figure.Input{Info: info})
	if got := compared.versionText(); got != "with etcd 3.6.4" {
		t.Errorf("in a comparison: %q", got)
	}
}

func TestAComparisonNamesTheOptionsThatItHasAdded(t *testing.T) {
	in := reporttest.Valid(200)
	in.Info.Target = "db/sync,ttl=5"
	for form, text := range forms(t, &Comparison{Targets: []*Compared{targetWith("db/sync", in)}}) {
		if !strings.Contains(text, "It ran as db/sync,ttl=5.") {
			t.Errorf("%s: %s", form, text)
		}
	}
}

func TestAComparisonSaysWhatWasLeftOut(t *testing.T) {
	in := reporttest.Valid(200)
	in.Results.LeftOut = reporttest.NoCAS

	compared := Compared{runs: []figure.Input{in, in}}
	reporttest.SaysOnce(t, "a comparison", strings.Join(compared.notes(), "; "), reporttest.NoCAS.String())
}

func TestAComparisonNamesAnUnsimulatedEvent(t *testing.T) {
	compared := &Compared{Target: "server"}
	for _, in := range reporttest.UnsimulatedRuns() {
		compared.Add(in)
	}
	comparison := Comparison{Targets: []*Compared{compared}}
	comparison.Finish()

	if notes := strings.Join(compared.notes(), "; "); !strings.Contains(notes, reporttest.UnsimulatedEvent) {
		t.Errorf("the notes of the comparison are %q", notes)
	}
}

func TestOneSuspectRunKeepsATargetFromBeingCorrect(t *testing.T) {
	unmet := func(rule string) func(*harness.Results) {
		return func(r *harness.Results) {
			r.Vacuous = true
			r.Coverage = []record.CoverageRule{{Rule: rule}}
		}
	}
	for name, c := range map[string]struct {
		change    func(*harness.Results)
		isSuspect bool
	}{
		"unconfirmed": {func(r *harness.Results) { r.Unconfirmed = []harness.Finding{{Name: "stale read"}} }, true},
		"undecided":   {func(*harness.Results) {}, true},
		"no recovery": {unmet("the cluster recovered before the final reads"), true},
		"weak":        {unmet("every type of operation succeeded often enough"), false},
	} {
		inconclusive := reporttest.Valid(200)
		inconclusive.Results.Verdict = harness.Unknown
		c.change(&inconclusive.Results)

		compared := &Compared{Target: "server"}
		compared.Add(reporttest.Valid(200))
		compared.Add(reporttest.Valid(200))
		compared.Add(inconclusive)
		comparison := Comparison{Targets: []*Compared{compared}}
		comparison.Finish()
		if isUndecided := compared.placed.data == dataUndecided && compared.verdictWord() == "unknown"; isUndecided != c.isSuspect {
			t.Errorf("%s: %s", name, comparison.Choices[0].Text)
		}
	}
}

func TestMain(m *testing.M) { testtier.Compute(m) }

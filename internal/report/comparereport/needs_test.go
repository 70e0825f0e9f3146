package comparereport

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

const vendorPage = "https://kv.example/guarantees"

var powerLossExcluded = harness.Exclusion{Fault: "unplug", Source: vendorPage}

// forms returns a finished comparison in each form that people read, without line breaks.
func forms(t *testing.T, c *Comparison) map[string]string {
	t.Helper()
	c.Finish()
	var text, markdown, page strings.Builder
	for _, err := range []error{c.Text(&text, layout.TextOptions{Full: true}), c.Markdown(&markdown), c.HTML(&page)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	unwrap := func(b *strings.Builder) string { return strings.Join(strings.Fields(b.String()), " ") }
	return map[string]string{"text": unwrap(&text), "markdown": unwrap(&markdown), "page": unwrap(&page)}
}

func TestOnlyAPromiseGetsATick(t *testing.T) {
	lucky, sound := &Compared{Target: "lucky"}, &Compared{Target: "sound"}
	lucky.Add(reporttest.WithPromise(reporttest.Valid(400), harness.Sequential, harness.Linearizable))
	sound.Add(reporttest.WithPromise(reporttest.Valid(400), harness.Linearizable, harness.Linearizable))

	for form, text := range forms(t, &Comparison{Targets: []*Compared{lucky}, Require: "linearizable"}) {
		if strings.Contains(text, "✓") || strings.Contains(text, "candidate is lucky") ||
			!strings.Contains(text, "○ linearizable: not promised, but no violation seen") {
			t.Errorf("%s: %s", form, text)
		}
	}
	encoded, err := json.Marshal(lucky)
	if err != nil || strings.Contains(string(encoded), `"needs"`) || !strings.Contains(string(encoded), `"unpromised_needs":["linearizable"]`) {
		t.Errorf("%s, %v", encoded, err)
	}

	both := Comparison{Targets: []*Compared{lucky, sound}, Require: "linearizable"}
	both.Finish()
	if both.Targets[0].verdictWord() != "correct" || strings.Contains(both.Answer, "lucky") || both.Targets[0] != sound || sound.needsText() != "✓ linearizable" {
		t.Errorf("%s; first is %s; %s", both.Answer, both.Targets[0].Target, sound.needsText())
	}
}

func TestWithoutARequirementTheCheckedGuaranteeNeedsAPromise(t *testing.T) {
	in := reporttest.Valid(400)
	in.Results.Promises = []harness.Guarantee{harness.Sequential}
	lucky := &Compared{Target: "lucky"}
	lucky.Add(in)
	for form, text := range forms(t, &Comparison{Targets: []*Compared{lucky}}) {
		if strings.Contains(text, "✓") || !strings.Contains(text, "This target does not promise the linearizable guarantee") {
			t.Errorf("%s: %s", form, text)
		}
	}
}

func TestAsDocumentedNeedsAPageAboutThatAnomaly(t *testing.T) {
	for anomaly, want := range map[string]string{"lost write": "△ As documented.", "stale read": "△ Not promised."} {
		target := &Compared{Target: "kv", Documented: map[string]string{anomaly: vendorPage}}
		target.Add(reporttest.Lossy())
		for form, text := range forms(t, &Comparison{Targets: []*Compared{target}}) {
			if cited := strings.Contains(text, vendorPage); !strings.Contains(text, want) || cited != (anomaly == "lost write") {
				t.Errorf("with a page about %s, the %s is: %s", anomaly, form, text)
			}
		}
	}
}

func TestABrokenPromiseIsNotConfusedWithAnUnpromisedLoss(t *testing.T) {
	target := &Compared{Target: "kv"}
	target.Add(reporttest.Lossy())
	target.Add(reporttest.Violation(400))
	if text := forms(t, &Comparison{Targets: []*Compared{target}})["text"]; !strings.Contains(text, "Broken promise. Anomalies occurred in 2 of 2 runs") {
		t.Error(text)
	}
}

func TestNoFigureComesFromAnInconclusiveRun(t *testing.T) {
	alone, mixed, onlyInconclusive := &Compared{}, &Compared{}, &Compared{}
	alone.Add(reporttest.Valid(400))
	mixed.Add(reporttest.Valid(400))
	for _, c := range []*Compared{mixed, onlyInconclusive} {
		c.Add(reporttest.Inconclusive(900))
		c.AddFlatOut(reporttest.Inconclusive(900))
	}
	(&Comparison{Targets: []*Compared{alone, mixed, onlyInconclusive}}).Finish()

	if !maps.Equal(mixed.Metrics, alone.Metrics) || *mixed.NoAnswer != *alone.NoAnswer || mixed.Rate != 0 {
		t.Errorf("%v and %v ops/s with an inconclusive run, %v without", mixed.Metrics, mixed.Rate, alone.Metrics)
	}
	if len(onlyInconclusive.Metrics) > 0 || onlyInconclusive.NoAnswer != nil {
		t.Errorf("%v", onlyInconclusive.Metrics)
	}
	if alone.AddFlatOut(reporttest.Valid(400)); alone.Rate == 0 {
		t.Error("a conclusive run gives no throughput")
	}
}

// A target that is right in every partition can still fail a use.
func TestFurtherRunsCountAgainstWhatWasRequired(t *testing.T) {
	excused, brokenPromise, spared, down := reporttest.Lossy(), reporttest.Lossy(), reporttest.Valid(400), reporttest.Inconclusive(400)
	excused.Results.Findings[0].Excluded = &powerLossExcluded
	brokenPromise.Results.Findings[0].Promised = true
	spared.Results.Exclusions = []harness.Exclusion{powerLossExcluded}
	spared.Results.Faults[1].Effects.LosesUnsynced = true
	down.Results.Verdict = harness.Invalid
	down.Results.Findings = []harness.Finding{{Guarantee: harness.Recovers, Promised: true, Summary: "no call succeeded"}}

	const passes, fails, open = "choose kv.", "no setting met the requirements.", "no setting is known to meet"
	for name, c := range map[string]struct {
		kind                Trial
		run                 figure.Input
		needs, says, answer string
	}{
		"no loss":          {PowerLoss, reporttest.Valid(400), "✓ durable", "With power loss: no writes lost in 1 run", passes},
		"unpromised loss":  {PowerLoss, reporttest.Lossy(), "✗ durable", "△ Not promised. With power loss: 3 writes were lost", fails},
		"documented loss":  {PowerLoss, excused, "✗ durable", "△ As documented. With power loss: 3 writes were lost", fails},
		"broken promise":   {PowerLoss, brokenPromise, "✗ durable", "✗ Broken promise. With power loss: 3 writes were lost", fails},
		"excluded, lucky":  {PowerLoss, spared, "○ durable", "no writes lost", "no setting qualifies, but kv comes closest."},
		"inconclusive":     {PowerLoss, reporttest.Inconclusive(400), "? durable", "With power loss: inconclusive (0 of 1 key could be read", open},
		"no final read":    {PowerLoss, down, "? durable", "With power loss: no call succeeded", fails},
		"lost in restart":  {Restart, reporttest.Lossy(), "✗ durable", "With a leader restart: 3 writes were lost", fails},
		"lost under load":  {FlatOut, reporttest.Lossy(), "✗ durable", "With maximum load: 3 writes were lost", fails},
		"overloaded":       {FlatOut, reporttest.Inconclusive(400), "✓ durable", "With maximum load: inconclusive", passes},
		"was not required": {ClockSkew, reporttest.Allowed(400), "✓ durable", "With clock skew: no violation in 1 run", passes},
	} {
		target := searched(&Compared{Target: "kv"})
		target.Add(reporttest.WithOutage(reporttest.Valid(400), 700))
		target.AddTrial(c.kind, reporttest.WithPromise(c.run, harness.Durable, harness.Durable))
		all := Comparison{Targets: []*Compared{target}, Require: "durable", For: "sessions"}
		text := forms(t, &all)["text"]
		if !strings.HasPrefix(all.Answer, "For sessions, "+c.answer) || !strings.Contains(text, c.needs) || strings.Count(text, c.says) != 1 {
			t.Errorf("%s: want %q, %q and %q: %s", name, c.needs, c.says, c.answer, text)
		}
	}
}

func TestARepeatDecidesWhatAWeakRunLeftOpen(t *testing.T) {
	weak := reporttest.Inconclusive(400)
	weak.Results.Coverage = []record.CoverageRule{{Rule: "every type of operation succeeded often enough"}}
	suspect := reporttest.Inconclusive(400)
	suspect.Results.Unconfirmed = reporttest.Lossy().Results.Findings

	for name, c := range map[string]struct {
		first figure.Input
		want  mark
	}{"weak": {weak, markKept}, "suspect": {suspect, markUndecided}} {
		repeat := reporttest.WithOutage(reporttest.Valid(400), 700)
		repeat.Folder = "repeat"
		target := targetWith("kv", repeat)
		target.AddTrial(PowerLoss, reporttest.WithPromise(c.first, harness.Durable, harness.Durable))
		target.AddTrial(PowerLoss, repeat)
		text := forms(t, &Comparison{Targets: []*Compared{target}})["text"]

		isKept := c.want == markKept
		if target.markOf(PowerLoss) != c.want || target.Correct != isKept || target.Needs["durable"] != isKept {
			t.Errorf("%s: %s", name, text)
		}
		if !strings.Contains(text, "With power loss: inconclusive") || target.TrialFolders[PowerLoss] != "repeat" {
			t.Errorf("%s: both runs must be listed, and the JSON must name the conclusive one: %v, %s", name, target.TrialFolders, text)
		}
	}
}

func TestAKnownViolationKeepsATargetFromBeingCorrect(t *testing.T) {
	for broken, wantCorrect := range map[harness.Guarantee]bool{harness.Durable: false, harness.InOrder: true} {
		target := targetWith("kv", reporttest.WithOutage(reporttest.Valid(400), 700))
		target.KnownViolations = map[harness.Guarantee]string{broken: "failed in version 1"}
		c := &Comparison{Targets: []*Compared{target}, Require: "durable"}
		for form, text := range forms(t, c) {
			if strings.Contains(text, "The best candidate is kv.") != wantCorrect || strings.Contains(text, "failed in version 1") == wantCorrect {
				t.Errorf("with a known violation of %s, the %s is: %s", broken, form, text)
			}
		}
	}
}

func TestAFootnoteSaysWhatWasNotTested(t *testing.T) {
	in := reporttest.WithPromise(reporttest.Valid(400), harness.Durable, harness.Durable)
	target := &Compared{Target: "kv"}
	target.Add(in)
	target.SkipTrial(PowerLoss, "its disk is not simulated")
	for form, text := range forms(t, &Comparison{Targets: []*Compared{target}, Require: "durable", For: "queues"}) {
		for _, want := range []string{"not tested with power loss", "its disk is not simulated"} {
			if !strings.Contains(text, want) {
				t.Errorf("the %s lacks %q: %s", form, want, text)
			}
		}
	}
}

func TestALostWriteCountsOnce(t *testing.T) {
	in := reporttest.Lossy()
	in.Results.Findings = append(in.Results.Findings, harness.Finding{
		Name: "lost update", Guarantee: harness.LinearizableWrites, Also: []harness.Guarantee{harness.Durable}, Count: 2,
	})
	target := &Compared{}
	if target.Add(in); target.Lost != 3 {
		t.Errorf("%d writes were lost, and the run says 3", target.Lost)
	}
}

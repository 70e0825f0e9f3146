package comparereport

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// usualPartition has a write outage of 954 ms: the last rejected write is sent after 950 ms, and it and the next one take 2 ms each.
func usualPartition(isolated reporttest.Minority) figure.Input {
	return reporttest.Partitioned(isolated, 6*time.Second, time.Second, 2*time.Millisecond)
}

// withWrong marks the successful operations of one kind on n1 in the second half of the partition as wrong.
func withWrong(in figure.Input, f harness.Finding, operation string) figure.Input {
	for _, p := range in.History.Pairs {
		if p.Node == "n1" && p.F == operation && p.Outcome == history.OK && p.Call > 6*time.Second && p.Call < 9*time.Second {
			f.Wrong = append(f.Wrong, p.Index)
		}
	}
	f.Count = len(f.Wrong)
	in.Results.Findings = []harness.Finding{f}
	in.Results.Verdict = harness.Invalid
	return in
}

// threeChoices has a consistent product with a weaker setting, and an available product.
func threeChoices() *Comparison {
	stale := harness.Finding{Name: "stale read", Guarantee: harness.Linearizable, StaleMS: 100, Required: true}
	lost := harness.Finding{Name: "lost write", Guarantee: harness.Durable, Required: true}

	safe := targetWith("cp", usualPartition(reporttest.Minority{}))
	weaker := targetWith("cp/local", withWrong(usualPartition(reporttest.Minority{ServesReads: true}), stale, "read"))
	available := targetWith("ap", withWrong(usualPartition(reporttest.Minority{ServesReads: true, ServesWrites: true}), lost, "write"))
	safe.Product, weaker.Product = "cp", "cp"
	weaker.Weaker = true
	available.Documented = map[string]string{"lost write": vendorPage}

	c := &Comparison{Targets: []*Compared{safe, weaker, available}, Require: "linearizable"}
	c.Finish()
	return c
}

func TestEveryFormShowsBothSides(t *testing.T) {
	c := threeChoices()
	screen := strings.Join(strings.Fields(screenOf(t, c)), " ")
	for form, text := range map[string]string{"screen": screen, "markdown": forms(t, c)["markdown"]} {
		for _, row := range []string{
			"Consistent · served one side at most cp ...... ...... .ooooo .ooooo",
			"Stale or wrong · served reads on both sides cp/local oooXXX ...... .ooooo",
			"Lost writes · served writes on both sides ap oooooo oooXXX .ooooo",
		} {
			if !strings.Contains(text, row) {
				t.Errorf("the %s lacks %q: %s", form, row, text)
			}
		}
	}
}

func TestThePictureDrawsEachStateWhereItOccurred(t *testing.T) {
	weaker := threeChoices().picture()[0][1]
	reads, writes := weaker.Sides[runreport.HitSide].Strips[0], weaker.Sides[runreport.HitSide].Strips[1]

	// The partition lasts from part 10 to part 90.
	if want := [...]string{"", "M0 0h50v1h-50zM90 0h30v1h-30z", "M50 0h40v1h-40z", ""}; reads.Paths != want || reads.Served.Text != "100%" {
		t.Errorf("reads: %+v", reads)
	}
	if writes.Paths[0] != "M10 0h80v1h-80z" || writes.Served.Text != "0%" || reads.WrongClass != "stale" {
		t.Errorf("writes: %+v", writes)
	}
	if lost := threeChoices().picture()[1][0].Sides[runreport.HitSide].Strips[1]; lost.WrongClass != "lost" {
		t.Errorf("lost writes: %+v", lost)
	}
	if frame := reads.Faults[0]; frame.X != "10" || frame.W != "80" {
		t.Errorf("the partition is at %+v", frame)
	}
}

func TestASideWithoutClientsHasNoStrips(t *testing.T) {
	in := usualPartition(reporttest.Minority{})
	in.Results.Faults[0].Nodes = []string{"db"}
	c := &Comparison{Targets: []*Compared{targetWith("shop", in)}}
	for form, text := range forms(t, c) {
		if strings.Contains(text, "on the minority side") || form != "markdown" && !strings.Contains(text, "no clients") {
			t.Errorf("%s: %s", form, text)
		}
	}
}

func TestALastingFaultHasAColumnButDoesNotChangeTheVerdict(t *testing.T) {
	lasting := func(folder string, outage time.Duration) figure.Input {
		in := reporttest.Partitioned(reporttest.Minority{}, 30*time.Second, outage, time.Millisecond)
		in.Folder = folder
		return in
	}
	target := searched(targetWith("kv", usualPartition(reporttest.Minority{})))
	target.AddTrial(HungDisk, lasting("hung", 30*time.Second))
	target.AddTrial(PartialPartition, lasting("partial", 2*time.Second))
	weak := searched(targetWith("other", usualPartition(reporttest.Minority{})))
	weak.AddTrial(HungDisk, reporttest.Inconclusive(400))

	c := &Comparison{Targets: []*Compared{target, weak}, For: "sessions", Require: "linearizable"}
	markdown := forms(t, c)["markdown"]
	for _, want := range []string{
		"choose kv or other.", "kv¹ (954 ms)", "¹ Had a long outage while a disk hung.",
		"| hung disk | partial partition |", "| △ &gt;30 s (until healed) | ✓ 2 s (without writes) |", "| ? inconclusive | – not tested |",
	} {
		if !strings.Contains(markdown, want) {
			t.Errorf("%q is missing from: %s", want, markdown)
		}
	}
	if got := target.Metrics["hung_disk_outage"]; got.Folder != "hung" || !strings.Contains(screenOf(t, c), ">30 s") {
		t.Errorf("the metric is %+v, and the screen:\n%s", got, screenOf(t, c))
	}
}

func TestAnInconclusiveCellShowsItsLongOutage(t *testing.T) {
	stopped := reporttest.Partitioned(reporttest.Minority{}, 30*time.Second, 30*time.Second, time.Millisecond)
	stopped.Results.Verdict = harness.Unknown

	target := searched(targetWith("kv", usualPartition(reporttest.Minority{})))
	target.AddTrial(PartialPartition, stopped)
	markdown := forms(t, &Comparison{Targets: []*Compared{target}, For: "queues", Require: "linearizable"})["markdown"]
	if !regexp.MustCompile(`inconclusive[^|]*no writes for [^|]*30 s`).MatchString(markdown) {
		t.Errorf("the page lacks the outage: %s", markdown)
	}
}

func TestARepeatDoesNotHideTheLongOutageOfAnInconclusiveRun(t *testing.T) {
	stopped := reporttest.Partitioned(reporttest.Minority{}, 30*time.Second, 30*time.Second, time.Millisecond)
	stopped.Folder = "stopped"
	stopped.Results.Verdict = harness.Unknown
	stopped.Results.Vacuous = true
	stopped.Results.Coverage = []record.CoverageRule{{Rule: "a lost write would have been detected"}}
	repeat := reporttest.Partitioned(reporttest.Minority{}, 30*time.Second, 2*time.Second, time.Millisecond)
	repeat.Folder = "repeat"

	target := searched(targetWith("kv", usualPartition(reporttest.Minority{})))
	target.AddTrial(PartialPartition, stopped)
	target.AddTrial(PartialPartition, repeat)
	markdown := forms(t, &Comparison{Targets: []*Compared{target}, For: "queues", Require: "linearizable"})["markdown"]
	if got := target.Metrics["partial_partition_outage"]; got.Folder != "stopped" || !strings.Contains(markdown, "| △ &gt;30 s (until healed) |") {
		t.Errorf("the metric is %+v, and the page: %s", got, markdown)
	}
}

func TestARecommendationNeedsThirtySimulatedRuns(t *testing.T) {
	for passed, want := range map[int]struct{ answer, cell string }{
		0:  {"the best candidate is kv.", "– not tested"},
		29: {"the best candidate is kv.", "~ hardly searched (29 runs)"},
		30: {"choose kv.", "✓ 30 runs (failure rate ≤9.6%)"},
	} {
		target := targetWith("kv", usualPartition(reporttest.Minority{}))
		target.Search = &Search{Passed: make([]uint64, passed)}
		c := &Comparison{Targets: []*Compared{target}, For: "locks", Require: "linearizable"}
		page := forms(t, c)["page"]

		if cell := c.table().Rows[0].Search.String(); c.Answer != "For locks, "+want.answer || cell != want.cell {
			t.Errorf("after %d runs, the answer is %q, and the cell %q", passed, c.Answer, cell)
		}
		if strings.Contains(page, "Has not yet passed the 30 simulated runs") != (passed < 30) {
			t.Errorf("after %d runs, the footnotes are %q", passed, c.footnotes)
		}
		if isEnough := passed == 30; c.Choices[0].Recommended != isEnough || strings.Contains(page, ">recommended<") != isEnough {
			t.Errorf("after %d runs: %+v", passed, c.Choices[0])
		}
	}
}

func TestSettingsWithoutAPromiseShareAFootnote(t *testing.T) {
	c := &Comparison{Targets: []*Compared{searched(targetWith("kv", usualPartition(reporttest.Minority{})))}, For: "locks", Require: "linearizable"}
	for _, name := range []string{"a", "b"} {
		in := usualPartition(reporttest.Minority{})
		in.Info.Promises = nil
		in.Results.Promises = nil
		c.Targets = append(c.Targets, searched(targetWith(name, in)))
	}

	markdown := forms(t, c)["markdown"]
	for _, want := range []string{"For locks, choose kv.", "kv (954 ms) ✓, a¹ (954 ms) ○, b¹ (954 ms) ○", "¹ Does not promise the linearizable guarantee."} {
		if !strings.Contains(markdown, want) {
			t.Errorf("%q is missing from: %s", want, markdown)
		}
	}
}

func TestARecommendationHasTheConfigurationAndTheVendorsOutage(t *testing.T) {
	target := searched(targetWith("kv", usualPartition(reporttest.Minority{})))
	target.Overrides = []harness.Override{{Name: "tick", Value: "500", Default: "2000", Timeout: true}}
	target.Configuration = []harness.Snippet{{Place: "kv.conf", Lines: []string{"tick = 500"}}}
	c := &Comparison{Targets: []*Compared{target}, For: "locks", Require: "linearizable"}
	c.Finish()
	if !target.NeedsVendorTimeouts() {
		t.Error("a shortened timeout needs no further run")
	}

	vendor := reporttest.Partitioned(reporttest.Minority{}, 9*time.Second, 4*time.Second, time.Millisecond)
	vendor.Folder = "vendor"
	target.AddTrial(VendorTimeouts, vendor)
	for form, text := range forms(t, c) {
		if !strings.Contains(text, "kv.conf") || !strings.Contains(text, "tick = 500") {
			t.Errorf("the %s lacks the configuration: %s", form, text)
		}
	}
	if cell := c.metricCell(target, runreport.MetricOutage).String(); cell != "954 ms; vendor's timeouts: 4.0 s" {
		t.Errorf("the outage is %q", cell)
	}
	if screen := screenOf(t, c); !strings.Contains(screen, "4.0 s") {
		t.Errorf("the screen lacks the outage with the vendor's timeouts:\n%s", screen)
	}
}

func TestWhatTheEvidenceCannotSeparateIsNamedTogether(t *testing.T) {
	withLatencies := func(name, product string, microseconds ...time.Duration) *Compared {
		var runs []figure.Input
		for _, latency := range microseconds {
			runs = append(runs, reporttest.Partitioned(reporttest.Minority{}, 6*time.Second, time.Second, latency*time.Microsecond))
		}
		target := searched(targetWith(name, runs...))
		target.Product = product
		return target
	}
	unpromised := withLatencies("lucky", "lucky")
	for range 3 {
		unpromised.Add(reporttest.WithPromise(reporttest.Partitioned(reporttest.Minority{}, 6*time.Second, time.Second, 9*time.Millisecond), harness.Nothing, harness.Linearizable))
	}
	c := &Comparison{For: "locks", Require: "linearizable", Targets: []*Compared{
		withLatencies("kv", "kv", 1200, 815, 1200), withLatencies("kv/wait", "kv", 678, 1200, 651), unpromised,
	}}

	markdown := forms(t, c)["markdown"]
	for _, want := range []string{
		"choose kv.", "statistically indistinguishable from those of kv/wait.", "678 µs (p99 678 µs); within the noise of kv |",
		"Write latencies within the noise of each other: kv and kv/wait.",
	} {
		if !strings.Contains(markdown, want) {
			t.Errorf("%q is missing from: %s", want, markdown)
		}
	}
}

func TestKnownBugsStandBesideTheVerdict(t *testing.T) {
	loss := harness.KnownBug{
		Title: "kv loses writes", Page: vendorPage, Versions: []string{"1.2"}, Guarantee: harness.Durable, Conditions: "a power loss",
		Realism: harness.OnRealDisk,
	}
	simulated := harness.KnownBug{Title: "kv forgets", Guarantee: harness.Durable, Realism: harness.InSimulation}
	crash := harness.KnownBug{Title: "kv crashes", Guarantee: harness.StaysUp, Realism: harness.OnRealDisk}
	fixed := harness.KnownBug{Title: "kv was wrong", Guarantee: harness.Durable, FixedIn: "1.2"}

	c := threeChoices()
	safe := c.Targets[0]
	safe.Versions = map[string]string{"server": "kv 1.2"}
	safe.KnownBugs = []harness.KnownBug{crash, fixed, simulated, loss}
	for form, text := range forms(t, c) {
		const caveat = "kv loses writes. Conditions: a power loss. Seen in 1.2 (real processes on real ext4)."
		if !strings.Contains(text, caveat) || !strings.Contains(text, "kv crashes") || strings.Contains(text, "kv was wrong") {
			t.Errorf("%s: %s", form, text)
		}
	}

	if !safe.Correct || !strings.HasPrefix(caveats(c, safe), "Has known bugs") || !strings.Contains(screenOf(t, c), "cp¹") {
		t.Errorf("the screen is:\n%s", screenOf(t, c))
	}

	safe.KnownBugs = []harness.KnownBug{crash, fixed}
	if c.Finish(); len(c.footnotes) > 0 {
		t.Errorf("without an open bug that affects data, the footnotes are %q", c.footnotes)
	}
}

func TestASlowSuccessIsShownAsSlowAndAFailureAsUnavailable(t *testing.T) {
	slow := []string{
		"0 s / 0 s 0 s / 0 s available, but slow 6 s / 6 s 0 s / 0 s", "reads 0% (another 100% slow)", "reads 100% (100% slow)",
		"ssssss ssssss oooooo", "served writes on both sides", `<path class="delayed" d=`,
	}
	unavailable := []string{
		"1 partition fault of 6 s 6 s / 6 s 0 s / 0 s", "kv ...... ...... oooooo", "served one side at most",
	}
	for name, c := range map[string]struct {
		in           figure.Input
		want, banned []string
	}{
		"slow successes": {reporttest.WithDelayedMinority(history.OK, reporttest.AfterHalfASecond), slow, unavailable},
		"timeouts":       {reporttest.WithDelayedMinority(history.Info, reporttest.AfterHalfASecond), unavailable, slow},
	} {
		text := everyReportOf(t, c.in)
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: no report has %q", name, want)
			}
		}
		for _, banned := range c.banned {
			if strings.Contains(text, banned) {
				t.Errorf("%s: a report has %q", name, banned)
			}
		}
	}
}

// everyReportOf returns the screens and pages of a run and of its comparison, with single spaces.
func everyReportOf(t *testing.T, in figure.Input) string {
	t.Helper()
	var screen strings.Builder
	if err := runreport.Text(&screen, in, layout.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	c := &Comparison{Targets: []*Compared{targetWith("kv", in)}, Require: "linearizable"}
	c.Finish()
	screen.WriteString(screenOf(t, c))
	return strings.Join(strings.Fields(screen.String()+reporttest.Rendered(t, runreport.HTML, in)), " ")
}

func TestThePictureDrawsSlowResponsesApart(t *testing.T) {
	in := reporttest.WithDelayedMinority(history.OK, reporttest.AfterHalfASecond)
	c := &Comparison{Targets: []*Compared{targetWith("kv", in)}}
	c.Finish()
	reads := c.picture()[0][0].Sides[runreport.HitSide].Strips[0]
	if reads.Paths[0] != "" || reads.Paths[3] != "M10 0h80v1h-80z" || reads.Served.Text != "100%" {
		t.Errorf("the comparison has %+v", reads)
	}
}

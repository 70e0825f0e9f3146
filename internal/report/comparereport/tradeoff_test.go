package comparereport

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// targetWith returns a target whose runs have directories of their own.
func targetWith(name string, runs ...figure.Input) *Compared {
	target := &Compared{Target: name}
	for i, in := range runs {
		in.Folder = fmt.Sprintf("%s-%d", name, i)
		target.Add(in)
	}
	return target
}

// searched gives a target a search that is just long enough for a recommendation.
func searched(target *Compared) *Compared {
	target.Search = &Search{Passed: make([]uint64, 30)}
	return target
}

// everyTradeoff compares the [reporttest.Contenders].
func everyTradeoff() *Comparison {
	c := &Comparison{Require: "durable", For: "sessions", MaxOutageMS: 2000}
	for _, given := range reporttest.Contenders() {
		target := &Compared{Target: given.Name}
		for _, in := range given.Runs {
			target.Add(in)
		}
		if given.Passed > 0 {
			target.Search = &Search{Passed: make([]uint64, given.Passed)}
		}
		if given.Overrides != nil {
			target.Overrides = given.Overrides
		}
		c.Targets = append(c.Targets, target)
	}
	c.Finish()
	return c
}

func screenOf(t *testing.T, c *Comparison) string {
	t.Helper()
	var b strings.Builder
	if err := c.Text(&b, layout.TextOptions{Page: "compare.html"}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// caveats returns the footnotes of a target in a finished comparison.
func caveats(c *Comparison, target *Compared) string {
	var texts []string
	for _, number := range target.footnotes {
		texts = append(texts, c.footnotes[number-1])
	}
	return strings.Join(texts, " ")
}

func TestTheHeadlineNamesTheChoice(t *testing.T) {
	c := everyTradeoff()
	slow := c.Targets[1]
	if c.Answer != "For sessions, choose quick." || caveats(c, c.Targets[0]) != "" || caveats(c, slow) != "Exceeded the outage limit of 2 s." {
		t.Errorf("the headline is %q, and the footnotes are %q", c.Answer, c.footnotes)
	}
	if screen := screenOf(t, c); !strings.Contains(screen, "Non-default timeouts") {
		t.Errorf("the screen hides the timeouts:\n%s", screen)
	}
	if *slow.Available || len(slow.Needs) != 1 || !slow.Needs["durable"] {
		t.Errorf("the availability need must not be a requirement: available %v, needs %v", *slow.Available, slow.Needs)
	}
	for form, text := range forms(t, c) {
		if !strings.Contains(text, "down-after=1000 (default 30000), fsync=no") {
			t.Errorf("the %s omits a non-default setting", form)
		}
	}

	if markdown := forms(t, c)["markdown"]; !strings.Contains(markdown, "| 1.6 s (worst run: 2.9 s) |") || !strings.Contains(markdown, "| 2.5 s |") {
		t.Errorf("the table must show an outage that is much longer than the median: %s", markdown)
	}

	c.MaxOutageMS = 0
	if c.Finish(); c.Answer != "For sessions, choose quick or slow." {
		t.Errorf("without a limit: %s", c.Answer)
	}
	for _, name := range []string{"third", "fourth"} {
		c.Targets = append(c.Targets, searched(targetWith(name, reporttest.WithOutage(reporttest.Valid(400), 2600))))
	}
	if c.Finish(); c.Answer != "For sessions, choose quick, slow or 2 others." {
		t.Errorf("with four choices: %s", c.Answer)
	}
}

func TestTheHeadlineInSpecialCases(t *testing.T) {
	// As with one unavailable shard, some writes succeed while most clients wait.
	sharded := reporttest.WithOutage(reporttest.Valid(400), 100)
	for i := range sharded.History.Pairs {
		if i%7 > 0 {
			sharded.History.Pairs[i].Outcome = history.Info
		}
	}
	if got := runreport.MetricsOf(sharded)[runreport.MetricOutage]; got.Text[0] != '>' || got.Detail != "until healed, for most clients" {
		t.Errorf("the write outage with an unavailable shard is %s", got)
	}
	slow := reporttest.WithOutage(reporttest.Valid(400), 100)
	slow.Results.Require.Available = 0.99
	slow.Results.Missed = []string{"available=99%"}
	stoppedEarly := reporttest.Lossy()
	stoppedEarly.Results.Faults = nil
	stale := reporttest.WithOutage(reporttest.Allowed(400), 100)
	stale.Results.Checks[0].Weaker = map[harness.Guarantee]harness.Validity{harness.Durable: harness.Valid}

	const closest = "No setting qualifies, but kv comes closest. "
	for want, in := range map[string]figure.Input{
		closest + `kv: consistent .* write outage >.*until healed`:                     sharded,
		closest + `kv: consistent .* <300 ms\. Missed available=99%\.`:                 slow,
		`No setting met the requirements\. kv: lost writes\. No run measured both`:     stoppedEarly,
		`The best candidate is kv\. kv: stale or wrong`:                                stale,
		`The best candidate is kv\. kv: consistent\.$`:                                 reporttest.Faultless(),
		`No setting is known to meet the requirements\. kv: undecided\. No conclusive`: reporttest.Inconclusive(400),
	} {
		c := Comparison{Targets: []*Compared{targetWith("kv", in)}, Require: "durable", MaxOutageMS: 60_000}
		forms(t, &c)
		if got := c.Answer + " " + c.Choices[0].Text; !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestWithoutRequirementsThereIsNoVerdict(t *testing.T) {
	for want, runs := range map[string][]figure.Input{
		"Under a network partition, 1 of 2 settings stayed consistent.":     {usualPartition(reporttest.Minority{}), reporttest.Lossy()},
		"Under a network partition, no setting was shown to be consistent.": {reporttest.Inconclusive(400), reporttest.Lossy()},
		"Under a network partition, no setting has a result.":               {reporttest.Inconclusive(400)},
		"Without faults, 1 of 1 setting stayed consistent.":                 {reporttest.Faultless()},
	} {
		c := &Comparison{}
		for i, in := range runs {
			c.Targets = append(c.Targets, targetWith(fmt.Sprint("kv", i), in))
		}
		c.Finish()
		if screen := screenOf(t, c); c.Answer != want || strings.Contains(screen, "verdict") || strings.Contains(screen, "violated") {
			t.Errorf("want %q, got:\n%s", want, screen)
		}
	}
}

func inRegions(in figure.Input) figure.Input {
	for i, node := range reporttest.Nodes[:3] {
		ms := 70.4 * float64(i+1)
		in.Results.Regions = append(in.Results.Regions, record.RegionResult{
			Name: fmt.Sprint("r", i+1), Nodes: []string{node}, Leader: i == 0,
			Reads: harness.Latency{P50: ms - 70, Max: ms}, Writes: harness.Latency{P50: ms, Max: ms},
		})
	}
	return in
}

func TestAComparisonFitsOnAScreen(t *testing.T) {
	var plain, detailed Comparison
	for i := range 12 {
		name := fmt.Sprint("postgres/patroni-", i)
		timeout := []harness.Override{{Name: "ttl", Value: fmt.Sprint(i), Default: "30", Timeout: true}}
		plain.Targets = append(plain.Targets, targetWith(name, reporttest.WithOutage(reporttest.Valid(400), 0.5)))
		detailed.Targets = append(detailed.Targets, targetWith(name, inRegions(reporttest.WithOutage(reporttest.Lossy(), 0.5))))

		for _, c := range []*Comparison{&plain, &detailed} {
			c.Require = "durable"
			c.Targets[i].Overrides = timeout
			c.Finish()
			text := screenOf(t, c)
			if !strings.Contains(text, name) || !strings.Contains(text, "Non-default timeouts") {
				t.Errorf("%d targets:\n%s", i+1, text)
			}
			for line := range strings.SplitSeq(text, "\n") {
				if layout.Width(line) > 80 {
					t.Errorf("wider than 80 columns: %s", line)
				}
			}
		}

		// Only the further tables, which have a row for each setting too, may exceed the screen.
		if text := screenOf(t, &plain); strings.Count(text, "\n") >= layout.ScreenLines {
			t.Errorf("%d targets:\n%s", i+1, text)
		}
		if text := screenOf(t, &detailed); !strings.Contains(text, "*<1/70  70/140  141/211") || !strings.Contains(text, "reads stale") {
			t.Errorf("%d targets lack a table:\n%s", i+1, text)
		}
	}
}

func TestEveryNumberIsOnThePageThatItLinksTo(t *testing.T) {
	c := everyTradeoff()
	c.Targets = append(c.Targets, targetWith("distant", inRegions(reporttest.WithOutage(reporttest.Valid(400), 700))))
	page := html.UnescapeString(forms(t, c)["page"])

	metrics := map[string]string{}
	for _, target := range c.Targets {
		for _, in := range target.runs {
			metrics[in.Folder] = html.UnescapeString(regexp.MustCompile(`(?s)id="metrics".*?</details>`).FindString(reporttest.Rendered(t, runreport.HTML, in)))
		}
	}
	links := regexp.MustCompile(`href="([^"]+)/report.html#metrics">(.+?)</a>`).FindAllStringSubmatch(page, -1)
	if len(links) < 8*len(c.Targets) {
		t.Fatalf("only %d numbers have links", len(links))
	}
	for _, link := range links {
		if !regexp.MustCompile(`[> (]` + regexp.QuoteMeta(link[2]) + `[ ,)<]`).MatchString(metrics[link[1]]) {
			t.Errorf("%s is not on the page of %s: %s", link[2], link[1], metrics[link[1]])
		}
	}
	if !strings.Contains(page, `href="quick-1/report.html#metrics">1.6 s</a></span></div>`) {
		t.Error("the map does not link to the run with the median outage")
	}
}

func TestLatencyComesOnlyFromRealProcesses(t *testing.T) {
	in := inRegions(reporttest.WithOutage(reporttest.Valid(400), 700))
	in.Info.Runtime = harness.VirtualRuntime
	failed := figure.Input{Results: harness.Results{Verdict: harness.Error, Error: "n1 did not start"}}
	simulated := &Comparison{Targets: []*Compared{targetWith("simulated", in, failed)}}
	for form, text := range forms(t, simulated) {
		if latency := runreport.MetricsOf(in)[runreport.MetricWriteLatency].String(); strings.Contains(text, latency) || strings.Contains(text, "211 ms") {
			t.Errorf("the %s has a simulated latency: %s", form, text)
		}
	}
	if table := simulated.table(); !strings.HasPrefix(table.Source, "In simulation") || slices.Contains(table.Measured, "write latency") {
		t.Errorf("%s: %q", table.Source, table.Measured)
	}

	native := reporttest.WithOutage(reporttest.Valid(400), 800)
	native.Info.Runtime = harness.NativeRuntime
	mixed := &Comparison{Targets: []*Compared{targetWith("simulated", in), targetWith("native", native)}}
	markdown := forms(t, mixed)["markdown"]
	for _, want := range []string{"fsync is free, unless marked as simulated", "| simulated (simulated) |", "| 700 ms | – |"} {
		if !strings.Contains(markdown, want) {
			t.Errorf("%q is missing from: %s", want, markdown)
		}
	}
}

func TestAComparisonKeepsHostileInputAsText(t *testing.T) {
	const evil = "<img src=x>\x1b[2J"
	in := inRegions(reporttest.Allowed(400))
	in.Results.Regions[0].Name = evil
	in.Results.Findings[0].Name = evil
	in.Results.Findings[0].StaleMS = 0
	target := targetWith(evil, in)
	target.Conditions = evil
	target.Overrides = []harness.Override{{Name: evil, Value: evil, Default: evil, Timeout: true}}
	target.Product = evil
	target.Search = &Search{Passed: []uint64{1}, Stopped: evil, Command: evil}
	target.KnownBugs = []harness.KnownBug{{Title: evil, Page: evil, Conditions: evil, Guarantee: harness.Durable}}
	target.Configuration = []harness.Snippet{{Place: evil, Lines: []string{evil}}}
	target.KnownViolations = map[harness.Guarantee]string{harness.Durable: evil}
	safer := targetWith("safer", reporttest.Valid(400))
	safer.Product = evil
	safer.SkipTrial(PowerLoss, evil)

	c := &Comparison{Targets: []*Compared{target, safer}, Setting: evil, Require: evil, For: evil, File: evil}
	all := forms(t, c)
	all["screen"] = screenOf(t, c)
	for form, text := range all {
		if strings.Contains(text, "\x1b") || form == "page" && strings.Contains(text, "<img") {
			t.Errorf("%s: %q", form, text)
		}
	}
}

func TestAToleratedLossDoesNotHideABrokenRequirement(t *testing.T) {
	target := targetWith("kv", reporttest.WithPromise(reporttest.Valid(400), harness.ReadYourWrites, harness.ReadYourWrites))
	in := reporttest.Lossy()
	in.Results.Findings = append(in.Results.Findings, harness.Finding{Name: "missed own write", Guarantee: harness.ReadYourWrites, Count: 1})
	target.AddTrial(PowerLoss, in)

	c := &Comparison{Targets: []*Compared{target}, Require: "read-your-writes"}
	c.Finish()
	if cell := c.markedCell(target, PowerLoss).String(); !target.Violated || !strings.Contains(cell, "missed own write") {
		t.Error(c.Answer, cell)
	}
}

func TestTheMapAndTheRowCiteTheSameRun(t *testing.T) {
	larger, worse := reporttest.Allowed(400), reporttest.Allowed(400)
	larger.Results.Findings[0].Count = 10
	worse.Results.Findings = append(worse.Results.Findings, harness.Finding{Name: "missed own write", Guarantee: harness.ReadYourWrites, Count: 1})
	target := targetWith("kv", larger, worse)

	c := Comparison{Targets: []*Compared{target}}
	c.Finish()
	if cell := c.markedCell(target, ownFaults).String(); target.Shown != "kv-1" || target.placed.evidence != "kv-1" || !strings.Contains(cell, "3 stale reads") {
		t.Error(target.Shown, target.placed.evidence, cell)
	}
}

func TestATargetWithAnEasierTestIsNotRanked(t *testing.T) {
	withoutCAS := reporttest.Valid(400)
	withoutCAS.Results.LeftOut = record.Omissions{{F: "cas", Summary: "no compare-and-set"}}
	for other, isRanked := range map[*Compared]bool{
		targetWith("full", reporttest.Valid(400)): false, targetWith("alike", withoutCAS): true,
	} {
		spared := targetWith("spared", withoutCAS)
		c := &Comparison{Targets: []*Compared{spared, other}}
		c.Finish()
		saysWhy := strings.Contains(strings.Join(c.footnotes, " "), "tested without cas")
		if spared.Correct != isRanked || saysWhy == isRanked || !other.Correct {
			t.Errorf("beside %s: %s %q", other.Target, c.Answer, c.footnotes)
		}
	}
}

func TestAnAssumedGuaranteeIsNotCalledAPromise(t *testing.T) {
	for _, isAssumed := range []bool{true, false} {
		in := reporttest.Lossy()
		in.Results.Findings[0].Promised = true
		in.Results.ByDefault = isAssumed
		c := &Comparison{Targets: []*Compared{targetWith("kv", in)}}
		c.Finish()
		text := c.Targets[0].mark() + strings.Join(c.footnotes, " ")
		if strings.Contains(text, "Broke") == isAssumed {
			t.Errorf("with isAssumed=%t, the report says: %s", isAssumed, text)
		}
	}
}

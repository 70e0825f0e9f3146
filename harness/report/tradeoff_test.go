package report

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// withOutage returns a run that requires durability, and in whose partitions the majority side wrote again after some milliseconds.
// 0 means that it did not.
func withOutage(in Input, ms float64) Input {
	for i := range in.Results.Faults {
		in.Results.Faults[i].OthersWriteMS = nil
		if ms > 0 {
			in.Results.Faults[i].OthersWriteMS = &ms
		}
	}
	return held(in, harness.Durable, harness.Durable)
}

func faultless() Input {
	in := fixtureOf(400)
	in.Info.Nemesis = "none"
	in.Results.Faults = nil
	return in
}

// targetWith returns a target whose runs have directories of their own.
func targetWith(name string, runs ...Input) *Compared {
	target := &Compared{Target: name}
	for i, in := range runs {
		in.Folder = fmt.Sprintf("%s-%d", name, i)
		target.Add(in)
	}
	return target
}

// everyTradeoff has a target in each corner of the trade-off, the worst first.
func everyTradeoff() *Comparison {
	c := &Comparison{Require: "durable", For: "sessions", MaxOutageMS: 2000, Targets: []*Compared{
		targetWith("hopeless", withOutage(lossy(), 0)),
		targetWith("lossy", withOutage(lossy(), 100)),
		targetWith("stalled", withOutage(fixtureOf(400), 0)),
		targetWith("slow", withOutage(fixtureOf(400), 2500)),
		targetWith("quick", withOutage(fixtureOf(400), 2900), withOutage(fixtureOf(500), 1600), withOutage(fixtureOf(600), 1200)),
	}}
	c.Targets[1].Overrides = []harness.Override{{Name: "down-after", Value: "1000", Default: "30000", Timeout: true}, {Name: "fsync", Value: "no"}}
	c.Finish()
	return c
}

func screenOf(t *testing.T, c *Comparison) string {
	t.Helper()
	var b strings.Builder
	if err := c.Text(&b, TextOptions{Page: "compare.html"}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTheHeadlineStatesTheTradeoff(t *testing.T) {
	c := everyTradeoff()
	const want = `For sessions, only quick stayed both correct and available.
- quick lost nothing and served writes again after 1.6 s.
- slow lost nothing, but accepted no writes for 2.5 s.
- stalled lost nothing, but accepted no writes until the partition healed.
- lossy stayed available, but lost 3 writes.
- hopeless lost 3 writes and left the majority unable to write until the
  partition healed.
`
	if got := screenOf(t, c); !strings.HasPrefix(got, want) || !strings.Contains(got, "down-after=1000 (default 30000)") {
		t.Error(got)
	}
	if slow := c.Targets[1]; *slow.Available || len(slow.Needs) != 1 || !slow.Needs["durable"] {
		t.Errorf("the availability need must not be a requirement: available %v, needs %v", *slow.Available, slow.Needs)
	}
	for form, text := range forms(t, c) {
		if !strings.Contains(text, "fsync=no") {
			t.Errorf("the %s omits a non-default setting", form)
		}
	}

	c.MaxOutageMS = 0
	c.Finish()
	if !strings.Contains(c.Answer, "only quick and slow stayed") {
		t.Errorf("without a limit: %s", c.Answer)
	}
}

func TestTheHeadlineInSpecialCases(t *testing.T) {
	// As with one unavailable shard, some writes succeed while most clients wait.
	sharded := withOutage(fixtureOf(400), 100)
	for i := range sharded.History.Pairs {
		if i%7 > 0 {
			sharded.History.Pairs[i].Outcome = history.Info
		}
	}
	if got := metricsOf(sharded)[metricOutage].String(); got != "partial (some writes after <300 ms)" {
		t.Errorf("the write outage with an unavailable shard is %s", got)
	}
	slow := withOutage(fixtureOf(400), 100)
	slow.Results.Require.Available = 0.99
	slow.Results.Missed = []string{"available=99%"}
	stoppedEarly := lossy()
	stoppedEarly.Results.Faults = nil
	stale := withOutage(allowed(400), 100)
	stale.Results.Checks[0].Weaker = map[harness.Guarantee]harness.Validity{harness.Durable: harness.Valid}

	for want, in := range map[string]Input{
		`no target .* kv lost nothing, but served the majority 1\d% of the time`: sharded,
		`no target .* kv lost nothing, but missed available=99%`:                 slow,
		`no target .* kv lost 3 writes; no run measured its availability`:        stoppedEarly,
		`kv stayed both .* It also returned 3 stale reads`:                       stale,
		`^Without faults, kv stayed both .* responded \d+% of the time`:          faultless(),
		`there is no verdict for kv\. kv has no verdict: `:                       vacuous(400),
	} {
		c := Comparison{Targets: []*Compared{targetWith("kv", in)}, MaxOutageMS: 60_000}
		forms(t, &c)
		if got := c.Answer + " " + c.Targets[0].Tradeoff; !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func inRegions(in Input) Input {
	for i, node := range fixtureNodes[:3] {
		ms := 70.4 * float64(i+1)
		in.Results.Regions = append(in.Results.Regions, harness.RegionResult{
			Name: fmt.Sprint("r", i+1), Nodes: []string{node}, Leader: i == 0,
			Reads: harness.Latency{P50: ms - 70, Max: ms}, Writes: harness.Latency{P50: ms, Max: ms},
		})
	}
	return in
}

func TestAComparisonFitsOnAScreen(t *testing.T) {
	var c Comparison
	for i := range 12 {
		target := targetWith(fmt.Sprint("postgres/patroni-", i), inRegions(withOutage(lossy(), 0.5)))
		target.Overrides = []harness.Override{{Name: "ttl", Value: fmt.Sprint(i), Default: "30", Timeout: true}}
		c.Targets = append(c.Targets, target)
		c.Finish()

		text := screenOf(t, &c)
		if strings.Count(text, "\n") >= screenLines || !strings.Contains(text, target.Target) || !strings.Contains(text, "Non-default timeouts") {
			t.Errorf("%d targets:\n%s", i+1, text)
		}
		if i < 5 && !strings.Contains(text, "*<1/70  70/140  141/211") {
			t.Errorf("%d targets leave no room for the regions:\n%s", i+1, text)
		}
		for line := range strings.SplitSeq(text, "\n") {
			if cells(line) > 80 {
				t.Errorf("wider than 80 columns: %s", line)
			}
		}
	}
}

func TestEveryNumberIsOnThePageThatItLinksTo(t *testing.T) {
	c := everyTradeoff()
	c.Targets = append(c.Targets, targetWith("distant", inRegions(withOutage(fixtureOf(400), 700))))
	page := html.UnescapeString(forms(t, c)["page"])

	metrics := map[string]string{}
	for _, target := range c.Targets {
		for _, in := range target.runs {
			metrics[in.Folder] = html.UnescapeString(regexp.MustCompile(`(?s)id="metrics".*?</details>`).FindString(htmlOf(t, in)))
		}
	}
	links := regexp.MustCompile(`href="([^"]+)/report.html#metrics">(.+?)</a>`).FindAllStringSubmatch(page, -1)
	if len(links) < 8*len(c.Targets) {
		t.Fatalf("only %d numbers have links", len(links))
	}
	for _, link := range links {
		if !regexp.MustCompile(`[> ]` + regexp.QuoteMeta(link[2]) + `[ ,)<]`).MatchString(metrics[link[1]]) {
			t.Errorf("%s is not on the page of %s: %s", link[2], link[1], metrics[link[1]])
		}
	}
	if !strings.Contains(page, `href="quick-1/report.html">1.6 s</a>`) {
		t.Error("the headline does not link to the run with the median outage")
	}
}

func TestThePlotHasAPointForEachTargetWithAVerdict(t *testing.T) {
	c := everyTradeoff()
	c.Targets = append(c.Targets, targetWith("inconclusive", vacuous(400)))
	c.Finish()

	plot := c.plot()
	got := ""
	for _, band := range plot.Bands {
		got += band.Title + ":"
		for _, point := range band.Points {
			got += " " + point.Target
		}
		got += "; "
	}
	if got != "No anomalies: quick slow stalled; Incorrect results:; Lost writes: lossy hopeless; " || plot.Omitted != "inconclusive" {
		t.Errorf("%s omitted: %s", got, plot.Omitted)
	}
	if plot.Majority != "70" { // 3 and then 4 of 5 nodes
		t.Errorf("the majority side has %s%% of the clients", plot.Majority)
	}
}

func TestAComparisonKeepsHostileInputAsText(t *testing.T) {
	const evil = "<img src=x>\x1b[2J"
	in := inRegions(allowed(400))
	in.Results.Regions[0].Name = evil
	in.Results.Findings[0].Name = evil
	in.Results.Findings[0].StaleMS = 0
	target := targetWith(evil, in)
	target.Conditions = evil
	target.Overrides = []harness.Override{{Name: evil, Value: evil, Default: evil, Timeout: true}}

	c := &Comparison{Targets: []*Compared{target}, Setting: evil, Require: evil, For: evil}
	all := forms(t, c)
	all["screen"] = screenOf(t, c)
	for form, text := range all {
		if strings.Contains(text, "\x1b") || form == "page" && strings.Contains(text, "<img") {
			t.Errorf("%s: %q", form, text)
		}
	}
}

func TestAToleratedLossDoesNotHideABrokenRequirement(t *testing.T) {
	target := targetWith("kv", held(fixtureOf(400), harness.ReadYourWrites, harness.ReadYourWrites))
	in := lossy()
	in.Results.Findings = append(in.Results.Findings, harness.Finding{Name: "missed own write", Guarantee: harness.ReadYourWrites, Count: 1})
	target.AddTrial(PowerLoss, in)

	c := Comparison{Targets: []*Compared{target}}
	c.Finish()
	if !strings.Contains(c.Answer, "no target stayed") || !strings.Contains(target.Tradeoff, "missed own write") {
		t.Error(c.Answer, target.Tradeoff)
	}
}

func TestTheHeadlineAndTheRowCiteTheSameRun(t *testing.T) {
	larger, worse := allowed(400), allowed(400)
	larger.Results.Findings[0].Count = 10
	worse.Results.Findings = append(worse.Results.Findings, harness.Finding{Name: "missed own write", Guarantee: harness.ReadYourWrites, Count: 1})
	target := targetWith("kv", larger, worse)

	c := Comparison{Targets: []*Compared{target}}
	c.Finish()
	if target.Shown != "kv-1" || !strings.Contains(target.Tradeoff, "3 stale reads") {
		t.Error(target.Shown, target.Tradeoff)
	}
}

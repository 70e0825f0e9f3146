package report

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// minority says how the isolated node of [partitioned] treats its clients.
type minority struct{ servesReads, servesWrites bool }

// partitioned returns a valid run of three nodes, in which n1 is isolated from 3 s for some time. The other nodes serve nobody for the
// length of the outage. Each node has a client that writes and one that reads.
func partitioned(isolated minority, length, outage, writeLatency time.Duration) Input {
	const start = 3 * time.Second
	nodes := fixtureNodes[:3]
	info := harness.RunInfo{
		Schema: harness.RunSchema, Target: "kv", Nodes: nodes, Concurrency: 6, Rate: 120, LoadEnd: 2*start + length, Recovered: true,
		ExpectedFailover: 5 * time.Second, Promises: []harness.Guarantee{harness.Linearizable},
		Require: harness.Needs{Guarantees: []harness.Guarantee{harness.Linearizable}},
	}
	h := history.History{Strikes: []history.Strike{{
		ID: 1, Fault: "partition:leader", State: history.Healed, TookEffect: true, Nodes: nodes[:1], Sides: [][]string{nodes[:1], nodes[1:]},
		Began: start, Start: start, Heal: start + length, End: start + length, Effects: history.Effects{Partitions: true},
	}}}

	for at := time.Duration(0); at < info.LoadEnd; at += 50 * time.Millisecond {
		for client := range info.Concurrency {
			p := history.Pair{
				Index: 2 * len(h.Pairs), End: 2*len(h.Pairs) + 1, Process: client, Node: nodes[client%3], F: "read", Key: "k",
				Call: at, Due: at, Return: at + time.Millisecond, Outcome: history.OK,
			}
			isServed := isolated.servesReads
			if client >= 3 {
				p.F, p.Input, p.Return = "write", int64(p.Index), at+writeLatency
				isServed = isolated.servesWrites
			}
			if p.Node != "n1" {
				isServed = at >= start+outage
			}
			if at >= start && at < start+length && !isServed {
				p.Outcome = history.Fail
			}
			h.Pairs = append(h.Pairs, p)
		}
	}
	h.Lines = 2 * len(h.Pairs)

	accepts := harness.CheckerFunc("linearizable", harness.Linearizable, func(context.Context, history.History) (harness.Verdict, error) {
		return harness.Verdict{Validity: harness.Valid, Ops: len(h.Pairs), Keys: 1}, nil
	})
	results := harness.Judge(context.Background(), harness.Recorded{Info: info, History: h}, accepts, harness.Budget{})
	results.Verdict = harness.Valid // it has no final reads
	results.Coverage = nil
	results.Vacuous = false
	return Input{Info: info, History: h, Results: results}
}

// usualPartition has a write outage of 954 ms: the last rejected write is sent after 950 ms, and it and the next one take 2 ms each.
func usualPartition(isolated minority) Input {
	return partitioned(isolated, 6*time.Second, time.Second, 2*time.Millisecond)
}

// withWrong marks the successful operations of one kind on n1 in the second half of the partition as wrong.
func withWrong(in Input, f harness.Finding, operation string) Input {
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

	safe := targetWith("cp", usualPartition(minority{}))
	weaker := targetWith("cp/local", withWrong(usualPartition(minority{servesReads: true}), stale, "read"))
	available := targetWith("ap", withWrong(usualPartition(minority{servesReads: true, servesWrites: true}), lost, "write"))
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
	reads, writes := weaker.Sides[hitSide].Strips[0], weaker.Sides[hitSide].Strips[1]

	// The partition lasts from part 10 to part 90.
	if want := [...]string{"", "M0 0h50v1h-50zM90 0h30v1h-30z", "M50 0h40v1h-40z", ""}; reads.Paths != want || reads.Served.Text != "100%" {
		t.Errorf("reads: %+v", reads)
	}
	if writes.Paths[0] != "M10 0h80v1h-80z" || writes.Served.Text != "0%" || reads.WrongClass != "stale" {
		t.Errorf("writes: %+v", writes)
	}
	if lost := threeChoices().picture()[1][0].Sides[hitSide].Strips[1]; lost.WrongClass != "lost" {
		t.Errorf("lost writes: %+v", lost)
	}
	if frame := reads.Faults[0]; frame.X != "10" || frame.W != "80" {
		t.Errorf("the partition is at %+v", frame)
	}
}

func TestASideWithoutClientsHasNoStrips(t *testing.T) {
	in := usualPartition(minority{})
	in.Results.Faults[0].Nodes = []string{"db"}
	c := &Comparison{Targets: []*Compared{targetWith("shop", in)}}
	for form, text := range forms(t, c) {
		if strings.Contains(text, "on the minority side") || form != "markdown" && !strings.Contains(text, "no clients") {
			t.Errorf("%s: %s", form, text)
		}
	}
}

func TestALongOutageStandsBesideTheVerdict(t *testing.T) {
	const says = "Long outage: during partition:leader (n1), the healthy majority served no writes for 30 s, until the heal. " +
		"A failover should take at most 5 s."
	for outage, isLong := range map[time.Duration]bool{2 * time.Second: false, 30 * time.Second: true} {
		in := partitioned(minority{}, 30*time.Second, outage, time.Millisecond)
		var screen strings.Builder
		if err := Text(&screen, in, TextOptions{}); err != nil {
			t.Fatal(err)
		}
		top, _, _ := strings.Cut(screen.String(), "\n\n")
		if strings.Contains(strings.Join(strings.Fields(top), " "), says) != isLong || strings.Contains(rendered(t, HTML, in), says) != isLong {
			t.Errorf("after an outage of %v:\n%s", outage, &screen)
		}
		if exit := OutcomeOf(in.Results).Exit; exit != 0 {
			t.Errorf("the exit code is %d", exit)
		}

		runs := Runs{Target: "kv"}
		runs.Add(Run{Seed: 7, Results: in.Results})
		if notes := fmt.Sprint(runs.Together().Notes); strings.Contains(notes, "long outage: in 1 run") != isLong {
			t.Errorf("the notes of many runs are %s", notes)
		}
	}
}

func TestALastingFaultHasAColumnButDoesNotChangeTheVerdict(t *testing.T) {
	lasting := func(folder string, outage time.Duration) Input {
		in := partitioned(minority{}, 30*time.Second, outage, time.Millisecond)
		in.Folder = folder
		return in
	}
	target := searched(targetWith("kv", usualPartition(minority{})))
	target.AddTrial(HungDisk, lasting("hung", 30*time.Second))
	target.AddTrial(PartialPartition, lasting("partial", 2*time.Second))
	weak := searched(targetWith("other", usualPartition(minority{})))
	weak.AddTrial(HungDisk, vacuous(400))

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
	stopped := partitioned(minority{}, 30*time.Second, 30*time.Second, time.Millisecond)
	stopped.Results.Verdict = harness.Unknown

	target := searched(targetWith("kv", usualPartition(minority{})))
	target.AddTrial(PartialPartition, stopped)
	markdown := forms(t, &Comparison{Targets: []*Compared{target}, For: "queues", Require: "linearizable"})["markdown"]
	if !regexp.MustCompile(`inconclusive[^|]*no writes for [^|]*30 s`).MatchString(markdown) {
		t.Errorf("the page lacks the outage: %s", markdown)
	}
}

func TestARepeatDoesNotHideTheLongOutageOfAnInconclusiveRun(t *testing.T) {
	stopped := partitioned(minority{}, 30*time.Second, 30*time.Second, time.Millisecond)
	stopped.Folder = "stopped"
	stopped.Results.Verdict = harness.Unknown
	stopped.Results.Vacuous = true
	stopped.Results.Coverage = []harness.CoverageRule{{Rule: "a lost write would have been detected"}}
	repeat := partitioned(minority{}, 30*time.Second, 2*time.Second, time.Millisecond)
	repeat.Folder = "repeat"

	target := searched(targetWith("kv", usualPartition(minority{})))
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
		target := targetWith("kv", usualPartition(minority{}))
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
	c := &Comparison{Targets: []*Compared{searched(targetWith("kv", usualPartition(minority{})))}, For: "locks", Require: "linearizable"}
	for _, name := range []string{"a", "b"} {
		in := usualPartition(minority{})
		in.Info.Promises = nil
		in.Results.Promises = nil
		c.Targets = append(c.Targets, searched(targetWith(name, in)))
	}

	markdown := forms(t, c)["markdown"]
	for _, want := range []string{"For locks, choose kv.", "kv (954 ms), a¹ (954 ms), b¹ (954 ms)", "¹ Does not promise the linearizable guarantee."} {
		if !strings.Contains(markdown, want) {
			t.Errorf("%q is missing from: %s", want, markdown)
		}
	}
}

func TestARecommendationHasTheConfigurationAndTheVendorsOutage(t *testing.T) {
	target := searched(targetWith("kv", usualPartition(minority{})))
	target.Overrides = []harness.Override{{Name: "tick", Value: "500", Default: "2000", Timeout: true}}
	target.Configuration = []harness.Snippet{{Place: "kv.conf", Lines: []string{"tick = 500"}}}
	c := &Comparison{Targets: []*Compared{target}, For: "locks", Require: "linearizable"}
	c.Finish()
	if !target.NeedsVendorTimeouts() {
		t.Error("a shortened timeout needs no further run")
	}

	vendor := partitioned(minority{}, 9*time.Second, 4*time.Second, time.Millisecond)
	vendor.Folder = "vendor"
	target.AddTrial(VendorTimeouts, vendor)
	for form, text := range forms(t, c) {
		if !strings.Contains(text, "kv.conf") || !strings.Contains(text, "tick = 500") {
			t.Errorf("the %s lacks the configuration: %s", form, text)
		}
	}
	if cell := c.metricCell(target, metricOutage).String(); cell != "954 ms; vendor's timeouts: 4.0 s" {
		t.Errorf("the outage is %q", cell)
	}
	if screen := screenOf(t, c); !strings.Contains(screen, "4.0 s") {
		t.Errorf("the screen lacks the outage with the vendor's timeouts:\n%s", screen)
	}
}

func TestWhatTheEvidenceCannotSeparateIsNamedTogether(t *testing.T) {
	withLatencies := func(name, product string, microseconds ...time.Duration) *Compared {
		var runs []Input
		for _, latency := range microseconds {
			runs = append(runs, partitioned(minority{}, 6*time.Second, time.Second, latency*time.Microsecond))
		}
		target := searched(targetWith(name, runs...))
		target.Product = product
		return target
	}
	unpromised := withLatencies("lucky", "lucky")
	for range 3 {
		unpromised.Add(held(partitioned(minority{}, 6*time.Second, time.Second, 9*time.Millisecond), harness.Nothing, harness.Linearizable))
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

package runreport

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	shop "github.com/capsize-dev/capsize/internal/judge/impact/impacttest"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/workloads"
)

// generatedShop returns a run in which all requests fail during some kills of db. After those, the load rests for a
// time, and some further faults are never injected.
func generatedShop(t *testing.T, rng *rand.Rand) (rec harness.Recorded, idle time.Duration) {
	var s shop.Shop
	for i := range 1 + rng.IntN(3) {
		from := float64(5 + 10*i)
		to := from + float64(1+rng.IntN(5))
		s.Faults = append(s.Faults, shop.Kill("db", from, to))
		s.Rules = append(s.Rules, shop.When("", from, to, shop.Fails))
	}
	rec = s.Record(t)

	idle = time.Duration(rng.IntN(2)*(100+rng.IntN(900))) * time.Second
	resumed := rec.Info.LoadEnd - 3*time.Second
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Call >= resumed {
			p.Call, p.Due, p.Return = p.Call+idle, p.Due+idle, p.Return+idle
		}
	}
	rec.Info.LoadEnd += idle
	for i, name := range []string{"pause:db", "move:db"}[:rng.IntN(3)] {
		planned := history.Strike{ID: 10 + i, Fault: name, State: history.Planned}
		rec.History.Strikes = append(rec.History.Strikes, planned)
	}
	return rec, idle
}

// The expected values come from the operations and the strikes alone, without the code that measures them.
func TestEachPrintedFigureFollowsFromTheRecord(t *testing.T) {
	for seed := range uint64(12) {
		rec, idle := generatedShop(t, rand.New(rand.NewPCG(seed, 0)))
		in := reporttest.ShopInput(t, rec)
		var page, screen strings.Builder
		if err := HTML(&page, in); err != nil {
			t.Fatal(err)
		}
		if err := Text(&screen, in, layout.TextOptions{Width: 200, Full: true}); err != nil {
			t.Fatal(err)
		}
		pageText := regexp.MustCompile(`(<[^>]*>|\s)+`).ReplaceAllString(page.String(), " ")

		h := rec.History
		count := func(is func(history.Pair) bool) int {
			return len(slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return !is(p) }))
		}
		first := h.Strikes[0]
		sent := count(func(p history.Pair) bool { return p.Call >= first.Start })
		failed := count(func(p history.Pair) bool { return p.Outcome != history.OK })
		if got, want := *in.Results.Available, 1-float64(failed)/float64(sent); got < want-0.01 || got > want+0.01 {
			t.Errorf("seed %d: the availability is %.3f, but %.3f of the requests succeeded", seed, got, want)
		}

		var injected int
		var omitted []string
		for _, s := range h.Strikes {
			if s.State == history.Planned {
				omitted = append(omitted, s.Fault)
			} else {
				injected++
			}
		}
		availability := "timely responses for " + prose.Percent(*in.Results.Available)
		want := map[string]bool{
			availability: true,
			"Requests sent " + prose.Number(len(h.Pairs)):                  true,
			"Requests that succeeded " + prose.Number(len(h.Pairs)-failed): true,
			fmt.Sprintf("Faults that took effect %d of %[1]d", injected):   true,
			"never injected: " + strings.Join(omitted, ", "):               omitted != nil,
			"No request was sent from":                                     idle > 0,
		}
		for text, isShown := range want {
			if strings.Contains(pageText, text) != isShown {
				t.Errorf("seed %d: whether the page has %q should be %t", seed, text, isShown)
			}
		}
		for _, text := range []string{availability, prose.Number(len(h.Pairs)) + " requests"} {
			if !strings.Contains(screen.String(), text) {
				t.Errorf("seed %d: the terminal lacks %q:\n%s", seed, text, &screen)
			}
		}
		if axis := figure.AxisOf(in); axis.Length() > 1.05*layout.Milliseconds(rec.Info.LoadEnd-idle) {
			t.Errorf("seed %d: with %s of idle time, the chart is %.0f ms wide", seed, idle, axis.Length())
		}
	}
}

func TestABriefLastFaultDoesNotReplaceTheLongestOutage(t *testing.T) {
	in := reporttest.WithOutage(reporttest.Valid(2000), 1958)
	brief := in.Results.Faults[0]
	brief.ID = 9
	brief.Served.Outage = &record.WriteOutage{LengthMS: 14, UntilHeal: true}
	in.Results.Faults = append(in.Results.Faults, brief)
	if got := MetricsOf(in)[MetricOutage].String(); got != layout.Span(1958) {
		t.Errorf("the outage is %s", got)
	}
}

// In these runs n1 is isolated, and the other nodes reject writes for a time that the seed chooses.
func TestTheOutageOfAClusterIsTheSameEverywhere(t *testing.T) {
	const step, start = 10 * time.Millisecond, 3 * time.Second
	for seed := range uint64(12) {
		rng := rand.New(rand.NewPCG(seed, 0))
		outage := time.Duration(5+rng.IntN(30)) * 100 * time.Millisecond
		partition := shop.Partition("n1", "n2,n3", start.Seconds(), float64(8+rng.IntN(3)))
		rec := harness.Recorded{Info: reporttest.Valid(1).Info}
		rec.History.Strikes = []history.Strike{partition}
		rec.Info.Nodes, rec.Info.Concurrency, rec.Info.LoadEnd = []string{"n1", "n2", "n3"}, 3, 15*time.Second
		for i := range int(rec.Info.LoadEnd / step) {
			at := time.Duration(i) * step
			p := history.Pair{
				Index: 2 * i, End: 2*i + 1, Process: i % 3, Node: rec.Info.Nodes[i%3],
				F: "write", Key: "k", Input: int64(i),
				Call: at, Due: at, Return: at + time.Millisecond, Outcome: history.OK,
			}
			if at >= start && (at < start+outage || p.Node == "n1" && at < partition.Heal) {
				p.Outcome = history.Fail
			}
			rec.History.Pairs = append(rec.History.Pairs, p)
		}
		res := harness.Judge(t.Context(), rec, workloads.Register().Checker, harness.Budget{})
		in := figure.Input{Info: rec.Info, History: rec.History, Results: res}

		stored := res.Faults[0].Served.Outage.LengthMS
		if (layout.Duration(stored) - outage).Abs() > 3*step {
			t.Errorf("seed %d: the results have an outage of %.0f ms, want %s", seed, stored, outage)
		}
		var screen strings.Builder
		if err := Text(&screen, in, layout.TextOptions{Width: 200, Full: true}); err != nil {
			t.Fatal(err)
		}
		unavailable := 100 * outage.Seconds() / (partition.Heal - start).Seconds()
		var percent float64
		_, row, _ := strings.Cut(screen.String(), "– / 100%")
		_, err := fmt.Sscanf(strings.TrimSpace(row), "– / %f", &percent)
		if err != nil || math.Abs(percent-unavailable) > 2 {
			t.Errorf("seed %d: the terminal should say %.0f%% (%v):\n%s", seed, unavailable, err, &screen)
		}
		page := reporttest.Rendered(t, HTML, in)
		if got := MetricsOf(in)[MetricOutage].Text; got != layout.Span(stored) || !strings.Contains(page, got) {
			t.Errorf("seed %d: the metric is %s, but the results have %.0f ms, or the page lacks it", seed, got, stored)
		}
	}
}

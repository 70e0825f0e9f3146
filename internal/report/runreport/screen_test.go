package runreport

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
)

const runDirectory = "results/runs/20261123T123711Z-raft-k3f9"

func TestEveryVerdictFitsAndEndsInTheSameOrder(t *testing.T) {
	inputs := reporttest.EveryVerdict(400)
	inputs["application"] = reporttest.ShopInput(t, reporttest.Shop("browse survives tax").Record(t))
	inputs["many requests"] = reporttest.ShopInput(t, reporttest.ManyRequests().Record(t))
	ending := regexp.MustCompile(`\n  report      \S+\n  next        .*\n(              .*\n)*$`)

	for name, in := range inputs {
		in.Folder = runDirectory
		in.Results.Repro = "capsize run raft --seed 1"
		for i := range 30 {
			in.Results.Notes = append(in.Results.Notes, fmt.Sprintf("remark %d %s", i, strings.Repeat("is long ", 12)))
		}

		text := textOf(t, in, layout.TextOptions{RunName: "k3f9"})
		if strings.Count(text, "\n") > maxScreenLines || !ending.MatchString(text) || !strings.Contains(text, "in: capsize show k3f9 --full") {
			t.Errorf("%s:\n%s", name, text)
		}
		if full := textOf(t, in, layout.TextOptions{Full: true}); !strings.Contains(full, "Remark 29") {
			t.Errorf("%s: the full text lacks a note:\n%s", name, full)
		}
	}
}

func TestNotesDoNotDisplaceTheTimeline(t *testing.T) {
	in := reporttest.Violation(400)
	in.Folder = runDirectory
	in.Results.Notes = []string{strings.Repeat("it is a long note ", 50)}

	text := textOf(t, in, layout.TextOptions{RunName: "k3f9"})
	if !strings.Contains(text, "├") || !strings.Contains(text, "1 more note in: capsize show k3f9 --full") {
		t.Error(text)
	}
}

func TestTheSecondOfTwoLongFaultsGivesWayToTheTimeline(t *testing.T) {
	in := reporttest.LostAmongFaults("partition:leader", "partition:leader")
	p := newPrinter(layout.TextOptions{})
	p.faults = 1
	p.drawing(in.Results.Findings[0], in.Results, nil)

	if text := p.Out.String(); !strings.Contains(text, "├") || !strings.Contains(text, "1 more fault") {
		t.Error(text)
	}
}

func TestAGridThatDoesNotFitIsLeftOutWhole(t *testing.T) {
	in := reporttest.ShopInput(t, reporttest.Shop("").Record(t))
	if text := textOf(t, in, layout.TextOptions{}); !strings.Contains(text, "failed service") {
		t.Fatal(text)
	}

	in.Results.Repro = "capsize run shop.yaml --env A=" + strings.Repeat("a", 60) + strings.Repeat(" --env B="+strings.Repeat("b", 50), 10)
	if text := textOf(t, in, layout.TextOptions{}); strings.Contains(text, "failed service") || !strings.Contains(text, "VALID") {
		t.Error(text)
	}
}

func TestTheNextStep(t *testing.T) {
	simulate := func(in *figure.Input, _ *layout.TextOptions) { in.Info.Runtime = harness.VirtualRuntime }
	for want, c := range map[string]struct {
		in     figure.Input
		change func(*figure.Input, *layout.TextOptions)
	}{
		"find the cause: capsize why k3f9": {reporttest.Violation(400), simulate},
		"find the cause: capsize why k3f9 --allow-command": {reporttest.Violation(400), func(in *figure.Input, _ *layout.TextOptions) {
			in.Info.CanSimulate = true
			in.Info.Command = "./kv"
		}},
		"see how often it recurs: capsize repro k3f9": {reporttest.Violation(400), func(in *figure.Input, o *layout.TextOptions) {
			in.Info.Command = "./kv"
			o.IsTrusted = true
		}},
		"capsize run raft --runtime simulation --runs 10": {reporttest.Valid(400), simulate},
		"capsize init shop.yaml":                          {reporttest.Valid(400), func(_ *figure.Input, o *layout.TextOptions) { o.Unplanned = "shop.yaml" }},
	} {
		options := layout.TextOptions{RunName: "k3f9"}
		c.in.Folder = runDirectory
		c.in.Results.Repro = "capsize run raft --runtime simulation --seed 1"
		c.change(&c.in, &options)
		if text := textOf(t, c.in, options); !strings.HasSuffix(text, want+"\n") || strings.Count(text, "capsize ") != 1 {
			t.Errorf("want %q as the only command:\n%s", want, text)
		}
	}
}

func TestStandingCaveatsTakeOneLine(t *testing.T) {
	in := reporttest.ShopInput(t, reporttest.Shop("").Record(t))
	in.Info.Command = "compose: compose.yaml"
	in.Results.Threads = record.ThreadLimit{Runtime: in.Info.RealRuntime()}
	in.Results.Notes = []string{rules.SimulatedCPUNote(in.Info.RealRuntime()), in.Results.Threads.Note().String()}

	text := textOf(t, in, layout.TextOptions{})
	if !strings.Contains(text, "\n  untested    CPU overload and thread races; use --runtime containers\n") || strings.Contains(text, "system calls") {
		t.Error(text)
	}
	if full := textOf(t, in, layout.TextOptions{Full: true}); !strings.Contains(full, "system calls") {
		t.Error(full)
	}
}

func TestOfManyRequestsTheScreenShowsTheWorstAndThePageAll(t *testing.T) {
	in := reporttest.ShopInput(t, reporttest.Shop("").Record(t))
	spread := in.Results.Spread
	spread.Requests = nil
	for i := range 50 {
		spread.Requests = append(spread.Requests, impact.Request{Name: fmt.Sprint("call", i)})
	}
	for i := range spread.Rows {
		spread.Rows[i].Cells = slices.Repeat([]impact.Cell{{Outcome: impact.Served}}, 50)
	}
	spread.Rows[0].Cells[47].Recovery.State = impact.Stuck

	text := textOf(t, in, layout.TextOptions{})
	if !strings.Contains(text, "call47") || !strings.Contains(text, "40 more requests") || strings.Count(text, "\n") > maxScreenLines {
		t.Error(text)
	}
	if page := reporttest.Rendered(t, HTML, in); !strings.Contains(page, "call49") || strings.Contains(page, "complete grid is in") {
		t.Error("the page lacks a request")
	}
}

func TestSeedsTakeOneLine(t *testing.T) {
	seeds := make([]uint64, 1000)
	for i := range seeds {
		seeds[i] = uint64(i)
	}
	p := newPrinter(layout.TextOptions{Width: 60})
	p.seeds(seeds[:1])
	p.seeds(seeds)
	if got, want := p.Out.String(), "  seeds       0 1 2 3 4 5 6 7 8 9 and 990 more (see --json)\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

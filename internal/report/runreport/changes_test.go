package runreport

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	shop "github.com/capsize-dev/capsize/internal/judge/impact/impacttest"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/reporttest"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// stuckShop has a pause of db from 10 s to 20 s, from which it should have recovered by 50 s, and a load until 90 s.
func stuckShop(t *testing.T) figure.Input {
	rec := shop.Shop{Faults: []history.Strike{shop.Pause("db", 10, 20), shop.Kill("tax", 79, 80)}}.Record(t)
	rec.History.Strikes = rec.History.Strikes[:1]
	in := reporttest.ShopInput(t, rec)
	in.Info.UnderLoad.Timeout = 30 * time.Second
	in.Results.Verdict = harness.Invalid
	in.Results.Findings = []harness.Finding{{Name: "stalled work", Summary: "no work", Guarantee: harness.Recovers, Promised: true, Faults: []int{1}}}
	in.LogArrivals = map[string][]nodelog.Arrival{}
	return in
}

// logEvery adds a line without a timestamp, at an interval between two seconds. Its number changes each time.
func logEvery(in *figure.Input, node string, interval, from, to float64, text string) {
	arrivals := in.LogArrivals
	for at := from; at < to; at += interval {
		arrival := nodelog.Arrival{Offset: int64(len(in.Logs[node])), UnixMicro: in.Info.Origin.Add(shop.Seconds(at)).UnixMicro()}
		arrivals[node] = append(arrivals[node], arrival)
		in.Logs[node] = fmt.Appendf(in.Logs[node], "%s #%.0f\n", text, at)
	}
}

// addTraffic adds a link that is used between two seconds.
func addTraffic(in *figure.Input, link recovery.Link, from, to int) {
	link.CarriesRequests = true
	link.Bytes = slices.Concat(make([]int64, from), slices.Repeat([]int64{100}, to-from), make([]int64, 90-to))
	if in.Info.UnderLoad.Traffic == nil {
		in.Info.UnderLoad.Traffic = &recovery.Links{}
	}
	in.Info.UnderLoad.Traffic.All = append(in.Info.UnderLoad.Traffic.All, link)
}

func TestOnlyWhatIsNewAndPersistsIsAChange(t *testing.T) {
	toDB, toTax := recovery.Route{From: "worker", To: "db"}, recovery.Route{From: "worker", To: "tax"}
	exit := harness.Event{Kind: harness.NodeCrashed, Node: "api2", At: 21 * time.Second, Text: "exit status 1"}
	for name, c := range map[string]struct {
		change func(*figure.Input)
		want   []string
	}{
		"an error repeats": {
			func(in *figure.Input) { logEvery(in, "worker", 1, 15, 90, "cannot read") },
			[]string{"worker logged a new line 75 times, and still at the end: cannot read #20"},
		},
		"it also occurred while the services started": {
			func(in *figure.Input) {
				logEvery(in, "worker", 1, -5, -1, "cannot read")
				logEvery(in, "worker", 10, 20, 90, "cannot read")
			},
			[]string{"worker logged a new line 7 times, and still at the end: cannot read #20"},
		},
		"it ends late": {
			func(in *figure.Input) { logEvery(in, "worker", 1, 20, 61, "cannot read") },
			[]string{"worker logged a new line 41 times, until 60.000 s: cannot read #20"},
		},
		"it ends in time":                         {func(in *figure.Input) { logEvery(in, "worker", 1, 10, 30, "cannot read") }, nil},
		"it was there already":                    {func(in *figure.Input) { logEvery(in, "worker", 1, 0, 90, "cannot read") }, nil},
		"it is one burst":                         {func(in *figure.Input) { logEvery(in, "worker", 0.01, 89, 89.5, "cannot read") }, nil},
		"a periodic line has missed the baseline": {func(in *figure.Input) { logEvery(in, "db", 15, 14, 90, "checkpoint complete") }, nil},
		"an error comes before a more frequent line": {
			func(in *figure.Input) {
				logEvery(in, "db", 0.5, 20, 90, "client connected")
				logEvery(in, "worker", 1, 20, 90, "Traceback (most recent call last):")
				logEvery(in, "worker", 1, 20, 90, "    raise error")
				logEvery(in, "worker", 1, 20, 90, "OSError: no route")
			},
			[]string{
				"worker logged a new line 70 times, and still at the end: OSError: no route #20",
				"db logged a new line 140 times, and still at the end: client connected #20",
			},
		},
		"a replica stays down": {
			func(in *figure.Input) { in.Events = append(in.Events, exit) },
			[]string{"api2 exited at 21.000 s (exit status 1), and stayed down"},
		},
		"a replica is restarted": {
			func(in *figure.Input) {
				in.Events = append(in.Events, exit, exit, harness.Event{Kind: harness.NodeStarted, Node: "api2", At: 22 * time.Second})
			},
			[]string{"api2 exited 2 times from 21.000 s on (exit status 1)"},
		},
		"a connection is never made again": {
			func(in *figure.Input) { addTraffic(in, recovery.Link{Route: toDB}, 0, 10) },
			[]string{"worker sent nothing to db after 10.000 s"},
		},
		"a standby has taken over": {
			func(in *figure.Input) {
				addTraffic(in, recovery.Link{Route: toDB, Alternatives: []recovery.Route{toTax}}, 0, 10)
				addTraffic(in, recovery.Link{Route: toTax, Alternatives: []recovery.Route{toDB}}, 10, 90)
			},
			nil,
		},
		"the run has no finding": {
			func(in *figure.Input) {
				logEvery(in, "worker", 1, 15, 90, "cannot read")
				in.Results.Findings = nil
			},
			nil,
		},
	} {
		in := stuckShop(t)
		c.change(&in)
		var got []string
		for _, change := range ChangesOf(in) {
			got = append(got, strings.TrimSpace(change.Service+" "+change.Clause+" "+change.Quote))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s:\n got %q\nwant %q", name, got, c.want)
		}
	}
}

func TestTheFirstScreenAndThePageQuoteTheStuckService(t *testing.T) {
	in := stuckShop(t)
	logEvery(&in, "worker", 1, 15, 90, "cannot read <b>\x1b]0;title\a "+strings.Repeat("and so on ", 50))

	screen := reporttest.Rendered(t, func(w io.Writer, in figure.Input) error { return Text(w, in, layout.TextOptions{}) }, in)
	reporttest.SaysOnce(t, "the screen", screen, "logged a new line 75 times", "cannot read")
	if lines := strings.Count(screen, "\n"); lines >= layout.ScreenLines || strings.Contains(screen, "\x1b") {
		t.Errorf("the screen has %d lines, or an escape:\n%q", lines, screen)
	}

	page := reporttest.Rendered(t, HTML, in)
	reporttest.SaysOnce(t, "the page", page, `<a href="#log"><code>cannot read &lt;b&gt;`, `first-quoted"><td>20.000 s<td>worker<td>cannot read`)
}

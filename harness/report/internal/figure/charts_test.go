package figure_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/harness/report/internal/reporttest"
	"github.com/capsize-dev/capsize/harness/report/internal/run"
)

func TestLeaderBand(t *testing.T) {
	type events = []harness.Event
	restart := events{reporttest.Election("n1", 0, 0), nodeEvent("n1", harness.NodeStopped, 1000), nodeEvent("n1", harness.NodeStarted, 2000)}
	then := func(more ...harness.Event) events { return slices.Concat(restart, more) }
	for name, c := range map[string]struct {
		events events
		bars   string // a question mark follows a hatched bar
		note   string
	}{
		"no data":        {},
		"after the load": {events: events{reporttest.Election("n1", 2, 19_500)}},
		"cut to the load": {events{reporttest.Election("n3", 1, -900), reporttest.Election("n2", 2, -70), reporttest.Election("n1", 3, 4000), reporttest.Election("n3", 4, 19_500)},
			"n1 4000..19000, n2 0..4000", ""},
		"restart with terms":  {slices.Concat(events{reporttest.Election("n1", 2, 0)}, restart[1:]), "n1 0..1000", ""},
		"polled restart":      {restart, "n1 0..1000, n1 2000..19000?", "may have been leader"},
		"then replaced":       {then(reporttest.Election("n2", 0, 5000)), "n1 0..1000, n1 2000..5000?, n2 5000..19000", "may have been leader"},
		"then stopped":        {then(nodeEvent("n1", harness.NodeStopped, 3000)), "n1 0..1000, n1 2000..3000?", "may have been leader"},
		"then seen again":     {then(reporttest.Election("n1", 0, 3000)), "n1 0..1000, n1 3000..19000", "about 500 ms"},
		"replaced while down": {slices.Insert(then(), 2, reporttest.Election("n2", 0, 1500)), "n1 0..1000, n2 1500..19000", "about 500 ms"},
		"older shards":        {events{reporttest.Election("n1", 0, 0), reporttest.Election("n2", 0, 0)}, "n1 0..19000, n2 0..19000", "several leaders at once"},
		"unlisted node":       {events{reporttest.Election("x", 2, 0)}, "x 0..19000", ""},
	} {
		band := figure.LeaderBandOf(figure.Input{Info: harness.RunInfo{Nodes: reporttest.Nodes, LoadEnd: layout.Duration(19_000)}, Events: c.events})
		if band == nil {
			band = &figure.LeaderBand{}
		}
		var bars []string
		for _, lane := range band.Lanes {
			for _, bar := range lane.Bars {
				bars = append(bars, lane.Node+" "+bar.From+".."+bar.To+map[bool]string{true: "?"}[bar.Partial])
			}
		}
		notes := strings.Join(band.Notes, " ")
		if got := strings.Join(bars, ", "); got != c.bars || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%s: got %q with notes %q, want %q with %q", name, got, notes, c.bars, c.note)
		}
	}
}

func TestLeaderBandIsBounded(t *testing.T) {
	for _, nodes := range []int{1, 5, 200} {
		in := reporttest.Valid(400)
		plain := len(reporttest.Rendered(t, run.HTML, in))
		in.Events = nil
		for i := range 5000 {
			in.Events = append(in.Events, reporttest.Election(fmt.Sprint("n", 1+i%nodes), uint64(i+1), float64(2*i)))
		}

		band := figure.LeaderBandOf(in)
		var bars []figure.LeaderBar
		for _, lane := range band.Lanes {
			bars = append(bars, lane.Bars...)
		}
		if grown := len(reporttest.Rendered(t, run.HTML, in)) - plain; len(bars) > figure.MaxLeaderBars || len(band.Lanes) > figure.MaxLeaderLanes || grown > 50_000 {
			t.Errorf("%d nodes: %d bars in %d lanes take %d bytes", nodes, len(bars), len(band.Lanes), grown)
		}
		if notes := strings.Join(band.Notes, " "); nodes == 200 != strings.Contains(notes, "184 more leaders") {
			t.Errorf("%d nodes: the notes are %q", nodes, notes)
		}
		if last := bars[len(bars)-1]; nodes < 200 && (!bars[0].Partial || bars[0].Term != 0 || last.Partial || last.Term != 5000) {
			t.Errorf("%d nodes: the first bar is %+v, and the long one is %+v", nodes, bars[0], last)
		}
	}
}

func TestTheChartOfClientsDrawsSlowResponsesApart(t *testing.T) {
	in := reporttest.WithDelayedMinority(history.OK, reporttest.AfterHalfASecond)
	if paths := figure.ClientsPictureOf(in).Paths; paths[figure.SlowPath] == "" || paths[harness.NoAnswer] != "" {
		t.Errorf("the clients have the paths %q", paths)
	}
}

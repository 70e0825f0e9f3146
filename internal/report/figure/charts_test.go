package figure_test

import (
	"fmt"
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
		plain := len(reporttest.Rendered(t, runreport.HTML, in))
		in.Events = nil
		for i := range 5000 {
			in.Events = append(in.Events, reporttest.Election(fmt.Sprint("n", 1+i%nodes), uint64(i+1), float64(2*i)))
		}

		band := figure.LeaderBandOf(in)
		var bars []figure.LeaderBar
		for _, lane := range band.Lanes {
			bars = append(bars, lane.Bars...)
		}
		if grown := len(reporttest.Rendered(t, runreport.HTML, in)) - plain; len(bars) > figure.MaxLeaderBars || len(band.Lanes) > figure.MaxLeaderLanes || grown > 50_000 {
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
	if paths := figure.ClientsPictureOf(in).Paths; paths[figure.SlowPath] == "" || paths[record.NoAnswer] != "" {
		t.Errorf("the clients have the paths %q", paths)
	}
}

func nodeEvent(node string, kind harness.EventKind, at float64) harness.Event {
	return harness.Event{Kind: kind, Node: node, At: layout.Duration(at)}
}

func TestLeaderships(t *testing.T) {
	type events = []harness.Event
	const started, stopped = harness.NodeStarted, harness.NodeStopped
	roles := harness.Roles{{Name: "db", Nodes: []string{"db1", "db2"}}, {Name: "app", Nodes: []string{"app1"}}}
	for name, c := range map[string]struct {
		events events
		want   string // node/term from..to
	}{
		"no data":      {events{nodeEvent("n1", started, -9), nodeEvent("n1", stopped, 9)}, ""},
		"replacement":  {events{reporttest.Election("n1", 2, -70), reporttest.Election("n2", 3, 400)}, "n1/2 -70..400, n2/3 400..+Inf"},
		"polled":       {events{reporttest.Election("n1", 0, 50), reporttest.Election("n2", 0, 550)}, "n1/0 50..550, n2/0 550..+Inf"},
		"second term":  {events{reporttest.Election("n1", 2, 0), reporttest.Election("n1", 4, 400)}, "n1/2 0..400, n1/4 400..+Inf"},
		"crash":        {events{reporttest.Election("n1", 2, 0), nodeEvent("n1", harness.NodeCrashed, 100), reporttest.Election("n2", 3, 400)}, "n1/2 0..100, n2/3 400..+Inf"},
		"killed":       {events{reporttest.Election("n1", 2, 0), nodeEvent("n1", harness.NodeKilled, 100)}, "n1/2 0..100"},
		"follower":     {events{reporttest.Election("n1", 2, 0), nodeEvent("n2", stopped, 100)}, "n1/2 0..+Inf"},
		"only restart": {events{reporttest.Election("n1", 0, 0), nodeEvent("n1", stopped, 100), nodeEvent("n1", started, 200)}, "n1/0 0..100"},
		"leader after a restart": {events{reporttest.Election("n1", 0, 0), nodeEvent("n1", stopped, 100), nodeEvent("n1", started, 200), reporttest.Election("n1", 0, 900)},
			"n1/0 0..100, n1/0 900..+Inf"},
		"poll during an exit": {events{nodeEvent("n1", stopped, 100), reporttest.Election("n1", 0, 120)}, "n1/0 120..120"},
		"roles": {events{reporttest.Election("db1", 0, 0), reporttest.Election("app1", 0, 0), reporttest.Election("db2", 0, 500)},
			"db1/0 0..500, app1/0 0..+Inf, db2/0 500..+Inf"},
		"shards": {events{reporttest.Election("n1", 0, 0, "n11"), reporttest.Election("n11", 0, 0, "n1"), reporttest.Election("n2", 0, 500, "n11")},
			"n1/0 0..500, n11/0 0..+Inf, n2/0 500..+Inf"},
		"shards in an older run": {events{reporttest.Election("n1", 0, 0), reporttest.Election("n2", 0, 0.1), reporttest.Election("n3", 0, 500), nodeEvent("n1", stopped, 700)},
			"n1/0 0..700, n2/0 0.1..+Inf, n3/0 500..+Inf"},
		"same term":           {events{reporttest.Election("n1", 4, 0), reporttest.Election("n2", 4, 100), reporttest.Election("n3", 5, 400)}, "n1/4 0..400, n2/4 100..400, n3/5 400..+Inf"},
		"late report":         {events{reporttest.Election("n2", 5, 0), reporttest.Election("n1", 4, 100)}, "n2/5 0..+Inf, n1/4 100..+Inf"},
		"events out of order": {events{reporttest.Election("n1", 2, 400), reporttest.Election("n2", 3, 100)}, "n1/2 400..400, n2/3 100..+Inf"},
	} {
		var got []string
		for _, l := range figure.LeadershipsOf(c.events, roles) {
			got = append(got, fmt.Sprintf("%s/%d %v..%v", l.Node, l.Term, l.From, l.To))
		}
		if text := strings.Join(got, ", "); text != c.want {
			t.Errorf("%s: got %q, want %q", name, text, c.want)
		}
	}
}

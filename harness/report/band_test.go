package report

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/browsertest"
)

func TestLeaderBand(t *testing.T) {
	type events = []harness.Event
	restart := events{leads("n1", 0, 0), nodeEvent("n1", harness.NodeStopped, 1000), nodeEvent("n1", harness.NodeStarted, 2000)}
	then := func(more ...harness.Event) events { return slices.Concat(restart, more) }
	for name, c := range map[string]struct {
		events events
		bars   string // a question mark follows a hatched bar
		note   string
	}{
		"no data":        {},
		"after the load": {events: events{leads("n1", 2, 19_500)}},
		"cut to the load": {events{leads("n3", 1, -900), leads("n2", 2, -70), leads("n1", 3, 4000), leads("n3", 4, 19_500)},
			"n1 4000..19000, n2 0..4000", ""},
		"restart with terms":  {slices.Concat(events{leads("n1", 2, 0)}, restart[1:]), "n1 0..1000", ""},
		"polled restart":      {restart, "n1 0..1000, n1 2000..19000?", "may have been leader"},
		"then replaced":       {then(leads("n2", 0, 5000)), "n1 0..1000, n1 2000..5000?, n2 5000..19000", "may have been leader"},
		"then stopped":        {then(nodeEvent("n1", harness.NodeStopped, 3000)), "n1 0..1000, n1 2000..3000?", "may have been leader"},
		"then seen again":     {then(leads("n1", 0, 3000)), "n1 0..1000, n1 3000..19000", "about 500 ms"},
		"replaced while down": {slices.Insert(then(), 2, leads("n2", 0, 1500)), "n1 0..1000, n2 1500..19000", "about 500 ms"},
		"older shards":        {events{leads("n1", 0, 0), leads("n2", 0, 0)}, "n1 0..19000, n2 0..19000", "several leaders at once"},
		"unlisted node":       {events{leads("x", 2, 0)}, "x 0..19000", ""},
	} {
		band := leaderBandOf(Input{Info: harness.RunInfo{Nodes: fixtureNodes, LoadEnd: duration(19_000)}, Events: c.events})
		if band == nil {
			band = &leaderBand{}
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
		in := fixtureOf(400)
		plain := len(rendered(t, HTML, in))
		in.Events = nil
		for i := range 5000 {
			in.Events = append(in.Events, leads(fmt.Sprint("n", 1+i%nodes), uint64(i+1), float64(2*i)))
		}

		band := leaderBandOf(in)
		var bars []leaderBar
		for _, lane := range band.Lanes {
			bars = append(bars, lane.Bars...)
		}
		if grown := len(rendered(t, HTML, in)) - plain; len(bars) > maxLeaderBars || len(band.Lanes) > maxLeaderLanes || grown > 50_000 {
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

func TestLeaderBandInABrowser(t *testing.T) {
	browser, html := browsertest.Start(t), rendered(t, HTML, fixtureOf(400))
	if v := visit(t, browser, html, "light", 390, false, nil); !strings.Contains(v.text, "\nLeader\n") {
		t.Errorf("the page lacks the band without its script:\n%s", v.text)
	}

	// n3 leads from 4.6 s to 11.5 s of 19 s.
	spans := func(t tab, left, right float64) {
		t.Helper()
		start, _ := t.at("#strips", 0, 0)
		end, _ := t.at("#strips", 1, 0)
		for i, want := range []float64{left, right} {
			x, _ := t.at(`#leaders [title^="n3 was leader (term 3)"]`, float64(i), 0)
			if got := (x - start) / (end - start); math.Abs(got-want) > 0.01 {
				t.Errorf("an end of the bar is at %.3f of the chart, want %.3f", got, want)
			}
		}
	}
	v := visit(t, browser, html, "light", 1280, false, func(t tab) {
		t.sees("#hint", "Drag")
		spans(t, 4.6/19, 11.5/19)
		for i, event := range []input.DispatchMouseEventType{"mousePressed", "mouseMoved", "mouseReleased"} {
			x, y := t.at("#leaders", float64(10+i)/19, 0.5)
			t.do(chromedp.MouseEvent(event, x, y, chromedp.ButtonLeft, chromedp.ClickCount(1)))
		}
		t.sees("#all", "Reset")
		spans(t, 0, 0.75)
		t.click("#all")
		spans(t, 4.6/19, 11.5/19)

		// The band moves the clients' lines down.
		x, y := t.at("#strips", 0.1, 0.02)
		t.do(chromedp.MouseEvent("mouseMoved", x, y))
		t.sees("#tip", "n1, client 0")
	})
	if len(v.errors) > 0 {
		t.Errorf("errors %v", v.errors)
	}
}

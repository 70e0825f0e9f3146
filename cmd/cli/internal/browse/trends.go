package browse

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// maxTrendNights is how many nightly runs a trend covers.
const maxTrendNights = 60

// trend is one test over the last nights of its directory.
type trend struct {
	Entry     // for filtering; its outcome is that of the test's last night
	Name      string
	Simulated bool
	Period    string
	Charts    []chart
}

// chart has a bar for each night with a value.
type chart struct {
	Title string
	Last  string // the latest value, or "" if there is none
	Scale string
	Class string
	Slots int // the number of nights
	Bars  []bar
}

type bar struct {
	Slot        int
	Top, Height float64 // in percent
	IsZero      bool
	Title, Link string
}

// metric is what a chart shows.
type metric struct {
	title  string
	class  string
	of     func(*tally) nights.Mean
	format func(float64) string
	top    float64 // of the scale; 0 means the largest value
}

var metrics = []metric{
	{title: "failed runs", class: "wrong", of: failureRate, format: prose.Percent},
	{
		title: "timely responses", class: "h2", format: prose.Percent, top: 1,
		of: func(t *tally) nights.Mean { return t.available },
	},
	{title: "p99 latency", class: "h3", of: func(t *tally) nights.Mean { return t.p99 }, format: milliseconds},
}

func failureRate(t *tally) nights.Mean {
	return nights.Mean{Value: float64(t.failed) / float64(max(t.verdicts, 1)), Runs: t.verdicts}
}

func milliseconds(ms float64) string {
	return prose.HowLong(time.Duration(ms * float64(time.Millisecond)))
}

// trendsOf returns the trends of the tests of some nights, whose names are in order. It leaves out the tests that are meant to fail, and
// the seeds that were repeated because they had failed.
func trendsOf(dir string, names []string, history []nights.Run) (all []trend) {
	tallies := map[string][]tally{} // by test, with an element for each night
	totals := map[string]*tally{}
	runs := map[string][]nights.Run{}
	for _, r := range history {
		night, isShown := slices.BinarySearch(names, r.Night)
		if !isShown || r.Bug != "" || r.Repeat {
			continue
		}
		if tallies[r.Cell] == nil {
			tallies[r.Cell] = make([]tally, len(names))
			totals[r.Cell] = new(tally)
		}
		tallies[r.Cell][night].add(r)
		totals[r.Cell].add(r)
		runs[r.Cell] = append(runs[r.Cell], r)
	}

	for name, perNight := range tallies {
		t := trend{Name: cmdline.Migrate(name), Simulated: runs[name][0].Virtual, Period: periodOf(runs[name])}
		t.Targets = slices.Sorted(maps.Keys(totals[name].targets))
		t.Faults = slices.Sorted(maps.Keys(totals[name].faults))
		t.Detail = dir
		t.Outcome = outcomeOfTest(runs[name])
		for _, m := range metrics {
			t.Charts = append(t.Charts, m.chart(dir, names, perNight))
		}
		all = append(all, t)
	}
	return all
}

// outcomeOfTest judges the last night of a test by itself, so known failures count too.
func outcomeOfTest(runs []nights.Run) layout.Outcome {
	last := slices.MaxFunc(runs, func(a, b nights.Run) int { return strings.Compare(a.Night, b.Night) }).Night
	runs = slices.DeleteFunc(slices.Clone(runs), func(r nights.Run) bool { return r.Night != last })
	return outcomeOfNight(nightdir.VerdictOf(nights.Judge(nights.State{Name: last, Finished: true}, runs)))
}

const dayLayout = "Jan 2"

// periodOf counts the nights in which a test ran.
func periodOf(runs []nights.Run) string {
	var names []string
	for _, r := range runs {
		names = append(names, r.Night)
	}
	names = distinct(names)
	return prose.Counted(len(names), "nightly run") + " since " + timeOf(names[0]).Local().Format(dayLayout)
}

// The least that a chart has, so that a few nights do not make wide bars, and so that a zero differs from a night without a value.
const (
	minSlots  = 14
	minHeight = 4.0
)

func (m metric) chart(dir string, names []string, perNight []tally) chart {
	top := m.top
	for i := range perNight {
		top = max(top, m.of(&perNight[i]).Value)
	}

	c := chart{Title: m.title, Class: m.class, Slots: max(len(names), minSlots)}
	if top > 0 {
		c.Scale = "scale: " + m.format(top)
	}
	for i, name := range names {
		mean := m.of(&perNight[i])
		if mean.Runs == 0 {
			continue
		}
		c.Last = m.format(mean.Value)
		height := max(100*mean.Value/cmp.Or(top, 1), minHeight)
		c.Bars = append(c.Bars, bar{
			Slot: c.Slots - len(names) + i, Top: 100 - height, Height: height, IsZero: mean.Value == 0, Link: nightLink(dir, name),
			Title: fmt.Sprintf("%s: %s in %s", timeOf(name).Local().Format(dayLayout), c.Last, prose.Counted(mean.Runs, "run")),
		})
	}
	return c
}

// maxTrends is how many tests the page shows. A plan can have thousands.
const maxTrends = 200

func (s *Results) writeTrends(ctx context.Context, w io.Writer, query url.Values) error {
	var all []trend
	var entries []Entry
	items, unread := s.current(ctx)
	for _, it := range items {
		for _, t := range it.trends {
			all = append(all, t)
			entries = append(entries, t.Entry)
		}
	}

	f := filterOf(query)
	matching := slices.DeleteFunc(all, func(t trend) bool { return !f.matches(t.Entry) })
	slices.SortFunc(matching, func(a, b trend) int {
		return cmp.Or(slices.Index(classes, a.Outcome.Class)-slices.Index(classes, b.Outcome.Class), strings.Compare(a.Name, b.Name),
			strings.Compare(a.Detail, b.Detail))
	})
	return pages().ExecuteTemplate(w, "trends", map[string]any{
		"Dir": s.root.Name(), "Unread": unread, "Filter": f, "Menus": f.menus(entries), "HasTests": len(entries) > 0,
		"Trends": matching[:min(len(matching), maxTrends)], "Omitted": max(len(matching)-maxTrends, 0),
	})
}

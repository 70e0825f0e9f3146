package browse

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// readNightFiles returns the last nightly run of a directory, and the runs and stored verdicts of all its nights.
func (s *Results) readNightFiles(dir string) (last nights.Night, history []nights.Run, verdicts nightdir.Verdicts, err error) {
	if err := s.confine(dir); err != nil {
		return last, nil, nil, err
	}
	folder := store.Folder{Dir: s.pathOf(dir)}
	if last, err = nightdir.ReadNight(folder.Dir); err != nil {
		return last, nil, nil, err
	}
	if verdicts, err = nightdir.ReadVerdicts(folder.Dir); err != nil {
		return last, nil, nil, err
	}
	history, err = nights.Read(folder.Path(nightdir.HistoryFile))
	return last, nights.Latest(history), verdicts, err
}

// readNights gives a directory of nightly runs an entry for each night, and the trends of its tests.
func (s *Results) readNights(it *item) {
	dir := path.Dir(it.name)
	last, history, verdicts, err := s.readNightFiles(dir)
	if err != nil {
		it.entries = []Entry{unreadable(it, err)}
		return
	}

	verdicts.Complete(last, history)
	history = slices.DeleteFunc(history, func(r nights.Run) bool { return r.Refused }) // a plan's lists combine what cannot run
	byNight := map[string]*tally{last.Name: {}}
	for _, r := range history {
		if byNight[r.Night] == nil {
			byNight[r.Night] = new(tally)
		}
		byNight[r.Night].add(r)
	}

	names := slices.Sorted(maps.Keys(byNight))
	for _, name := range names {
		t := byNight[name]
		e := Entry{
			kind: nightKind, Time: timeOf(name), Outcome: outcomeOfNight(verdicts[name]), Text: verdicts[name].Headline,
			Detail: dir, Link: nightLink(dir, name),
			Targets: slices.Sorted(maps.Keys(t.targets)), Faults: slices.Sorted(maps.Keys(t.faults)),
		}
		if t.failed > 0 && verdicts[name].Finished && verdicts[name].Exit == exitcode.Valid {
			e.Outcome = knownFailures
		}
		if name == last.Name { // its stored page has more, such as the coverage
			e.Link = linkTo(path.Join(dir, nightdir.PageFile))
		}
		it.entries = append(it.entries, e)
	}
	it.trends = trendsOf(dir, names[max(len(names)-maxTrendNights, 0):], history)
}

func nightLink(dir, name string) string {
	return linkTo(path.Join(dir, nightdir.PageFile)) + "?night=" + url.QueryEscape(name)
}

// timeOf returns when a night began. The names of earlier releases lack the seconds.
func timeOf(name string) time.Time {
	began, _ := time.Parse(nightdir.NameLayout[:min(len(name), len(nightdir.NameLayout))], name)
	return began
}

// writeNight writes the page of the named night, or of the last one if the name is "".
func (s *Results) writeNight(w io.Writer, dir, name string) error {
	last, history, verdicts, err := s.readNightFiles(dir)
	if err != nil {
		return err
	}
	if name == "" || name == last.Name {
		return seriesreport.NightHTML(w, last)
	}

	history = slices.DeleteFunc(history, func(r nights.Run) bool { return r.Night > name })
	if !slices.ContainsFunc(history, func(r nights.Run) bool { return r.Night == name }) {
		return fmt.Errorf("the nightly run %q: %w", name, fs.ErrNotExist)
	}
	state := nights.State{Name: name, Began: timeOf(name), Finished: true, FailOn: last.FailOn, PublishedOn: last.PublishedOn, Accepted: last.Accepted}
	for i, r := range history {
		if r.Folder != "" && errors.Join(s.confineFile(path.Join(dir, r.Folder)), s.confine(path.Join(dir, r.Folder))) != nil {
			history[i].Folder = ""
		}
	}

	night := nights.Judge(state, history)
	if stored, isStored := verdicts[name]; isStored {
		night.Exit = stored.Exit
		night.Headline = stored.Headline
		night.Finished = stored.Finished
		night.Spent = stored.Spent
	}
	return seriesreport.NightHTML(w, seriesreport.GatherNight(night, s.pathOf(dir)))
}

// tally counts the runs of a night, or of one test in a night.
type tally struct {
	verdicts, failed int
	available, p99   nights.Mean
	targets, faults  map[string]bool
}

func (t *tally) add(r nights.Run) {
	if t.targets == nil {
		t.targets, t.faults = map[string]bool{}, map[string]bool{}
	}
	t.targets[r.Target] = true
	for _, name := range r.Injected.List() {
		t.faults[faultname.Kind(name)] = true
	}

	count := max(r.Runs, 1)
	t.available = t.available.With(r.Available)
	t.p99 = t.p99.With(r.P99)
	if !r.NoVerdict() {
		t.verdicts += count
	}
	if r.Failed() && r.Bug == "" { // a test with a known bug is meant to fail
		t.failed += count
	}
}

// knownFailures is the outcome of a night that exits with 0, although runs have failed.
var knownFailures = layout.Outcome{Glyph: "•", Word: "KNOWN FAILURES", Class: "known"}

// outcomeOfNight shows a verdict like that of a run with the same exit code. A night that has not finished has not passed.
func outcomeOfNight(v nightdir.Verdict) layout.Outcome {
	switch {
	case v.Exit == exitcode.Violation:
		return outcomeOf(harness.Invalid)
	case v.Exit == exitcode.Environment:
		return outcomeOf(harness.Error)
	case v.Finished && v.Exit == exitcode.TooSlow:
		return layout.OutcomeOf(harness.Results{Verdict: harness.Valid, Missed: []string{"a requirement"}})
	case v.Finished && v.Exit == exitcode.Valid && v.LostData:
		return layout.OutcomeOf(harness.Results{Verdict: harness.Allowed, Findings: []harness.Finding{{Guarantee: harness.Durable}}})
	case v.Finished && v.Exit == exitcode.Valid:
		return outcomeOf(harness.Valid)
	}
	return outcomeOf(harness.Unknown)
}

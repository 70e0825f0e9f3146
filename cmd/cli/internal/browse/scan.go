package browse

import (
	"context"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Entry is a row of the index.
type Entry struct {
	Time    time.Time
	Outcome layout.Outcome
	Targets []string
	Faults  []string // their kinds
	Text    string   // what came out
	Detail  string   // what was run

	Link string
	kind kind
}

type kind string

const (
	nightKind      kind = "nights"
	comparisonKind kind = "comparisons"
	runKind        kind = "runs"
)

// item is a run, a comparison or a directory of nightly runs, as it was when it was last read. It is not changed afterwards.
type item struct {
	kind     kind
	name     string
	modified time.Time
	entries  []Entry
	trends   []trend
}

// maxDepth bounds the search, in case the directory is a whole project.
const maxDepth = 5

// readingTime is how long a request reads new items before its page is shown without the rest.
const readingTime = 400 * time.Millisecond

// current returns the items of the directory, and the number of those that there was no time to read. It reads only those that have
// changed, and the newest first.
func (s *Results) current(ctx context.Context) (_ []*item, unread int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	found := map[string]*item{}
	if root, err := s.root.Stat("."); err == nil {
		s.find(".", root, found)
	}
	changed := slices.DeleteFunc(slices.Collect(maps.Values(found)), func(it *item) bool { return it.entries != nil })
	runs := slices.DeleteFunc(slices.Clone(changed), func(it *item) bool { return it.kind == comparisonKind })
	isComplete := s.readNewest(ctx, runs)

	for _, it := range changed {
		switch {
		case it.kind == comparisonKind && isComplete:
			it.entries = []Entry{s.comparisonEntry(it, found)}
		case it.entries == nil:
			delete(found, it.name)
			unread++
		}
	}
	if ctx.Err() == nil { // otherwise an entry may have the error of the context
		s.items = found
	}
	return slices.Collect(maps.Values(found)), unread
}

// readNewest reads items for readingTime, and reports whether that was enough. The name of a run begins with its time.
func (s *Results) readNewest(ctx context.Context, items []*item) (isComplete bool) {
	slices.SortFunc(items, func(a, b *item) int { return strings.Compare(path.Base(b.name), path.Base(a.name)) })
	deadline := time.Now().Add(readingTime)
	var started atomic.Int64
	_ = harness.AtOnce(runtime.GOMAXPROCS(0), func(int) error { // a failure to read becomes an entry
		for ctx.Err() == nil && time.Now().Before(deadline) {
			i := int(started.Add(1)) - 1
			if i >= len(items) {
				break
			}
			s.read(ctx, items[i])
		}
		return nil
	})
	return int(started.Load()) >= len(items)
}

// find adds the items at and below a directory. It does not follow links, which would only find a run twice.
func (s *Results) find(dir string, info fs.FileInfo, found map[string]*item) {
	add := func(k kind, name string, modified time.Time) {
		found[name] = &item{kind: k, name: name, modified: modified}
		if known := s.items[name]; known != nil && known.kind == k && known.modified.Equal(modified) {
			found[name] = known
		}
	}

	// A run's files are replaced by renaming, which changes the time of its directory.
	known := s.items[dir]
	if known != nil && known.kind == runKind && known.modified.Equal(info.ModTime()) || s.confineFile(path.Join(dir, store.RunFile)) == nil {
		add(runKind, dir, info.ModTime())
		return
	}

	entries, _ := fs.ReadDir(s.root.FS(), dir) // an unreadable directory has nothing to show
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		info, err := entry.Info()
		switch {
		case err != nil || !isVisible(name):
		case entry.IsDir() && strings.Count(name, "/") < maxDepth:
			s.find(name, info, found)
		case entry.Name() == nightdir.NightFile: // it is written whenever the history has grown for a while
			add(nightKind, name, info.ModTime())
		case comparefile.IsName(name):
			add(comparisonKind, name, info.ModTime())
		}
	}
}

func (s *Results) read(ctx context.Context, it *item) {
	if it.kind == nightKind {
		s.readNights(it)
		return
	}

	var entry Entry
	if err := s.confine(it.name); err != nil {
		entry = unreadable(it, err)
	} else {
		entry = s.reader.Describe(ctx, store.Folder{Dir: s.pathOf(it.name)})
	}
	entry.kind = runKind
	entry.Link = linkTo(path.Join(it.name, store.ReportFile))
	it.entries = []Entry{entry}
}

// unreadable returns the entry of an item that cannot be read, which must not be hidden.
func unreadable(it *item, err error) Entry {
	return Entry{kind: it.kind, Time: it.modified, Outcome: outcomeOf(harness.Error), Text: err.Error(), Link: linkTo(path.Dir(it.name) + "/")}
}

func outcomeOf(verdict harness.Validity) layout.Outcome {
	return layout.OutcomeOf(harness.Results{Verdict: verdict})
}

func linkTo(name string) string {
	return (&url.URL{Path: filesPrefix + strings.TrimPrefix(name, "./")}).String()
}

// comparisonEntry describes a comparison by its worst run. Its own answer would need all of its histories.
func (s *Results) comparisonEntry(it *item, found map[string]*item) Entry {
	file, err := s.readComparison(it.name)
	if err != nil {
		return unreadable(it, err)
	}

	e := Entry{kind: comparisonKind, Time: it.modified, Link: linkTo(strings.TrimSuffix(it.name, ".json") + ".html")}
	if file.For != "" {
		e.Detail = "for " + file.For
	} else if file.Require != "" {
		e.Detail = "requires " + file.Require
	}
	for _, row := range file.Rows {
		e.Targets = append(e.Targets, row.Target)
	}

	runs := runsOf(file, it.name)
	var outcomes []layout.Outcome
	var violated []string
	for _, dir := range runs {
		run := Entry{Outcome: outcomeOf(harness.Unknown)}
		if known := found[dir]; known != nil && len(known.entries) > 0 {
			run = known.entries[0]
			e.Time = run.Time
		}
		outcomes = append(outcomes, run.Outcome)
		e.Faults = append(e.Faults, run.Faults...)
		if run.Outcome.Class == violationClass {
			violated = append(violated, run.Targets...)
		}
	}

	e.Outcome = worstOf(outcomes)
	e.Faults = distinct(e.Faults)
	e.Text = prose.Counted(len(runs), "run")
	if len(violated) > 0 {
		e.Text += ", with violations of " + prose.And(distinct(violated))
	}
	return e
}

const violationClass = "violation"

// classes has the classes of outcomes, the worst first.
var classes = []string{violationClass, "error", "unknown", "slow", "known", "allowed", "valid"}

func worstOf(outcomes []layout.Outcome) layout.Outcome {
	if len(outcomes) == 0 {
		return outcomeOf(harness.Unknown)
	}
	return slices.MinFunc(outcomes, func(a, b layout.Outcome) int { return slices.Index(classes, a.Class) - slices.Index(classes, b.Class) })
}

// distinct returns each text once, in alphabetical order.
func distinct(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

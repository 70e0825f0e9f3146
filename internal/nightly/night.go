package nightly

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// FailOnNew is the [Options].FailOn of a night that is red only for new failures.
const FailOnNew = "new"

const scoreFile = "scoreboard.md"

const (
	// resumable is how long after its beginning an interrupted night goes on. Later, a new one begins.
	resumable = 12 * time.Hour
	// keptSilent is how many runs without a verdict are kept, of each night and cause.
	keptSilent = 10
	// pageEvery is how often the page is written while runs go on.
	pageEvery = time.Minute
)

// night is a night that is going on.
type night struct {
	Options
	state    nights.State
	history  []nights.Run
	queue    *nights.Queue
	cases    map[string]Test
	bugs     []nights.PublishedBug      // of all shards
	accepted map[string]nights.Accepted // by target, of all shards
	coverage coverageOfNight
	before   time.Duration // spent before it was interrupted
	resumed  time.Time
	written  time.Time
	display  runner.Display

	conditions nights.Conditions // may be nil

	announced       map[string]bool
	saidMarkers     map[markerKey]bool
	coverageWarning sync.Once
}

// openNight selects the test cases of this machine.
func openNight(cases []Test, o Options, display runner.Display) (*night, error) {
	if o.Budget <= 0 || o.Jobs < 0 || o.Runs < 0 {
		return nil, advice.Refuse("--budget must be positive, and --jobs and --runs cannot be negative")
	}
	index, count, err := parseShard(o.Shard, os.Getenv)
	if err != nil {
		return nil, err
	}
	if o.FailOn != FailOnNew && o.FailOn != nights.FailOnKnown {
		return nil, advice.Refuse("invalid --fail-on %q: must be new or known", o.FailOn)
	}
	if o.PublishedOn != "" && !records.IsRemoteBranch(o.PublishedOn) {
		return nil, advice.Refuse("invalid --published-on %q: must be REMOTE/BRANCH", o.PublishedOn).Try("--published-on origin/nights")
	}
	n := &night{Options: o, cases: map[string]Test{}, accepted: map[string]nights.Accepted{}, announced: map[string]bool{}, display: display}
	n.saidMarkers = map[markerKey]bool{}
	if count > 1 {
		n.state.Shard = fmt.Sprintf("%d/%d", index, count)
	}
	for _, c := range cases {
		if c.published != nil && !slices.ContainsFunc(n.bugs, func(b nights.PublishedBug) bool { return b.Name == c.published.Name }) {
			n.bugs = append(n.bugs, *c.published)
		}
		if c.published != nil && c.published.NotFound != "" {
			continue
		}
		n.accept(c)
		if o.Runs > 0 {
			c.Runs = min(c.Runs, o.Runs)
		}
		isMine := ShardOf(cmp.Or(c.Bug, c.Name), count) == index
		if c.Swarm && c.Bug == "" && c.Runs == 0 && (o.Runs == 0 || o.Runs >= 2*count) { // with fewer runs, a shard could get none
			c.Shard = index
			c.Shards = count
			isMine = true
		}
		if _, twice := n.cases[c.Name]; !twice && isMine {
			n.cases[c.Name] = c
		}
	}
	if err := store.CreateOutDir(o.Out); err != nil {
		return nil, advice.Refuse("cannot create the --out directory: %v", err)
	}
	return n, nil
}

// accept adds the failures that the plan of a test accepts to those of its target.
func (n *night) accept(t Test) {
	if len(t.series.Accepted) == 0 {
		return
	}
	if n.accepted[t.Target] == nil {
		n.accepted[t.Target] = nights.Accepted{}
	}
	maps.Copy(n.accepted[t.Target], t.series.Accepted)
}

func (n *night) path(name string) string { return filepath.Join(n.Out, name) }

// begin goes on with an interrupted night, or begins a new one.
func (n *night) begin(now time.Time) (err error) {
	if n.history, err = nights.Read(n.path(nightdir.HistoryFile)); err != nil {
		return err
	}
	n.resumed = now
	last, err := nightdir.ReadNight(n.Out)
	switch {
	case err != nil && !errors.Is(err, os.ErrNotExist):
		return err
	case err == nil && !last.Finished && last.Shard == n.state.Shard && now.Sub(last.Began) < resumable:
		n.state, n.before = last.State, last.Spent
		if n.coverage, err = readCoverage(n.Out); err != nil {
			return err
		}
		fmt.Fprintf(n.display.Log(), "resuming the nightly run started at %s (%s already spent)\n", last.Began.Format(time.DateTime),
			prose.HowLong(last.Spent))
	default:
		n.state.Name, n.state.Began = now.UTC().Format(nightdir.NameLayout), now
	}
	var cases []nights.Cell
	for _, c := range n.cases {
		// A shard may lack the history of the others, or have none. With the time as its first seed, it still repeats no earlier night.
		if c.Shards > 1 && n.Runs == 0 {
			c.Seed = max(c.Seed, uint64(n.state.Began.UnixMilli()))
		}
		cases = append(cases, c.Cell)
	}
	slices.SortFunc(cases, func(a, b nights.Cell) int { return strings.Compare(a.Name, b.Name) })
	n.state.Plan, n.state.FailOn = cases, strings.TrimPrefix(n.FailOn, FailOnNew)
	n.state.Published = n.bugs
	n.state.Accepted = n.accepted
	n.state.PublishedOn = n.PublishedOn
	n.state.Host = fmt.Sprintf("%s/%s with %s", runtime.GOOS, runtime.GOARCH, prose.Counted(runtime.NumCPU(), "core"))
	n.queue = nights.NewQueue(cases, n.history, n.state.Name, n.Runs)
	n.queue.Conditions = n.conditions
	_, err = n.write()
	return errors.Join(err, n.sweep())
}

// shorten replaces the history by a shorter one that says the same, and locks it.
func (n *night) shorten() (unlock func(), err error) {
	short := nights.Shorten(n.history, n.state.Name)
	if len(short) == len(n.history) {
		return func() {}, nil
	}
	return n.replaceHistory(short)
}

// markReported records in a history that a finished night has reported its runs. It reports whether that has changed any.
func markReported(history []nights.Run, night string) (hasChanged bool) {
	for i := range history {
		r := &history[i]
		if !r.Unreported {
			continue
		}
		hasChanged = true
		r.Unreported = false
		if r.Night != night {
			r.ReportedBy = night
		}
	}
	return hasChanged
}

// finish makes the failures of a night known. Its reports must have been written.
func (n *night) finish() error {
	if !markReported(n.history, n.state.Name) {
		return nil
	}
	unlock, err := n.replaceHistory(n.history)
	if err == nil {
		unlock()
	}
	return err
}

// replaceHistory replaces the history atomically, and locks the new file.
func (n *night) replaceHistory(history []nights.Run) (unlock func(), err error) {
	whole, next := n.path(nightdir.HistoryFile), n.path(nightdir.HistoryFile+".new")
	if err := nights.Write(next, history); err != nil {
		return nil, err
	}
	if err := os.Rename(next, whole); err != nil {
		return nil, err
	}
	n.history = history
	return lock(whole)
}

// next returns the next run, unless the time is over.
func (n *night) next() (pool.Job, bool) {
	if n.spent() >= n.Budget {
		return pool.Job{}, false
	}
	picked, seed, ok := n.queue.Next()
	if !ok {
		return pool.Job{}, false
	}
	return pool.Job{Name: fmt.Sprintf("%s --seed %d", picked.Name, seed), Label: picked.Name, Plan: n.cases[picked.Name].planOf(seed)}, true
}

func (n *night) spent() time.Duration { return n.before + time.Since(n.resumed) }

type markerKey struct {
	target, marker string
	isMet          bool
}

// newMarkers returns a line for each marker that no earlier run has had, so that the history stays short.
func (n *night) newMarkers(key markerKey, markers []string) string {
	var lines strings.Builder
	for _, key.marker = range markers {
		if !n.saidMarkers[key] {
			n.saidMarkers[key] = true
			lines.WriteString(key.marker + "\n")
		}
	}
	return lines.String()
}

// end adds a run to the history, and removes its folder unless it is worth keeping. A run that was interrupted counts
// only if it found something; it is made again.
func (n *night) end(e pool.Result) error {
	r := runLine(e, n.cases[e.Label])
	r.Night = n.state.Name
	r.Unreported = r.Failed() || r.Verdict == harness.Unknown
	r.Repeat = n.queue.IsRepeat(r.Cell, r.Seed)
	r.Steered = n.queue.IsSteered(r.Cell, r.Seed)
	if r.Failed() {
		r.After = n.spent().Round(time.Second)
	}
	if e.Results.Interrupted && !r.Failed() || e.Exit == exitcode.Interrupted && e.Err != nil {
		return os.RemoveAll(e.Dir)
	}
	if n.cases[e.Label].published == nil { // the two versions of each published bug would only bury the others
		n.addCoverage(e)
	}
	if e.Plan.IsProgram() {
		r.Met = n.newMarkers(markerKey{target: r.Target, isMet: true}, e.Results.Reached)
		r.Unmet = n.newMarkers(markerKey{target: r.Target}, e.Results.NotReached)
	}
	if e.Dir != "" && n.keeps(r) {
		r.Folder = nightdir.RunsDir + "/" + filepath.Base(e.Dir)
		if n.PublishedOn != "" {
			records.RewriteReports(e.Dir, n.PublishedOn)
		}
	} else if err := os.RemoveAll(e.Dir); err != nil {
		return err
	}
	if err := nights.Append(n.path(nightdir.HistoryFile), r); err != nil {
		return err
	}
	n.announce(r)
	n.history = append(n.history, r)
	n.queue.End(r)
	if time.Since(n.written) < pageEvery {
		return nil
	}
	_, err := n.write()
	return err
}

// announce logs each failure when it first occurs.
func (n *night) announce(r nights.Run) {
	if !r.Failed() {
		return
	}
	for _, o := range r.Observations() {
		if key := o.Identity.In(r.Target); !n.announced[key] && o.SymptomOf == "" {
			n.announced[key] = true
			fmt.Fprintf(n.display.Log(), "%s: %s\n", r.Target, layout.Printable(o.What))
		}
	}
}

// addCoverage reports only the first run whose coverage is unreadable. The night continues, because the verdicts do not depend on it.
func (n *night) addCoverage(e pool.Result) {
	if err := n.coverage.add(e, n.spent()); err != nil {
		n.coverageWarning.Do(func() { fmt.Fprintf(n.display.Log(), "%v; the report omits it for such runs\n", err) })
	}
}

// keeps reports whether the folder of a run is kept.
func (n *night) keeps(r nights.Run) bool {
	if r.Failed() {
		return r.IsWorthKeeping(n.history)
	}
	alike := 0
	for _, other := range n.history {
		if other.Folder != "" && other.NoVerdict() && other.Night == r.Night && other.Cause == r.Cause {
			alike++
		}
	}
	isUseless := r.Refused || r.ErrorKind == record.ErrorDiskFull // the reports need the space
	return r.NoVerdict() && !isUseless && alike < keptSilent
}

// sweep removes the folders of runs that nobody refers to: those that were going on when a night was killed, and those
// without a verdict from earlier nights.
func (n *night) sweep() error {
	named := map[string]bool{}
	for _, r := range n.history {
		named[filepath.Base(r.Folder)] = r.Folder != "" && (r.Failed() || r.Night == n.state.Name)
	}
	entries, err := os.ReadDir(n.path(nightdir.RunsDir))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		if !named[e.Name()] {
			err = errors.Join(err, os.RemoveAll(filepath.Join(n.path(nightdir.RunsDir), e.Name())))
		}
	}
	return err
}

// write judges the night, and writes the page and its other forms.
func (n *night) write() (nights.Night, error) {
	n.written, n.state.Spent = time.Now(), n.spent()
	return writeNight(n.Out, n.state, n.history, n.coverage)
}

// writeNight judges a night, and writes its reports and its coverage.
func writeNight(dir string, state nights.State, history []nights.Run, covered coverageOfNight) (nights.Night, error) {
	judged := seriesreport.GatherNight(nights.Judge(state, history), dir)
	judged.Coverage = covered.summarize(state.Spent)

	folder := store.Folder{Dir: dir}
	verdict := nightdir.Verdicts{state.Name: nightdir.VerdictOf(judged)}
	err := errors.Join(folder.WriteJSON(nightdir.NightFile, judged), verdict.AddTo(dir), covered.write(dir))
	reports := map[string]func(io.Writer, nights.Night) error{
		nightdir.PageFile: seriesreport.NightHTML, "nightly.md": seriesreport.NightMarkdown, "junit.xml": seriesreport.NightJUnit,
	}
	if len(judged.Scores) > 0 {
		reports[scoreFile] = seriesreport.NightScoreboard
	}
	for name, render := range reports {
		var text strings.Builder
		if e := render(&text, judged); e != nil {
			err = errors.Join(err, fmt.Errorf("render %s: %w", name, e))
			continue
		}
		err = errors.Join(err, folder.WriteFile(name, []byte(text.String())))
	}
	return judged, err
}

package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// nightPage is a night as its page shows it.
type nightPage struct {
	nights.Night
	Title    string // which targets broke; "" if none did
	About    string // when it was, and how much was run
	News     []newsCard
	Known    []failureRow
	Groups   []groupRow
	Tested   []testedRow
	Coverage []coverageRow
	Grid     nightGrid
	Lists    []nightList
}

// nightList is a list of what needs a look for another reason than a failure.
type nightList struct {
	Title string
	Rows  []listRow
}

type listRow struct{ Name, What, Report string }

// newsCard is what is new about a target. Its first failure is the most frequent one that loses data, or else of all.
type newsCard struct {
	failureRow
	Others []failureRow // that the same cause may have
}

// failureRow is a kind of failure.
type failureRow struct {
	Mark     string // New, or More frequent
	Target   string
	What     string // in the example: 204 of 612 acknowledged writes were lost
	Kind     string // lost writes under kill:all
	Often    string // 2 of 10 runs
	Since    string
	Commits  string // between which commits of the user's repository it began
	Bisect   string
	Report   string
	Command  string
	Commands []fact // that one, and what to do next
}

func nightPageOf(n nights.Night) nightPage {
	p := nightPage{Night: n, Grid: gridOf(n), About: nightAbout(n), Groups: groupRows(n.Groups)}
	p.Tested = testedRows(n.Tested)
	p.Coverage = coverageRows(n.Coverage)
	p.addNews(n.New, "New")
	var broke []string
	for _, f := range n.New {
		if target := targetName(f.Target); f.BeforeOf > 0 && !slices.Contains(broke, target) {
			broke = append(broke, target)
		}
	}
	if len(broke) > 0 {
		p.Title = "Regression in " + harness.Listed(broke, 3) + "."
	}
	p.addNews(slices.DeleteFunc(slices.Clone(n.Known), func(f nights.Failure) bool { return f.MoreFrequent == 0 }), "More frequent")
	for _, f := range n.Known {
		p.Known = append(p.Known, failureRowOf(f, ""))
	}
	for _, list := range []nightList{
		{allowedFailures, allowedRows(n.Allowed)},
		{hiddenBugs, runRows(n.Hidden)},
		{noVerdictReasons, reasonRows(n, n.Reasons)},
		{"Simulated runs that were too weak, and are excused", reasonRows(n, n.Excused)},
		{"Tests in which no run reached a verdict", runRows(n.Silent)},
		{"Unsimulated events", unsimulatedRunRows(n.Unsimulated)},
		{"Thread interleavings that were not covered", threadRows(n.Threaded)},
		{"Operations that were left out", omissionRunRows(n.LeftOut)},
		{"Missed a required metric", runRows(n.Late)},
		{skippedTests, skippedRows(n.NotReached)},
		{refusedTests, refusedRows(n.Refused)},
	} {
		if len(list.Rows) > 0 {
			p.Lists = append(p.Lists, list)
		}
	}
	return p
}

func unsimulatedRunRows(runs []nights.Run) []listRow {
	var rows []listRow
	for _, r := range runs {
		rows = append(rows, listRow{Name: targetName(r.Target), What: fmt.Sprintf("with seed %d, %s", r.Seed, clean(r.Unsimulated, 300))})
	}
	return rows
}

// addNews adds a card for each target.
func (p *nightPage) addNews(failures []nights.Failure, mark string) {
	share := func(f nights.Failure) float64 { return float64(f.Runs) / float64(max(f.Of, 1)) }
	failures = slices.SortedStableFunc(slices.Values(failures), func(a, b nights.Failure) int { return cmp.Compare(share(b), share(a)) })
	losses := slices.DeleteFunc(slices.Clone(failures), func(f nights.Failure) bool { return !f.LosesData() })
	for _, f := range append(losses, slices.DeleteFunc(failures, nights.Failure.LosesData)...) {
		row := failureRowOf(f, mark)
		i := slices.IndexFunc(p.News, func(c newsCard) bool { return c.Mark == mark && c.Target == row.Target })
		if i < 0 {
			p.News = append(p.News, newsCard{failureRow: row})
		} else {
			p.News[i].Others = append(p.News[i].Others, row)
		}
	}
}

// The titles of lists that are also in the file for CI servers.
const (
	hiddenBugs       = "Known bugs that were not found"
	noVerdictReasons = "Why runs reached no verdict"
	silentTests      = "No verdict"
	skippedTests     = "Did not fit in the time budget"
	refusedTests     = "Not supported by the target"
	allowedFailures  = "Anomalies that violate no promise"
)

// allowedRows has a row for each target.
func allowedRows(failures []nights.Failure) []listRow {
	var rows []listRow
	for _, f := range failures {
		name, what := targetName(f.Target), fmt.Sprintf("%s in %d", clean(several(f.Anomaly), 60), f.Runs)
		if last := len(rows) - 1; last >= 0 && rows[last].Name == name {
			rows[last].What += ", " + what
		} else {
			rows = append(rows, listRow{Name: name, What: what + " of " + harness.Counted(f.Of, "run")})
		}
	}
	return rows
}

func runRows(runs []nights.Run) []listRow {
	var rows []listRow
	for _, r := range runs {
		rows = append(rows, listRow{clean(cmp.Or(r.Bug, r.Cell), 200), sentence(r.What), reportIn(r.Folder)})
	}
	return rows
}

// refusedRows has a row for each reason, without its advice.
func refusedRows(runs []nights.Run) []listRow {
	var rows []listRow
	var tests []int // of each row
	for _, r := range runs {
		why, _, _ := strings.Cut(r.What, "\n")
		row := listRow{Name: targetName(r.Target), What: sentence(why)}
		i := slices.Index(rows, row)
		if i < 0 {
			i, rows, tests = len(rows), append(rows, row), append(tests, 0)
		}
		tests[i]++
	}
	for i := range rows {
		rows[i].What += " (" + harness.Counted(tests[i], "test") + ")"
	}
	return rows
}

func reportIn(folder string) string {
	return linkTo(folder, ".")
}

// reasonRows has a row for each reason: how many runs, and whose.
func reasonRows(n nights.Night, reasons []nights.Reason) []listRow {
	short := map[string]string{} // by cell
	for _, c := range n.Plan {
		short[c.Name] = c.Target + " under " + c.Faults
	}
	var rows []listRow
	for _, r := range reasons {
		name := fmt.Sprintf("%d of %s", r.Runs, harness.Counted(n.Runs+n.Virtual, "run"))
		var tests []string
		for _, cell := range r.Cells {
			if test := clean(cmp.Or(short[cell], cell), 100); !slices.Contains(tests, test) {
				tests = append(tests, test)
			}
		}
		what := fmt.Sprintf("%s (seed %d; tests: %s)", sentence(r.What), r.Seed, harness.Listed(tests, 5))
		rows = append(rows, listRow{name, what, reportIn(r.Folder)})
	}
	return rows
}

// skippedRows has a row for each test, or for each target if there are many.
func skippedRows(skipped []nights.Skipped) []listRow {
	const many = 20
	var rows []listRow
	for _, s := range skipped {
		what := "has never been run"
		switch {
		case s.Last != "":
			what = "last run on " + day(s.Last)
		case s.Bug != "":
			what = "this known bug has never been found"
		}
		rows = append(rows, listRow{Name: clean(cmp.Or(s.Bug, s.Name), 200), What: what})
	}
	if len(rows) <= many {
		return rows
	}
	rows = nil
	for _, group := range skippedTargets(skipped) {
		rows = append(rows, listRow{Name: group.target, What: group.about})
	}
	return rows
}

// skippedTarget says in short which tests of a target were not reached.
type skippedTarget struct{ target, about string }

func skippedTargets(skipped []nights.Skipped) []skippedTarget {
	var order []string
	faults := map[string][]string{} // by target, of each test
	for _, s := range skipped {
		target := targetName(s.Target)
		if faults[target] == nil {
			order = append(order, target)
		}
		if s.Bug != "" {
			faults[target] = append(faults[target], "its known bug")
		} else {
			faults[target] = append(faults[target], clean(s.Faults, 60))
		}
	}
	var groups []skippedTarget
	for _, target := range order {
		about := faults[target][0]
		if tests := len(faults[target]); tests > 1 {
			about = harness.Counted(tests, "test")
		}
		groups = append(groups, skippedTarget{target, about})
	}
	return groups
}

// day returns the date in the name of a night, such as 2 Jan, or else the name.
func day(night string) string {
	date, err := time.Parse(time.DateOnly, night[:min(len(night), len(time.DateOnly))])
	if err != nil {
		return clean(night, 60)
	}
	return date.Format("2 Jan")
}

// nightAbout says when a night was, and how much was run.
func nightAbout(n nights.Night) string {
	runs := harness.Counted(n.Runs, "run")
	switch {
	case n.Virtual > 0 && n.Runs == 0:
		runs = harness.Counted(n.Virtual, "simulated run")
	case n.Virtual > 0:
		runs += " and " + harness.Counted(n.Virtual, "simulated run")
	}
	var bugs string
	if n.Found > 0 {
		bugs = harness.Counted(n.Found, "known bug") + " found, as expected"
	}
	if n.Runs+n.Virtual == 0 && n.Found > 0 {
		runs, bugs = bugs, ""
	}
	text := fmt.Sprintf("Nightly run of %s: %s in %s", n.Began.Format("2 January"), runs, harness.HowLong(n.Spent))
	if counts := runcount.Counts(n.Counts); counts.Valid < counts.Total() {
		text += " (" + counts.String() + ")"
	}
	if bugs != "" {
		text += ". " + upper(bugs)
	}
	if len(n.Missing) > 0 {
		text += ". Missing shards: " + strings.Join(n.Missing, ", ")
	} else if !n.Finished {
		text += ". The nightly run has not finished"
	}
	return text
}

func failureRowOf(f nights.Failure, mark string) failureRow {
	r := failureRow{
		Mark: mark, Target: targetName(f.Target), What: sentence(f.What), Command: recordedCommand(f.Command),
		Kind: clean(several(f.Anomaly)+" under "+underOf(f.Faults), 200), Often: fmt.Sprintf("%d of %s", f.Runs, harness.Counted(f.Of, "run")),
	}
	if f.Warning != "" {
		r.Kind += ` with "` + clean(f.Warning, 200) + `"`
	}
	if f.Recurred > 0 {
		r.Often += " and " + harness.Counted(f.Recurred, "repeated seed")
	}
	r.Report = reportIn(f.Folder)
	r.Commits = commitRangeText(f)
	r.Bisect = clean(f.Bisect, 2*longestCommand) // it contains the recorded command
	r.Commands = given([]fact{{toRepeat, r.Command}, {toCount, recordedCommand(f.Repro)}, {toShrink, recordedCommand(f.Shrink)}, {toBisect, r.Bisect}})
	switch {
	case mark == "New" && f.BeforeOf > 0:
		r.Since = harness.Counted(max(f.GoodRuns, f.BeforeOf), "earlier run") + " did not have this failure; the most recent ran on " + day(f.LastGoodNight)
		if f.LastGood != "" && f.Version != "" && r.Commits == "" {
			r.Since = "First seen in " + clean(f.Version, 60) + ". " + r.Since + " with " + clean(f.LastGood, 60)
		}
	case mark == "New":
		r.Since = "There are no earlier runs of this test to compare with"
	case mark != "":
		r.Since = fmt.Sprintf("Previously it occurred in %d of %s. The probability of such an increase by chance is %.2g",
			f.Before, harness.Counted(f.BeforeOf, "run"), 1-f.MoreFrequent)
	case f.Since == "":
		r.Since = "since the first nightly run"
	default:
		r.Since = "since " + day(f.Since)
	}
	return r
}

func underOf(faults string) string {
	switch faults {
	case "", "none":
		return "no faults"
	case "swarm":
		return "a swarm of faults"
	}
	return faults
}

// several returns the plural of an anomaly that has one: stale reads, lost writes.
func several(anomaly string) string {
	for _, noun := range []string{"read", "write", "update", "increment", "failure", "value", "crash", "record", "conflict", "duplicate"} {
		if strings.HasSuffix(anomaly, noun) {
			return anomaly + map[bool]string{true: "es", false: "s"}[noun == "crash"]
		}
	}
	return anomaly
}

// NightHTML writes the page of a night. It makes no requests, and is complete without its script.
func NightHTML(w io.Writer, n nights.Night) error {
	return pages().ExecuteTemplate(w, "night.html", nightPageOf(n))
}

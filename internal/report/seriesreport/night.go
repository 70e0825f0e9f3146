package seriesreport

import (
	"cmp"
	"embed"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

//go:embed *.html *.css
var files embed.FS

var templates = layout.Templates(files)

// nightPage is a night as its page shows it.
type nightPage struct {
	nights.Night
	About string // when it was, and how much was run
	News  []newsCard
	Known []failureRow
	// Inconclusive has the causes of unknown verdicts.
	Inconclusive []failureRow
	Offers       []figure.Offer
	Tested       []testedRow
	Coverage     []coverageRow
	Grid         nightGrid
	Lists        []layout.Section
}

func nightPageOf(n nights.Night) nightPage {
	p := nightPage{Night: n, Grid: gridOf(n), About: nightAbout(n)}
	p.Headline = layout.Clean(n.Headline, layout.MaxSentenceLength)
	p.Details = nil
	for _, detail := range n.Details {
		p.Details = append(p.Details, layout.Clean(detail, layout.MaxSentenceLength))
	}
	p.Tested = testedRows(n.Tested)
	p.Coverage = coverageRows(n.Coverage)
	p.addFailures()
	p.Lists = nightSections(n)
	return p
}

// nightSections returns the lists of what needs a look for another reason than a failure, without the empty ones. The page and Markdown
// show them all. The terminal has room only for some, which [NightText] chooses.
func nightSections(n nights.Night) []layout.Section {
	all := []layout.Section{
		{Title: fixedFailures, Rows: fixRows(n.Fixed)},
		{Title: absentFailures, Rows: absenceRows(n.Absent)},
		{Title: allowedFailures, Rows: allowedRows(n.Allowed, len(n.Allowed))},
		{Title: hiddenBugs, Rows: runRows(n.Hidden)},
		{Title: layout.NoVerdictReasons, Rows: reasonRows(n, otherReasons(n))},
		{Title: doubtfulTests, Rows: doubtRows(n.Doubtful)},
		{Title: "Tests in which no run reached a verdict", Rows: runRows(n.Silent)},
		{Title: "Unsimulated events", Rows: unsimulatedRunRows(n.Unsimulated)},
		{Title: "Thread interleavings that were not covered", Rows: threadRows(n.Threaded)},
		{Title: "Operations that were left out", Rows: omissionRunRows(n.LeftOut)},
		{Title: neverMet, Rows: neverMetRows(n.NeverMet)},
		{Title: "Missed a required metric", Rows: runRows(n.Late)},
		{Title: skippedTitle(n), Rows: skippedRows(n.NotReached)},
		{Title: refusedTests, Rows: refusedRows(n.Refused)},
	}
	return slices.DeleteFunc(all, func(s layout.Section) bool { return len(s.Rows) == 0 })
}

func unsimulatedRunRows(runs []nights.Run) []layout.Fact {
	var rows []layout.Fact
	for _, r := range runs {
		rows = append(rows, layout.Fact{Label: layout.TargetName(r.Target), Text: fmt.Sprintf("with seed %d, %s", r.Seed, layout.Clean(r.Unsimulated, 300))})
	}
	return rows
}

// otherReasons returns the reasons for runs without a verdict that no identity describes, such as errors.
func otherReasons(n nights.Night) []nights.Reason {
	return slices.DeleteFunc(slices.Concat(n.Reasons, n.Excused), func(r nights.Reason) bool { return r.Cause != "" && len(n.Inconclusive) > 0 })
}

func fixRows(fixes []nights.Fix) (rows []layout.Fact) {
	for _, f := range fixes {
		name := layout.TargetName(f.Target) + ": " + layout.Clean(string(f.Identity), 300)
		if f.Faults != "" {
			name += " under " + layout.Clean(underOf(f.Faults), 100)
		}
		what := fmt.Sprintf("not in %s since %s", prose.Counted(f.Runs, "run"), day(f.LastSeen))
		if f.Seeds > 0 {
			what += ", nor with " + prose.Counted(f.Seeds, "recorded seed") + " on the changed server"
		}
		rows = append(rows, layout.Fact{Label: name, Text: what})
	}
	return rows
}

func absenceRows(absent []nights.Absence) (rows []layout.Fact) {
	for _, a := range absent {
		what := "not in " + prose.Counted(a.Runs, "run")
		if a.LastSeen != "" {
			what += "; last seen on " + day(a.LastSeen)
		}
		rows = append(rows, layout.Fact{Label: layout.Clean(a.Failure, 300), Text: what + " (" + layout.Clean(a.Note, 300) + ")"})
	}
	return rows
}

func doubtRows(doubts []nights.Doubt) (rows []layout.Fact) {
	for _, d := range doubts {
		rows = append(rows, layout.Fact{Label: layout.Clean(d.Cell, 200), Text: fmt.Sprintf("%d of %s", d.Runs, prose.Counted(d.Of, "run"))})
	}
	return rows
}

// The titles of lists that are also in the file for CI servers.
const (
	hiddenBugs      = "Known bugs that were not found"
	silentTests     = "No verdict"
	doubtfulTests   = "Tests in which most runs were inconclusive"
	fixedFailures   = "Fixed"
	absentFailures  = "Accepted failures that did not occur"
	refusedTests    = "Not supported by the target"
	allowedFailures = "Anomalies that violate no promise"
)

// allowedRows has a row for each target, with its most frequent anomalies.
func allowedRows(failures []nights.Failure, most int) []layout.Fact {
	var rows []layout.Fact
	var kinds []string // of the last row
	for _, f := range failures {
		name, what := layout.TargetName(f.Target), fmt.Sprintf("%s in %d", layout.Clean(several(f.Anomaly), 60), f.Runs)
		if len(rows) == 0 || rows[len(rows)-1].Label != name {
			rows = append(rows, layout.Fact{Label: name})
			kinds = nil
			what += " of " + prose.Counted(f.Of, "run")
		}
		kinds = append(kinds, what)
		rows[len(rows)-1].Text = prose.Listed(kinds, most)
	}
	return rows
}

func runRows(runs []nights.Run) []layout.Fact {
	var rows []layout.Fact
	for _, r := range runs {
		rows = append(rows, layout.Fact{Label: layout.Clean(cmp.Or(r.Bug, r.Cell), 200), Text: reasonText(r.What), Link: reportIn(r.Folder)})
	}
	return rows
}

// reasonText returns the reason of a run for use in a paragraph. Each labelled line of an error becomes a sentence of its own.
func reasonText(reason string) string {
	var sentences []string
	for _, section := range remedy.Stored(reason, nil).Sections() {
		text := strings.ReplaceAll(section.Text.String(), "\\\n", "\n") // a command is on one line here
		text = strings.TrimSuffix(layout.Sentence(text), ".")
		if section.Label != "" {
			text = prose.UpperFirst(string(section.Label)) + ": " + text
		}
		sentences = append(sentences, text)
	}
	return strings.Join(sentences, ". ")
}

// refusedRows has a row for each reason, without its advice.
func refusedRows(runs []nights.Run) []layout.Fact {
	var rows []layout.Fact
	var tests []int // of each row
	for _, r := range runs {
		why, _, _ := strings.Cut(r.What, "\n")
		row := layout.Fact{Label: layout.TargetName(r.Target), Text: layout.Sentence(why)}
		i := slices.Index(rows, row)
		if i < 0 {
			i, rows, tests = len(rows), append(rows, row), append(tests, 0)
		}
		tests[i]++
	}
	for i := range rows {
		rows[i].Text += " (" + prose.Counted(tests[i], "test") + ")"
	}
	return rows
}

func reportIn(folder string) string {
	return layout.LinkTo(folder, ".")
}

// reasonRows has a row for each reason: how many runs, and whose.
func reasonRows(n nights.Night, reasons []nights.Reason) []layout.Fact {
	short := map[string]string{} // by cell
	for _, c := range n.Plan {
		short[c.Name] = c.Target + " under " + c.Faults
	}
	var rows []layout.Fact
	for _, r := range reasons {
		name := fmt.Sprintf("%d of %s", r.Runs, prose.Counted(n.Runs+n.Virtual, "run"))
		var tests []string
		for _, cell := range r.Cells {
			if test := layout.Clean(cmp.Or(short[cell], cell), 100); !slices.Contains(tests, test) {
				tests = append(tests, test)
			}
		}
		what := fmt.Sprintf("%s (seed %d; tests: %s)", reasonText(r.What), r.Seed, prose.Listed(tests, 5))
		rows = append(rows, layout.Fact{Label: name, Text: what, Link: reportIn(r.Folder)})
	}
	return rows
}

// skippedRows has a row for each test, or for each target if there are many.
func skippedRows(skipped []nights.Skipped) []layout.Fact {
	const many = 20
	var rows []layout.Fact
	for _, s := range skipped {
		what := "has never been run"
		switch {
		case s.Last != "":
			what = "last run on " + day(s.Last)
		case s.Bug != "":
			what = "this known bug has never been found"
		}
		rows = append(rows, layout.Fact{Label: layout.Clean(cmp.Or(s.Bug, s.Name), 200), Text: what})
	}
	if len(rows) <= many {
		return rows
	}
	rows = nil
	for _, group := range skippedTargets(skipped) {
		rows = append(rows, layout.Fact{Label: group.target, Text: group.about})
	}
	return rows
}

// skippedTarget says in short which tests of a target were not reached.
type skippedTarget struct{ target, about string }

func skippedTargets(skipped []nights.Skipped) []skippedTarget {
	var order []string
	faults := map[string][]string{} // by target, of each test
	for _, s := range skipped {
		target := layout.TargetName(s.Target)
		if faults[target] == nil {
			order = append(order, target)
		}
		if s.Bug != "" {
			faults[target] = append(faults[target], "its known bug")
		} else {
			faults[target] = append(faults[target], layout.Clean(s.Faults, 60))
		}
	}
	var groups []skippedTarget
	for _, target := range order {
		about := faults[target][0]
		if tests := len(faults[target]); tests > 1 {
			about = prose.Counted(tests, "test")
		}
		groups = append(groups, skippedTarget{target, about})
	}
	return groups
}

// day returns the date in the name of a night, such as 2 Jan, or else the name.
func day(night string) string {
	date, err := time.Parse(time.DateOnly, night[:min(len(night), len(time.DateOnly))])
	if err != nil {
		return layout.Clean(night, 60)
	}
	return date.Format("2 Jan")
}

// nightAbout says when a night was, and how much was run.
func nightAbout(n nights.Night) string {
	runs := prose.Counted(n.Runs, "run")
	switch {
	case n.Virtual > 0 && n.Runs == 0:
		runs = prose.Counted(n.Virtual, "simulated run")
	case n.Virtual > 0:
		runs += " and " + prose.Counted(n.Virtual, "simulated run")
	}
	var bugs string
	if n.Found > 0 {
		bugs = prose.Counted(n.Found, "known bug") + " found, as expected"
	}
	if n.Runs+n.Virtual == 0 && n.Found > 0 {
		runs, bugs = bugs, ""
	}
	text := fmt.Sprintf("Nightly run of %s: %s", n.Began.Format("2 January"), runs)
	if n.Spent > 0 {
		text += " in " + prose.HowLong(n.Spent)
	}
	if counts := runcount.Counts(n.Counts); counts.Valid < counts.Total() {
		text += " (" + counts.String() + ")"
	}
	if bugs != "" {
		text += ". " + prose.UpperFirst(bugs)
	}
	if len(n.Missing) > 0 {
		text += ". Missing shards: " + strings.Join(n.Missing, ", ")
	} else if !n.Finished {
		text += ". The nightly run has not finished"
	}
	return text
}

func skippedTitle(n nights.Night) string { return prose.UpperFirst(n.WhyNotReached()) }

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
	return templates().ExecuteTemplate(w, "night.html", nightPageOf(n))
}

const neverMet = "Assertions that no run met"

func neverMetRows(all []nights.NeverMet) (rows []layout.Fact) {
	for _, m := range all {
		rows = append(rows, layout.Fact{Label: layout.TargetName(m.Target), Text: layout.Clean(m.Marker, 200)})
	}
	return rows
}

func omissionRunRows(runs []nights.Run) []layout.Fact {
	var rows []layout.Fact
	for _, r := range runs {
		rows = append(rows, layout.Fact{Label: layout.TargetName(r.Target), Text: layout.Clean(r.LeftOut, 200)})
	}
	return rows
}

// threadRows has one row for all targets that need the same runtime to cover their threads.
func threadRows(runs []nights.Run) []layout.Fact {
	var limits []record.ThreadLimit
	targets := map[record.ThreadLimit][]string{}
	for _, r := range runs {
		if targets[r.Threads] == nil {
			limits = append(limits, r.Threads)
		}
		targets[r.Threads] = append(targets[r.Threads], layout.TargetName(r.Target))
	}

	var rows []layout.Fact
	for _, limit := range limits {
		note := limit.Note().Render(cmdline.StoredProgram, planKeys{})
		rows = append(rows, layout.Fact{Label: strings.Join(targets[limit], ", "), Text: layout.Clean(note, 300)})
	}
	return rows
}

// planKeys names a setting whose key is its flag, for the reports of a nightly run, which has no flags for plans.
type planKeys struct{}

func (planKeys) Name(s remedy.Setting) string {
	return fmt.Sprintf(`"%s: %s" in the plan`, s.Flag, strings.Join(s.Values, ","))
}

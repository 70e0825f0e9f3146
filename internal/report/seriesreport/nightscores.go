package seriesreport

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// NightScoreboard writes a Markdown page of the published bugs that a night's plans list, and of how well they were found.
func NightScoreboard(w io.Writer, n nights.Night) error {
	var files, tested, missed []string
	found := 0
	for _, s := range n.Scores {
		if file := s.Bug.File; !slices.Contains(files, file) {
			files = append(files, file)
		}
		if s.Bug.NotFound != "" {
			missed = append(missed, tableRow(bugLink(s.Bug), cellText(s.Bug.Symptom), cellCode(s.Bug.Target), cellText(s.Bug.NotFound)))
			continue
		}
		tested = append(tested, scoreRow(s))
		if s.Affected.Found > 0 {
			found++
		}
	}

	m := layout.Markdown{Limit: layout.MarkdownLimit}
	m.Block("# Scoreboard of published bugs")
	m.Block(fmt.Sprintf("capsize found %d of the %s below. Each plan was tuned for its bug, and runs equally often on the target with the bug\n"+
		"and on one without it. A run counts if it has one of the bug's anomalies; no bug was confirmed by bisection.",
		found, prose.Counted(len(n.Scores), "bug")))
	m.Block(fmt.Sprintf("The figures are from a nightly run of %s on %s.\nThis command measures them again, and writes this page as `scoreboard.md`:",
		wholeSeconds(n.Spent), cellText(cmp.Or(n.Host, "an unknown host"))))
	m.Fence(layout.Clean(cmdline.New("nightly", files...).String(), layout.MaxCommandLength))
	m.Block("| bug | symptom | plan | with the bug | found in | time per find | without the bug | found in |\n" +
		"| --- | --- | --- | --- | --- | --: | --- | --- |\n" + strings.Join(tested, "\n"))
	m.Block("The time per find is the median duration of a run, divided by the fraction of runs that found the bug. It includes starting the\n" +
		"cluster and checking the history.")
	if len(missed) > 0 {
		m.Heading("Tried and not found")
		m.Block("| bug | symptom | target | what was tried |\n| --- | --- | --- | --- |\n" + strings.Join(missed, "\n"))
	}
	_, err := w.Write(m.Out.Bytes())
	return err
}

func scoreRow(s nights.Score) string {
	perFind := "–"
	if d := s.Affected.TimePerFind(); d > 0 {
		perFind = prose.HowLong(d.Round(100 * time.Millisecond))
	}
	fixed := []string{"none known", "–"}
	if s.Bug.Fixed != "" {
		fixed = []string{cellCode(s.Bug.Fixed), attemptsText(s.Fixed)}
	}
	return tableRow(bugLink(s.Bug), cellText(s.Bug.Symptom), cellText(s.Bug.FoundBy), cellCode(s.Bug.Target), attemptsText(s.Affected), perFind,
		fixed[0], fixed[1])
}

func attemptsText(a nights.Attempts) string {
	if a.Runs == 0 {
		return "not run"
	}
	text := fmt.Sprintf("%d of %d", a.Found, a.Runs)
	if a.NoVerdict > 0 {
		text += fmt.Sprintf("; %d inconclusive", a.NoVerdict)
	}
	if a.Unrelated > 0 {
		text += fmt.Sprintf("; %d with another violation", a.Unrelated)
	}
	return text
}

func tableRow(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |" }

func cellText(text string) string { return layout.EscapeMarkdown(layout.Clean(text, 400)) }

// cellCode returns a name as code, unless it could end the code or the cell.
func cellCode(name string) string {
	name = layout.Clean(name, 200)
	if strings.ContainsAny(name, "`|") {
		return layout.EscapeMarkdown(name)
	}
	return "`" + name + "`"
}

// bugLink returns the bug's name, as a link if the plan has a web address for it.
func bugLink(b nights.PublishedBug) string {
	return layout.MarkdownLink(layout.Clean(b.Name, 400), layout.WebAddress(b.Link))
}

package report

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// NightText writes what a terminal shows after a night: the headline, the new failures, and where the page is.
func NightText(w io.Writer, n nights.Night, page string, options TextOptions) error {
	const most = 5
	p, night := newPrinter(options), nightPageOf(n)
	p.paragraph("", 0, p.style.bold, strings.TrimSpace(n.Headline+" "+night.Title))
	for i, f := range night.News {
		if i == most {
			p.line(fmt.Sprintf("  and %d more", len(night.News)-most))
			break
		}
		printNews(p, f)
		if f.Commits != "" {
			p.paragraph("  ", 2, p.style.plain, f.Commits+".")
		}
		if night.Title != "" {
			p.paragraph("  ", 2, p.style.plain, f.Since+".")
		}
	}
	printGroups(p, night.Groups)
	if allowed := allowedRows(n.Allowed); len(allowed) > 0 {
		p.line("  " + allowedFailures + ":")
		for i, r := range allowed {
			if i == most {
				p.line(fmt.Sprintf("    and %d more", len(allowed)-most))
				break
			}
			p.paragraph("    ", 4, p.style.plain, r.Name+": "+r.What)
		}
	}
	printReasons(p, "No verdict", n.Reasons)
	printReasons(p, "No verdict (excused)", n.Excused)
	for _, r := range unsimulatedRunRows(n.Unsimulated) {
		p.paragraph("  ", 2, p.style.plain, "Unsimulated event in "+r.Name+": "+r.What)
	}
	for _, r := range slices.Concat(threadRows(n.Threaded), omissionRunRows(n.LeftOut)) {
		p.paragraph("  ", 2, p.style.plain, r.Name+": "+r.What)
	}
	if refused := refusedRows(n.Refused); n.Runs+n.Virtual == 0 { // otherwise they are expected, because a plan combines lists
		for _, r := range refused[:min(len(refused), most)] {
			p.paragraph("  ", 2, p.style.plain, r.Name+": "+r.What)
		}
	}
	if len(n.NotReached) > 0 {
		var names []string
		for _, group := range skippedTargets(n.NotReached) {
			names = append(names, fmt.Sprintf("%s (%s)", group.target, group.about))
		}
		p.paragraph("  ", 2, p.style.plain, skippedTests+": "+harness.Listed(names, most))
	}
	if sound := soundTargets(n); len(sound) > 0 {
		p.paragraph("  ", 2, p.style.plain, "No anomalies: "+harness.Listed(sound, most))
	}
	p.line("")
	printTested(p, night, filepath.Dir(page))
	p.paragraph("  ", 2, p.style.plain, night.About+".")
	p.line("  " + page)
	_, err := w.Write(p.out.Bytes())
	return err
}

func printReasons(p *printer, label string, reasons []nights.Reason) {
	const most = 10 // more than there are causes; only errors have so many reasons
	for i, r := range reasons {
		if i == most {
			p.line(fmt.Sprintf("  and %d more", len(reasons)-most))
			break
		}
		p.paragraph("  ", 2, p.style.plain, fmt.Sprintf("%s in %s: %s (seed %d)", label, harness.Counted(r.Runs, "run"), sentence(r.What), r.Seed))
		if r.Command != "" && !runcount.Cause(r.Cause).IsWeak() {
			p.pasted("", recordedCommand(r.Command))
		}
	}
}

func printNews(p *printer, f newsCard) {
	text := fmt.Sprintf("%s: %s in %s", f.Target, f.Kind, f.Often)
	if len(f.Others) > 0 {
		text += ", and " + harness.Counted(len(f.Others), "other kind") + " of failure"
	}
	p.paragraph("  ", 2, p.style.bad, text)
	if f.Command != "" {
		p.pasted("", f.Command)
	}
}

// soundTargets returns the targets of which no run went wrong in this night, with the number of those that prove it.
func soundTargets(n nights.Night) []string {
	var names []string
	runs, wrong := map[string]int{}, map[string]bool{}
	for _, f := range n.Allowed {
		wrong[f.Target] = true
	}
	for _, row := range n.Rows {
		if runs[row.Target] == 0 {
			names = append(names, row.Target)
		}
		for _, tallies := range row.Cells {
			last := tallies[len(tallies)-1]
			runs[row.Target] += last.Passed
			wrong[row.Target] = wrong[row.Target] || last.New+last.Known+last.Unexcused > 0
		}
	}
	names = slices.DeleteFunc(slices.Compact(names), func(name string) bool { return wrong[name] || runs[name] == 0 })
	for i, name := range names {
		names[i] = fmt.Sprintf("%s (%s)", targetName(name), harness.Counted(runs[name], "run"))
	}
	return names
}

// NightMarkdown writes a summary of a night for CI services.
func NightMarkdown(w io.Writer, n nights.Night) error {
	p, m := nightPageOf(n), markdown{limit: markdownLimit}
	m.block("# " + escaped(n.Headline))
	m.block(escaped(p.About) + ".")
	for _, f := range p.News {
		m.block(fmt.Sprintf("**%s** %s: %s. %s in %s. %s.", f.Mark, escaped(f.Target), escaped(f.What), escaped(upper(f.Kind)), f.Often,
			escaped(f.Since)))
		m.fence(f.Command)
		if f.Commits != "" {
			m.block(escaped(f.Commits) + ".")
		}
		if f.Bisect != "" {
			m.fence(f.Bisect)
		}
		var others []string
		for _, o := range f.Others {
			others = append(others, fmt.Sprintf("%s in %s", escaped(o.Kind), o.Often))
		}
		if len(others) > 0 {
			m.block("Also found: " + strings.Join(others, ", ") + ".")
		}
	}
	if len(p.Groups) > 0 {
		m.heading("Failures by likely cause")
		var rows [][]string
		for _, g := range p.Groups {
			rows = append(rows, []string{g.Target, g.Anomalies, g.Logged(), g.Common, g.Runs, g.After, g.Command})
		}
		m.table([]string{"target", "anomalies", "logged", "under", "found in", "first after", "example"}, "--- --- --- --- --- --- ---", rows)
	}
	if len(p.Known) > 0 {
		m.heading("Known failures")
		var rows [][]string
		for _, f := range p.Known {
			rows = append(rows, []string{f.Target, f.Kind, f.Often, f.Since})
		}
		m.table([]string{"target", "failure", "runs", "known"}, "--- --- --- ---", rows)
	}
	writeTested(&m, p)
	for _, list := range p.Lists {
		m.heading(list.Title)
		var rows [][]string
		for _, r := range list.Rows {
			rows = append(rows, []string{r.Name, r.What})
		}
		m.table([]string{"", ""}, "--- ---", rows)
	}
	_, err := w.Write(m.out.Bytes())
	return err
}

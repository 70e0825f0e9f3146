package report

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/internal/exitcode"
)

// mostListed is how many items of a list a terminal shows.
const mostListed = 5

// NightText writes what a terminal shows after a night: the headline, each failure, and where the page is.
func NightText(w io.Writer, n nights.Night, page string, options TextOptions) error {
	const most = mostListed
	p, night := newBasePrinter(options), nightPageOf(n)
	p.paragraph("", 0, p.style.bold, night.Headline)
	if len(n.Details) > 0 {
		p.paragraph("  ", 2, p.style.plain, strings.Join(night.Details, " "))
	}
	printFailures(p, night)
	printRows(p, fixedFailures, fixRows(n.Fixed))
	printRows(p, absentFailures, absenceRows(n.Absent))
	printRows(p, doubtfulTests, doubtRows(n.Doubtful))
	printRows(p, allowedFailures, allowedRows(n.Allowed, most))
	printReasons(p, otherReasons(n))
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
	more, narrower := acceptancesOf(n)
	if n.Exit == exitcode.Valid {
		more = nil
	}
	p.accept(offersOf(more, narrower))
	p.line("")
	printTested(p, night, filepath.Dir(page))
	p.paragraph("  ", 2, p.style.plain, night.About+".")
	p.line("  " + page)
	_, err := w.Write(p.out.Bytes())
	return err
}

func printRows(p *basePrinter, title string, rows []listRow) {
	if len(rows) == 0 {
		return
	}
	p.line("  " + title + ":")
	for _, r := range rows[:min(len(rows), mostListed)] {
		p.paragraph("    ", 4, p.style.plain, r.Name+": "+r.What)
	}
	if len(rows) > mostListed {
		p.line(fmt.Sprintf("    and %d more", len(rows)-mostListed))
	}
}

func printReasons(p *basePrinter, reasons []nights.Reason) {
	for i, r := range reasons {
		if i == mostListed {
			p.line(fmt.Sprintf("  and %d more", len(reasons)-mostListed))
			break
		}
		p.paragraph("  ", 2, p.style.plain, fmt.Sprintf("No verdict in %s: %s (seed %d)", harness.Counted(r.Runs, "run"), reasonText(r.What), r.Seed))
		if r.Command != "" {
			p.pasted("", recordedCommand(r.Command))
		}
	}
}

// everyRow returns the outcomes of a night: the failures that have changed, the other failures, and the causes of unknown verdicts.
func (p nightPage) everyRow() (rows []failureRow) {
	for _, card := range p.News {
		rows = append(append(rows, card.failureRow), card.Others...)
	}
	return slices.Concat(rows, p.Known, p.Inconclusive)
}

// printFailures lists the outcomes under a heading for each target and kind of change, the news first.
func printFailures(p *basePrinter, night nightPage) {
	const most = 20
	heading := func(r failureRow) string { return r.Mark + " in " + r.Target + ":" }
	rows := night.everyRow()
	first := map[string]int{}
	for i, r := range slices.Backward(rows) {
		first[heading(r)] = i
	}
	slices.SortStableFunc(rows, func(a, b failureRow) int {
		if a.isNews != b.isNews {
			return map[bool]int{true: -1, false: 1}[a.isNews]
		}
		return first[heading(a)] - first[heading(b)]
	})

	for i, r := range rows[:min(len(rows), most)] {
		startsList := i == 0 || heading(r) != heading(rows[i-1])
		if startsList {
			p.paragraph("  ", 2, p.style.plain, heading(r))
		}
		printFailure(p, r, startsList)
	}
	if len(rows) > most {
		p.line(fmt.Sprintf("  and %d more", len(rows)-most))
	}
}

func printFailure(p *basePrinter, r failureRow, isWorst bool) {
	const indent = "      "
	paint := p.style.plain
	if r.isNews {
		paint = p.style.bad
	}
	text := r.Kind + " in " + r.Often
	if !isWorst && !r.isCompanion && r.Example == "" {
		text += fmt.Sprintf(" (seed %d)", r.Seed)
	}
	p.paragraph("    ", len(indent), paint, text)
	if r.Example != "" {
		p.paragraph(indent, len(indent), p.style.plain, "For example, "+r.Example+".")
	}
	for _, sign := range r.Signs {
		if sign.Runs != "" {
			p.paragraph(indent, len(indent), p.style.plain, sign.Text())
		}
		if sign.Bug != nil {
			p.knownBug(indent, *sign.Bug)
		}
	}
	if r.Note != "" {
		p.paragraph(indent, len(indent), p.style.plain, r.Note)
	}
	if !r.isNews || r.isCompanion && !isWorst {
		return
	}

	if isWorst && r.Commits != "" {
		p.paragraph(indent, len(indent), p.style.plain, r.Commits+".")
	}
	if r.hasChanged {
		p.paragraph(indent, len(indent), p.style.plain, r.Since+".")
	}
	if isWorst && r.Command != "" {
		p.indented(len(indent), r.Command)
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
	m.block("# " + escaped(p.Headline))
	m.block(escaped(strings.Join(append([]string{p.About + "."}, p.Details...), " ")))
	for _, card := range p.News {
		m.heading(escaped(card.Mark + " in " + card.Target))
		m.block(escaped(upper(card.What) + ". " + card.Since + "."))
		writeFailures(&m, append([]failureRow{card.failureRow}, card.Others...))
		m.fence(card.Command)
		if card.Commits != "" {
			m.block(escaped(card.Commits) + ".")
		}
		if card.Bisect != "" {
			m.fence(card.Bisect)
		}
	}
	if len(p.Known) > 0 {
		m.heading("Known failures")
		writeFailures(&m, p.Known)
	}
	if len(p.Inconclusive) > 0 {
		m.heading("Inconclusive runs")
		writeFailures(&m, p.Inconclusive)
	}
	for _, o := range p.Offers {
		m.block(o.Introduction)
		m.fence(o.Lines)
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

func writeFailures(m *markdown, rows []failureRow) {
	var lines []string
	for _, r := range rows {
		line := "- " + escaped(r.Target) + ": **" + escaped(r.Kind) + "** in " + escaped(r.Often)
		switch {
		case r.Note != "":
			line += ". Accepted: " + markdownLink(r.Note, r.NoteLink)
		case r.isKnown:
			line += ", " + escaped(r.Since)
		}
		lines = append(lines, line)
		if r.Example != "" {
			lines = append(lines, "  - For example, "+escaped(r.Example))
		}

		for _, sign := range r.Signs {
			text := escaped(sign.Text())
			if sign.Bug != nil {
				text = strings.TrimPrefix(text+" Matches a known bug: ", " ") + markdownLink(sign.Bug.Title, sign.Bug.Link)
			}
			lines = append(lines, "  - "+text)
		}
	}
	m.block(strings.Join(lines, "\n"))
}

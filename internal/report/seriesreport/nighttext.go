package seriesreport

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// mostListed is how many items of a list a terminal shows.
const mostListed = 5

// NightText writes what a terminal shows after a night: the headline, each failure, and where the page is.
func NightText(w io.Writer, n nights.Night, page string, options layout.TextOptions) error {
	const most = mostListed
	p, night := layout.NewPrinter(options), nightPageOf(n)
	p.Paragraph("", 0, p.Style.Bold, night.Headline)
	if len(n.Details) > 0 {
		p.Paragraph("  ", 2, p.Style.Plain, strings.Join(night.Details, " "))
	}
	printFailures(p, night)
	p.Section(layout.Section{Title: fixedFailures, Rows: fixRows(n.Fixed)}, most)
	p.Section(layout.Section{Title: absentFailures, Rows: absenceRows(n.Absent)}, most)
	p.Section(layout.Section{Title: doubtfulTests, Rows: doubtRows(n.Doubtful)}, most)
	p.Section(layout.Section{Title: allowedFailures, Rows: allowedRows(n.Allowed, most)}, most)
	p.Section(layout.Section{Title: neverMet, Rows: neverMetRows(n.NeverMet)}, most)
	printReasons(p, otherReasons(n))
	for _, r := range unsimulatedRunRows(n.Unsimulated) {
		p.Paragraph("  ", 2, p.Style.Plain, "Unsimulated event in "+r.Label+": "+r.Text)
	}
	for _, r := range slices.Concat(threadRows(n.Threaded), omissionRunRows(n.LeftOut)) {
		p.Paragraph("  ", 2, p.Style.Plain, r.Label+": "+r.Text)
	}
	if refused := refusedRows(n.Refused); n.Runs+n.Virtual == 0 { // otherwise they are expected, because a plan combines lists
		for _, r := range refused[:min(len(refused), most)] {
			p.Paragraph("  ", 2, p.Style.Plain, r.Label+": "+r.Text)
		}
	}
	if len(n.NotReached) > 0 {
		var names []string
		for _, group := range skippedTargets(n.NotReached) {
			names = append(names, fmt.Sprintf("%s (%s)", group.target, group.about))
		}
		p.Paragraph("  ", 2, p.Style.Plain, skippedTitle(n)+": "+prose.Listed(names, most))
	}
	if sound := soundTargets(n); len(sound) > 0 {
		p.Paragraph("  ", 2, p.Style.Plain, "No anomalies: "+prose.Listed(sound, most))
	}
	more, narrower := acceptancesOf(n)
	if n.Exit == exitcode.Valid {
		more = nil
	}
	printOffers(p, offersOf(more, narrower))
	p.Line("")
	printTested(p, night, filepath.Dir(page))
	p.Paragraph("  ", 2, p.Style.Plain, night.About+".")
	p.Line("  " + page)
	_, err := w.Write(p.Out.Bytes())
	return err
}

func printReasons(p *layout.Printer, reasons []nights.Reason) {
	for i, r := range reasons {
		if i == mostListed {
			p.Line(fmt.Sprintf("  and %d more", len(reasons)-mostListed))
			break
		}
		p.Paragraph("  ", 2, p.Style.Plain, fmt.Sprintf("No verdict in %s: %s (seed %d)", prose.Counted(r.Runs, "run"), reasonText(r.What), r.Seed))
		if r.Command != "" {
			p.Pasteable("", layout.RecordedCommand(r.Command))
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
func printFailures(p *layout.Printer, night nightPage) {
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
			p.Paragraph("  ", 2, p.Style.Plain, heading(r))
		}
		printFailure(p, r, startsList)
	}
	if len(rows) > most {
		p.Line(fmt.Sprintf("  and %d more", len(rows)-most))
	}
}

func printFailure(p *layout.Printer, r failureRow, isWorst bool) {
	const indent = "      "
	paint := p.Style.Plain
	if r.isNews {
		paint = p.Style.Bad
	}
	text := r.Kind + " in " + r.Often
	if !isWorst && !r.isCompanion && r.Example == "" {
		text += fmt.Sprintf(" (seed %d)", r.Seed)
	}
	p.Paragraph("    ", len(indent), paint, text)
	if r.Example != "" {
		p.Paragraph(indent, len(indent), p.Style.Plain, "For example, "+r.Example+".")
	}
	if r.Clue != "" && r.isNews {
		p.Paragraph(indent, len(indent), p.Style.Plain, r.Clue)
	}
	for _, sign := range r.Signs {
		if sign.Runs != "" {
			p.Paragraph(indent, len(indent), p.Style.Plain, sign.Text())
		}
		if sign.Bug != nil {
			p.KnownBug(indent, *sign.Bug)
		}
	}
	if r.Note != "" {
		p.Paragraph(indent, len(indent), p.Style.Plain, r.Note)
	}
	if !r.isNews || r.isCompanion && !isWorst {
		return
	}

	if isWorst && r.Commits != "" {
		p.Paragraph(indent, len(indent), p.Style.Plain, r.Commits+".")
	}
	if r.hasChanged {
		p.Paragraph(indent, len(indent), p.Style.Plain, r.Since+".")
	}
	if isWorst && r.Command != "" {
		p.Indented(len(indent), r.Command)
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
		names[i] = fmt.Sprintf("%s (%s)", layout.TargetName(name), prose.Counted(runs[name], "run"))
	}
	return names
}

// NightMarkdown writes a summary of a night for CI services.
func NightMarkdown(w io.Writer, n nights.Night) error {
	p, m := nightPageOf(n), layout.Markdown{Limit: layout.MarkdownLimit}
	m.Block("# " + layout.EscapeMarkdown(p.Headline))
	m.Block(layout.EscapeMarkdown(strings.Join(append([]string{p.About + "."}, p.Details...), " ")))
	for _, card := range p.News {
		m.Heading(layout.EscapeMarkdown(card.Mark + " in " + card.Target))
		m.Block(layout.EscapeMarkdown(prose.UpperFirst(card.What) + ". " + card.Since + "."))
		if card.Clue != "" {
			m.Block(layout.EscapeMarkdown(card.Clue))
		}
		writeFailures(&m, append([]failureRow{card.failureRow}, card.Others...))
		m.Fence(card.Command)
		if card.Commits != "" {
			m.Block(layout.EscapeMarkdown(card.Commits) + ".")
		}
		if card.Bisect != "" {
			m.Fence(card.Bisect)
		}
	}
	if len(p.Known) > 0 {
		m.Heading("Known failures")
		writeFailures(&m, p.Known)
	}
	if len(p.Inconclusive) > 0 {
		m.Heading("Inconclusive runs")
		writeFailures(&m, p.Inconclusive)
	}
	for _, o := range p.Offers {
		m.Block(o.Introduction)
		m.Fence(o.Lines)
	}
	writeTested(&m, p)
	for _, list := range p.Lists {
		m.Section(list)
	}
	_, err := w.Write(m.Out.Bytes())
	return err
}

func writeFailures(m *layout.Markdown, rows []failureRow) {
	var lines []string
	for _, r := range rows {
		line := "- " + layout.EscapeMarkdown(r.Target) + ": **" + layout.EscapeMarkdown(r.Kind) + "** in " + layout.EscapeMarkdown(r.Often)
		switch {
		case r.Note != "":
			line += ". Accepted: " + layout.MarkdownLink(r.Note, r.NoteLink)
		case r.isKnown:
			line += ", " + layout.EscapeMarkdown(r.Since)
		}
		lines = append(lines, line)
		if r.Example != "" {
			lines = append(lines, "  - For example, "+layout.EscapeMarkdown(r.Example))
		}

		if command := cmp.Or(r.Repro, r.Command); command != "" && r.Example == "" {
			lines = append(lines, "  - To reproduce it: "+layout.EscapeMarkdown(command))
		}

		for _, sign := range r.Signs {
			text := layout.EscapeMarkdown(sign.Text())
			if sign.Bug != nil {
				text = strings.TrimPrefix(text+" Matches a known bug: ", " ") + layout.MarkdownLink(sign.Bug.Title, sign.Bug.Link)
			}
			lines = append(lines, "  - "+text)
		}
	}
	m.Block(strings.Join(lines, "\n"))
}

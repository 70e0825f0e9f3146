package runreport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// textColumn is a column of the grid in a terminal. Its first text is the heading.
type textColumn struct {
	texts, colours []string
	width          int
}

func (c *textColumn) add(text, colour string) {
	c.texts = append(c.texts, text)
	c.colours = append(c.colours, colour)
	c.width = max(c.width, layout.Width(text))
}

const (
	dimCode   = "2"
	boldCode  = "1"
	alarmCode = "1;31"
	columnGap = 2
)

func widthOf(columns []textColumn) (width int) {
	for _, c := range columns {
		width += columnGap + c.width
	}
	return width
}

// gridForm says how much room the parts of the grid get.
type gridForm struct {
	service, fault int // the widths of the labels
	// hasWords is false if a cell has only the glyph of its outcome. Without hasNames, the requests are numbered.
	hasWords, hasNames bool
}

// gridForms has the widest form first.
var gridForms = []gridForm{
	{service: 32, fault: 32, hasWords: true, hasNames: true},
	{service: 20, fault: 16, hasWords: true, hasNames: true},
	{service: 20, fault: 16, hasNames: true},
	{service: 20, fault: 16, hasWords: true},
	{service: 20, fault: 16},
	{service: 16, fault: 12},
}

// grid writes the grid in the widest form that fits. Kinds of fault with the same effect share a row.
func (p *printer) grid(whole *grid) {
	g := whole.withWorstRequests(p.requests)
	rows := impact.Merge(g.Rows, looksAlike)
	if p.rowPerService {
		rows = impact.Merge(g.Rows, impact.Row.HasSameServices)
	}
	omitted := max(len(rows)-p.rows, 0)
	for i := len(rows) - 1; i >= 0 && len(rows) > p.rows; i-- {
		if !slices.ContainsFunc(rows[i].Cells, isAlarming) {
			rows = slices.Delete(rows, i, i+1)
		}
	}

	var form gridForm
	for _, form = range gridForms {
		if widthOf(g.labelColumns(rows, form))+widthOf(g.requestColumns(rows, form)) <= p.Width {
			break
		}
	}
	p.gridTable(g, rows[:min(len(rows), p.rows)], form)
	var more []string
	if omitted > 0 {
		more = append(more, prose.Counted(omitted, "more row"))
	}
	if n := len(whole.Requests) - len(g.Requests); n > 0 {
		more = append(more, prose.Counted(n, "more request"))
	}
	if len(more) > 0 {
		p.Line("  " + p.Style.Dim("… "+prose.And(more)+" in the HTML report"))
	}
	p.gridLegend(g, rows, form)
	p.Line("")
}

// fullGrid writes every row, and abbreviates nothing.
func (p *printer) fullGrid(g *grid) {
	form := gridForms[1]
	p.Line("")
	p.gridTable(g, g.Rows, form)
	p.gridLegend(g, g.Rows, form)
}

// gridTable writes some rows. The requests that do not fit continue in another table.
func (p *printer) gridTable(g *grid, rows []impact.Row, form gridForm) {
	labels := g.labelColumns(rows, form)
	for rest := g.requestColumns(rows, form); len(rest) > 0; {
		count := 1
		for count < len(rest) && widthOf(labels)+widthOf(rest[:count+1]) <= p.Width {
			count++
		}
		p.columns(slices.Concat(labels, rest[:count]))
		rest = rest[count:]
		if len(rest) > 0 {
			p.Line("")
		}
	}
}

func (p *printer) columns(columns []textColumn) {
	spare := min(max(p.Width-widthOf(columns), 0)/len(columns), columnGap)
	for i := range columns[0].texts {
		line := ""
		for _, c := range columns {
			text := c.texts[i]
			if c.colours[i] != "" {
				text = p.Style.Paint(c.colours[i], text)
			}
			line += layout.Pad("", columnGap) + layout.Pad(text, c.width+spare)
		}
		p.Line(layout.Clip(strings.TrimRight(line, " "), p.Width))
	}
}

func (g *grid) labelColumns(rows []impact.Row, form gridForm) []textColumn {
	var services, faults textColumn
	services.add("failed service", dimCode)
	faults.add("fault", dimCode)
	for i, row := range rows {
		label := g.label(row, form.service)
		if i > 0 && row.HasSameServices(rows[i-1]) {
			label = ""
		}
		services.add(label, boldCode)
		faults.add(g.kindsText(row, form.fault), "")
	}
	return []textColumn{services, faults}
}

// kindsText names the faults of a merged row.
func (g *grid) kindsText(merged impact.Row, width int) string {
	differs := func(row impact.Row) bool {
		return row.HasSameServices(merged) && slices.Contains(merged.Kinds, row.Kinds[0]) && !looksAlike(row, merged)
	}
	switch list := strings.Join(merged.Kinds, ", "); {
	case slices.ContainsFunc(g.Rows, differs):
		return fmt.Sprintf("worst of %d", len(merged.Kinds))
	case layout.Width(list) <= width || len(merged.Kinds) == 1:
		return layout.Clip(list, width)
	}
	return layout.Clip(merged.Kinds[0], width-3) + ", …"
}

func (g *grid) requestColumns(rows []impact.Row, form gridForm) []textColumn {
	columns := make([]textColumn, len(g.Requests))
	for i, request := range g.Requests {
		heading := request.Name
		if !form.hasNames {
			heading = strconv.Itoa(i + 1)
		}
		columns[i].add(heading, boldCode)

		for _, row := range rows {
			colour := figure.OutcomeLooks[row.Cells[i].Outcome].Colour
			if isAlarming(row.Cells[i]) {
				colour = alarmCode
			}
			columns[i].add(form.cellText(row.Cells[i]), colour)
		}
	}
	return columns
}

// cellText returns a text such as "■ hung +3s", or without words "■3".
func (form gridForm) cellText(c impact.Cell) string {
	seconds := fmt.Sprintf("%.0f", max(c.Recovery.After.Seconds(), 1))
	var long, short string
	switch {
	case isStuck(c):
		long, short = ", no recovery", "!"
	case !showsRecoveryTime(c):
	case c.Recovery.State == impact.Interrupted:
		long, short = " >"+seconds+"s", ">"+seconds
	default:
		long, short = " +"+seconds+"s", seconds
	}

	text := figure.OutcomeLooks[c.Outcome].Glyph + short
	if form.hasWords {
		text = outcomeText(c) + long
	}
	if c.Required {
		return "[" + text + "]"
	}
	return text
}

func showsRecoveryTime(c impact.Cell) bool { return !isStuck(c) && c.Recovery.After >= promptRecovery }

// gridLegend explains the marks that some rows have.
func (p *printer) gridLegend(g *grid, rows []impact.Row, form gridForm) {
	var names, marks []string
	for i, request := range g.Requests {
		names = append(names, fmt.Sprintf("%d %s", i+1, request.Name))
	}
	if !form.hasNames {
		p.entries(names, p.Style.Plain)
	}

	for _, o := range outcomesIn(rows) {
		switch look := figure.OutcomeLooks[o]; {
		case !form.hasWords:
			marks = append(marks, look.Glyph+" "+look.Word)
		case o == impact.Deferred || o == impact.Masked || o == impact.Limited || o == impact.TooFew:
			marks = append(marks, look.Word+": "+look.Meaning)
		}
	}
	explain := func(applies func(impact.Cell) bool, withWords, without string) {
		text := without
		if form.hasWords {
			text = withWords
		}
		if text != "" && someCell(rows, applies) {
			marks = append(marks, text)
		}
	}
	explain(showsRecoveryTime, "+Ns: time to recover after the fault", "N: seconds to recover")
	explain(func(c impact.Cell) bool { return showsRecoveryTime(c) && c.Recovery.State == impact.Interrupted }, ">: at least", ">: at least")
	explain(isStuck, "", "!: no recovery")
	explain(func(c impact.Cell) bool { return c.Required }, "[ ]: must survive", "[ ]: must survive")
	p.entries(marks, p.Style.Dim)

	for _, caveat := range g.caveats() {
		p.Paragraph("  ", 2, p.Style.Plain, caveat)
	}
}

// entries writes a list whose entries are not broken across lines.
func (p *printer) entries(list []string, paint func(string) string) {
	if len(list) == 0 {
		return
	}
	list = slices.Clone(list)
	for i := range len(list) - 1 {
		list[i] += ";"
	}
	for _, line := range layout.FillLines(list, p.Width-2) {
		p.Line("  " + paint(layout.Clip(line, p.Width-2)))
	}
}

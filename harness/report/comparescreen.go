package report

import (
	"bytes"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/prose"
)

// Text writes the comparison for the terminal. If it exceeds a screen of 24 lines, it leaves out the columns that need a
// further table, and some notes. With options.Full, it writes the evidence for each target and ends with the answer.
func (c *Comparison) Text(w io.Writer, options TextOptions) error {
	layouts := [][]func(*basePrinter){
		{c.printAnswer, c.printCriteria, c.printTables, c.printEventual, c.printRegions, c.printFootnotes, c.printNoise, c.printTimeouts, c.printFooter},
		{c.printAnswer, c.printTable, c.printEventual, c.printRegions, c.printFootnotes, c.printTimeoutsBriefly, c.printFooter},
	}
	if options.Full {
		layouts = [][]func(*basePrinter){{c.printEvidence, c.printTables, c.printEventual, c.printRegions, c.printFootnotes, c.printNoise, c.printAnswer}}
	}

	var text []byte
	for _, sections := range layouts {
		p := newBasePrinter(options)
		for _, section := range sections {
			section(p)
		}
		text = append(bytes.TrimRight(p.out.Bytes(), "\n"), '\n')
		if bytes.Count(text, []byte("\n")) < screenLines {
			break
		}
	}
	_, err := w.Write(text)
	return err
}

// Tradeoffs writes only what happened to the data of each setting, and who was served.
func (c *Comparison) Tradeoffs(w io.Writer, options TextOptions) error {
	p := newBasePrinter(options)
	c.printTable(p)
	c.printFootnotes(p)
	c.printReopen(p)
	_, err := w.Write(p.out.Bytes())
	return err
}

func (c *Comparison) printAnswer(p *basePrinter) { p.paragraph("", 0, p.style.bold, c.Answer) }

func (c *Comparison) printNoise(p *basePrinter) {
	if text := c.noiseText(); text != "" {
		p.paragraph("", 0, p.style.plain, text)
	}
}

func (c *Comparison) printRegions(p *basePrinter) {
	head := []string{"read/write ms, *leader"}
	var rows [][]string
	for _, t := range c.Targets {
		row := []string{targetName(t.Target)}
		for i, region := range regionRows(t.Regions) {
			if len(head) == len(row) {
				head = append(head, region.Name)
			}
			cell := wholeMilliseconds(t.Regions[i].Reads) + "/" + wholeMilliseconds(t.Regions[i].Writes)
			if region.Leader {
				cell = "*" + cell
			}
			row = append(row, cell)
		}
		if len(row) > 1 {
			rows = append(rows, row)
		}
	}
	if len(rows) > 0 {
		p.table([][]string{head}, rows)
		p.line("")
	}
}

func wholeMilliseconds(l harness.Latency) string {
	switch {
	case l.Max == 0:
		return "–"
	case l.P50 < 1:
		return "<1"
	}
	return harness.Number(int(l.P50))
}

// table writes names with columns of values. A name that is too long gets a line of its own.
func (p *basePrinter) table(head, rows [][]string) { p.groupedTable(head, rows, nil) }

// groupedTable is table with a heading before some rows, by their index.
func (p *basePrinter) groupedTable(head, rows [][]string, headings map[int]string) {
	all := slices.Concat(head, rows)
	widths := make([]int, len(head[0]))
	for _, row := range all {
		for i, cell := range row {
			widths[i] = max(widths[i], cells(cell)+2)
		}
	}
	room := p.width
	for _, width := range widths[1:] {
		room -= width
	}
	for i := 1; i < len(widths) && room < widths[0]; i++ { // one space between columns is better than a name on a line of its own
		widths[i]--
		room++
	}
	widths[0] = max(min(widths[0], room), 0)

	for i, row := range all {
		if heading := headings[i-len(head)]; heading != "" {
			p.line(p.style.bold(heading))
		}
		line := "  " + row[0]
		if cells(line) > widths[0] {
			p.line(clip(line, p.width))
			line = ""
		}
		line = pad(line, widths[0])
		for column, cell := range row[1:] {
			line += padLeft(cell, widths[column+1])
		}
		line = clip(line, p.width)
		if i < len(head) {
			line = p.style.dim(line)
		}
		p.line(line)
	}
}

// printTimeouts names the most important non-default timeout of each target, because the outage depends on it.
func (c *Comparison) printTimeouts(p *basePrinter) {
	if text := c.timeoutsText(); text != "" {
		p.paragraph("", 0, p.style.plain, text)
	}
}

func (c *Comparison) printTimeoutsBriefly(p *basePrinter) {
	var names []string
	for _, product := range c.products() {
		if slices.ContainsFunc(product.settings, func(t *Compared) bool { return t.changedTimeout() != "" }) {
			names = append(names, targetName(product.name))
		}
	}
	if len(names) > 0 {
		p.paragraph("", 0, p.style.plain, "Non-default timeouts: "+harness.Listed(names, 3)+" (see --defaults).")
	}
}

// timeoutsText lists the first non-default timeout of each target, or returns "".
func (c *Comparison) timeoutsText() string {
	var timeouts []string
	targets := map[string][]string{}
	for _, t := range c.Targets {
		timeout := t.changedTimeout()
		if timeout != "" && targets[timeout] == nil {
			timeouts = append(timeouts, timeout)
		}
		targets[timeout] = append(targets[timeout], targetName(t.Target))
	}
	if len(timeouts) == 0 {
		return ""
	}
	for i, timeout := range timeouts {
		timeouts[i] = timeout + " for " + prose.And(targets[timeout])
	}
	return "Non-default timeouts (see --defaults): " + strings.Join(timeouts, "; ") + "."
}

// changedTimeout returns "" for a target that never failed over, because a shorter timeout has not improved its result.
func (c *Compared) changedTimeout() string {
	at := slices.IndexFunc(c.Overrides, func(o harness.Override) bool { return o.Timeout })
	if at < 0 || math.IsInf(valueOf(c.Metrics[metricOutage]), 1) {
		return ""
	}
	return overridesText(c.Overrides[at : at+1])
}

// NeedsVendorTimeouts reports whether the target kept the requirements with a timeout that differs from the vendor's. Its outage with the
// vendor's timeouts is then worth a run of its own. Call [Comparison.Finish] first.
func (c *Compared) NeedsVendorTimeouts() bool {
	return c.assessed.Verdict.IsKept() && c.changedTimeout() != ""
}

func (c *Comparison) printCriteria(p *basePrinter) {
	p.paragraph("", 0, p.style.dim, c.criteria(false))
}

// printFooter says how much evidence there is, and where.
func (c *Comparison) printFooter(p *basePrinter) {
	fewest, most := 0, 0
	for i, t := range c.Targets {
		if i == 0 || len(t.measured) < fewest {
			fewest = len(t.measured)
		}
		most = max(most, len(t.measured))
	}
	text := harness.Counted(most, "conclusive run") + " per target"
	if simulated, _ := c.countSimulated(); simulated == len(c.Targets) {
		text = harness.Counted(most, "simulated run") + " per target"
	}
	if fewest < most {
		text = harness.Number(fewest) + " to " + text
	}
	if slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.Conditions != "" }) {
		text += ", under different conditions"
	}
	if slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.unsimulatedNote() != "" }) {
		text += ", not fully simulated"
	}
	if c.hasDisksInMemory() {
		text += ". Latencies lack the cost of fsync; --runtime containers includes it"
	}
	text += ". For details, add --full"
	page := clean(p.page, 300)
	switch withPage := text + " or open " + page; {
	case page == "":
		p.paragraph("", 0, p.style.plain, text+".")
	case cells(withPage) <= p.width:
		p.line(withPage)
	default:
		p.paragraph("", 0, p.style.plain, text+" or open")
		p.line(page) // on one line, so that it can be opened
	}
	c.printReopen(p)
}

// printReopen writes the command that shows the comparison again, and to which the user can add targets.
func (c *Comparison) printReopen(p *basePrinter) {
	if c.File != "" {
		p.pasted("reopen", p.command(cmdline.New("compare", clean(c.File, 300)).String()))
	}
}

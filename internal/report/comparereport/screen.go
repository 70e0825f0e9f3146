package comparereport

import (
	"bytes"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Text writes the comparison for the terminal. If it exceeds a screen of 24 lines, it leaves out the columns that need a
// further table, and some notes. With options.Full, it writes the evidence for each target and ends with the answer.
func (c *Comparison) Text(w io.Writer, options layout.TextOptions) error {
	layouts := [][]func(*layout.Printer){
		{c.printAnswer, c.printCriteria, c.printTables, c.printEventual, c.printRegions, c.printDifferences, c.printFootnotes, c.printNoise, c.printTimeouts, c.printFooter},
		{c.printAnswer, c.printTable, c.printEventual, c.printRegions, c.printDifferences, c.printFootnotes, c.printTimeoutsBriefly, c.printFooter},
	}
	if options.Full {
		layouts = [][]func(*layout.Printer){{c.printEvidence, c.printTables, c.printEventual, c.printRegions, c.printDifferences, c.printFootnotes, c.printNoise, c.printAnswer}}
	}

	var text []byte
	for _, sections := range layouts {
		p := layout.NewPrinter(options)
		for _, section := range sections {
			section(p)
		}
		text = append(bytes.TrimRight(p.Out.Bytes(), "\n"), '\n')
		if bytes.Count(text, []byte("\n")) < layout.ScreenLines {
			break
		}
	}
	_, err := w.Write(text)
	return err
}

// Tradeoffs writes only what happened to the data of each setting, and who was served.
func (c *Comparison) Tradeoffs(w io.Writer, options layout.TextOptions) error {
	p := layout.NewPrinter(options)
	c.printTable(p)
	c.printFootnotes(p)
	c.printReopen(p)
	_, err := w.Write(p.Out.Bytes())
	return err
}

func (c *Comparison) printAnswer(p *layout.Printer) { p.Paragraph("", 0, p.Style.Bold, c.Answer) }

func (c *Comparison) printNoise(p *layout.Printer) {
	if text := c.noiseText(); text != "" {
		p.Paragraph("", 0, p.Style.Plain, text)
	}
}

func (c *Comparison) printRegions(p *layout.Printer) {
	head := []string{"read/write ms, *leader"}
	var rows [][]string
	for _, t := range c.Targets {
		row := []string{layout.TargetName(t.Target)}
		for i, region := range runreport.RegionRows(t.Regions) {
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
		p.Table([][]string{head}, rows)
		p.Line("")
	}
}

func wholeMilliseconds(l harness.Latency) string {
	switch {
	case l.Max == 0:
		return "–"
	case l.P50 < 1:
		return "<1"
	}
	return prose.Number(int(l.P50))
}

// printTimeouts names the most important non-default timeout of each target, because the outage depends on it.
func (c *Comparison) printTimeouts(p *layout.Printer) {
	if text := c.timeoutsText(); text != "" {
		p.Paragraph("", 0, p.Style.Plain, text)
	}
}

func (c *Comparison) printTimeoutsBriefly(p *layout.Printer) {
	var names []string
	for _, product := range c.products() {
		if slices.ContainsFunc(product.settings, func(t *Compared) bool { return t.changedTimeout() != "" }) {
			names = append(names, layout.TargetName(product.name))
		}
	}
	if len(names) > 0 {
		p.Paragraph("", 0, p.Style.Plain, "Non-default timeouts: "+prose.Listed(names, 3)+" (see --defaults).")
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
		targets[timeout] = append(targets[timeout], layout.TargetName(t.Target))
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
	if at < 0 || math.IsInf(runreport.ValueOf(c.Metrics[runreport.MetricOutage]), 1) {
		return ""
	}
	return runreport.OverridesText(c.Overrides[at : at+1])
}

// NeedsVendorTimeouts reports whether the target kept the requirements with a timeout that differs from the vendor's. Its outage with the
// vendor's timeouts is then worth a run of its own. Call [Comparison.Finish] first.
func (c *Compared) NeedsVendorTimeouts() bool {
	return c.assessed.Verdict.IsKept() && c.changedTimeout() != ""
}

func (c *Comparison) printCriteria(p *layout.Printer) {
	p.Paragraph("", 0, p.Style.Dim, c.criteria(false))
}

// printFooter says how much evidence there is, and where.
func (c *Comparison) printFooter(p *layout.Printer) {
	fewest, most := 0, 0
	for i, t := range c.Targets {
		if i == 0 || len(t.measured) < fewest {
			fewest = len(t.measured)
		}
		most = max(most, len(t.measured))
	}
	text := prose.Counted(most, "conclusive run") + " per target"
	if simulated, _ := c.countSimulated(); simulated == len(c.Targets) {
		text = prose.Counted(most, "simulated run") + " per target"
	}
	if fewest < most {
		text = prose.Number(fewest) + " to " + text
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
	page := layout.Clean(p.Page, 300)
	switch withPage := text + " or open " + page; {
	case page == "":
		p.Paragraph("", 0, p.Style.Plain, text+".")
	case layout.Width(withPage) <= p.Width:
		p.Line(withPage)
	default:
		p.Paragraph("", 0, p.Style.Plain, text+" or open")
		p.Line(page) // on one line, so that it can be opened
	}
	c.printReopen(p)
}

// printReopen writes the command that shows the comparison again, and to which the user can add targets.
func (c *Comparison) printReopen(p *layout.Printer) {
	if c.File != "" {
		p.Pasteable("reopen", p.Command(cmdline.New("compare", layout.Clean(c.File, 300)).String()))
	}
}

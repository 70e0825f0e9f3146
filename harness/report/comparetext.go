package report

import (
	"bytes"
	"cmp"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/prose"
)

// Text writes the comparison for the terminal. It leaves out details until the rest fits on a screen of 24 lines, but always has a
// line for each product. With options.Full, it writes the evidence for each target and ends with the answer.
func (c *Comparison) Text(w io.Writer, options TextOptions) error {
	layouts := [][]func(*printer){
		{c.printAnswer, c.printChoices, c.printTable, c.printRegions, c.printTimeouts, c.printCriteria, c.printFooter},
		{c.printAnswer, c.printChoices, c.printTable, c.printRegions, c.printTimeoutsBriefly, c.printFooter},
		{c.printAnswer, c.printChoices, c.printRegions, c.printTimeouts, c.printCriteria, c.printFooter},
		{c.printAnswer, c.printChoices, c.printRegions, c.printTimeoutsBriefly, c.printFooter},
		{c.printAnswer, c.printChoices, c.printTimeoutsBriefly, c.printFooter},
		{c.printAnswer, c.printTable, c.printTimeoutsBriefly, c.printFooter},
	}
	if options.Full {
		layouts = [][]func(*printer){{c.printEvidence, c.printTable, c.printAnswer, c.printChoices}}
	}

	var text []byte
	for _, layout := range layouts {
		p := newPrinter(options)
		for _, section := range layout {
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

func (c *Comparison) printAnswer(p *printer) { p.paragraph("", 0, p.style.bold, c.Answer) }

func (c *Comparison) printChoices(p *printer) {
	for _, choice := range c.Choices {
		p.paragraph("- ", 2, p.style.plain, choice.Text)
	}
	p.line("")
}

// printTable writes the marks of the page's table, and the two prices.
func (c *Comparison) printTable(p *printer) {
	trials := slices.DeleteFunc(c.columns(), func(trial Trial) bool {
		return trial == FlatOut && !slices.ContainsFunc(c.Targets, func(t *Compared) bool { return t.markOf(trial) == markViolated })
	})
	metrics := slices.DeleteFunc(c.metricColumns(), func(column metricColumn) bool { return column.metric == metricMinority })

	head := [][]string{{""}, {""}}
	addTitle := func(title string) {
		upper, lower, hasTwoWords := strings.Cut(title, " ")
		if !hasTwoWords {
			upper, lower = "", title
		}
		head[0] = append(head[0], upper)
		head[1] = append(head[1], lower)
	}
	for _, trial := range trials {
		title, _ := trial.words(c.terms())
		if trial == Swarm {
			title = "simulated " + title
		}
		addTitle(title)
	}
	for _, column := range metrics {
		addTitle(column.title)
	}

	var rows [][]string
	for _, product := range c.products() {
		for _, t := range product.settings {
			row := []string{targetName(t.Target)}
			for _, trial := range trials {
				row = append(row, t.markText(trial))
			}
			for _, column := range metrics {
				row = append(row, cmp.Or(t.Metrics[column.metric].Text, "–"))
			}
			rows = append(rows, row)
		}
	}
	p.table(head, rows)
	legend := c.legend(trials)
	if slices.ContainsFunc(c.Targets, (*Compared).wasSearched) {
		legend += "; search: runs, failure rate"
	}
	p.paragraph("  ", 2, p.style.dim, legend)
	p.line("")
}

// markText is the mark of a cell. That of a search without a violation has its runs and the bound on their failure rate.
func (c *Compared) markText(trial Trial) string {
	mark := c.markOf(trial)
	if trial != Swarm || c.Search == nil || mark != markKept && mark != markUnpromised {
		return string(mark)
	}
	return string(mark) + " " + harness.Number(len(c.Search.Passed)) + " " + c.Search.bound()
}

func (c *Comparison) printRegions(p *printer) {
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
func (p *printer) table(head, rows [][]string) {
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
func (c *Comparison) printTimeouts(p *printer) {
	if text := c.timeoutsText(); text != "" {
		p.paragraph("", 0, p.style.plain, text)
	}
}

func (c *Comparison) printTimeoutsBriefly(p *printer) {
	var names []string
	for _, t := range c.Targets {
		if t.changedTimeout() != "" {
			names = append(names, targetName(t.Target))
		}
	}
	if len(names) > 0 {
		p.paragraph("", 0, p.style.plain, "Non-default timeouts: "+harness.Listed(names, 4)+" (see --defaults).")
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
	if at < 0 || math.IsInf(c.Metrics[metricOutage].value, 1) {
		return ""
	}
	return overridesText(c.Overrides[at : at+1])
}

func (c *Comparison) printCriteria(p *printer) { p.paragraph("", 0, p.style.dim, c.criteria(false)) }

// printFooter says how much evidence there is, and where.
func (c *Comparison) printFooter(p *printer) {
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
func (c *Comparison) printReopen(p *printer) {
	if c.File != "" {
		p.pasted("reopen", p.command(cmdline.New("compare", clean(c.File, 300)).String()))
	}
}

// The widths of the columns on both sides of a strip.
const stripLabelWidth, stripValueWidth = 13, 8

func (c *Comparison) printEvidence(p *printer) {
	p.line(p.style.dim(padLeft("availability during the "+c.terms().Fault+":   reads  writes", p.width)))
	for i, t := range c.Targets {
		if i == 0 || t.assessed.Verdict != c.Targets[i-1].assessed.Verdict {
			p.line(p.style.bold(groups[t.assessed.Verdict].name))
		}
		r := c.row(t)
		p.paragraph("  ", 2, p.style.bold, r.Target)
		p.paragraph("    ", 4, p.style.dim, cmp.Or(r.Version, r.Summary, "–"))
		if r.Picture != nil {
			c.printStrips(p, r, t.shown)
		}
		printFindings(p, r)
		p.line("")
	}
	p.paragraph("  ", 2, p.style.dim, stripLegend)
	p.paragraph("  ", 2, p.style.dim, c.method())
	if p.page != "" {
		p.pasted("report", clean(p.page, 300))
	}
	p.pasted("rerun", p.command(c.Command))
	c.printReopen(p)
	p.line("")
}

func (c *Comparison) printStrips(p *printer, r comparedRow, shown Input) {
	room := p.width - stripLabelWidth - 2*stripValueWidth
	line := func(side, strip string, reads, writes answeredCell) {
		values := padLeft(reads.Text, stripValueWidth) + padLeft(writes.Text, stripValueWidth)
		p.line(p.style.dim(pad("    "+side, stripLabelWidth)) + pad(strip, room) + values)
	}
	hit, others := strips(shown, room)
	line(c.terms().Hit, hit, r.Answered[0], r.Answered[1])
	line(c.terms().Others, others, r.Answered[2], r.Answered[3])
}

func printFindings(p *printer, r comparedRow) {
	paint := p.style.plain
	if r.Broken {
		paint = p.style.bad
	}
	p.paragraph("    ", 4, paint, r.Mark+" "+r.Story+".")

	figures := ""
	for _, f := range r.Figures {
		if f.Text != "–" {
			figures += upper(f.Label) + ": " + f.String() + ". "
		}
	}
	for _, text := range append([]string{r.Needs, r.trialsText(), r.Searched, figures + r.Notes}, r.setupText()...) {
		if text != "" {
			p.paragraph("    ", 4, p.style.plain, text)
		}
	}
	for _, source := range r.sources() {
		p.line(p.style.dim("    " + source)) // on one line, so that it can be opened
	}
}

// stripLegend explains the characters that strips draws.
const stripLegend = "o = correct response, . = unavailable, X = incorrect response or lost write"

// strips draws the time of the clients of the node that was cut off, and of the others, in text.
func strips(in Input, width int) (cut, others string) {
	faults := measuredFaults(in)
	end := loadLength(in)
	var sides [2][clientCells][3]time.Duration
	for s := range in.Results.ClientTime(in.History, in.Info) {
		side := 1
		if slices.Contains(affectedAt(faults, s.From), s.Call.Node) {
			side = 0
		}
		spread(&sides[side], s, end)
	}
	draw := func(cells *[clientCells][3]time.Duration) string {
		var b strings.Builder
		for x := range width {
			var all [3]time.Duration
			for i := x * clientCells / width; i < (x+1)*clientCells/width; i++ {
				for k := range all {
					all[k] += cells[i][k]
				}
			}
			switch {
			case all == [3]time.Duration{}:
				b.WriteByte(' ')
			case all[harness.WrongAnswer]*10 > all[harness.RightAnswer]+all[harness.NoAnswer]:
				b.WriteByte('X')
			case all[harness.NoAnswer] > all[harness.RightAnswer]:
				b.WriteByte('.')
			default:
				b.WriteByte('o')
			}
		}
		return b.String()
	}
	if hit := affectedAt(faults, 0); len(hit) > 0 && !slices.ContainsFunc(hit, in.Info.Roles.Serves) {
		return pad(clip("no clients on "+nodeList(hit), width), width), draw(&sides[1])
	}
	return draw(&sides[0]), draw(&sides[1])
}

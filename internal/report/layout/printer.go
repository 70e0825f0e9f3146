package layout

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Printer collects the output line by line.
type Printer struct {
	Out     bytes.Buffer
	Width   int
	Style   Style
	Program string
	Page    string
	wording Wording       // may be nil
	Naming  remedy.Naming // may be nil
}

// NewPrinter returns a printer without any output yet.
func NewPrinter(options TextOptions) *Printer {
	p := &Printer{Width: max(60, options.Width), Style: Style{on: options.Color}, Program: cmp.Or(options.Program, Program()),
		Page: options.Page, wording: options.Wording, Naming: options.Naming}
	if options.Width == 0 {
		p.Width = 80
	}
	return p
}

// LabelWidth is the width of the labels on the left, including the indentation.
const LabelWidth = 14

// Line writes one line, without trailing spaces.
func (p *Printer) Line(text string) { p.Out.WriteString(strings.TrimRight(text, " ") + "\n") }

// Gap writes an empty line, unless the output is empty or ends with one.
func (p *Printer) Gap() {
	if p.Out.Len() > 0 && !bytes.HasSuffix(p.Out.Bytes(), []byte("\n\n")) {
		p.Line("")
	}
}

// Labelled writes a text beside a label. The text is wrapped and stays to the right of the label.
func (p *Printer) Labelled(label, text string) {
	head := "  " + p.Style.Dim(label) + strings.Repeat(" ", max(1, LabelWidth-2-len(label)))
	p.Paragraph(head, LabelWidth, p.Style.Plain, text)
}

// Paragraph writes a text after a head, which takes some columns, and keeps the text to the right of it.
func (p *Printer) Paragraph(head string, columns int, paint func(string) string, text string) {
	for _, line := range Wrap(text, p.Width-columns) {
		p.Line(head + paint(line))
		head = strings.Repeat(" ", columns)
	}
}

// Reword words a sentence for the user. advice has the parts of what was formatted into it.
func (p *Printer) Reword(text string, advice ...remedy.Text) string {
	text = Printable(remedy.Within(text, advice...).Render(p.Program, p.Naming))
	if p.wording == nil {
		return text
	}
	return p.wording.Reword(text)
}

// Command returns a stored command as this user would type it.
func (p *Printer) Command(stored string) string {
	return Clean(cmdline.Retype(stored, p.Program), MaxCommandLength)
}

// Exit writes the exit code and its meaning.
func (p *Printer) Exit(o Outcome) {
	p.Labelled("exit", fmt.Sprintf("%d: %s", o.Exit, o.Meaning))
}

// Pasteable writes a command or a path that can be copied. A long command is broken before a flag or an argument, with a
// backslash as in a shell. Words are never broken.
func (p *Printer) Pasteable(label, text string) {
	head, indent := "  "+p.Style.Dim(Pad(label, LabelWidth-2)), LabelWidth
	parts := shellParts(text, 0)
	narrow := func(part string) bool { return Width(part)+2 > p.Width-LabelWidth }
	if label == "" || slices.ContainsFunc(parts, narrow) {
		if indent = 4; label != "" {
			p.Line(head)
		}
		head = strings.Repeat(" ", indent)
	}

	p.fill(head, indent, text)
}

// Indented writes a command as [Printer.Pasteable] does, without a label.
func (p *Printer) Indented(indent int, text string) {
	p.fill(strings.Repeat(" ", indent), indent, text)
}

// fill writes a command after a head that takes indent columns.
func (p *Printer) fill(head string, indent int, text string) {
	// Long values stay with their flags too, unless that takes another line of the screen.
	room := p.Width - indent - len(` \`)
	lines := FillLines(shellParts(text, 0), room)
	if joined := FillLines(shellParts(text, room), room); len(joined) <= len(lines) {
		lines = joined
	}
	for _, line := range lines[:len(lines)-1] {
		p.Line(head + line + ` \`)
		head = strings.Repeat(" ", indent)
	}
	p.Line(head + lines[len(lines)-1])
}

// FillLines joins parts into at least one line. Only a line with a single part can be wider than width.
func FillLines(parts []string, width int) (lines []string) {
	line := ""
	for _, part := range parts {
		if line != "" && Width(line)+1+Width(part) > width {
			lines = append(lines, line)
			line = ""
		}
		line = strings.TrimSpace(line + " " + part)
	}
	return append(lines, line)
}

// shellWord matches a word of a command. It must not be broken within quotes, where a backslash would stay.
var shellWord = regexp.MustCompile(`(?:\\.|'[^']*'|\S)+`)

// shellParts splits a command between its words, but leaves a short value with its flag, such as --seed 7. A longer value stays
// with its flag if both fit in width columns.
func shellParts(text string, width int) []string {
	const short = 8
	var parts []string
	for _, word := range shellWord.FindAllString(text, -1) {
		last := len(parts) - 1
		followsFlag := last >= 0 && strings.HasPrefix(parts[last], "--") && !strings.Contains(parts[last], " ")
		if followsFlag && (len(word) <= short || !strings.HasPrefix(word, "-") && Width(parts[last])+1+Width(word) <= width) {
			parts[last] += " " + word
		} else {
			parts = append(parts, word)
		}
	}
	return parts
}

// Style colours text if that is wanted. Colour is never the only sign of a meaning.
type Style struct{ on bool }

// Paint surrounds a text with an ANSI code.
func (s Style) Paint(code, text string) string {
	if !s.on || text == "" {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// Plain returns the text as it is.
func (s Style) Plain(text string) string { return text }

// Dim is for labels and other secondary text.
func (s Style) Dim(text string) string { return s.Paint("2", text) }

// Bold is for headlines.
func (s Style) Bold(text string) string { return s.Paint("1", text) }

// Bad is for anomalies.
func (s Style) Bad(text string) string { return s.Paint("1;31", text) }

// Fault is for faults and warnings.
func (s Style) Fault(text string) string { return s.Paint("33", text) }

// Verdict returns the function that paints a text in the colour of an outcome.
func (s Style) Verdict(o Outcome) func(string) string {
	code := map[string]string{
		"valid": "1;32", "violation": "1;31", "allowed": "1;38;5;208", "slow": "1;33", "unknown": "1;90", "error": "1;35",
	}[o.Class]
	return func(text string) string { return s.Paint(code, text) }
}

// TextOptions holds the options of the reports for the terminal.
type TextOptions struct {
	Width   int    // columns; 0 means 80, and the minimum is 60
	Color   bool   // whether to use ANSI escape sequences
	Full    bool   // everything that is known, instead of one screen
	Program string // how the user runs capsize; "" means as now: see [Program]
	Page    string // where the report for browsers is, if there is one
	// Runs is for one of many runs: what they showed together, and in a second line how this one was chosen. The report begins
	// with it.
	Runs string
	// Seeds lists the seeds of the runs that had the outcome of this one. It is a pointer so that the options stay comparable.
	Seeds *[]uint64
	// RunName is how commands name the run; "" means by its directory.
	RunName string
	// IsTrusted means that the user trusts the run's plan, so that commands need no --allow-command.
	IsTrusted bool
	// Rerun is the command that runs the plan file again, without a seed. If it is "", the complete command of the results is used.
	Rerun string
	// Unplanned is the Compose file of an application whose requests capsize had to choose, or "".
	Unplanned string
	// Wording, if it is not nil, rewrites the advice, which otherwise names flags.
	Wording Wording
	// Naming is how capsize's command line names the settings in advice.
	Naming remedy.Naming
}

// Wording adapts advice to the user, who may for example have to change a plan instead of a flag.
type Wording interface{ Reword(advice string) string }

// ScreenLines is the height of a small terminal. The prompt takes the last line.
const ScreenLines = 24

// Table writes names with columns of values. A name that is too long gets a line of its own.
func (p *Printer) Table(head, rows [][]string) { p.GroupedTable(head, rows, nil) }

// GroupedTable is [Printer.Table] with a heading before some rows, by their index.
func (p *Printer) GroupedTable(head, rows [][]string, headings map[int]string) {
	all := slices.Concat(head, rows)
	widths := make([]int, len(head[0]))
	for _, row := range all {
		for i, cell := range row {
			widths[i] = max(widths[i], Width(cell)+2)
		}
	}
	room := p.Width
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
			p.Line(p.Style.Bold(heading))
		}
		line := "  " + row[0]
		if Width(line) > widths[0] {
			p.Line(Clip(line, p.Width))
			line = ""
		}
		line = Pad(line, widths[0])
		for column, cell := range row[1:] {
			line += PadLeft(cell, widths[column+1])
		}
		line = Clip(line, p.Width)
		if i < len(head) {
			line = p.Style.Dim(line)
		}
		p.Line(line)
	}
}

package report

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// basePrinter collects the output line by line.
type basePrinter struct {
	out     bytes.Buffer
	width   int
	style   style
	program string
	page    string
	wording Wording       // may be nil
	naming  remedy.Naming // may be nil
}

// newBasePrinter returns a printer without any output yet.
func newBasePrinter(options TextOptions) *basePrinter {
	p := &basePrinter{width: max(60, options.Width), style: style{on: options.Color}, program: cmp.Or(options.Program, Program()),
		page: options.Page, wording: options.Wording, naming: options.Naming}
	if options.Width == 0 {
		p.width = 80
	}
	return p
}

// labelWidth is the width of the labels on the left, including the indentation.
const labelWidth = 14

func (p *basePrinter) line(text string) { p.out.WriteString(strings.TrimRight(text, " ") + "\n") }

// labelled writes a text beside a label. The text is wrapped and stays to the right of the label.
func (p *basePrinter) labelled(label, text string) {
	head := "  " + p.style.dim(label) + strings.Repeat(" ", max(1, labelWidth-2-len(label)))
	p.paragraph(head, labelWidth, p.style.plain, text)
}

// paragraph writes a text after a head, which takes some columns, and keeps the text to the right of it.
func (p *basePrinter) paragraph(head string, columns int, paint func(string) string, text string) {
	for _, line := range wrap(text, p.width-columns) {
		p.line(head + paint(line))
		head = strings.Repeat(" ", columns)
	}
}

// reword words a sentence for the user. advice has the parts of what was formatted into it.
func (p *basePrinter) reword(text string, advice ...remedy.Text) string {
	text = Printable(remedy.Within(text, advice...).Render(p.program, p.naming))
	if p.wording == nil {
		return text
	}
	return p.wording.Reword(text)
}

// command returns a stored command as this user would type it.
func (p *basePrinter) command(stored string) string {
	return clean(cmdline.Retype(stored, p.program), longestCommand)
}

func (p *basePrinter) exit(o Outcome) {
	p.labelled("exit", fmt.Sprintf("%d: %s", o.Exit, o.Meaning))
}

// pasted writes a command or a path that can be copied. A long command is broken before a flag or an argument, with a
// backslash as in a shell. Words are never broken.
func (p *basePrinter) pasted(label, text string) {
	head, indent := "  "+p.style.dim(pad(label, labelWidth-2)), labelWidth
	parts := shellParts(text, 0)
	narrow := func(part string) bool { return cells(part)+2 > p.width-labelWidth }
	if label == "" || slices.ContainsFunc(parts, narrow) {
		if indent = 4; label != "" {
			p.line(head)
		}
		head = strings.Repeat(" ", indent)
	}

	p.fill(head, indent, text)
}

// indented writes a command as [basePrinter.pasted] does, without a label.
func (p *basePrinter) indented(indent int, text string) {
	p.fill(strings.Repeat(" ", indent), indent, text)
}

// fill writes a command after a head that takes indent columns.
func (p *basePrinter) fill(head string, indent int, text string) {
	// Long values stay with their flags too, unless that takes another line of the screen.
	room := p.width - indent - len(` \`)
	lines := fillLines(shellParts(text, 0), room)
	if joined := fillLines(shellParts(text, room), room); len(joined) <= len(lines) {
		lines = joined
	}
	for _, line := range lines[:len(lines)-1] {
		p.line(head + line + ` \`)
		head = strings.Repeat(" ", indent)
	}
	p.line(head + lines[len(lines)-1])
}

// fillLines joins parts into at least one line. Only a line with a single part can be wider than width.
func fillLines(parts []string, width int) (lines []string) {
	line := ""
	for _, part := range parts {
		if line != "" && cells(line)+1+cells(part) > width {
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
		if followsFlag && (len(word) <= short || !strings.HasPrefix(word, "-") && cells(parts[last])+1+cells(word) <= width) {
			parts[last] += " " + word
		} else {
			parts = append(parts, word)
		}
	}
	return parts
}

// style colours text if that is wanted. Colour is never the only sign of a meaning.
type style struct{ on bool }

func (s style) paint(code, text string) string {
	if !s.on || text == "" {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

func (s style) plain(text string) string { return text }
func (s style) dim(text string) string   { return s.paint("2", text) }
func (s style) bold(text string) string  { return s.paint("1", text) }
func (s style) bad(text string) string   { return s.paint("1;31", text) }
func (s style) fault(text string) string { return s.paint("33", text) }

func (s style) verdict(o Outcome) func(string) string {
	code := map[string]string{
		"valid": "1;32", "violation": "1;31", "allowed": "1;38;5;208", "slow": "1;33", "unknown": "1;90", "error": "1;35",
	}[o.Class]
	return func(text string) string { return s.paint(code, text) }
}

package runreport

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/report/aftermath"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Change says how a service differs after the fault of a finding.
type Change struct {
	// Service is the subject of the Clause, which ends with a colon if a Quote from its log follows.
	Service, Clause, Quote string

	line figure.LogLine // of the Quote
}

// maxChanges is how many services a report describes.
const maxChanges = 5

// ChangesOf returns the services that had changed, the most suspect first.
func ChangesOf(in figure.Input) (changes []Change) {
	services := aftermath.Of(in)
	for _, s := range services[:min(len(services), maxChanges)] {
		change := Change{Service: layout.Clean(s.Name, figure.MaxGridNameLength)}
		var clauses []string
		if s.Exits != nil {
			clauses = append(clauses, exitsClause(s.Exits))
		}
		for _, silence := range s.Silences {
			clauses = append(clauses, fmt.Sprintf("sent nothing to %s after %s", layout.Clean(silence.To, figure.MaxGridNameLength), prose.At(silence.Since)))
		}
		if r := s.Repeated; r != nil {
			clauses = append(clauses, repetitionClause(r))
			change.line = r.Line
			change.Quote = layout.Clean(r.Line.Message(), layout.MaxLineLength)
		}
		change.Clause = strings.Join(clauses, "; ")
		changes = append(changes, change)
	}
	return changes
}

// Clue returns the best hint at the cause of a run's first finding in one sentence, or "".
func Clue(in figure.Input) string {
	for _, e := range in.Events {
		if cause, found := strings.CutPrefix(e.Text, pacing.NotReadyAfterHeal); found && e.Kind == harness.Noticed {
			return "the cluster was not ready after the faults: " + layout.Clean(cause, layout.MaxLineLength)
		}
	}
	changes := ChangesOf(in)
	if len(changes) == 0 {
		return ""
	}
	return strings.TrimSpace(changes[0].Service + " " + changes[0].Clause + " " + changes[0].Quote)
}

func exitsClause(e *aftermath.Exits) string {
	text := "exited at " + prose.At(e.First.At)
	if e.Count > 1 {
		text = fmt.Sprintf("exited %s times from %s on", prose.Number(e.Count), prose.At(e.First.At))
	}
	if how := layout.Clean(e.First.Text, layout.MaxValueLength); how != "" {
		text += " (" + how + ")"
	}
	if e.IsFinal {
		text += ", and stayed down"
	}
	return text
}

func repetitionClause(r *aftermath.Repetition) string {
	until := "and still at the end"
	if r.Until > 0 {
		until = "until " + prose.At(r.Until)
	}
	return fmt.Sprintf("logged a new line %s times, %s:", prose.Number(r.Count), until)
}

// The most services that the terminal describes without --full, and the most lines of each quote.
const (
	maxTextChanges = 2
	maxQuoteLines  = 2
)

// changes writes what had changed in some services.
func (p *printer) changes(changes []Change) {
	for _, c := range changes {
		p.Labelled(c.Service, c.Clause)
		if c.Quote == "" {
			continue
		}
		for _, line := range wrapWithin(c.Quote, p.Width-layout.LabelWidth, maxQuoteLines) {
			p.Line(layout.Pad("", layout.LabelWidth) + p.Style.Fault(line))
		}
	}
	if len(changes) > 0 {
		p.Line("")
	}
}

// wrapWithin wraps a text, and cuts it short after some lines.
func wrapWithin(text string, width, maxLines int) []string {
	lines := layout.Wrap(text, width)
	if len(lines) > maxLines {
		return append(lines[:maxLines-1], layout.Clip(strings.Join(lines[maxLines-1:], " "), width))
	}
	return lines
}

// withQuotedLines marks the lines of a page's log that the changes quote, and adds those that it lacks. The page opens its log at the first.
func withQuotedLines(lines []logLine, changes []Change) []logLine {
	class := "quoted first-quoted"
	for _, c := range changes {
		if c.Quote == "" {
			continue
		}
		quoted := logLine{At: prose.At(c.line.At), Node: layout.Clean(c.Service, maxLogNodeName), Class: class, ms: layout.Milliseconds(c.line.At)}
		quoted.Text = layout.Clean(strings.TrimSpace(c.line.Text), layout.MaxLineLength)
		class = "quoted"

		if i := slices.IndexFunc(lines, func(l logLine) bool {
			return l.Node == quoted.Node && l.ms == quoted.ms && strings.HasPrefix(l.Text, quoted.Text)
		}); i >= 0 {
			lines[i].Class = quoted.Class
			continue
		}
		position := sort.Search(len(lines), func(i int) bool { return lines[i].ms > quoted.ms })
		lines = slices.Insert(lines, position, quoted)
	}
	return lines
}

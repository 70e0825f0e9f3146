package runreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// maxExchanges is the number of operations whose messages a report shows.
const maxExchanges = 6

// exchange is an operation with its messages. Each line of the text begins with > if it was sent, or with <.
type exchange struct{ Title, Text string }

// exchangesOf returns the messages of the first finding's example, as far as the run has recorded them.
func exchangesOf(in figure.Input) (all []exchange) {
	f := in.Results.Findings[0]
	ops := slices.DeleteFunc(slices.Clone(f.Ops), func(op record.OpResult) bool {
		return len(in.Wire[op.Index].Messages) == 0
	})
	for i := 0; len(ops) > maxExchanges && i < len(ops); { // the earliest ones go, unless the finding is about them
		if ops[i].Index == f.Impossible || figure.IsMissed(f, ops[i]) {
			i++
		} else {
			ops = slices.Delete(ops, i, i+1)
		}
	}

	for _, op := range ops[:min(len(ops), maxExchanges)] {
		title := fmt.Sprintf("The %s of process %d through %s at %s",
			layout.Clean(op.F, 40), op.Process, figure.EndpointOf(op, 20), layout.TimeAt(op.CallMS))
		if op.ReturnMS != nil {
			title += ", which took " + layout.Span(*op.ReturnMS-op.CallMS)
		}
		text := transcriptOf(in.Wire[op.Index])
		if op.Outcome == history.Info {
			text += "\n(the outcome is unknown: " + figure.ErrorText(op.Error) + ")"
		}
		all = append(all, exchange{title + ":", text})
	}
	return all
}

func transcriptOf(op wiretap.Operation) string {
	var lines []string
	for i, m := range op.Messages {
		if op.Omitted > 0 && i == len(op.Messages)/2 {
			lines = append(lines, "("+prose.Counted(op.Omitted, "more message")+")")
		}
		mark := "> "
		if m.Sent == "" {
			mark = "< "
		}
		for line := range strings.SplitSeq(strings.TrimRight(m.Sent+m.Received, "\r\n"), "\n") {
			lines = append(lines, strings.TrimRight(mark+layout.Clean(line, wiretap.MaxText+1), " "))
		}
	}
	return strings.Join(lines, "\n")
}

// exchanges writes them for the terminal.
func (p *printer) exchanges(in figure.Input) {
	for _, e := range exchangesOf(in) {
		p.Line("")
		p.Paragraph("  ", 2, p.Style.Plain, e.Title)
		for line := range strings.SplitSeq(e.Text, "\n") {
			p.Paragraph("    ", 6, p.Style.Dim, line)
		}
	}
}

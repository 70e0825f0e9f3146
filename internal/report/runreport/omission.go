package runreport

import (
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// omissionRow describes an operation that a run left out.
type omissionRow struct {
	Text     string        // one or two sentences
	Exchange []layout.Fact // the request and the response, if the contract check found the reason
}

// omissionRows returns what there is to say about left-out operations below the headline.
func omissionRows(r harness.Results) []omissionRow {
	var rows []omissionRow
	for _, o := range r.LeftOut[:min(len(r.LeftOut), maxTextKinds)] {
		var sentences []string
		if r.Verdict != harness.Valid { // otherwise the headline says it
			sentences = append(sentences, prose.UpperFirst(layout.Clean(o.Summary, 100))+".")
		}
		if o.Reason != "" {
			sentences = append(sentences, prose.UpperFirst(layout.Clean(o.Reason, 200))+":")
		}
		if sentences == nil {
			continue
		}

		exchange := layout.NonEmptyFacts([]layout.Fact{
			{Label: "request", Text: layout.Clean(o.Request, 300)},
			{Label: "response", Text: layout.Clean(o.Response, 300)},
		})
		rows = append(rows, omissionRow{strings.Join(sentences, " "), exchange})
	}
	return rows
}

// omissions writes which operations were left out, and why.
func (p *printer) omissions(r harness.Results) {
	for _, row := range omissionRows(r) {
		p.Paragraph("  ", 2, p.Style.Plain, row.Text)
		for _, f := range row.Exchange {
			p.Paragraph("    "+p.Style.Dim(layout.Pad(f.Label, 10)), 14, p.Style.Plain, f.Text)
		}
	}
}

package runreport

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// gridPicture is the grid on the page.
type gridPicture struct {
	Requests []layout.Fact // each with its usual latency
	Services []gridService
	Legend   []gridKey
	HasAlarm bool
	Caveats  []string
	Moments  []gridMoment
}

// gridService has the rows of one service.
type gridService struct {
	Name, Remark string
	Rows         []gridPictureRow
}

type gridPictureRow struct {
	Fault, Times string
	Cells        []gridPictureCell
}

type gridPictureCell struct {
	Outcome                impact.Outcome // a class of the page
	Text, Recovery         string
	IsRequired, IsAlarming bool
	Moment                 string // the ID of a [gridMoment]
}

type gridKey struct {
	Outcome       impact.Outcome
	Word, Meaning string
}

// gridMoment is what a cell links to: a description above the timeline, and the part of the run that the script then shows.
type gridMoment struct {
	ID, Title, Text, Request string
	From, At, To             string // in milliseconds; At is the start of the fault
}

func gridPictureOf(in figure.Input) *gridPicture {
	g := spreadOf(in.Results)
	if g == nil {
		return nil
	}
	p := &gridPicture{Caveats: g.caveats(), HasAlarm: someCell(g.Rows, isAlarming)}
	for _, request := range g.Requests {
		usual := ""
		if request.Served > 0 {
			usual = "usually " + prose.HowLong(request.Median)
		}
		p.Requests = append(p.Requests, layout.Fact{Label: request.Name, Text: usual})
	}
	for _, o := range outcomesIn(g.Rows) {
		p.Legend = append(p.Legend, gridKey{o, figure.OutcomeLooks[o].Word, figure.OutcomeLooks[o].Meaning})
	}

	for i, row := range g.Rows {
		if i == 0 || !row.HasSameServices(g.Rows[i-1]) {
			p.Services = append(p.Services, gridService{Name: serviceName(row), Remark: g.remark(row)})
		}
		shown := gridPictureRow{Fault: row.Kinds[0]}
		if len(row.Faults) > 1 && len(row.Services) == 1 {
			shown.Times = fmt.Sprintf("worst of %d", len(row.Faults))
		}
		for j, c := range row.Cells {
			moment := momentOf(in, row, c, g.Requests[j].Name)
			moment.ID = fmt.Sprintf("cell-%d-%d", i+1, j+1)
			p.Moments = append(p.Moments, moment)
			shown.Cells = append(shown.Cells, gridPictureCell{
				Outcome: c.Outcome, Text: outcomeText(c), Recovery: recoveryPhrase(c), IsRequired: c.Required, IsAlarming: isAlarming(c), Moment: moment.ID,
			})
		}
		service := &p.Services[len(p.Services)-1]
		service.Rows = append(service.Rows, shown)
	}
	return p
}

// momentOf covers the worst fault of a cell and its slowest recovery, which may have followed another fault.
func momentOf(in figure.Input, row impact.Row, c impact.Cell, request string) gridMoment {
	const margin = 2 * time.Second
	shown := Window{c.From, c.To}
	if r := c.Recovery; r.After >= promptRecovery {
		shown = Window{min(shown.From, r.Heal), max(shown.To, r.Heal+r.After)}
	}

	var faults []string
	for _, f := range in.Results.Faults {
		if slices.Contains(row.Faults, f.ID) && layout.Duration(f.StartMS) < c.To && layout.Duration(figure.HealTime(f, layout.Milliseconds(c.To))) > c.From {
			faults = append(faults, figure.FaultSentence(f))
		}
	}
	return gridMoment{
		Title:   fmt.Sprintf("From %s to %s, %s.", prose.At(c.From), prose.At(c.To), prose.Listed(faults, 3)),
		Text:    cellSentences(c, request),
		Request: request,
		From:    layout.Coordinate(layout.Milliseconds(shown.From - margin)),
		At:      layout.Coordinate(layout.Milliseconds(c.From)),
		To:      layout.Coordinate(layout.Milliseconds(shown.To + margin)),
	}
}

// cellSentences gives the evidence behind a cell.
func cellSentences(c impact.Cell, request string) string {
	sent := prose.Counted(c.Sent+c.Late, request+" request")
	sentences := []string{fmt.Sprintf("%s of %s succeeded in that time", prose.Number(c.Served), sent)}
	switch c.Outcome {
	case impact.Served, impact.Slow:
		sentences[0] += ", typically in " + prose.HowLong(c.Median)
	case impact.Deferred:
		sentences[0] += ", but reads did not show most of those writes"
	case impact.Failed:
		sentences = append(sentences, fmt.Sprintf(`A typical failure took %s, with the error "%s"`, prose.HowLong(c.Median), figure.ErrorText(c.Error)))
	case impact.Hung:
		sentences = append(sentences, "Requests timed out, or waited until the fault had ended")
	case impact.Pending:
		sentences = append(sentences, "The application responded, but did not finish the work")
	case impact.Masked:
		sentences = append(sentences, "The request had not recovered from the fault of another service")
	}
	if c.Limited > 0 {
		sentences = append(sentences, "A rate limit rejected "+prose.Counted(c.Limited, "other request"))
	}
	if phrase := recoveryPhrase(c); phrase != "" && c.Recovery.State != "" {
		sentences = append(sentences, fmt.Sprintf("After the heal at %s: %s", prose.At(c.Recovery.Heal), phrase))
	}
	return strings.Join(sentences, ". ") + "."
}

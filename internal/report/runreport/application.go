package runreport

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// withoutSoleLeaders removes the events in which the only node of an application's service became its leader.
func withoutSoleLeaders(in figure.Input) figure.Input {
	if !figure.IsApplication(in.Results) {
		return in
	}
	without := func(events []harness.Event) []harness.Event {
		return slices.DeleteFunc(slices.Clone(events), func(e harness.Event) bool {
			return e.Kind == harness.NodeLeads && len(in.Info.Roles.Of(e.Node).Nodes) == 1
		})
	}
	in.Events = without(in.Events)
	in.Results.Findings = slices.Clone(in.Results.Findings)
	for i, f := range in.Results.Findings {
		in.Results.Findings[i].Events = without(f.Events)
	}
	return in
}

// applicationJudgement is [judgement] for a reader who knows no consistency models. It returns "" if the general wording fits.
func applicationJudgement(r harness.Results) string {
	switch f := r.Findings[0]; {
	case !figure.IsApplication(r):
	case f.Check == impact.Check:
		return `This violates your requirement "` + layout.Clean(string(f.Guarantee), 120) + `"`
	case f.Guarantee == harness.Recovers:
		return "An application must recover by itself once a fault has ended"
	case f.Promised && !f.Required && r.ByDefault && f.Breaks(r.Promises) == harness.Linearizable:
		return "By default, every acknowledged write must take effect once, and be visible immediately; " + promisesAdvice.String() + " guarantee"
	}
	return ""
}

// survivalClause names the requirements of a valid run that the grid shows, or returns "".
func survivalClause(r harness.Results) string {
	var held []string
	for _, need := range r.Require.Survivals {
		held = append(held, layout.Clean(need.String(), 120))
	}
	if len(held) == 0 {
		return ""
	}
	return "; " + prose.Listed(held, 2)
}

// applicationFigures is [figuresOf] without the availability, which the grid shows.
func applicationFigures(r harness.Results) []layout.Fact {
	return []layout.Fact{
		{Label: "Requests sent", Text: prose.Number(r.Ops.Total)},
		{Label: "Requests that succeeded", Text: prose.Number(r.Ops.OK)},
		faultsFigure(r),
		{Label: "Latency (p50, p99)", Text: layout.Span(r.P50) + ", " + layout.Span(r.P99)},
	}
}

// baselineFacts says how each request behaved without faults.
func baselineFacts(r harness.Results) []layout.Fact {
	list := []layout.Fact{{Label: "all requests", Text: availableText(r)}}
	for _, request := range r.Spread.Requests[:min(len(r.Spread.Requests), figure.MaxGridRequests)] {
		text := fmt.Sprintf("%s of %s served", prose.Number(request.Served), prose.Number(request.Sent))
		if request.Served > 0 {
			text += ", median latency " + prose.HowLong(request.Median)
		}
		list = append(list, layout.Fact{Label: layout.Clean(request.Name, figure.MaxGridNameLength) + ", without faults", Text: text})
	}
	return layout.NonEmptyFacts(list)
}

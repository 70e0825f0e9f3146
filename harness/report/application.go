package report

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/impact"
)

// This file has the wording in which the report of an application differs from that of a datastore.

func isApplication(r harness.Results) bool { return r.Spread != nil }

// isOutageFinding reports whether a finding is about requests that were not served, rather than about wrong data.
func isOutageFinding(f harness.Finding) bool {
	return f.Guarantee == harness.Recovers || f.Check == impact.Check
}

// withoutSoleLeaders removes the events in which the only node of an application's service became its leader.
func withoutSoleLeaders(in Input) Input {
	if !isApplication(in.Results) {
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
	case !isApplication(r):
	case f.Check == impact.Check:
		return `This violates your requirement "` + clean(string(f.Guarantee), 120) + `"`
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
		held = append(held, clean(need.String(), 120))
	}
	if len(held) == 0 {
		return ""
	}
	return "; " + harness.Listed(held, 2)
}

// unservedSentence describes a request in the example of an outage. Whether it took effect, and who sent it, does not matter there.
func unservedSentence(op harness.OpResult) string {
	subject := clean(op.F, longestGridName) + " " + endpointOf(op, 20).On()
	switch {
	case op.ReturnMS == nil:
		return subject + " was sent, but not served"
	case op.Outcome == history.OK:
		return subject + " was held up for " + span(*op.ReturnMS-op.CallMS)
	}
	return subject + " failed after " + span(*op.ReturnMS-op.CallMS)
}

// applicationFigures is [figuresOf] without the availability, which the grid shows.
func applicationFigures(r harness.Results) []fact {
	struck := struckFaults(r.Faults)
	effective := slices.DeleteFunc(slices.Clone(struck), func(f harness.FaultResult) bool { return !f.TookEffect })
	return []fact{
		{"Requests sent", harness.Number(r.Ops.Total)},
		{"Requests that succeeded", harness.Number(r.Ops.OK)},
		{"Faults that took effect", fmt.Sprintf("%d of %d", len(effective), len(struck))},
		{"Latency (p50, p99)", span(r.P50) + ", " + span(r.P99)},
	}
}

// baselineFacts says how each request behaved without faults.
func baselineFacts(r harness.Results) []fact {
	list := []fact{{"all requests", availableText(r)}}
	for _, request := range r.Spread.Requests[:min(len(r.Spread.Requests), maxGridRequests)] {
		text := fmt.Sprintf("%s of %s served", harness.Number(request.Served), harness.Number(request.Sent))
		if request.Served > 0 {
			text += ", median latency " + harness.HowLong(request.Median)
		}
		list = append(list, fact{clean(request.Name, longestGridName) + ", without faults", text})
	}
	return given(list)
}

package harness

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/impact"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// judgeSurvival adds a finding if a requirement was violated, and otherwise a coverage rule that says whether it was tested.
func (res *Results) judgeSurvival(rec facts.Record, need Survival, periods []impact.Row) {
	column := need.Column(rec.Info)
	for _, row := range res.Spread.Rows {
		if row.IsOnly(need.Service) {
			row.Cells[column].Required = true
		}
	}
	// The user expects these faults to go unnoticed.
	res.Spread.Untested = slices.DeleteFunc(res.Spread.Untested, func(service string) bool { return service == need.Service })

	usual := res.Spread.Requests[column]
	periods = slices.DeleteFunc(slices.Clone(periods), func(row impact.Row) bool { return !row.IsOnly(need.Service) })
	doubt := ""
	served := 0
	for _, period := range periods {
		cell := period.Cells[column]
		excuse := excuseForCell(cell, rec.Events)
		if cell.Outcome.IsOutage() && usual.IsHealthy() && excuse == "" {
			res.Findings = append(res.Findings, survivalFinding(rec, need, usual, period, cell))
			return
		}
		doubt = cmp.Or(doubt, excuse)
		if cell.Outcome.IsSuccess() {
			served += cell.Served
		}
	}

	switch {
	case len(periods) == 0:
		doubt = res.advise("no fault took effect on %s alone; use %s", need.Service, remedy.Set("nemesis", "pause:"+need.Service))
	case !usual.IsMeasured():
		doubt = cmp.Or(doubt, fmt.Sprintf("too few %s requests completed without faults; start the first fault later", usual.Name))
	case !usual.IsHealthy():
		doubt = fmt.Sprintf("only %s of %s succeeded even without faults", Number(usual.Served), Counted(usual.Sent, usual.Name+" request"))
	case served == 0 && doubt == "":
		doubt = res.advise("too few %s requests completed during the faults; use longer faults or a higher %s", usual.Name, remedy.Set("rate"))
	}
	rule := CoverageRule{Rule: rulename.SurvivalTested, Met: doubt == ""}
	rule.Detail = fmt.Sprintf("%q could not be checked, because %s", need, doubt)
	if rule.Met {
		rule.Detail = fmt.Sprintf("%s: %s succeeded during its faults", need, Counted(served, "request"))
	}
	res.Coverage = append(res.Coverage, rule)
}

// excuseForCell says why the failed service may not be the reason that requests were not served, or returns "".
func excuseForCell(cell impact.Cell, events []Event) string {
	switch {
	case cell.Outcome == impact.Masked:
		return fmt.Sprintf("at %s the request had not recovered from another service's fault; leave more time between the faults", At(cell.From))
	case cell.Outcome == impact.Limited:
		return "most requests were rate limited; raise the application's limit"
	case !cell.Outcome.IsOutage():
		return ""
	}
	meanwhile := slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return e.At < cell.From || e.At-e.For > cell.To })
	if still := facts.Stalls(meanwhile); still != "" {
		return facts.DescribeOverload(still)
	}
	return facts.WaitsByClock(events)
}

func survivalFinding(rec facts.Record, need Survival, usual impact.Request, period impact.Row, cell impact.Cell) Finding {
	verb := map[impact.Outcome]string{impact.Hung: "hung", impact.Failed: "failed", impact.Pending: "were left pending"}[cell.Outcome]
	strikes := rec.History.Strikes
	strike := strikes[slices.IndexFunc(strikes, func(s history.Strike) bool { return s.ID == period.Faults[0] })]

	// The name tells the requirements apart, so that neither shrink nor a nightly run takes one violation for another.
	f := Finding{
		Name: usual.Name + " depends on " + need.Service, Guarantee: need.Guarantee(), Check: impact.Check,
		Count: cell.Sent - cell.Served, Of: cell.Sent, Impossible: -1,
	}
	f.Summary = fmt.Sprintf("%s of %s %s while %s %s", Number(f.Count), Counted(f.Of, usual.Name+" request"), verb, need.Service, stateDuring(strike))
	f.Explanation = fmt.Sprintf("Without faults, %s of %s succeeded, typically in %s.", Number(usual.Served), Number(usual.Sent), HowLong(usual.Median))
	f.SetExample(checking.OperationsOf(cell.Examples, rec.History), strikes)
	f.AttachEvents(rec.Events)
	f.Faults = period.Faults
	f.At = cell.To // only the whole period shows that too few requests were served
	return f
}

// stateDuring completes a clause about the service that a fault hit.
func stateDuring(s history.Strike) string {
	switch {
	case s.Effects.Pauses:
		return "was paused"
	case s.Effects.Restarts:
		return "was down"
	case len(s.Sides) > 0:
		return "was unreachable"
	}
	return "had the fault " + s.Fault
}

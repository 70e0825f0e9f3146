package rules

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/impact"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about how the failure of each service of an application affects its requests.

var survivals = &Rule{
	ID:    "survival",
	Stage: Detect,
	Doc: "A requirement such as \"browse survives db\" is violated if the request works without faults, and is not served during a fault " +
		"of that service alone. It is not tested if the run lacks the request or the service, if no such fault took effect, or if too " +
		"few requests completed or succeeded without faults. Neither is it tested if an earlier fault, a rate limit, a stall of capsize " +
		"or a skewed clock may have caused the failures.",
	Remedy:    remedy.Textf("give the request a fallback or a timeout for that service; if it was not tested, do what the reason says"),
	Condition: &Condition{Stored: "a request that must survive a failure was tested", Cause: cause.UnmetRule, Advice: InDetail},
	Apply: func(p *Pass) {
		if err := p.Spread().Err; err != nil {
			p.Doubt("%s", err)
			return
		}
		for _, need := range p.Require.Survivals {
			checkSurvival(p, need)
		}
	},
}

// checkSurvival reports a finding if a requirement was violated, and otherwise whether it was tested.
func checkSurvival(p *Pass, need record.Survival) {
	spread := p.Spread()
	column := need.Column(p.Info)
	usual := spread.Grid.Requests[column]
	periods := slices.DeleteFunc(slices.Clone(spread.Periods), func(row impact.Row) bool { return !row.IsOnly(need.Service) })
	doubt := ""
	served := 0
	for _, period := range periods {
		cell := period.Cells[column]
		excuse := excuseForCell(cell, p.Events)
		if cell.Outcome.IsOutage() && usual.IsHealthy() && excuse == "" {
			p.Find(survivalFinding(p.Record, need, usual, period, cell))
			return
		}
		doubt = cmp.Or(doubt, excuse)
		if cell.Outcome.IsSuccess() {
			served += cell.Served
		}
	}

	switch {
	case len(periods) == 0:
		doubt = p.Advise("no fault took effect on %s alone; use %s", need.Service, remedy.Set("nemesis", "pause:"+need.Service))
	case !usual.IsMeasured():
		doubt = cmp.Or(doubt, fmt.Sprintf("too few %s requests completed without faults; start the first fault later", usual.Name))
	case !usual.IsHealthy():
		doubt = fmt.Sprintf("only %s of %s succeeded even without faults", prose.Number(usual.Served), prose.Counted(usual.Sent, usual.Name+" request"))
	case served == 0 && doubt == "":
		doubt = p.Advise("too few %s requests completed during the faults; use longer faults or a higher %s", usual.Name, remedy.Set("rate"))
	}
	if doubt != "" {
		p.Doubt("%q could not be checked, because %s", need, doubt)
		return
	}
	p.Met("%s: %s succeeded during its faults", need, prose.Counted(served, "request"))
}

// excuseForCell says why the failed service may not be the reason that requests were not served, or returns "".
func excuseForCell(cell impact.Cell, events []record.Event) string {
	switch {
	case cell.Outcome == impact.Masked:
		return fmt.Sprintf("at %s the request had not recovered from another service's fault; leave more time between the faults", prose.At(cell.From))
	case cell.Outcome == impact.Limited:
		return "most requests were rate limited; raise the application's limit"
	case !cell.Outcome.IsOutage():
		return ""
	}
	meanwhile := slices.DeleteFunc(slices.Clone(events), func(e record.Event) bool { return e.At < cell.From || e.At-e.For > cell.To })
	if still := facts.Stalls(meanwhile); still != "" {
		return facts.DescribeOverload(still)
	}
	return facts.WaitsByClock(events)
}

func survivalFinding(rec facts.Record, need record.Survival, usual impact.Request, period impact.Row, cell impact.Cell) record.Finding {
	verb := map[impact.Outcome]string{impact.Hung: "hung", impact.Failed: "failed", impact.Pending: "were left pending"}[cell.Outcome]
	strikes := rec.History.Strikes
	strike := strikes[slices.IndexFunc(strikes, func(s history.Strike) bool { return s.ID == period.Faults[0] })]

	// The name tells the requirements apart, so that neither shrink nor a nightly run takes one violation for another.
	f := record.Finding{
		Name: usual.Name + " depends on " + need.Service, Guarantee: need.Guarantee(), Check: impact.Check,
		Count: cell.Sent - cell.Served, Of: cell.Sent, Impossible: -1,
	}
	f.Summary = fmt.Sprintf("%s of %s %s while %s %s",
		prose.Number(f.Count), prose.Counted(f.Of, usual.Name+" request"), verb, need.Service, stateDuring(strike))
	f.Explanation = fmt.Sprintf("Without faults, %s of %s succeeded, typically in %s.", prose.Number(usual.Served), prose.Number(usual.Sent), prose.HowLong(usual.Median))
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

var dependencyNoticed = &Rule{
	ID:    "dependency-noticed",
	Stage: Require,
	Only:  applications,
	Doc: "With the default faults, some request must notice the faults of at least one dependency. Any other service whose faults no " +
		"request noticed is named in a note.",
	Remedy:       remedy.Textf("add a request that uses the dependency to the plan's calls, or state its fallback with %s", remedy.Set("require")),
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "a request noticed the fault of a dependency", Weight: Sensitivity, Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		grid := p.Spread().Grid
		if grid == nil || len(grid.Untested) == 0 || len(grid.Requests) == 0 {
			return
		}

		// Other faults were chosen to answer a narrower question, such as whether a fix works, so their run can pass.
		dependencies := p.Info.Application.Dependencies
		isTested := func(service string) bool { return !slices.Contains(grid.Untested, service) }
		if len(dependencies) == 0 || slices.ContainsFunc(dependencies, isTested) || !hasStandardFaults(p.History) {
			p.Note("untested, because no request noticed the faults: %s", prose.And(grid.Untested))
			return
		}

		example := record.Survival{Request: grid.Requests[0].Name, Service: dependencies[0]}
		advice := p.Advise("Add a request that uses %s to the plan's calls. If the application has a fallback, state that with %s",
			example.Service, remedy.Set("require", example.String()))
		p.Doubt("no request noticed the faults of %s, so every dependency is untested. %s", prose.And(grid.Untested), advice)
	},
}

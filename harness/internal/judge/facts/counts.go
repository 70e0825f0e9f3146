package facts

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/harness/record"
)

func CountOperation(c *record.OpCounts, p *history.Pair) {
	c.Total++
	CountOutcome(c, p.Outcome, p.Hung, p.ConditionFailed, p.Aborted, p.Abandoned)
}

// CountOutcome counts the outcome of an operation.
func CountOutcome(c *record.OpCounts, outcome history.Type, hung, conditionFailed, aborted, abandoned bool) {
	switch outcome {
	case history.OK:
		c.OK++
	case history.Fail:
		c.Fail++
	case history.Info, history.Invoke:
		c.Info++
	}
	if hung {
		c.Hung++
	}
	if aborted {
		c.Aborted++
	}
	if abandoned {
		c.Abandoned++
	}
	if conditionFailed {
		c.ConditionFailed++
	}
}

func FaultResults(h history.History) []record.FaultResult {
	results := []record.FaultResult{}
	exposed := Exposures(h)
	for i, s := range h.Strikes {
		if s.State == history.Planned {
			continue
		}
		f := record.FaultResult{
			ID: s.ID, Lane: s.Lane, Fault: s.Fault, Detail: s.Detail, State: string(s.State),
			Nodes: append([]string{}, s.Nodes...), Sides: s.Sides, OneWay: s.OneWay, // never null
			StartMS: millis.Of(cmp.Or(s.Start, s.Began)), TookEffect: s.TookEffect, Evidence: s.Evidence, Error: s.Error,
			OpsOverlapping: exposed[i].ConcurrentOps, Sites: s.Sites, Event: s.Event, Effects: s.Effects,
		}
		if why := exposed[i].unmetPrerequisite(s); s.TookEffect && why != "" {
			f.Evidence += " The fault does not count as tested: " + why + "."
		}
		if s.End > 0 {
			f.EndMS = new(millis.Of(cmp.Or(s.Heal, s.End)))
		}
		results = append(results, f)
	}
	return results
}

// PlacesReached returns the places that the service marks and got to in this run, each once.
func PlacesReached(events []record.Event) []string {
	var places []string
	for _, e := range events {
		if e.Kind == record.Reached {
			places = append(places, e.Text)
		}
	}
	slices.Sort(places)
	return slices.Compact(places)
}

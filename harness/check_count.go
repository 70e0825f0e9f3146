package harness

import (
	"cmp"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/harness/internal/millis"
)

func (res *Results) count(h history.History) {
	res.Kinds = make(map[string]OpCounts)
	latencies := make([]time.Duration, 0, len(h.Pairs))
	for i := range h.Pairs {
		p := &h.Pairs[i]
		res.countOperation(p)
		if p.Answered() && p.InLoad() {
			latencies = append(latencies, p.Latency())
		}
	}
	res.Latency = Latency(latency.Of(latencies))

	for i := range h.Keyless {
		res.countOperation(&h.Keyless[i])
	}
}

func (res *Results) countOperation(p *history.Pair) {
	kind := res.Kinds[p.F]
	countOperation(&kind, p)
	res.Kinds[p.F] = kind
	countOperation(&res.Ops, p)
}

func countOperation(c *OpCounts, p *history.Pair) {
	c.Total++
	countOutcome(c, p.Outcome, p.Hung, p.ConditionFailed, p.Aborted, p.Abandoned)
}

// countOutcome counts the outcome of an operation.
func countOutcome(c *OpCounts, outcome history.Type, hung, conditionFailed, aborted, abandoned bool) {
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

func faultResults(h history.History) []FaultResult {
	results := []FaultResult{}
	exposed := exposures(h)
	for i, s := range h.Strikes {
		if s.State == history.Planned {
			continue
		}
		f := FaultResult{
			ID: s.ID, Lane: s.Lane, Fault: s.Fault, Detail: s.Detail, State: string(s.State),
			Nodes: append([]string{}, s.Nodes...), Sides: s.Sides, OneWay: s.OneWay, // never null
			StartMS: millis.Of(cmp.Or(s.Start, s.Began)), TookEffect: s.TookEffect, Evidence: s.Evidence, Error: s.Error,
			OpsOverlapping: exposed[i].concurrentOps, Sites: s.Sites, Event: s.Event, Effects: s.Effects,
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

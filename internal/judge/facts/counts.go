package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
)

// Counts are the operations of a history by outcome.
type Counts struct {
	Ops     record.OpCounts
	Kinds   map[string]record.OpCounts // by function
	Latency record.Latency             // of the responses during the load
}

// CountsOf counts the operations of a history, including those without a key.
func CountsOf(h history.History) Counts {
	c := Counts{Kinds: map[string]record.OpCounts{}}
	latencies := make([]time.Duration, 0, len(h.Pairs))
	for i := range h.Pairs {
		p := &h.Pairs[i]
		c.add(p)
		if p.Answered() && p.InLoad() {
			latencies = append(latencies, p.Latency())
		}
	}
	c.Latency = record.Latency(latency.Of(latencies))

	for i := range h.Keyless {
		c.add(&h.Keyless[i])
	}
	return c
}

func (c *Counts) add(p *history.Pair) {
	kind := c.Kinds[p.F]
	for _, counts := range []*record.OpCounts{&kind, &c.Ops} {
		counts.Total++
		CountOutcome(counts, p.Outcome, p.Hung, p.ConditionFailed, p.Aborted, p.Abandoned)
	}
	c.Kinds[p.F] = kind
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

// faultResults describes the faults whose time has come, without their metrics.
func (f *Facts) faultResults() []record.FaultResult {
	results := []record.FaultResult{}
	exposed := f.Exposures()
	for i, s := range f.History.Strikes {
		if s.State == history.Planned {
			continue
		}
		result := record.FaultResult{
			Step: s.Step,
			ID:   s.ID, Lane: s.Lane, Fault: s.Fault, Detail: s.Detail, State: string(s.State),
			Nodes: append([]string{}, s.Nodes...), Sides: s.Sides, OneWay: s.OneWay, // never null
			StartMS: latency.Millis(cmp.Or(s.Start, s.Began)), TookEffect: s.TookEffect, Evidence: s.Evidence, Error: s.Error,
			OpsOverlapping: exposed[i].ConcurrentOps, Sites: s.Sites, Event: s.Event, Effects: s.Effects,
		}
		if why := exposed[i].unmetPrerequisite(s); s.TookEffect && why != "" {
			result.Evidence += " The fault does not count as tested: " + why + "."
		}
		if s.End > 0 {
			result.EndMS = new(latency.Millis(cmp.Or(s.Heal, s.End)))
		}
		if s.Struck() {
			result.SurvivingReplicas = SurvivingReplicas(s, f.Record)
		}
		results = append(results, result)
	}
	return results
}

// PlacesReached returns the places that the service marks and got to in this run, each once.
func PlacesReached(events []record.Event) []string {
	return slices.Sorted(slices.Values(TextsOf(events, record.Reached)))
}

package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

var starvedNodes = &Rule{
	ID:    "starved-nodes",
	Stage: Excuse,
	Only:  runs,
	Doc: "Some findings say only that something took too long: a failure to recover, replicas that still differ, a " +
		"check that still fails, a failed expectation, a lease that does not expire, and writes that repeated " +
		"final reads still lack. " +
		"Outside simulation, capsize measures how long the nodes' threads wait for a CPU. If one waited for most of " +
		"the time, during most of such a finding, the run is inconclusive. This needs Linux.",
	Remedy: UnloadHost,
	Condition: &Condition{Stored: "the nodes had enough CPU time", Weight: Interference, Cause: cause.UnmetRule,
		Advice: OwnRemedy},
	Apply: func(p *Pass) {
		for _, c := range p.Standing() {
			if !dependsOnTime(c, p.Info) {
				continue
			}
			waiting := waitOf(c, p.Record)
			if starved := overlap(p.Info.Starved, waiting); 2*starved > max(waiting.To-waiting.From, 0) {
				p.Excuse(c, Unproven, fmt.Sprintf("%s, but %s", c.Summary,
					facts.DescribeOverload("the nodes lacked a CPU for "+prose.HowLong(starved)+" of that time")))
			}
		}
	},
}

func dependsOnTime(c Claim, info record.RunInfo) bool {
	isAwaitedWrite := c.Guarantee == consistency.Durable && info.FinalRepeats > 0 && len(info.Promises) > 0 &&
		!slices.ContainsFunc(info.Promises, func(g consistency.Guarantee) bool {
			return g.Includes(consistency.ReadYourWrites)
		})
	return c.Lapse != nil || c.Rule == failedPlanChecks || c.Rule == failedExpectations ||
		c.Name == consistency.Divergence || c.Guarantee == consistency.Expires || isAwaitedWrite
}

// waitOf returns the time that the system had before a finding: from the latest heal until the next fault or the end.
func waitOf(c Claim, rec facts.Record) record.Period {
	waiting := record.Period{To: rec.History.Duration()}
	for _, step := range rec.Info.Steps { // a command leaves no trace in the history
		waiting.To = max(waiting.To, step.End)
	}
	for _, r := range rec.Info.Aftermath.Relapses {
		waiting.To = max(waiting.To, r.To)
	}
	for _, check := range rec.Info.Invariants {
		waiting.To = max(waiting.To, rec.Info.LastLoadTime()+check.Waited)
	}
	for _, s := range injectedBefore(facts.Never, rec.History.Strikes) {
		if c.At > 0 && s.Began > c.At {
			return record.Period{From: waiting.From, To: s.Began}
		}
		waiting.From = max(waiting.From, s.End)
	}
	return waiting
}

func overlap(periods []record.Period, with record.Period) (total time.Duration) {
	for _, period := range periods {
		total += max(min(period.To, with.To)-max(period.From, with.From), 0)
	}
	return total
}

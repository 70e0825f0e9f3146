package harness

import (
	"context"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Judge decides from what was recorded alone. It always returns results; a checker that fails or panics makes the
// verdict unknown. Judging the same record twice gives the same verdict unless a time limit came into play. When ctx
// ends before the checker has decided, Results.Interrupted is set.
func Judge(ctx context.Context, rec Recorded, checker Checker, budget Budget) Results {
	j := judge.Judge(ctx, rec.facts(), checker, budget)
	res := repeatedFrom(rec.Info)
	res.setMeasurements(j)
	res.setVerdict(j)
	res.summarize()

	rec.Info.Accesses = j.Facts.Info.Accesses
	rec.History = j.Facts.History // in which the faults that could not reach the system's state have had no effect
	res.Recorded = &rec
	return res
}

// repeatedFrom returns results with the fields that repeat run.json.
func repeatedFrom(info RunInfo) Results {
	return Results{
		Schema:     ResultsSchema,
		Revision:   len(resultsMigrations),
		Run:        info.ID,
		Target:     info.Target,
		Options:    info.Options,
		Workload:   info.Workload,
		Seed:       info.Seed,
		Nodes:      append([]string{}, info.Nodes...),
		Repro:      info.Repro,
		Require:    info.Require,
		LeftOut:    info.LeftOut,
		NotMade:    info.NotMade,
		Error:      info.Error,
		ErrorKind:  info.ErrorKind,
		ErrorParts: info.ErrorParts,
		Divergence: info.Divergence,
		Invariants: info.Invariants, Steps: info.Steps,
	}
}

func (res *Results) setMeasurements(j judge.Judgement) {
	f := j.Facts
	res.DurationMS = latency.Millis(f.History.Duration())
	res.Unfinished = f.IsUnfinished()
	res.Ops = f.Counts().Ops
	res.Kinds = f.Counts().Kinds
	res.Latency = f.Counts().Latency
	res.NeverInjected = f.Idle().NeverInjected
	res.Spread = f.Spread().Grid
	if !f.HasControl() {
		res.ControlLength = f.ControlLength()
	}
	res.Regions = facts.RegionResults(f.Record)
	res.Upgrades = facts.Upgrades(f.Record)
	res.Reached = facts.PlacesReached(f.Events)
	res.NotReached = facts.PlacesNotReached(f.Events)

	metrics := j.State.Metrics
	res.Faults = metrics.Faults
	res.Available = metrics.Available
	res.Recovery = metrics.Recovery
	res.UnreliableTiming = metrics.UnreliableTiming
	res.LongOutage = metrics.LongOutage
	res.OtherLongOutages = metrics.OtherLongOutages
	res.Failover = metrics.Failover.String()
	res.Accounting = j.State.Accounting
	res.Power = j.State.Power
}

func (res *Results) setVerdict(j judge.Judgement) {
	res.setDecision(j.Decision)
	res.Interrupted = j.Facts.WasInterrupted() || j.Decision.Interrupted
	res.Promises = j.State.Promises
	res.Exclusions = j.Facts.Info.Exclusions
	res.ByDefault = j.ByDefault
	res.Checks = j.State.Checks
	res.Findings = j.Findings
	res.Unconfirmed = j.Unconfirmed
	res.Missed = j.State.Missed

	res.Coverage = append([]record.CoverageRule{}, j.Account.Coverage...)
	res.Rules = j.Account.Deciding(j.Decision.Verdict)
	res.Notes = slices.Concat(j.Facts.History.Notes, j.Account.Notes)
	res.AdviceParts = j.Account.Advice
	res.Changes = j.Account.Changes
	res.Unsimulated = j.State.Outcome.Unsimulated
	res.Threads = j.State.Outcome.Threads
	res.JournalReplay = j.State.Outcome.JournalReplay

	res.Phrases = map[string]Phrase{} // never nil, which marks the results of earlier releases
	maps.Copy(res.Phrases, j.Phrases)
}

func (res *Results) setDecision(d judge.Decision) {
	res.Verdict = d.Verdict
	res.Reason = d.Reason
	res.Inconclusive = d.Inconclusive
	res.Vacuous = d.Vacuous
}

// withoutDoubts returns the input of the decision, as if the run had met every condition.
func (res *Results) withoutDoubts() judge.Case {
	return judge.Case{
		Target: res.Target, ByDefault: res.ByDefault, Standard: facts.Standard{Promises: res.Promises, Require: res.Require},
		Checks: res.Checks, Findings: res.Findings, Accounting: res.Accounting, Error: res.Error,
	}
}

// fail records an error that occurred after the verdict. It overrides everything but a violation.
func (res *Results) fail(err error) {
	res.Error = err.Error()
	res.ErrorParts = remedy.Describe(err)
	res.ErrorKind = ErrorKindOf(err)
	res.setDecision(judge.Decide(res.withoutDoubts()))
}

// PartOf returns the results of a part of a run, such as one key, given those of the whole. The coverage rules are about a whole run, so a
// part that has too few operations to meet them is inconclusive only if the run is.
func (res *Results) PartOf(whole Results) Results {
	part := *res
	if part.Vacuous && !whole.Vacuous {
		part.Coverage = whole.Coverage
		isCondition := func(r record.RuleResult) bool {
			rule := rules.ByID(r.ID)
			return rule != nil && rule.Condition != nil
		}
		part.Rules = slices.DeleteFunc(slices.Clone(part.Rules), isCondition)
		part.setDecision(judge.Decide(part.withoutDoubts()))
	}
	return part
}

package judge

import (
	"context"
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// Judgement is everything that the judge says about a record.
type Judgement struct {
	// Facts are those of the record after the stage Screen.
	Facts *facts.Facts
	// ByDefault is true if the promises are assumed, because the plan states none.
	ByDefault bool
	Phrases   map[string]consistency.Phrase

	State                 rules.State
	Findings, Unconfirmed []record.Finding
	Account               Account
	Decision              Decision
}

// session is the judgement of one record.
type session struct {
	ctx       context.Context
	checker   consistency.Checker
	budget    consistency.Budget
	facts     *facts.Facts
	byDefault bool
	// narrow returns the part of a history that the checker is to get. It is nil for the whole.
	narrow func(history.History) history.History
}

// Judge decides from a record alone. A checker that fails or panics makes the verdict unknown.
func Judge(ctx context.Context, rec facts.Record, checker consistency.Checker, budget consistency.Budget) Judgement {
	j := &session{ctx: ctx, checker: checker, budget: budget}
	s := j.screen(rec)

	// For a long history, counting takes as long as the check.
	var counting sync.WaitGroup
	counting.Go(func() {
		j.facts.Counts()
		j.facts.Idle()
		j.facts.Unanswered()
	})
	detected := j.detectAnomalies(s, j.facts.WithoutRequests())
	s = j.apply(detected, historyRules(rules.Excuse))
	s.Accounting = facts.Account(j.facts.Record, facts.Checking{
		History: detected.Workload.History, Ledger: detected.Verdict.Ledger.Entries(), Decided: s.Checks[0].Verdict != consistency.Unknown,
		Corrupt: detected.CorruptOperations(),
	})
	counting.Wait()

	s = withEvents(s, rec.Events)
	s.Metrics = j.facts.Measure(facts.WrongOps(s.Findings()))
	s = j.apply(s, runRules(rules.Detect))
	s = j.apply(s, runRules(rules.Excuse))
	s.Power = j.measurePower(s)
	s = j.apply(s, runRules(rules.Require))

	judgement := j.decide(s)
	judgement.Phrases = detected.Verdict.Phrases
	return judgement
}

// Preview is what the beginning of a run has already proven.
type Preview struct {
	HasAnomaly bool // even if it breaks no promise
	// MayBeTolerated is true if the final check may take the anomalies for delays that an application's promises allow.
	MayBeTolerated bool
	IsViolated     bool
}

// JudgePrefix applies the rules about anomalies to a run that is still in progress. A violation in a prefix of a history is one in the
// whole, since a pending operation may still return. The rules see all of the prefix, but the checker gets only what narrow returns.
func JudgePrefix(ctx context.Context, rec facts.Record, checker consistency.Checker, budget consistency.Budget,
	narrow func(history.History) history.History) Preview {
	j := &session{ctx: ctx, checker: checker, budget: budget, narrow: narrow}
	rec.InProgress = true
	s := j.screen(rec)
	s = j.detectAnomalies(s, j.facts.WithoutRequests())
	s = j.apply(s, slices.DeleteFunc(runRules(rules.Detect), func(r *rules.Rule) bool { return !r.OfPrefix }))
	s = j.apply(s, historyRules(rules.Excuse))
	s = j.apply(s, runRules(rules.Excuse))

	findings, _ := s.Ranked(rec)
	return Preview{
		HasAnomaly:     len(findings) > 0,
		MayBeTolerated: rec.Info.Application != nil && len(j.facts.Info.Promises) > 0,
		IsViolated:     Decide(j.caseOf(s, findings, nil)).Verdict == consistency.Invalid, // no doubt outweighs a violation
	}
}

// screen applies the rules that prepare the whole record, and sets the facts of what remains.
func (j *session) screen(rec facts.Record) rules.State {
	if rec.Info.Accesses == nil {
		rec.Info.Accesses = consistency.AccessesOf(j.checker)
	}
	rec.History = facts.Annotate(rec.Info, rec.History)
	rec = facts.WithObservedDurability(rec)
	j.byDefault = rec.Info.Command != "" && len(rec.Info.Promises) == 0
	j.facts = facts.Of(rec)

	s := rules.State{Standard: facts.Standard{Promises: rec.Info.Promises, Require: rec.Info.Require}, Screened: rec.History}
	s = j.apply(s, runRules(rules.Screen))
	rec.History = s.Screened
	rec.Info.Promises = s.Promises
	j.facts = facts.Of(rec)
	return s
}

// detectAnomalies checks the history of a workload, and applies the rules with OfHistory up to the stage Detect.
func (j *session) detectAnomalies(s rules.State, workload facts.Record) rules.State {
	s.Workload = workload
	s.Screened = workload.History
	s = j.apply(s, historyRules(rules.Screen))

	workload.History = s.Screened
	if j.narrow != nil {
		workload.History = j.narrow(workload.History)
	}
	result := runChecks(j.ctx, workload, j.checker, j.budget)
	s.Verdict = result.verdict
	s.Checks = result.checks
	s.Anomalies = result.anomalies
	if len(s.Promises) == 0 {
		s.Promises = []consistency.Guarantee{s.Checks[0].Guarantee}
	}
	return j.apply(s, historyRules(rules.Detect))
}

// tools returns the checker's services for a rule that sees a state.
func (j *session) tools(s rules.State) rules.Tools {
	checkOperations := func(ops []history.Pair) consistency.Verdict {
		options := consistency.CheckOptionsOf(j.ctx)
		options.VerdictOnly = true
		_, verdict := RunChecker(options.With(j.ctx), j.checker, history.History{Pairs: ops}, j.budget)
		return verdict
	}
	examine := func(rule *rules.Rule, h history.History) rules.State {
		workload := s.Workload
		workload.History = h
		detected := j.detectAnomalies(rules.State{Standard: s.Standard}, workload)
		return j.apply(detected, seenBy(rule))
	}
	return rules.Tools{Checker: j.checker, CheckOperations: checkOperations, Examine: examine}
}

// withEvents adds the events around its example to each finding.
func withEvents(s rules.State, events []record.Event) rules.State {
	s.Claims = slices.Clone(s.Claims)
	for i := range s.Claims {
		s.Claims[i].AttachEvents(events)
	}
	return s
}

// measurePower returns what the run would have noticed. After a violation that does not matter, and without a decision there is nothing to
// measure.
func (j *session) measurePower(s rules.State) consistency.Power {
	if s.IsViolatedBy(s.Findings()) || s.Checks[0].Verdict == consistency.Unknown || consistency.CheckOptionsOf(j.ctx).SkipPower {
		return consistency.Power{}
	}
	return s.Verdict.Power(j.ctx, s.Workload.History)
}

// caseOf returns the input of the decision.
func (j *session) caseOf(s rules.State, findings []record.Finding, doubts []Doubt) Case {
	info := &j.facts.Info
	return Case{
		Target: info.Target, ByDefault: j.byDefault, Standard: s.Standard, Checks: s.Checks, Findings: findings, Accounting: s.Accounting,
		Error: info.Error, Doubts: doubts, UnreliableTiming: s.Metrics.UnreliableTiming, WasCanceled: j.ctx.Err() != nil,
	}
}

// decide combines a state into the verdict, and applies the rules that remark on it.
func (j *session) decide(s rules.State) Judgement {
	rec := j.facts.Record
	findings, unconfirmed := s.Ranked(rec)
	beforeRemarks := accountOf(s)
	decision := Decide(j.caseOf(s, findings, beforeRemarks.Doubts))

	s.Outcome = rules.Outcome{
		Verdict: decision.Verdict, Inconclusive: decision.Inconclusive, Confirmed: findings,
		Unsimulated:   j.unsimulated(len(unconfirmed) > 0, beforeRemarks.Coverage),
		JournalReplay: facts.JournalReplayOf(rec, findings),
	}
	if decision.Verdict == consistency.Valid && len(j.facts.EventsOf(record.NodeThreaded)) > 0 {
		s.Outcome.Threads = record.ThreadLimit{Runtime: rec.Info.RealRuntime()}
	}
	s = j.apply(s, runRules(rules.Remark))

	if !s.NeedsPower(rec) {
		s.Power.Unmeasured = "" // it is a note
	}
	return Judgement{
		Facts: j.facts, ByDefault: j.byDefault, State: s, Decision: decision, Findings: findings, Unconfirmed: unconfirmed, Account: accountOf(s),
	}
}

// unsimulated returns what the simulator could not reproduce. It leaves out the refused calls if the server had a fallback for each.
func (j *session) unsimulated(hasUnconfirmed bool, coverage []record.CoverageRule) []record.Event {
	ops := j.facts.Counts().Ops
	failedInconclusively := ops.OK < ops.Total && slices.ContainsFunc(coverage, func(c record.CoverageRule) bool { return !c.Met })
	if hasUnconfirmed || j.facts.Info.Error != "" || failedInconclusively {
		return facts.UnsimulatedEvents(j.facts.Events, record.Unsimulated, record.CallRefused)
	}
	return facts.UnsimulatedEvents(j.facts.Events, record.Unsimulated)
}

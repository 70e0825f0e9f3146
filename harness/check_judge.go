package harness

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/contain"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/millis"
)

// Judge decides from what was recorded alone. It always returns results; a checker that fails or panics makes the
// verdict unknown. Judging the same record twice gives the same verdict unless a time limit came into play. When ctx
// ends before the checker has decided, Results.Interrupted is set.
func Judge(ctx context.Context, recorded Recorded, checker Checker, budget Budget) Results {
	rec := recorded.facts()
	if rec.Info.Accesses == nil {
		rec.Info.Accesses = AccessesOf(checker)
	}
	rec.History = facts.Annotate(rec.Info, rec.History)
	rec.History.Strikes = discountOutOfReach(rec)

	res := newResults(rec)
	res.noteEvents(rec)
	rec = res.assumePromises(rec, checker)

	// 1. Count what happened. For a long history this takes as long as the next step, so they run concurrently.
	var rules []CoverageRule
	var counting sync.WaitGroup
	counting.Go(func() {
		res.count(rec.History)
		res.Faults = facts.FaultResults(rec.History)
		res.recordSurvivors(rec)
		res.Regions = facts.RegionResults(rec)
		rules = coverage(facts.WithoutDamagedNodes(rec))
	})

	// 2. Find the anomalies in the history, and mark those that a permitted loss or a damaged node explains.
	data := rec.WithoutRequests()
	verdict := res.runChecks(ctx, data, checker, budget)
	res.account(data, res.Checks[0], verdict.Ledger.Entries())
	res.accountForRequests(rec)
	counting.Wait()
	res.Coverage = slices.Insert(rules, 0, res.Coverage...)
	checked, verdict := res.judgeDamage(ctx, data, verdict, checker, budget)
	res.judgeDelays(checked, checker)
	res.attachEvents(rec.Events)

	// 3. Add what the nodes themselves reported.
	res.Findings = append(res.Findings, crashes(rec)...)
	res.Findings = append(res.Findings, consensus(withoutDamagedEvents(rec))...)
	res.Reached = facts.PlacesReached(rec.Events)

	// 4. Measure availability, for which the findings say which responses were wrong, and hold the system to its figures.
	baseline := res.measure(facts.WithoutDamagedClients(rec.History), rec.Info)
	res.MeasureServed(rec.History, rec.Info)
	res.judgeTiming(rec, baseline)
	res.judgeOutages(rec)
	res.judgeRecovery(rec)
	res.judgeSpread(rec)
	res.judgeInvariants(rec)
	res.Missed = res.missed()
	res.excuseOutages(rec)

	// 5. Determine whether the run could have found a violation, and whether its findings can be trusted.
	res.recordUpgrades(rec)
	res.judgeOmittedSteps(rec.Events)
	res.judgeRateLimitedReads(data)
	res.judgeIdleFaults(rec)
	res.judgeMembers(rec.Events)
	res.measurePower(ctx, checked, verdict)
	res.judgeUnsimulated(rec.Events)
	res.judgeFailover(rec)

	// 6. Combine all of that into the verdict.
	res.decide()
	res.noteDoubtedRejections()
	res.noteApplication(rec)
	res.noteUncheckedPromises(rec)
	res.noteStaleCache(rec)
	res.noteFinalWait(rec)
	res.noteUndrained(rec)
	res.noteJournal(rec)
	res.noteThreads(rec)
	res.noteBuilds(rec.Info.Servers())
	res.noteDivergence(rec.Info)
	res.noteInterruption(ctx)
	res.summarize()
	return res
}

// newResults returns results with what they repeat from the record.
func newResults(rec facts.Record) Results {
	h, info := rec.History, rec.Info
	return Results{
		Schema: ResultsSchema, Run: info.ID, Target: info.Target, Workload: info.Workload, Seed: info.Seed,
		ByDefault: info.Command != "" && len(info.Promises) == 0,
		Promises:  info.Promises, Require: info.Require, Interrupted: info.Status == "interrupted", Unfinished: info.Status == "running",
		NotMade: info.NotMade, Exclusions: info.Exclusions, ErrorKind: info.ErrorKind, LeftOut: info.LeftOut, Options: info.Options,
		Error: info.Error, ErrorParts: info.ErrorParts, Nodes: append([]string{}, info.Nodes...), Repro: info.Repro, Notes: h.Notes,
		DurationMS: millis.Of(h.Duration()), Findings: []Finding{}, Checks: []Check{},
		Recorded: &Recorded{Info: info, History: h, Events: rec.Events, claimed: rec.Claimed},
	}
}

// noteInterruption gives the reason for an unknown verdict if ctx ended before the checker had decided.
func (res *Results) noteInterruption(ctx context.Context) {
	if ctx.Err() != nil && res.Checks[0].Verdict == Unknown && res.Error == "" && res.Verdict == Unknown {
		res.Interrupted = true
		res.Reason = "the check was interrupted: " + res.Checks[0].Reason
	}
}

// noteEvents adds the notes about what happened during the run.
func (res *Results) noteEvents(rec facts.Record) {
	for _, e := range rec.Events {
		if e.Kind == Noticed {
			res.Notes = append(res.Notes, eventNote(e))
		}
		if e.AdviceParts != nil {
			res.advise("%s", *e.AdviceParts)
		}
	}
	if full := fullDisks(rec); full != "" {
		res.Notes = append(res.Notes, full)
	}
	if still := facts.Stalls(rec.Events); still != "" {
		res.Notes = append(res.Notes, still)
	}
}

// runChecks adds the checks of the history and their findings. It returns the verdict of the main check.
func (res *Results) runChecks(ctx context.Context, rec facts.Record, checker Checker, budget Budget) Verdict {
	if facts.MustConverge(rec.Info, checker) {
		rec.History = facts.WithoutSilentReplicas(rec.History)
	}
	rec.History = res.doubtRejections(rec)
	rec.History = res.doubtPages(rec)
	check, verdict := mainCheck(ctx, rec, checker, budget)
	res.Phrases = map[string]Phrase{} // never nil, which marks the results of earlier versions
	maps.Copy(res.Phrases, verdict.Phrases)
	res.add(narrowedTo(check, rec.Info), verdict.Anomalies, rec.History.Strikes)
	if facts.MustConverge(rec.Info, checker) && !facts.OnlyConverges(checker) {
		res.judgeConvergence(ctx, rec, checker, budget)
	}
	if causal := Causality(checker); causal != nil && slices.Contains(slices.Concat(rec.Info.Promises, rec.Info.Require.Guarantees), Causal) {
		check, verdict := runChecker(ctx, causal, rec.History, budget)
		res.add(check, verdict.Anomalies, rec.History.Strikes)
	}
	res.withdrawUnproven(rec)
	res.findCorruptValues(rec.History)
	if rec.IsRun() {
		res.showEarliest(rec.History)
	}
	res.excuseLosses(ctx, rec, checker, budget)
	return verdict
}

// mainCheck checks the guarantee of the checker itself.
func mainCheck(ctx context.Context, rec facts.Record, checker Checker, budget Budget) (Check, Verdict) {
	if facts.OnlyConverges(checker) {
		return checkConvergence(ctx, rec, checker, budget)
	}
	h := rec.History
	// Final operations that change the state, such as dequeues, count in every round.
	if facts.MustConverge(rec.Info, checker) || rec.Info.FinalRepeats > 0 && Convergence(checker) != nil {
		h = facts.LastAnswers(h)
	}
	if h.Order == history.RealTime { // otherwise the verdict is derived from weaker guarantees
		ctx = withNeeded(ctx, slices.Concat(rec.Info.Promises, rec.Info.Require.Guarantees))
	} else if slices.Contains(rec.Info.Require.Guarantees, ExactlyOnce) {
		ctx = withNeeded(ctx, Guarantees())
	}
	return checkRecordedOrder(ctx, checker, h, budget, rec.Info.Require.Guarantees)
}

// runChecker makes one check within its budget, which the checker finds with [BudgetOf]. A checker that fails, panics
// or ignores its time limit makes the verdict unknown.
func runChecker(ctx context.Context, checker Checker, h history.History, budget Budget) (Check, Verdict) {
	if checker == nil {
		return Check{Name: "none", Reason: "the workload has no checker"}, Verdict{}
	}
	if h.Unclear != "" {
		return Check{Name: checker.Name(), Guarantee: checker.Guarantee(), Reason: "the history was not checked: " + h.Unclear}, Verdict{}
	}
	ctx = WithBudget(ctx, budget)
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(budget.Time, checking.DefaultTimeout))
	defer cancel()
	began := time.Now()
	verdict, err := contain.Call(ctx, checking.AbandonAfter, func(ctx context.Context) (Verdict, error) {
		return checker.Check(ctx, h)
	})
	check := Check{Name: checker.Name(), Guarantee: checker.Guarantee(), DurationMS: millis.Of(time.Since(began))}
	if err != nil {
		check.Reason = "the checker failed: " + err.Error()
		return check, Verdict{}
	}
	check.Verdict, check.Reason, check.Weaker = verdict.Validity, verdict.Reason, verdict.Weaker
	check.WhyUnknown = verdict.WhyUnknown
	check.TooWeak = verdict.TooWeak
	check.Ops, check.Keys, check.Undecided, check.Stats = verdict.Ops, verdict.Keys, verdict.Undecided, verdict.Stats
	if verdict.Validity == Invalid && len(verdict.Anomalies) == 0 {
		check.Verdict, check.Reason = Unknown, "the checker reported an invalid history but gave no counterexample"
	}
	if check.Verdict == Unknown && check.Reason == "" {
		check.Reason = "the checker reached no verdict and gave no reason"
	}
	if !verdict.Ledger.Entries().IsFor(h) {
		verdict.Ledger = nil
	}
	verdict.Anomalies = complete(verdict)
	return check, verdict
}

// complete returns the anomalies of a verdict. If none of them breaks a weaker guarantee that the history does not have,
// the first one is made to: the history as a whole breaks it.
func complete(v Verdict) []Anomaly {
	for _, g := range Guarantees() {
		broken := func(a Anomaly) bool { return a.Breaks(g) }
		if v.Weaker[g] == Invalid && len(v.Anomalies) > 0 && !slices.ContainsFunc(v.Anomalies, broken) {
			v.Anomalies = slices.Clone(v.Anomalies)
			v.Anomalies[0].Also = append(slices.Clone(v.Anomalies[0].Also), g)
		}
	}
	return v.Anomalies
}

// withNeeded returns a context in which only some guarantees are promised or required.
func withNeeded(ctx context.Context, needed []Guarantee) context.Context {
	return context.WithValue(ctx, checking.NeededKey{}, needed)
}

package judge

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// checked is what the checkers made of a history.
type checked struct {
	verdict   consistency.Verdict // of the main check
	checks    []record.Check
	anomalies []record.Finding
}

// runChecks runs the workload's checker, and those of the further guarantees that are promised or required.
func runChecks(ctx context.Context, rec facts.Record, checker consistency.Checker, budget consistency.Budget) checked {
	check, verdict := mainCheck(ctx, rec, checker, budget)
	result := checked{verdict: verdict}
	result.add(narrowedTo(check, rec.Info), verdict.Anomalies, rec.History.Strikes)

	if facts.MustConverge(rec.Info, checker) && !facts.OnlyConverges(checker) {
		result.addConvergence(ctx, rec, checker, budget)
	}
	stated := slices.Concat(rec.Info.Promises, rec.Info.Require.Guarantees)
	if causal := consistency.Causality(checker); causal != nil && slices.Contains(stated, consistency.Causal) {
		check, verdict := RunChecker(ctx, causal, rec.History, budget)
		result.add(check, verdict.Anomalies, rec.History.Strikes)
	}
	if rec.IsRun() {
		result.showEarliest(rec.History)
	}
	return result
}

// add adds what a check found.
func (c *checked) add(check record.Check, anomalies []consistency.Anomaly, strikes []history.Strike) {
	c.checks = append(c.checks, check)
	for _, a := range anomalies {
		same := slices.IndexFunc(c.anomalies, func(f record.Finding) bool { return f.Name == a.Name && f.Check != check.Name })
		if same < 0 {
			c.anomalies = append(c.anomalies, facts.FindingOf(a, check, strikes))
			continue
		}
		f := &c.anomalies[same] // another check has shown it
		f.Also = slices.Concat(f.Also, []consistency.Guarantee{a.Guarantee}, a.Also)
	}
}

// showEarliest makes the earliest proof of each finding its example, because later ones may only follow from it. The examples of lost
// data and of divergence all end in the final reads, so the checker's choice stays.
func (c *checked) showEarliest(h history.History) {
	for i, f := range c.anomalies {
		if f.Guarantee == consistency.Durable || f.Guarantee == consistency.Converges {
			continue
		}
		for _, p := range f.Proofs {
			if checking.CompletionOf(checking.OperationsOf(p.Ops, h)) < c.anomalies[i].At {
				c.anomalies[i] = f.WithExample(p, h, nil)
			}
		}
	}
}

// mainCheck checks the guarantee of the checker itself.
func mainCheck(ctx context.Context, rec facts.Record, checker consistency.Checker, budget consistency.Budget) (record.Check, consistency.Verdict) {
	if facts.OnlyConverges(checker) {
		return checkConvergence(ctx, rec, checker, budget)
	}
	h := rec.History
	// Final operations that change the state, such as dequeues, count in every round.
	if facts.MustConverge(rec.Info, checker) || rec.Info.FinalRepeats > 0 && consistency.Convergence(checker) != nil {
		h = facts.LastAnswers(h)
	}
	if h.Order == history.RealTime { // otherwise the verdict is derived from weaker guarantees
		ctx = withNeeded(ctx, slices.Concat(rec.Info.Promises, rec.Info.Require.Guarantees))
	} else if slices.Contains(rec.Info.Require.Guarantees, consistency.ExactlyOnce) {
		ctx = withNeeded(ctx, consistency.Guarantees())
	}
	return checkRecordedOrder(ctx, checker, h, budget, rec.Info.Require.Guarantees)
}

// withNeeded returns a context in which only some guarantees are promised or required.
func withNeeded(ctx context.Context, needed []consistency.Guarantee) context.Context {
	return context.WithValue(ctx, checking.NeededKey{}, needed)
}

// narrowedTo makes an inconclusive check valid, if it has verified all of its guarantees that are promised or required.
func narrowedTo(c record.Check, info record.RunInfo) record.Check {
	held := slices.DeleteFunc(slices.Concat(info.Promises, info.Require.Guarantees), func(g consistency.Guarantee) bool { return !c.Guarantee.Includes(g) })
	isOpen := func(g consistency.Guarantee) bool { return c.Weaker[g] != consistency.Valid }
	// Without promises, the check's own guarantee is promised. Without WhyUnknown, the doubt may concern the whole history.
	if c.Verdict != consistency.Unknown || len(info.Promises) == 0 || len(c.WhyUnknown) == 0 || len(held) == 0 || slices.ContainsFunc(held, isOpen) {
		return c
	}

	slices.Sort(held)
	held = slices.Compact(held)
	c.Reason = fmt.Sprintf("the history of %s satisfies %s; the check for %s was inconclusive: %s",
		prose.Counted(c.Ops, "operation"), strings.Join(prose.Words(held), ", "), c.Guarantee, c.Reason)
	c.Verdict = consistency.Valid
	c.Guarantee = held[0]
	return c
}

// RunChecker makes one check within its budget, which the checker finds in its [consistency.CheckOptions]. A checker that fails, panics
// or ignores its time limit makes the verdict unknown.
func RunChecker(ctx context.Context, checker consistency.Checker, h history.History, budget consistency.Budget) (record.Check, consistency.Verdict) {
	if checker == nil {
		return record.Check{Name: "none", Reason: "the workload has no checker"}, consistency.Verdict{}
	}
	if h.Unclear != "" {
		return record.Check{Name: checker.Name(), Guarantee: checker.Guarantee(), Reason: "the history was not checked: " + h.Unclear}, consistency.Verdict{}
	}
	options := consistency.CheckOptionsOf(ctx)
	options.Budget = budget
	ctx = options.With(ctx)
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(budget.Time, checking.DefaultTimeout))
	defer cancel()
	began := time.Now()
	verdict, err := contain.Call(ctx, checking.AbandonAfter, func(ctx context.Context) (consistency.Verdict, error) {
		return checker.Check(ctx, h)
	})
	check := record.Check{Name: checker.Name(), Guarantee: checker.Guarantee(), DurationMS: latency.Millis(time.Since(began))}
	if err != nil {
		check.Reason = "the checker failed: " + err.Error()
		return check, consistency.Verdict{}
	}
	check.Verdict, check.Reason, check.Weaker = verdict.Validity, verdict.Reason, verdict.Weaker
	check.WhyUnknown = verdict.WhyUnknown
	check.TooWeak = verdict.TooWeak
	check.Ops, check.Keys, check.Undecided, check.Stats = verdict.Ops, verdict.Keys, verdict.Undecided, verdict.Stats
	if verdict.Validity == consistency.Invalid && len(verdict.Anomalies) == 0 {
		check.Verdict, check.Reason = consistency.Unknown, "the checker reported an invalid history but gave no counterexample"
	}
	if check.Verdict == consistency.Unknown && check.Reason == "" {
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
func complete(v consistency.Verdict) []consistency.Anomaly {
	for _, g := range consistency.Guarantees() {
		broken := func(a consistency.Anomaly) bool { return a.Breaks(g) }
		if v.Weaker[g] == consistency.Invalid && len(v.Anomalies) > 0 && !slices.ContainsFunc(v.Anomalies, broken) {
			v.Anomalies = slices.Clone(v.Anomalies)
			v.Anomalies[0].Also = append(slices.Clone(v.Anomalies[0].Also), g)
		}
	}
	return v.Anomalies
}

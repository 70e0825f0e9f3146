package harness

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// judgeConvergence adds the check of [Converges] to that of a stronger guarantee.
func (res *Results) judgeConvergence(ctx context.Context, rec facts.Record, checker Checker, budget Budget) {
	check, verdict := checkConvergence(ctx, rec, checker, budget)

	// The replicas of a datastore may settle on any write of a register. An application that keeps returning an older one has a stale cache.
	lost := slices.IndexFunc(res.Findings, func(f Finding) bool { return f.Name == LostWrite })
	if rec.Info.Application != nil && lost >= 0 && check.Verdict == Valid {
		f := &res.Findings[lost]
		f.Also = append(slices.Clone(f.Also), Converges)
		check.Verdict = Invalid
		check.Reason = f.Summary
	}
	res.add(check, verdict.Anomalies, rec.History.Strikes)
}

// checkConvergence checks [Converges]. A run that was cut short, or on a machine that stood still, may not have given the nodes the
// time to agree.
func checkConvergence(ctx context.Context, rec facts.Record, checker Checker, budget Budget) (Check, Verdict) {
	c := Convergence(checker)
	if rec.Info.Schema != "" && rec.Info.Status != "done" {
		return Check{Name: c.Name(), Guarantee: Converges, Reason: "the run ended before the nodes had time to converge"}, Verdict{}
	}
	if rec.Info.Schema != "" && facts.LacksReplicas(rec.Info, checker) {
		single, offers := c.(interface{ OnOneNode() Checker })
		isEnough := rec.Info.Application != nil || facts.IsOneDurableNode(rec.Info)
		if !offers || !isEnough {
			return Check{Name: c.Name(), Guarantee: Converges, Reason: "convergence cannot be checked, because only one node serves clients"}, Verdict{}
		}
		c = single.OnOneNode()
	}
	check, verdict := runChecker(ctx, c, rec.History, budget)
	if still := facts.Stalls(rec.Events); still != "" && check.Verdict == Invalid {
		verdict.Anomalies = slices.DeleteFunc(verdict.Anomalies, func(a Anomaly) bool { return a.Name == Divergence })
		if len(verdict.Anomalies) == 0 {
			check.Verdict, check.Reason = Unknown, "the nodes had not converged by the end of the run, but "+facts.DescribeOverload(still)
		}
	}
	return check, verdict
}

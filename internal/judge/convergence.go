package judge

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// addConvergence adds the check of convergence to that of a stronger guarantee.
func (c *checked) addConvergence(ctx context.Context, rec facts.Record, checker consistency.Checker, budget consistency.Budget) {
	check, verdict := checkConvergence(ctx, rec, checker, budget)

	// The replicas of a datastore may settle on any write of a register. An application that keeps returning an older one has a stale cache.
	lost := slices.IndexFunc(c.anomalies, func(f record.Finding) bool { return f.Name == consistency.LostWrite })
	if rec.Info.Application != nil && lost >= 0 && check.Verdict == consistency.Valid {
		f := &c.anomalies[lost]
		f.Also = append(slices.Clone(f.Also), consistency.Converges)
		check.Verdict = consistency.Invalid
		check.Reason = f.Summary
	}
	c.add(check, verdict.Anomalies, rec.History.Strikes)
}

// checkConvergence checks [consistency.Converges]. A run that was cut short, or on a machine that stood still, may not have given the nodes the
// time to agree.
func checkConvergence(ctx context.Context, rec facts.Record, checker consistency.Checker, budget consistency.Budget) (record.Check, consistency.Verdict) {
	c := consistency.Convergence(checker)
	if rec.IsRun() && rec.Info.Status != "done" {
		return record.Check{Name: c.Name(), Guarantee: consistency.Converges, Reason: "the run ended before the nodes had time to converge"}, consistency.Verdict{}
	}
	if rec.IsRun() && facts.LacksReplicas(rec.Info, checker) {
		single, offers := c.(interface{ OnOneNode() consistency.Checker })
		isEnough := rec.Info.Application != nil || facts.IsOneDurableNode(rec.Info)
		if !offers || !isEnough {
			return record.Check{Name: c.Name(), Guarantee: consistency.Converges,
				Reason: "convergence cannot be checked, because only one node serves clients"}, consistency.Verdict{}
		}
		c = single.OnOneNode()
	}
	check, verdict := RunChecker(ctx, c, rec.History, budget)
	if still := facts.Stalls(rec.Events); still != "" && check.Verdict == consistency.Invalid {
		verdict.Anomalies = slices.DeleteFunc(verdict.Anomalies, func(a consistency.Anomaly) bool { return a.Name == consistency.Divergence })
		if len(verdict.Anomalies) == 0 {
			check.Verdict, check.Reason = consistency.Unknown, "the nodes had not converged by the end of the run, but "+facts.DescribeOverload(still)
		}
	}
	return check, verdict
}

package harness

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// mustConverge reports whether [Converges] itself is promised or required. Where a stronger guarantee is, its check is enough.
func mustConverge(info RunInfo, c Checker) bool {
	return onlyConverges(c) || slices.Contains(slices.Concat(info.Promises, info.Require.Guarantees), Converges) && Convergence(c) != nil
}

// isOneDurableNode reports whether the cluster is a single node that promises [Durable]. A vendor promises [Converges] for any number of
// nodes, and one node keeps that promise if it ends with every acknowledged write. A user who requires it wants replicas to be compared.
func isOneDurableNode(info RunInfo) bool {
	return len(info.Nodes) == 1 && slices.Contains(info.Promises, Durable) && !slices.Contains(info.Require.Guarantees, Converges)
}

// onlyConverges reports whether [Converges] is all that a checker checks.
func onlyConverges(c Checker) bool { return Convergence(c) != nil && c.Guarantee() == Converges }

// lacksReplicas reports whether [Converges] cannot be checked because only one node serves clients. A checker of nothing else can do
// with one node.
func lacksReplicas(info RunInfo, c Checker) bool {
	return len(info.ServingNodes()) == 1 && !onlyConverges(c)
}

// question is a call as it was made on one node.
type question struct{ node, f, key, input string }

func questionOf(p *history.Pair) question { return question{p.Node, p.F, p.Key, fmt.Sprint(p.Input)} }

// lastAnswers returns the history in which only the last answer of each node to a final read is final. The others came while the
// nodes were still about to agree.
func lastAnswers(h history.History) history.History {
	answered, pairs := map[question]bool{}, h.Pairs
	for i, p := range slices.Backward(h.Pairs) {
		if !p.Final || p.Outcome != history.OK {
			continue
		}
		asked := questionOf(&p)
		if answered[asked] {
			if &pairs[0] == &h.Pairs[0] {
				pairs = slices.Clone(pairs)
			}
			pairs[i].Final = false
		}
		answered[asked] = true
	}
	h.Pairs = pairs
	return h
}

// judgeConvergence adds the check of [Converges] to that of a stronger guarantee.
func (res *Results) judgeConvergence(ctx context.Context, rec Case, checker Checker, budget Budget) {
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
func checkConvergence(ctx context.Context, rec Case, checker Checker, budget Budget) (Check, Verdict) {
	c := Convergence(checker)
	if rec.Info.Schema != "" && rec.Info.Status != "done" {
		return Check{Name: c.Name(), Guarantee: Converges, Reason: "the run ended before the nodes had time to converge"}, Verdict{}
	}
	if rec.Info.Schema != "" && lacksReplicas(rec.Info, checker) {
		single, offers := c.(interface{ OnOneNode() Checker })
		isEnough := rec.Info.Application != nil || isOneDurableNode(rec.Info)
		if !offers || !isEnough {
			return Check{Name: c.Name(), Guarantee: Converges, Reason: "convergence cannot be checked, because only one node serves clients"}, Verdict{}
		}
		c = single.OnOneNode()
	}
	check, verdict := runChecker(ctx, c, rec.History, budget)
	if still := stillness(rec.Events); still != "" && check.Verdict == Invalid {
		verdict.Anomalies = slices.DeleteFunc(verdict.Anomalies, func(a Anomaly) bool { return a.Name == Divergence })
		if len(verdict.Anomalies) == 0 {
			check.Verdict, check.Reason = Unknown, "the nodes had not converged by the end of the run, but "+stoodStill(still)
		}
	}
	return check, verdict
}

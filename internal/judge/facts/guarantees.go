package facts

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
)

// MustConverge reports whether [consistency.Converges] itself is promised or required. Where a stronger guarantee is,
// its check is enough, unless the final reads have differed.
func MustConverge(info record.RunInfo, c consistency.Checker) bool {
	isStated := slices.Contains(slices.Concat(info.Promises, info.Require.Guarantees), consistency.Converges)
	return OnlyConverges(c) || (isStated || info.Aftermath.ReplicasDiffered) && consistency.Convergence(c) != nil
}

// IsHeldTo reports whether a guarantee follows from those that are promised, required or assumed.
func IsHeldTo(info record.RunInfo, c consistency.Checker, g consistency.Guarantee) bool {
	held := slices.Concat(info.Promises, info.Require.Guarantees)
	if len(info.Promises) == 0 && c != nil {
		held = append(held, c.Guarantee())
	}
	return slices.ContainsFunc(held, func(stronger consistency.Guarantee) bool { return stronger.Includes(g) })
}

// IsOneDurableNode reports whether the cluster is a single node that promises [consistency.Durable]. A vendor promises [consistency.Converges] for any number of
// nodes, and one node keeps that promise if it ends with every acknowledged write. A user who requires it wants replicas to be compared.
func IsOneDurableNode(info record.RunInfo) bool {
	return len(info.Nodes) == 1 && slices.Contains(info.Promises, consistency.Durable) && !slices.Contains(info.Require.Guarantees, consistency.Converges)
}

// OnlyConverges reports whether [consistency.Converges] is all that a checker checks.
func OnlyConverges(c consistency.Checker) bool {
	return consistency.Convergence(c) != nil && c.Guarantee() == consistency.Converges
}

// LacksReplicas reports whether [consistency.Converges] cannot be checked because only one node serves clients. A checker of nothing else can do
// with one node.
func LacksReplicas(info record.RunInfo, c consistency.Checker) bool {
	return len(info.ServingNodes()) == 1 && !OnlyConverges(c)
}

// IsViolation reports whether the finding breaks a promise or a requirement.
func IsViolation(f *record.Finding) bool { return f.Promised || f.Required }

// IsOperational reports whether a guarantee is about the nodes and not about the answers. It holds for every target.
func IsOperational(g consistency.Guarantee) bool {
	return g == consistency.StaysUp || g == consistency.Recovers || g == consistency.OneLeader || g == consistency.SameEntries
}

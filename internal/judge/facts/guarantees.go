package facts

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
)

// MustConverge reports whether [consistency.Converges] itself is promised or required. Where a stronger guarantee is, its check is enough.
func MustConverge(info record.RunInfo, c consistency.Checker) bool {
	return OnlyConverges(c) || slices.Contains(slices.Concat(info.Promises, info.Require.Guarantees), consistency.Converges) && consistency.Convergence(c) != nil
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

package facts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
)

// FindingOf returns an anomaly that a check has found, as results.json has it.
func FindingOf(a consistency.Anomaly, check record.Check, strikes []history.Strike) record.Finding {
	res := record.Finding{
		Name: a.Name, Guarantee: cmp.Or(a.Guarantee, check.Guarantee), Also: a.Also, Check: check.Name, Key: a.Key,
		Summary: a.Summary, Explanation: a.Explanation, Count: max(a.Count, 1), AtLeast: a.AtLeast, Of: a.Of,
		Wrong: a.Wrong, StaleMS: latency.Millis(a.Staleness), Impossible: a.Impossible, Proofs: keptProofs(a.Proofs),
		Focus: a.Focus,
	}
	if res.Summary == "" {
		res.Summary = a.Name
		if res.Count > 1 {
			res.Summary = fmt.Sprintf("%s, %d times", a.Name, res.Count)
		}
	}
	res.SetExample(slices.Clone(a.Witness), strikes)
	return res
}

func keptProofs(all []consistency.Proof) []consistency.Proof {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b consistency.Proof) int { return a.Wrong - b.Wrong })
	all = slices.CompactFunc(all, func(a, b consistency.Proof) bool { return a.Wrong == b.Wrong })
	return consistency.SpreadProofs(all, consistency.MaxProofs)
}

// WrongOps returns the Index of each operation that a finding proves wrong.
func WrongOps(findings []record.Finding) map[int]bool {
	wrong := map[int]bool{}
	for _, f := range findings {
		if len(f.Wrong) == 0 && len(f.Ops) > 0 && f.Impossible >= 0 { // a crash has no operations
			wrong[f.Impossible] = true
		}
		for _, p := range f.Proofs {
			wrong[p.Wrong] = true
		}
		for _, i := range f.Wrong {
			wrong[i] = true
		}
	}
	return wrong
}

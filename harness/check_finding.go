package harness

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/millis"
)

func findingOf(a Anomaly, check Check, strikes []history.Strike) Finding {
	res := Finding{
		Name: a.Name, Guarantee: cmp.Or(a.Guarantee, check.Guarantee), Also: a.Also, Check: check.Name, Key: a.Key,
		Summary: a.Summary, Explanation: a.Explanation, Count: max(a.Count, 1), AtLeast: a.AtLeast, Of: a.Of,
		Wrong: a.Wrong, StaleMS: millis.Of(a.Staleness), Impossible: a.Impossible, Proofs: keptProofs(a.Proofs),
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

// showEarliest makes the earliest proof of each finding its example, because later ones may only follow from it. The examples of lost
// data and of divergence all end in the final reads, so the checker's choice stays.
func (res *Results) showEarliest(h history.History) {
	for i, f := range res.Findings {
		if f.Guarantee == Durable || f.Guarantee == Converges {
			continue
		}
		for _, p := range f.Proofs {
			if checking.CompletionOf(checking.OperationsOf(p.Ops, h)) < res.Findings[i].At {
				res.Findings[i] = f.WithExample(p, h, nil)
			}
		}
	}
}

// attachEvents adds the events around its example to each finding.
func (res *Results) attachEvents(events []Event) {
	for i := range res.Findings {
		res.Findings[i].AttachEvents(events)
	}
}

func keptProofs(all []Proof) []Proof {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b Proof) int { return a.Wrong - b.Wrong })
	return Spread(slices.CompactFunc(all, func(a, b Proof) bool { return a.Wrong == b.Wrong }), MaxProofs)
}

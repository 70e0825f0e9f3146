package workloads

import (
	"context"
	"errors"
	"fmt"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

const generate = "generate"

// uniqueIDs is the model of an ID generator, as in Maelstrom's and Jepsen's workloads. No workload of capsize makes
// such calls. Uniqueness does not depend on any order, so the checker has no guarantee with weaker forms.
func uniqueIDs() checkers.Model {
	checker := harness.CheckerFunc("unique-ids", "", checkUniqueIDs)
	return checkers.Model{
		Name:      "unique-ids",
		Doc:       "an ID generator per key; generate must never return the same value twice",
		Functions: []string{generate},
		Common:    true,
		Accepts:   acceptUniqueIDs,
		Checker:   func(harness.Budget) harness.Checker { return checker },
	}
}

func acceptUniqueIDs(h history.History) error {
	if len(h.Pairs) == 0 {
		return errors.New("the history is empty")
	}
	for i := range h.Pairs {
		switch p := &h.Pairs[i]; {
		case p.F != generate:
			return fmt.Errorf("operation %d: model unique-ids does not support %q (supported: generate)", p.Index, p.F)
		case p.Outcome == history.OK && p.Output == nil:
			return fmt.Errorf("operation %d (generate) returned no ID", p.Index)
		}
	}
	return nil
}

func checkUniqueIDs(_ context.Context, h history.History) (harness.Verdict, error) {
	if err := acceptUniqueIDs(h); err != nil {
		return harness.Verdict{}, err
	}

	type keyedID struct {
		key string
		id  any
	}
	first := make(map[keyedID]*history.Pair)
	duplicate := harness.Anomaly{Name: "duplicate ID"}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if p.Outcome != history.OK {
			continue
		}
		duplicate.Of++
		id := keyedID{p.Key, history.Identity(p.Output)}
		if earlier := first[id]; earlier != nil {
			addDuplicateID(&duplicate, earlier, p)
		} else {
			first[id] = p
		}
	}

	v := harness.Verdict{Ops: duplicate.Of, Keys: len(h.Keys()), Stats: map[string]any{"model": "unique-ids"}}
	switch {
	case duplicate.Count > 0:
		duplicate.Summary = fmt.Sprintf("%s of %s duplicated an earlier ID", harness.Number(duplicate.Count),
			harness.Counted(duplicate.Of, "ID"))
		v.Validity = harness.Invalid
		v.Reason = duplicate.Summary
		v.Anomalies = []harness.Anomaly{duplicate}
	case duplicate.Of < 2:
		v.Reason = "fewer than two IDs were generated, so there could be no duplicates"
	default:
		v.Validity = harness.Valid
		v.Reason = fmt.Sprintf("all %s are unique", harness.Counted(duplicate.Of, "ID"))
	}
	return v, nil
}

// addDuplicateID counts an operation that returned the ID of an earlier one. The first such pair is the example.
func addDuplicateID(a *harness.Anomaly, earlier, again *history.Pair) {
	explanation := fmt.Sprintf("The ID %s was returned twice, to process %d and to process %d.",
		linearizable.Spell(again.Output), earlier.Process, again.Process)
	if earlier.Process == again.Process {
		explanation = fmt.Sprintf("The ID %s was returned twice to process %d.", linearizable.Spell(again.Output), again.Process)
	}

	if a.Count == 0 {
		a.Key = again.Key
		a.Explanation = explanation
		a.Witness = []history.Pair{*earlier, *again}
		a.Impossible = again.Index
	}
	if harness.WorthProving(a.Count) {
		a.Proofs = append(a.Proofs, harness.Proof{
			Wrong: again.Index, Ops: []int{earlier.Index, again.Index}, Key: again.Key, Explanation: explanation,
		})
	}
	a.Count++
	a.Wrong = append(a.Wrong, again.Index)
}

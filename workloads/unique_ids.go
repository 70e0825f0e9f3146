package workloads

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/gen"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const generate = "generate"

// IDClient generates IDs that must be unique in the whole cluster.
type IDClient interface {
	// GenerateID returns a new ID, as an int64 or a string.
	GenerateID(ctx context.Context) (id any, err error)
}

// UniqueIDs is the workload of an ID generator. The history has generate (its result is the ID).
func UniqueIDs() harness.Workload {
	return harness.Workload{
		Name: "unique-ids",
		Doc:  "generate IDs, which must all be different",
		New: func(harness.Load) (calls, final harness.Generator) {
			return gen.Repeat(harness.Call{F: generate}), gen.Of()
		},
		Invoke:  invoker(invokeGenerate),
		Accepts: accepts[IDClient]("unique-ids"),
		Kinds:   []string{generate},
		Checker: uniqueIDs().Checker(harness.Budget{}),
	}
}

func invokeGenerate(ctx context.Context, client IDClient, call harness.Call) (harness.Result, error) {
	if call.F != generate || call.Value != nil {
		return harness.Result{}, badCall("unique-ids", call)
	}
	id, err := client.GenerateID(ctx)
	return answered(id, 0, err)
}

// uniqueIDs is the model of an ID generator, as in Maelstrom's and Jepsen's workloads. Uniqueness does not depend on any
// order, so the checker has no guarantee with weaker forms.
func uniqueIDs() checkers.Model {
	checker := declaredChecker{harness.CheckerFunc("unique-ids", "", checkUniqueIDs), history.Accesses{generate: history.Writes}}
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

func checkUniqueIDs(ctx context.Context, h history.History) (harness.Verdict, error) {
	if err := acceptUniqueIDs(h); err != nil {
		return harness.Verdict{}, err
	}

	type keyedID struct {
		key string
		id  any
	}
	first := make(map[keyedID]*history.Pair)
	duplicate := harness.Anomaly{Name: "duplicate ID"}
	ledger := harness.NewLedger(h)
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if p.Outcome != history.OK {
			continue
		}
		ledger.Use(i)
		duplicate.Of++
		id := keyedID{p.Key, history.Identity(p.Output)}
		if earlier := first[id]; earlier != nil {
			addDuplicateID(&duplicate, earlier, p)
		} else {
			first[id] = p
		}
	}

	v := harness.Verdict{Ops: duplicate.Of, Keys: len(h.Keys()), Ledger: ledger, Stats: map[string]any{"model": "unique-ids"}}
	v.Phrases = map[string]harness.Phrase{generate: {Text: "generated the ID {output}"}}
	switch {
	case duplicate.Count > 0:
		duplicate.Summary = fmt.Sprintf("%s of %s duplicated an earlier ID", prose.Number(duplicate.Count),
			prose.Counted(duplicate.Of, "ID"))
		v.Validity = harness.Invalid
		v.Reason = duplicate.Summary
		v.Anomalies = []harness.Anomaly{duplicate}
	case duplicate.Of < 2:
		v.Reason = "fewer than two IDs were generated, so there could be no duplicates"
	default:
		v.Validity = harness.Valid
		v.Reason = fmt.Sprintf("all %s are unique", prose.Counted(duplicate.Of, "ID"))
		v.Plant = func(op int) []harness.Violation { return plantDuplicateID(ctx, h, op) }
	}
	return v, nil
}

// plantDuplicateID offers to give an operation the ID of the last successful operation before it.
func plantDuplicateID(ctx context.Context, h history.History, op int) []harness.Violation {
	again := h.Pairs[op]
	if again.Outcome != history.OK {
		return nil
	}
	return []harness.Violation{{Kind: consistency.Duplicate, Try: func() harness.Planted {
		for _, earlier := range slices.Backward(h.Pairs[:op]) {
			if earlier.Outcome != history.OK || earlier.Key != again.Key {
				continue
			}
			again.Output = earlier.Output
			if v, _ := checkUniqueIDs(ctx, history.History{Pairs: []history.Pair{earlier, again}}); v.Validity == harness.Invalid {
				return harness.Found
			}
			return harness.Missed
		}
		return harness.Impossible
	}}}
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
	if consistency.WorthProving(a.Count) {
		a.Proofs = append(a.Proofs, harness.Proof{
			Wrong: again.Index, Ops: []int{earlier.Index, again.Index}, Key: again.Key, Explanation: explanation,
		})
	}
	a.Count++
	a.Wrong = append(a.Wrong, again.Index)
}

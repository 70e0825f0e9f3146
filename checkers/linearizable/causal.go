package linearizable

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/sessions"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Causality returns the checker of [harness.Causal] if the datatype is a register, and otherwise nil.
func (c checker) Causality() consistency.Checker {
	if c.spec.fast != registers {
		return nil
	}
	return consistency.CheckerFunc("causal", consistency.Causal, c.checkCausal)
}

// checkCausal gives the answer that package isolation gives for transactions of one operation each. Unlike that, it
// accepts values that are written several times.
func (c checker) checkCausal(ctx context.Context, h history.History) (consistency.Verdict, error) {
	keys, err := byKey(c.spec, h)
	if err != nil {
		return consistency.Verdict{}, err
	}
	v := consistency.Verdict{Keys: len(keys.keys), Ops: keys.taken, Reason: keys.vacuous()}
	if v.Reason != "" {
		return v, nil
	}

	memory := cmp.Or(consistency.CheckOptionsOf(ctx).Budget.Memory, c.budget.Memory, defaultMemory)
	byKey := make([][]Operation, len(keys.keys))
	for key := range byKey {
		byKey[key] = keys.operations(key)
	}
	all := keys.keyed(byKey)
	result := sessions.Causal(ctx, all.objects, memory)

	switch {
	case result.Answer == linear.Illegal:
		consistency.TellFound(ctx)
		v.Validity = consistency.Invalid
		v.Anomalies = []consistency.Anomaly{keys.proveCausal(ctx, all.involved(result), memory)}
		v.Reason = "the history is not causally consistent"
	case !keys.wrote:
		v.Reason = nothingWritten
	case result.Answer == linear.Legal || c.isSequential(ctx, h):
		v.Validity = consistency.Valid
		v.Reason = fmt.Sprintf("%s on %s are causally consistent", prose.Counted(v.Ops, "operation"), prose.Counted(v.Keys, "key"))
	case ctx.Err() != nil:
		v.Reason = "the causal consistency check ran out of time"
	default:
		v.Reason = "causal consistency could not be decided: " + result.Cause.Error()
	}
	return v, nil
}

// isSequential reports whether a history is known to be sequentially consistent without its failed operations. That
// implies causal consistency, and does not need to know which write a read saw.
func (c checker) isSequential(ctx context.Context, h history.History) bool {
	h.Pairs = slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool {
		return p.Outcome == history.Fail && !p.ConditionFailed
	})
	options := consistency.CheckOptionsOf(ctx)
	quiet := consistency.CheckOptions{Budget: options.Budget, Engine: options.Engine}
	v, err := c.Check(quiet.With(ctx), h)
	return err == nil && (v.Validity == consistency.Valid || v.Weaker[consistency.Sequential] == consistency.Valid)
}

// proveCausal shrinks operations that are not causally consistent to a finding.
func (p *partition) proveCausal(ctx context.Context, ops []Operation, memory int64) consistency.Anomaly {
	s := p.spec
	ops = s.sessionShrinker(func(ctx context.Context, ops []Operation) linear.Answer {
		return sessions.Causal(ctx, p.keyed(s.split(ops)).objects, memory).Answer
	}).shrink(ctx, ops)

	few := p.keyed(s.split(ops))
	steps := sessions.Causal(ctx, few.objects, memory).Steps
	a := s.sessionAnomaly(CausalityViolation, consistency.Causal, ops, few.explainCausal(steps))
	a.Summary = meaning(CausalityViolation)
	if len(steps) == 1 {
		a.Impossible = few.op(steps[0].Before).Recorded.Index
		a.Wrong = []int{a.Impossible}
	}
	return a
}

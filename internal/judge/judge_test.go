package judge

import (
	"context"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// judged returns the judgement of a record whose checker finds nothing.
func judged(t *testing.T, rec facts.Record) Judgement {
	checker := consistency.CheckerFunc("fake", consistency.Linearizable, func(context.Context, history.History) (consistency.Verdict, error) {
		return consistency.Verdict{Validity: consistency.Valid}, nil
	})
	return Judge(t.Context(), rec, checker, consistency.Budget{})
}

func ruleWithID(t *testing.T, id record.RuleID) *rules.Rule {
	t.Helper()
	rule := rules.ByID(id)
	if rule == nil {
		t.Fatalf("there is no rule %s", id)
	}
	return rule
}

// applied returns the state after some rules of one stage, for a state that would take a long record to reach.
func applied(t *testing.T, f *facts.Facts, s rules.State, ids ...record.RuleID) rules.State {
	t.Helper()
	var stage []*rules.Rule
	for _, id := range ids {
		stage = append(stage, ruleWithID(t, id))
	}
	j := &session{ctx: t.Context(), facts: f}
	return j.apply(s, stage)
}

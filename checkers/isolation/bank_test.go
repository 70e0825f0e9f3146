package isolation

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestOverdraft: an account may be below zero only if the rules or the user say so, and the total counts all the same.
func TestOverdraft(t *testing.T) {
	overdrawn := func(balances ...any) history.History {
		return history.History{Pairs: []history.Pair{
			{Index: 0, End: 1, F: "transfer", Input: []int64{0, 1, 30}, Outcome: history.OK},
			{Index: 2, End: 3, F: "read", Output: balances, Outcome: history.OK},
		}}
	}
	whole, short := overdrawn([]int64{0, -10}, []int64{1, 50}), overdrawn([]int64{0, -10}, []int64{1, 20})
	for name, c := range map[string]struct {
		rules   BankRules
		history history.History
		asked   bool
		want    consistency.Validity
	}{
		"as it is":                {BankRules{Total: 40}, whole, false, consistency.Invalid},
		"the rules allow it":      {BankRules{Total: 40, Overdraft: true}, whole, false, consistency.Valid},
		"the user allows it":      {BankRules{Total: 40}, whole, true, consistency.Valid},
		"and money is missing":    {BankRules{Total: 40}, short, true, consistency.Invalid},
		"the total is not known":  {BankRules{}, short, true, consistency.Valid},
		"nobody allows it either": {BankRules{}, whole, false, consistency.Invalid},
	} {
		ctx := t.Context()
		if c.asked {
			ctx = consistency.CheckOptions{Overdraft: true}.With(ctx)
		}
		if v, err := Bank(c.rules).Check(ctx, c.history); err != nil || v.Validity != c.want {
			t.Errorf("%s: %s (%s), %v", name, v.Validity, v.Reason, err)
		}
	}
}

package isolation

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// transactionLedger accounts for the committed transactions. The checker knows a transaction only by its result, so it cannot use a
// result whose steps are not those that were requested.
func transactionLedger(h history.History) *consistency.Ledger {
	ledger := consistency.NewLedger(h)
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.Outcome == history.OK && answersRequest(p) || p.ConditionFailed {
			ledger.Use(i)
		}
	}
	return ledger
}

// answersRequest reports whether the result of a transaction has the steps of its invocation, in any order.
func answersRequest(p *history.Pair) bool {
	requested, _ := history.Elements(p.Input)
	performed, _ := history.Elements(p.Output)
	if len(requested) == 0 || slices.EqualFunc(requested, performed, isSameStep) {
		return true
	}

	performed = slices.Clone(performed)
	for _, request := range requested {
		at := slices.IndexFunc(performed, func(step any) bool { return isSameStep(request, step) })
		if at < 0 {
			return false
		}
		performed = slices.Delete(performed, at, at+1)
	}
	return len(performed) == 0
}

// isSameStep reports whether a micro-operation of a result is the requested one. A request may leave a key or a value to the server.
func isSameStep(request, step any) bool {
	requested, _ := history.MicroOpOf(request)
	performed, _ := history.MicroOpOf(step)
	matches := func(requested, performed any) bool {
		return requested == nil || history.Identity(requested) == history.Identity(performed)
	}
	return requested.F == performed.F && matches(requested.Key, performed.Key) &&
		(requested.Reads() || matches(requested.Value, performed.Value))
}

// ledger accounts for the transfers, and for the reads whose accounts exist. The total says nothing about the names of the accounts.
func (b *bank) ledger(h history.History) *consistency.Ledger {
	ledger := consistency.NewLedger(h)
	mentions := map[any]int{}
	for i := range b.pairs {
		if p := &b.pairs[i]; p.F == "transfer" {
			parts, _ := history.Elements(p.Input)
			mentions[history.Identity(parts[0])]++
			mentions[history.Identity(parts[1])]++
			ledger.UseOutcome(i)
		}
	}
	for _, r := range b.reads {
		for _, account := range r.accounts {
			mentions[account]++
		}
	}

	isUnknown := func(account any) bool { return mentions[account] == 1 }
	for _, r := range b.reads {
		if len(b.reads) == 1 || !slices.ContainsFunc(r.accounts, isUnknown) {
			ledger.Use(int(r.pair))
		}
	}
	return ledger
}

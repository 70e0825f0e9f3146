package isolation

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// Models returns what this package can check histories against.
func Models() []checkers.Model {
	model := func(name, doc string, checker consistency.Checker) checkers.Model {
		return checkers.Model{
			Name: name, Doc: doc, Functions: []string{"txn"}, Common: true,
			Accepts: func(h history.History) error { return accepts(name, h) },
			Checker: func(consistency.Budget) consistency.Checker { return checker },
		}
	}
	bank := model("bank", "accounts with a constant total; supports transfer [from to amount] and read, which returns all balances",
		Bank(BankRules{}))
	bank.Functions = []string{"transfer", "read"}
	return []checkers.Model{
		model("list-append", "transactions over lists, made of [append key element] and [r key list]", ListAppend()),
		model("rw-register", "transactions over registers, made of [w key value] and [r key value]", RWRegister()),
		bank,
	}
}

// accepts returns an error unless the history is one of the model, and of no other that fits better.
func accepts(model string, h history.History) error {
	transfers := false
	for i := range h.Pairs {
		switch f := h.Pairs[i].F; {
		case f == "txn" && model != "bank", f == "read" && model == "bank":
		case f == "transfer" && model == "bank":
			transfers = true
		default:
			return fmt.Errorf("model %s does not support %q", model, f)
		}
	}
	if model == "bank" && (transfers || readsBalances(h)) {
		return nil
	}
	if guess := guess(h); guess != model {
		return fmt.Errorf("the history matches model %s, not %s", guess, model)
	}
	return nil
}

// readsBalances reports whether some read returned a map from several accounts to integer balances. Such reads can contradict each
// other without any transfer.
func readsBalances(h history.History) bool {
	isOther := func(row any) bool {
		_, balance, _ := history.Two(row)
		_, isInteger := balance.(int64)
		return !isInteger
	}
	return slices.ContainsFunc(h.Pairs, func(p history.Pair) bool {
		rows, _ := p.Output.([]any)
		return p.Outcome == history.OK && len(rows) > 1 && !slices.ContainsFunc(rows, isOther)
	})
}

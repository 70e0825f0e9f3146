package linearizable

import (
	"fmt"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// ledger accounts for the responses of each key.
func (r *run) ledger(h history.History) *consistency.Ledger {
	ledger := consistency.NewLedger(h)
	for key := range r.results {
		undecided := ""
		if res := &r.results[key]; res.answer == linear.Undecided {
			undecided = fmt.Sprintf("their keys were not decided (%v)", res.cause)
		}
		for nth := range r.keys.size(key) {
			at := int(r.keys.position(key, nth))
			does := &r.spec.ops[r.keys.ops[at]]
			switch {
			case undecided != "":
				ledger.Skip(at, undecided)
			case h.Pairs[at].ConditionFailed && does.Kind != CAS && !does.Refuses:
				ledger.Skip(at, fmt.Sprintf("model %s defines no condition for %s", r.spec.name, does.F))
			case does.IgnoresResult:
				ledger.UseOutcome(at)
			default:
				ledger.Use(at)
			}
		}
	}
	return ledger
}

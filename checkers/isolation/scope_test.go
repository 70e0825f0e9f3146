package isolation

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// withStaleRead returns a long serial history of registers, which ends with a stale read. It is serializable.
func withStaleRead() history.History {
	var h history.History
	add := func(process int, step ...any) {
		index := 2 * len(h.Pairs)
		steps := []any{step}
		h.Pairs = append(h.Pairs, history.Pair{
			F: "txn", Index: index, End: index + 1, Process: process, Outcome: history.OK, Input: steps, Output: steps,
		})
	}
	for key := range int64(weaker.MaxUnneededOperations) {
		add(0, "w", key, int64(1))
	}
	add(1, "r", int64(weaker.MaxUnneededOperations-1), nil)
	return h
}

func TestALongHistoryIsSearchedWholeOnlyForNeededLevels(t *testing.T) {
	h := withStaleRead()
	check := func(promise consistency.Guarantee) record.Check {
		rec := harness.Recorded{Info: record.RunInfo{Promises: []consistency.Guarantee{promise}}, History: h}
		return harness.Judge(t.Context(), rec, RWRegister(), consistency.Budget{}).Checks[0]
	}

	unasked := check(consistency.StrictSerializable)
	if unasked.Verdict != consistency.Invalid || unasked.Weaker[consistency.ReadAtomic] != consistency.Valid {
		t.Errorf("the verdict is %s, with %v", unasked.Verdict, unasked.Weaker)
	}
	for _, derived := range costlyLevels {
		for _, g := range derived {
			if unasked.Weaker[g] != consistency.Unknown || !strings.Contains(unasked.WhyUnknown[g], "--require "+string(g)) {
				t.Errorf("without a promise, %s is %s: %s", g, unasked.Weaker[g], unasked.WhyUnknown[g])
			}
			if got := check(g).Weaker[g]; got != consistency.Valid {
				t.Errorf("with a promise, %s is %s", g, got)
			}
		}
	}
}

func TestAContradictionInALongHistoryKeepsItsName(t *testing.T) {
	testtier.Slow(t)
	h := busy(false, weaker.MaxUnneededOperations+1000, 5, 32, true)
	whole := judge(t, RWRegister(), h)
	limited := harness.Judge(t.Context(), harness.Recorded{History: h}, RWRegister(), consistency.Budget{}).Checks[0]
	if limited.Verdict != consistency.Invalid || limited.Reason != whole.Reason {
		t.Errorf("the limited check found %q, and the whole check %q", limited.Reason, whole.Reason)
	}
}

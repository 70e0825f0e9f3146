package checkers_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/workloads"
)

func TestALongHistoryIsSearchedOnlyForNeededGuarantees(t *testing.T) {
	var h history.History
	add := func(p history.Pair) {
		p.Index, p.End, p.Outcome = 2*len(h.Pairs), 2*len(h.Pairs)+1, history.OK
		h.Pairs = append(h.Pairs, p)
	}
	for value := range int64(60_000) {
		add(history.Pair{F: "write", Input: value})
	}
	add(history.Pair{Process: 1, F: "read", Output: int64(59_998)})
	add(history.Pair{Process: 1, F: "read", Output: int64(59_999)})

	unasked := harness.Judge(t.Context(), harness.Recorded{History: h}, workloads.Register().Checker, consistency.Budget{})
	check := unasked.Checks[0]
	if unasked.Verdict != consistency.Invalid || check.Weaker[consistency.Sequential] != consistency.Unknown ||
		!strings.Contains(check.WhyUnknown[consistency.Sequential], "--require sequential") {
		t.Errorf("without a promise, the verdict is %s: %v, %v", unasked.Verdict, check.Weaker, check.WhyUnknown)
	}

	info := record.RunInfo{Promises: []consistency.Guarantee{consistency.Sequential}}
	asked := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h}, workloads.Register().Checker, consistency.Budget{})
	if asked.Verdict != consistency.Allowed || asked.Checks[0].Weaker[consistency.Sequential] != consistency.Valid {
		t.Errorf("with a promise, the verdict is %s: %s", asked.Verdict, asked.Reason)
	}
}

package checkers_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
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

	unasked := harness.Judge(t.Context(), harness.Recorded{History: h}, workloads.Register().Checker, harness.Budget{})
	check := unasked.Checks[0]
	if unasked.Verdict != harness.Invalid || check.Weaker[harness.Sequential] != harness.Unknown ||
		!strings.Contains(check.WhyUnknown[harness.Sequential], "--require sequential") {
		t.Errorf("without a promise, the verdict is %s: %v, %v", unasked.Verdict, check.Weaker, check.WhyUnknown)
	}

	info := harness.RunInfo{Promises: []harness.Guarantee{harness.Sequential}}
	asked := harness.Judge(t.Context(), harness.Recorded{Info: info, History: h}, workloads.Register().Checker, harness.Budget{})
	if asked.Verdict != harness.Allowed || asked.Checks[0].Weaker[harness.Sequential] != harness.Valid {
		t.Errorf("with a promise, the verdict is %s: %s", asked.Verdict, asked.Reason)
	}
}

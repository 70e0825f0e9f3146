package cli

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/series/pool"
)

func resultWith(seed uint64, exit int) pool.Result {
	result := pool.Result{Job: pool.Job{Plan: plans.Plan{Seed: &seed}}, Exit: exit}
	if exit != ExitUnknown {
		result.Results.Verdict = harness.Invalid
	}
	return result
}

func TestTotalsAreAddedToTheResults(t *testing.T) {
	sums := newTotals(6)
	for _, e := range []pool.Result{
		resultWith(4, ExitViolation), resultWith(1, ExitValid), resultWith(3, ExitUnknown), resultWith(2, ExitViolation), resultWith(5, ExitInterrupted),
	} {
		sums.add(e)
	}

	res := harness.Results{Target: "kv", Seed: 2}
	plain, _ := json.Marshal(res)
	got, err := json.Marshal(resultsWithTotals{res, sums})
	want := strings.TrimSuffix(string(plain), "}") + `,"totals":{"requested":6,"completed":4,"valid":1,"violations":2,"unknown":1,"errors":0,` +
		`"too_slow":0,"allowed":0,"operations":0,"not_valid":[{"seed":2,"exit":1},` +
		`{"seed":3,"exit":3,"identities":["inconclusive (undecided)"],"cause":"undecided"},{"seed":4,"exit":1}]}}`
	if string(got) != want || err != nil {
		t.Errorf("got %s, %v\nwant %s", got, err, want)
	}
	if got := sums.seedsWith(ExitViolation); !slices.Equal(got, []uint64{2, 4}) {
		t.Errorf("the seeds of the violations are %v", got)
	}
}

package checkers_test

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestManyDeletes: one wrong read of a long register that was deleted again and again is found within the usual budget,
// and all weaker guarantees are decided, except durability: the wrong read is the last one, and not final.
func TestManyDeletes(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	var pairs []history.Pair
	do := func(f string, input, output any) {
		line := 2 * len(pairs)
		pairs = append(pairs, history.Pair{
			F: f, Input: input, Output: output, Outcome: history.OK, Process: len(pairs) % 5,
			Index: line, End: line + 1, Call: at1(line), Return: at1(line + 1),
		})
	}
	for n := range int64(25_000) {
		do("write", n, nil)
		do("read", nil, n)
		do("delete", nil, nil)
		do("read", nil, nil)
	}
	do("read", nil, int64(7))
	v := check(t, checkerOf(t, "register"), pairs)
	if v.Validity != consistency.Invalid || v.Anomalies[0].Name != linearizable.StaleRead {
		t.Fatalf("%s: %s, %+v", v.Validity, v.Reason, v.Anomalies)
	}
	for _, a := range v.Anomalies {
		if last := pairs[len(pairs)-1].Index; !slices.Equal(a.Wrong, []int{last}) {
			t.Errorf("%s: %v were wrong, not only %d", a.Name, a.Wrong, last)
		}
	}
	for g, validity := range v.Weaker {
		if (validity == consistency.Unknown) != (g == consistency.Durable) {
			t.Errorf("%s is %s", g, validity)
		}
	}
}

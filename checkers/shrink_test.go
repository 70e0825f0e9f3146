package checkers_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestShrinksLateMistakes: the values of a register are written again and again, so that only a search decides. One
// read late in thousands of operations is wrong; the counterexample shows only what is around it.
func TestShrinksLateMistakes(t *testing.T) {
	for _, model := range []string{"register", "cas-register"} {
		for _, late := range []int{100, 3000, 5900} {
			t.Run(fmt.Sprintf("%s/%d", model, late), func(t *testing.T) {
				t.Parallel()
				pairs := dice{model: model, ops: 6000, processes: 5, values: 5, complete: true}.roll(rand.New(rand.NewPCG(9, 9)))
				misread(t, pairs, late)
				v := checkWith(t, consistency.CheckOptions{VerdictOnly: true}.With(t.Context()), checkerOf(t, model), pairs)
				if v.Validity != consistency.Invalid {
					t.Fatalf("%s: %s", v.Validity, v.Reason)
				}
				a := v.Anomalies[0]
				if len(a.Witness) > 12 || brute(model, a.Witness) {
					t.Errorf("%s of %d operations\n%s", a.Name, len(a.Witness), show(a.Witness))
				}
				if a.Name == linearizable.PhantomRead || a.Name == linearizable.FutureRead {
					t.Errorf("the value had been written long before, but the anomaly is a %s", a.Name)
				}
			})
		}
	}
}

// misread makes the first read from a position on return a value that no write around it left.
func misread(t *testing.T, pairs []history.Pair, from int) {
	for i := from; i < len(pairs); i++ {
		p := &pairs[i]
		if p.F != "read" || p.Outcome != history.OK {
			continue
		}
		near := pairs[i-15 : min(i+10, len(pairs))]
		for value := int64(1); value <= 5; value++ {
			writes := func(q history.Pair) bool {
				both, _ := q.Input.([]int64)
				return q.Input == value || len(both) == 2 && both[1] == value
			}
			if !slices.ContainsFunc(near, writes) {
				p.Output = value
				return
			}
		}
	}
	t.Fatal("no read can be changed")
}

// TestShrinksOneLie: one wrong read among hundreds of operations comes down to a few.
func TestShrinksOneLie(t *testing.T) {
	for _, model := range []string{"register", "cas-register", "append"} {
		rng := rand.New(rand.NewPCG(9, 9))
		found := 0
		for range 10 {
			pairs := dice{model: model, ops: 300, processes: 6, pending: 3}.roll(rng)
			read := func(p history.Pair) bool { return p.F == "read" && p.Outcome == history.OK }
			at, old := slices.IndexFunc(pairs[60:], read)+60, slices.IndexFunc(pairs[10:], read)+10
			pairs[at].Output = pairs[old].Output
			for _, a := range checkWith(t, consistency.CheckOptions{VerdictOnly: true}.With(t.Context()), checkerOf(t, model), pairs).Anomalies {
				found++
				if len(a.Witness) > 8 || brute(model, a.Witness) {
					t.Fatalf("%s: %s with %d operations\n%s", model, a.Name, len(a.Witness), show(a.Witness))
				}
			}
		}
		if found == 0 {
			t.Fatalf("%s: nothing found", model)
		}
	}
}

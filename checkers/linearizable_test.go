package checkers_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestAgainstBruteForce compares verdicts with brute force on thousands of small histories, linearizable and not, and
// checks every counterexample.
func TestAgainstBruteForce(t *testing.T) {
	for _, model := range append(slices.Clone(datatypes), "set") {
		for _, pending := range testtier.QuickSample(2, []int{0, 10, 30}) {
			for _, values := range []int{0, 2} {
				for _, lies := range []int{0, 25} {
					d := dice{
						model: model, processes: 3, pending: pending, complete: pending == 0, fails: 10, values: values, lies: lies,
						spurious: lies,
					}
					t.Run(fmt.Sprintf("%s/pending=%d/values=%d/lies=%d", model, pending, values, lies), func(t *testing.T) {
						t.Parallel()
						againstBruteForce(t, d)
						if d.deletes = strings.HasSuffix(model, "register"); d.deletes {
							againstBruteForce(t, d)
						}
					})
				}
			}
		}
	}
}

func againstBruteForce(t *testing.T, d dice) {
	rng := rand.New(rand.NewPCG(uint64(d.pending), uint64(d.values*100+d.lies)))
	c := checkerOf(t, d.model)
	seen := map[consistency.Validity]int{}
	for range 300 {
		d.ops = 4 + rng.IntN(5)
		pairs := d.roll(rng)
		v := check(t, c, pairs)
		seen[v.Validity]++
		if legal := brute(d.model, pairs); legal == (v.Validity == consistency.Invalid) {
			t.Fatalf("linearizable by brute force: %t; the checker says %s: %s\n%s", legal, v.Validity, v.Reason, show(pairs))
		}
		if len(v.Undecided) > 0 {
			t.Fatalf("undecided: %s\n%s", v.Reason, show(pairs))
		}
		for _, a := range v.Anomalies {
			checkWitness(t, d.model, a, pairs)
		}
	}
	if seen[consistency.Valid] == 0 || (seen[consistency.Invalid] > 0) != (d.lies > 0) {
		t.Fatalf("the histories are too much alike: %v", seen)
	}
}

// checkWitness requires that the operations of a counterexample are illegal on their own, and legal without any read.
func checkWitness(t *testing.T, model string, a consistency.Anomaly, all []history.Pair) {
	t.Helper()
	a.Witness = relevant(model, a, all)
	if brute(model, a.Witness) {
		t.Fatalf("%s: the witness is legal\n%s\nof\n%s", a.Name, show(a.Witness), show(all))
	}
	if !slices.ContainsFunc(a.Witness, func(p history.Pair) bool { return p.Index == a.Impossible }) {
		t.Fatalf("%s: the impossible operation %d is not in the witness\n%s", a.Name, a.Impossible, show(a.Witness))
	}
	if slices.Contains(longer, a.Name) || model == "counter" { // its sums include additions that are not shown
		return
	}
	for i, p := range a.Witness {
		// The reads of a spurious failure show that the value was the expected one all the time.
		read := (p.F == "read" || p.F == "contains") && a.Name != linearizable.SpuriousFailure
		rest := slices.Delete(slices.Clone(a.Witness), i, i+1)
		if (read || p.ConditionFailed) && !brute(model, rest) && !brute(model, asWrites(rest)) {
			t.Fatalf("%s: illegal without operation %d\n%s\nof\n%s", a.Name, p.Index, show(a.Witness), show(all))
		}
	}
}

// longer are the names whose counterexamples show more than what is needed to rule out a linearizable order: what the
// same process had done before, or that a write had been read.
var longer = []string{
	linearizable.NonSequential, linearizable.MissedOwnWrite, linearizable.NonMonotonicRead, linearizable.VanishedWrite,
}

// relevant leaves out of reads what the counterexample is not about: they are shown as they were.
func relevant(model string, a consistency.Anomaly, all []history.Pair) []history.Pair {
	witness := slices.Clone(a.Witness)
	for i, p := range witness {
		elements, list := p.Output.([]int64)
		if !list || model != "append" && model != "set" {
			continue
		}
		witness[i].Output = slices.DeleteFunc(slices.Clone(elements), func(e int64) bool {
			adds := func(q history.Pair) bool { return q.Input == e }
			return (a.Name == linearizable.StaleRead || slices.ContainsFunc(all, adds)) && !slices.ContainsFunc(witness, adds)
		})
		if a.Name == linearizable.StaleRead {
			witness[i].Output = slices.Compact(witness[i].Output.([]int64))
		}
	}
	return witness
}

// asWrites makes a write of each compare-and-set that a counterexample shows without the write of its old value: where
// that came from does not matter then.
func asWrites(pairs []history.Pair) []history.Pair {
	changed := slices.Clone(pairs)
	for i, p := range pairs {
		oldAndNew, cas := p.Input.([]int64)
		writesOld := func(q history.Pair) bool {
			both, _ := q.Input.([]int64)
			return q.Input == oldAndNew[0] || len(both) == 2 && both[1] == oldAndNew[0]
		}
		if cas && !p.ConditionFailed && !slices.ContainsFunc(pairs, writesOld) {
			changed[i].F, changed[i].Input = "write", oldAndNew[1]
		}
	}
	return changed
}

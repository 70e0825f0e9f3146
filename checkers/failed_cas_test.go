package checkers_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// TestFailedCASAgainstPorcupine uses histories that are too long for brute force. A valid one must also stay valid if
// the compare-and-sets that failed say less: without the mismatch, with a later completion, or if some are left out.
func TestFailedCASAgainstPorcupine(t *testing.T) {
	c := checkerOf(t, "cas-register")
	porcupine, err := linearizable.WithEngine(t.Context(), "porcupine")
	if err != nil {
		t.Fatal(err)
	}
	rng, seen, spurious := rand.New(rand.NewPCG(11, 12)), map[consistency.Validity]int{}, 0
	for range 400 {
		pairs := dice{
			model: "cas-register", ops: 15 + rng.IntN(25), processes: 2 + rng.IntN(5), fails: 5, pending: rng.IntN(3) * 10,
			complete: rng.IntN(2) == 0, values: rng.IntN(2) * 4, lies: rng.IntN(2) * 3, spurious: rng.IntN(2) * 40,
		}.roll(rng)
		v := check(t, c, pairs)
		seen[v.Validity]++
		if other := checkWith(t, porcupine, c, pairs); other.Validity != v.Validity {
			t.Fatalf("%s (%s), porcupine says %s\n%s", v.Validity, v.Reason, other.Validity, show(pairs))
		}
		if len(v.Anomalies) == 1 && v.Anomalies[0].Name == linearizable.SpuriousFailure {
			spurious++
		}
		if v.Validity != consistency.Valid {
			continue
		}
		silent, longer := slices.Clone(pairs), slices.Clone(pairs)
		for i, p := range pairs {
			if p.ConditionFailed {
				silent[i].ConditionFailed = false
				longer[i].End += 1000
			}
		}
		fewer := slices.DeleteFunc(slices.Clone(pairs), func(p history.Pair) bool { return p.ConditionFailed && rng.IntN(2) == 0 })
		for what, changed := range map[string][]history.Pair{"silent": silent, "longer": longer, "fewer": fewer} {
			if now := check(t, c, changed); now.Validity == consistency.Invalid {
				t.Fatalf("valid, but not with %s failures: %s\n%s", what, now.Reason, show(pairs))
			}
		}
	}
	if seen[consistency.Valid] < 50 || seen[consistency.Invalid] < 50 || spurious < 20 {
		t.Fatalf("the histories are too much alike: %v, %d spurious failures", seen, spurious)
	}
}

// TestFailuresWithoutAMismatch: only a reported mismatch says something about the value.
func TestFailuresWithoutAMismatch(t *testing.T) {
	for text, want := range map[string]consistency.Validity{
		"0 invoke write 1\n0 ok write\n1 invoke cas [1 2]\n1 fail cas unmet\n0 invoke read\n0 ok read 1": consistency.Invalid,
		"0 invoke write 1\n0 ok write\n1 invoke cas [1 2]\n1 fail cas\n0 invoke read\n0 ok read 1":       consistency.Valid,
		"0 invoke write 1\n0 ok write\n1 invoke cas [2 3]\n1 fail cas unmet":                             consistency.Unknown,
	} {
		if v := check(t, checkerOf(t, "cas-register"), parseHistory(t, text).Pairs); v.Validity != want {
			t.Errorf("%s: %s\n%s", v.Validity, v.Reason, text)
		}
	}
}

func TestAMismatchThatTookEffectBreaksDefiniteErrors(t *testing.T) {
	const start = "0 invoke write 1\n0 ok write\n1 invoke cas [2 3]\n1 fail cas unmet\n0 invoke read\n0 ok read "
	for value, want := range map[string]consistency.Validity{"3": consistency.Invalid, "4": consistency.Valid} {
		verdict := check(t, checkerOf(t, "cas-register"), parseHistory(t, start+value).Pairs)
		if got := verdict.Weaker[consistency.DefiniteErrors]; got != want {
			t.Errorf("after a read of %s, definite-errors is %s, want %s", value, got, want)
		}
	}
}

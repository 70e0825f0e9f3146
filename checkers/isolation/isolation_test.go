package isolation

import (
	"flag"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var long = flag.Int("long", 0, "histories of each sort that TestLong compares with every order")

func judge(t testing.TB, c consistency.Checker, h history.History) consistency.Verdict {
	t.Helper()
	v, err := c.Check(t.Context(), h)
	if err != nil {
		t.Fatalf("%v\n%s", err, format(h))
	}
	return v
}

// smallGenerators make histories that are small enough to try every order.
func smallGenerators() []generator {
	var all []generator
	for _, lists := range []bool{true, false} {
		for _, pending := range []int{0, 10, 30} {
			for _, wrong := range []generator{{}, {stale: 15}, {interleaved: 60}, {stale: 5, interleaved: 30}} {
				g := generator{
					lists: lists, txns: 6, processes: 3, keys: 2, pending: pending, fails: 10, readAtEnd: true,
				}
				g.stale, g.interleaved = wrong.stale, wrong.interleaved
				all = append(all, g)
			}
		}
	}
	return all
}

// checkWitnesses checks that the operations which prove an anomaly are invalid by themselves, and break the same
// guarantee.
func checkWitnesses(t *testing.T, c consistency.Checker, v consistency.Verdict, h history.History) {
	t.Helper()
	for _, a := range v.Anomalies {
		alone := history.History{Pairs: a.Witness}
		if again := judge(t, c, alone); again.Validity != consistency.Invalid {
			t.Fatalf("the witness of %s alone is %s: %s\n%s\n%s%s", a.Name, again.Validity, again.Reason, a.Explanation,
				format(alone), format(h))
		}
	}
}

// answerFor says whether a verdict gives a history a guarantee.
func answerFor(v consistency.Verdict, g consistency.Guarantee) consistency.Validity {
	if g == consistency.StrictSerializable || v.Validity != consistency.Invalid {
		return v.Validity
	}
	return v.Weaker[g]
}

// compare compares the verdicts on small histories with what trying every order says.
func compare(t *testing.T, each int) {
	t.Helper()
	held, broken := map[consistency.Guarantee]int{}, map[consistency.Guarantee]int{}
	for n, g := range smallGenerators() {
		rng := rand.New(rand.NewPCG(21, uint64(n)))
		c := RWRegister()
		if g.lists {
			c = ListAppend()
		}
		for i := range each {
			h := g.generate(rng)
			if i%4 == 0 {
				h = scramble(rng, h)
			}
			v := judge(t, c, h)
			if v.Validity == consistency.Unknown {
				continue // nothing was read
			}
			for _, level := range []consistency.Guarantee{
				consistency.StrictSerializable, consistency.Serializable, consistency.SnapshotIsolation,
			} {
				want := consistency.Invalid
				if hasLevel(h, level) {
					want = consistency.Valid
					held[level]++
				} else {
					broken[level]++
				}
				if got := answerFor(v, level); got != want {
					t.Fatalf("%+v: %s is %s, but should be %s: %s\n%s%+v", g, level, got, want, v.Reason, format(h), v.Anomalies)
				}
			}
			checkWitnesses(t, c, v, h)
		}
	}
	t.Logf("held %v, broken %v", held, broken)
	for level, n := range broken {
		if n < each || held[level] < each {
			t.Errorf("%s: %d held, %d did not: too few of a kind", level, held[level], n)
		}
	}
}

func TestAgainstEveryOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("compares the checker with a brute-force search")
	}
	t.Parallel()
	compare(t, testtier.Quick(25, 100))
}

// longRounds is the number of histories of each sort in the long comparisons.
func longRounds() int { return max(*long, testtier.Sweep(0, 50_000)) }

// TestLong is the same for the nightly tier, where it compares 1.2 million histories.
func TestLong(t *testing.T) {
	if longRounds() == 0 {
		t.Skip("only in the nightly tier, or with -long N")
	}
	compare(t, longRounds())
}

// TestListsNeedNoSearch checks that the order of a correct history of lists is found at once, and not by a search.
func TestListsNeedNoSearch(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		g := generator{lists: true, txns: 100, processes: 2 + int(seed%10), keys: 3, pending: 10, fails: 10}
		recorded := g.generate(rand.New(rand.NewPCG(seed, 41)))
		h, err := parseHistory(recorded, true)
		if err != nil {
			t.Fatal(err)
		}
		if found := (findings{}); inferLists(h, found) != nil || len(found) > 0 {
			t.Fatalf("seed %d: %v is left of a correct history\n%s", seed, found, format(recorded))
		}
	}
}

// TestMemoryIsBounded: with too little memory nothing is judged, and the reason says how much it takes.
func TestMemoryIsBounded(t *testing.T) {
	h := busy(true, 10_000, 5, 32, true)
	for limit, want := range map[int64]consistency.Validity{0: consistency.Invalid, 1 << 20: consistency.Unknown, 1 << 30: consistency.Invalid} {
		v, err := ListAppend().Check(consistency.CheckOptions{Budget: consistency.Budget{Memory: limit}}.With(t.Context()), h)
		if err != nil || v.Validity != want || want == consistency.Unknown && !strings.Contains(v.Reason, "5 MB") {
			t.Errorf("%d bytes: %s, %s, %v", limit, v.Validity, v.Reason, err)
		}
	}
}

package linear

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var long = flag.Int("long", 0, "how many random objects of each sort TestLong tries")

// registers returns registers of every kind.
func registers() []generator {
	var all []generator
	for _, swaps := range []bool{false, true} {
		for _, failed := range []bool{false, true} {
			for _, pending := range []int{0, 10, 30} {
				for _, values := range []int{0, 3} {
					for _, lies := range []int{0, 25} {
						if failed && !swaps {
							continue
						}
						all = append(all, generator{swaps: swaps, failed: failed, pending: pending, values: values, lies: lies})
					}
				}
			}
		}
	}
	return all
}

// tally counts answers, so that no test passes because nothing was decided.
type tally map[Answer]int

// against compares a decider with brute force, and looks at every proof.
func against(t *testing.T, d generator, rng *rand.Rand, decide func(*Object) Result, seen tally) {
	t.Helper()
	o := d.generate(rng)
	r := decide(o)
	seen[r.Answer]++
	if r.Answer == Undecided {
		if d.values == 0 && !d.failed {
			t.Fatalf("%+v: undecided: %v\n%s", d, r.Cause, show(o))
		}
		return
	}
	if want := brute(o); want != (r.Answer == Legal) {
		t.Fatalf("%+v: legal is %v, decided %d (%s: %v)\n%s", d, want, r.Answer, r.Rule, r.Witness, show(o))
	}
	if r.Answer == Legal {
		if err := Replay(o, RegisterModel(), r.Order); err != nil {
			t.Fatalf("%+v: the order %v: %v\n%s", d, r.Order, err, show(o))
		}
		return
	}
	for _, proof := range append([]Result{r}, r.More...) {
		checkProof(t, o, &proof)
	}
}

// checkProof checks that a witness is illegal on its own.
func checkProof(t *testing.T, o *Object, r *Result) {
	t.Helper()
	part := o.part(r)
	if brute(part) {
		t.Fatalf("%s: the witness %v is legal\n%s%s", r.Rule, r.Witness, show(part), show(o))
	}
	if !slices.IsSorted(r.Witness) || r.Rule == "" {
		t.Fatalf("%s: the proof is incomplete: %+v", r.Rule, r)
	}
}

func TestRegisterAgainstEveryOrder(t *testing.T) {
	for _, d := range registers() {
		t.Run(fmt.Sprintf("%+v", d), func(t *testing.T) {
			t.Parallel()
			rng, seen, z := rand.New(rand.NewPCG(1, 2)), tally{}, new(Zones)
			for range 500 {
				d.ops, d.processes = 3+rng.IntN(8), 2+rng.IntN(3)
				against(t, d, rng, z.Decide, seen)
			}
			if seen[Legal] == 0 || d.lies > 0 && seen[Illegal] == 0 || d.lies == 0 && seen[Illegal] > 0 {
				t.Fatalf("too few of a kind: %v", seen)
			}
		})
	}
}

// TestLargerRegisterAgainstEveryOrder does the same with more operations.
func TestLargerRegisterAgainstEveryOrder(t *testing.T) {
	for _, d := range registers() {
		if d.values > 0 {
			continue
		}
		t.Run(fmt.Sprintf("%+v", d), func(t *testing.T) {
			t.Parallel()
			rng, seen := rand.New(rand.NewPCG(3, 4)), tally{}
			for range 30 {
				d.ops, d.processes = 20+rng.IntN(30), 3+rng.IntN(3)
				if d.lies > 0 {
					d.lies = 3
				}
				against(t, d, rng, zones, seen)
			}
			if seen[Legal] == 0 {
				t.Fatalf("too few of a kind: %v", seen)
			}
		})
	}
}

// TestEveryRuleIsBroken: every rule is found, and a witness without compare-and-sets has six operations at most.
func TestEveryRuleIsBroken(t *testing.T) {
	rng, broken := rand.New(rand.NewPCG(5, 6)), map[string]int{}
	for i := range 1500 {
		d := generator{swaps: i%2 == 0, ops: 30, processes: 5, pending: 10, lies: 10}
		o := d.generate(rng)
		r := zones(o)
		for _, r := range append([]Result{r}, r.More...) {
			broken[r.Rule]++
			if !d.swaps && len(r.Witness) > 6 {
				t.Fatalf("%s: %d operations\n%s", r.Rule, len(r.Witness), show(o.part(&r)))
			}
		}
	}
	for _, rule := range []string{Unwritten, Future, ReplacedTwice, Backward, Crossed} {
		if broken[rule] < 10 {
			t.Errorf("%q was broken %d times", rule, broken[rule])
		}
	}
	ring := &Object{Values: 3, Ops: []Op{
		{Call: 1, Return: 4, Kind: CAS, From: 1, Value: 2}, {Call: 2, Return: 3, Kind: CAS, From: 2, Value: 1},
	}}
	if r := zones(ring); r.Rule != Circular || len(r.Witness) != 2 {
		t.Errorf("a ring: %+v", r)
	}
}

// TestReplayRefuses changes a legal order in every way.
func TestReplayRefuses(t *testing.T) {
	o := &Object{Values: 3, Ops: []Op{
		{Call: 1, Return: 2, Kind: Write, Value: 1}, {Call: 3, Return: 6, Kind: Write, Value: 2},
		{Call: 4, Return: 5, Kind: Read, Value: 1}, {Call: 7, Return: Never, Kind: Write, Value: 1},
	}}
	for _, good := range [][]int32{{0, 2, 1}, {0, 2, 1, 3}} {
		if err := Replay(o, RegisterModel(), good); err != nil {
			t.Errorf("%v: %v", good, err)
		}
	}
	for why, bad := range map[string][]int32{
		"missing": {0, 2}, "repeats": {0, 2, 1, 2}, "violates real-time order": {1, 0, 2}, "not legal": {0, 1, 2},
		"only 4": {0, 4},
	} {
		if err := Replay(o, RegisterModel(), bad); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%v: %v, want %s", bad, err, why)
		}
	}
}

// TestALongChainIsCut: a stale read of a value deep in a chain of compare-and-sets is proven with a few of them.
func TestALongChainIsCut(t *testing.T) {
	o := &Object{Values: 1000}
	for v := range int32(999) {
		o.Ops = append(o.Ops, Op{Call: int64(2 * v), Return: int64(2*v) + 1, Kind: CAS, From: v, Value: v + 1})
	}
	o.Ops = append(o.Ops, Op{Call: 5000, Return: 5001, Kind: Read, Value: 500})
	r := zones(o)
	if r.Rule != Backward || len(r.Witness) > 4 || len(r.AsWrites) != 1 {
		t.Fatalf("%+v", r)
	}
	checkProof(t, o, &r)
	o.Ops[999].Value = 999
	if r := zones(o); r.Answer != Legal || Replay(o, RegisterModel(), r.Order) != nil {
		t.Fatalf("%+v", r)
	}
}

// TestNotForZones: values that were written twice, also the initial one, and other operations.
func TestNotForZones(t *testing.T) {
	for _, ops := range [][]Op{
		{{Call: 1, Return: 2, Kind: Write, Value: 1}, {Call: 3, Return: 4, Kind: Write, Value: 1}},
		{{Call: 1, Return: 2, Kind: Write, Value: 0}},
		{{Call: 1, Return: 2, Kind: Append, Value: 1}},
		{{Call: 1, Return: Never, Kind: Write, Value: 1}, {Call: 3, Return: Never, Kind: Write, Value: 1},
			{Call: 5, Return: 6, Kind: Read, Value: 1}},
	} {
		if r := zones(&Object{Ops: ops, Values: 2}); r.Answer != Undecided || !errors.Is(r.Cause, ErrUnfit) {
			t.Errorf("%+v: %+v", ops, r)
		}
	}
}

// TestLong is TestRegisterAgainstEveryOrder for as many objects as -long says:
// go test ./checkers/internal/linear -run TestLong -long 30000 -v.
func TestLong(t *testing.T) {
	rounds := max(*long, testtier.Sweep(0, 30_000))
	if rounds == 0 {
		t.Skip("only in the nightly tier, or with -long N")
	}
	for nth, d := range registers() {
		t.Run(fmt.Sprintf("%+v", d), func(t *testing.T) {
			t.Parallel()
			rng, seen, z := rand.New(rand.NewPCG(7, uint64(nth))), tally{}, new(Zones)
			for range rounds {
				d.ops, d.processes = 3+rng.IntN(7), 2+rng.IntN(3)
				against(t, d, rng, z.Decide, seen)
			}
			t.Logf("%d legal, %d illegal, %d unfit", seen[Legal], seen[Illegal], seen[Undecided])
		})
	}
}

func zones(o *Object) Result { return new(Zones).Decide(o) }

// TestPendingRing: two pending compare-and-sets whose values come from each other, of which one was seen.
func TestPendingRing(t *testing.T) {
	o := &Object{Values: 4, Ops: []Op{
		{Kind: CAS, From: 1, Value: 2, Call: 0, Return: Never},
		{Kind: CAS, From: 2, Value: 1, Call: 1, Return: Never},
		{Kind: CAS, From: 1, Value: 3, Call: 2, Return: 3},
	}}
	r := zones(o)
	if r.Answer != Illegal {
		t.Fatalf("answer %d", r.Answer)
	}
	checkProof(t, o, &r)
}

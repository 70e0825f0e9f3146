package linear

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// interleaves decides by trying every order that respects the order of every process.
func (t datatype) interleaves(o *Object, processes []int32) bool {
	type place struct {
		done  uint64
		state string
	}
	dead := map[place]bool{}
	var from func(p place) bool
	from = func(p place) bool {
		if dead[p] {
			return false
		}
		finished := true
		for i := range o.Ops {
			finished = finished && (p.done&(1<<i) != 0 || o.Ops[i].Pending())
		}
		if finished {
			return true
		}
		for i := range o.Ops {
			if p.done&(1<<i) != 0 {
				continue
			}
			blocked := false
			for j := range i {
				blocked = blocked || processes[i] == processes[j] && p.done&(1<<j) == 0 && o.Ops[j].Precedes(&o.Ops[i])
			}
			if blocked {
				continue
			}
			if next, fits := t.step(o, &o.Ops[i], p.state); fits && from(place{p.done | 1<<i, next}) {
				return true
			}
		}
		dead[p] = true
		return false
	}
	return from(place{})
}

// shifted moves all operations of a process by the same time. That does not change whether an object is sequentially
// consistent.
func shifted(rng *rand.Rand, o *Object, processes []int32, lag int64) (*Object, []int32) {
	type event struct {
		at   int64
		op   int
		ends bool
	}
	var events []event
	shift := make([]int64, len(o.Ops)) // by process
	for p := range shift {
		shift[p] = rng.Int64N(lag)
	}
	for i := range o.Ops {
		op, by := &o.Ops[i], shift[processes[i]]
		events = append(events, event{op.Call + by, i, false})
		if !op.Pending() {
			events = append(events, event{op.Return + by, i, true})
		}
	}
	slices.SortStableFunc(events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(processes[a.op], processes[b.op]))
	})
	m := &Object{Elements: o.Elements, Values: o.Values, Amounts: o.Amounts}
	var who []int32
	to := map[int]int{}
	for n, e := range events {
		if e.ends {
			m.Ops[to[e.op]].Return = int64(n)
			continue
		}
		op := o.Ops[e.op]
		op.Call = int64(n)
		to[e.op] = len(m.Ops)
		m.Ops, who = append(m.Ops, op), append(who, processes[e.op])
	}
	return m, who
}

// TestSequentialAgainstEveryOrder compares the search with brute force.
func TestSequentialAgainstEveryOrder(t *testing.T) {
	rounds := 250
	if *long > 0 {
		rounds = *long
	}
	for _, tr := range append(datatypes(), registerType, counters(1, 2, -1)) {
		t.Run(tr.name, func(t *testing.T) {
			t.Parallel()
			seen := map[string]int{}
			var s Search
			for n, pending := range []int{0, 10, 30} {
				for _, lies := range []int{0, 10, 30} {
					rng := rand.New(rand.NewPCG(uint64(n), uint64(lies)))
					for range rounds {
						c := load{5 + rng.IntN(7), 2 + rng.IntN(3), pending, lies, rng.IntN(2) * 10}
						o, processes := tr.generateWithProcesses(rng, c)
						compareSequential(t, tr, &s, rng, o, processes, seen)
					}
				}
			}
			t.Log(seen)
			for _, what := range []string{"held", "not linearizable, but held", "broken"} {
				if seen[what] < rounds/10 {
					t.Errorf("%q came up %d times", what, seen[what])
				}
			}
		})
	}
}

func compareSequential(
	t *testing.T, tr datatype, s *Search, rng *rand.Rand, o *Object, processes []int32, seen map[string]int,
) {
	t.Helper()
	if rng.IntN(2) == 0 {
		o, processes = shifted(rng, o, processes, 12)
	}
	want := tr.interleaves(o, processes)
	r := s.Sequential(context.Background(), o, processes, tr.model(o), Budget{})
	switch {
	case (r.Answer == Legal) != want || r.Answer == Undecided:
		t.Fatalf("decided %d, %v; it is %t\nprocesses %v\n%s", r.Answer, r.Cause, want, processes, tr.show(o))
	case !want:
		seen["broken"]++
	case tr.legal(o):
		seen["held"]++
	default:
		seen["not linearizable, but held"]++
	}
	if want {
		if err := ReplaySequential(o, processes, tr.model(o), r.Order); err != nil {
			t.Fatal(err)
		}
	}
}

// busyDatatypes returns the datatypes whose large objects a search can decide. It cannot decide a queue that is first
// in first out and has more than about a hundred operations.
func busyDatatypes() []datatype {
	all := queues()[1:]
	for _, values := range []int32{0, 5, 2} {
		tr := registerType
		tr.name = fmt.Sprintf("register of %d values", values)
		tr.open = func(*rand.Rand) simulation { return &registerSimulation{values: values, swaps: true, failed: true} }
		all = append(all, tr)
	}
	return append(all, counters(1), counters(1, -1))
}

// manyOf returns a large object with stale reads that is sequentially consistent.
func manyOf(tr datatype, seed uint64, c load) (*Object, []int32) {
	return tr.generateWithProcesses(rand.New(rand.NewPCG(seed, 20_000)), c)
}

// TestSequentialOfMany: a large object that is sequentially consistent but not linearizable takes few steps per
// operation.
func TestSequentialOfMany(t *testing.T) {
	for _, tr := range testtier.QuickSample(3, busyDatatypes()) {
		t.Run(tr.name, func(t *testing.T) {
			t.Parallel()
			var s Search
			o, processes := manyOf(tr, 1, load{20_000, 5, 0, 0, 10})
			r := s.Sequential(t.Context(), o, processes, tr.model(o), Budget{Steps: int64(50 * len(o.Ops))})
			if r.Answer != Legal {
				t.Fatalf("%d: %d after %d steps, %d placed, %v", len(o.Ops), r.Answer, s.steps, r.LongestPrefix, r.Cause)
			}
			var answer Answer
			if tr.decide != nil {
				answer = tr.decide().Decide(o).Answer
			}
			if answer == Undecided {
				first := o.until(400) // of the whole a search that finds no order would take long
				answer = new(Search).Decide(t.Context(), first, tr.model(first), Budget{}).Answer
			}
			if answer != Illegal || len(o.Ops) < 19_000 {
				t.Errorf("%d operations, linearizable: %d", len(o.Ops), answer)
			}
		})
	}
}

// TestSequentialThatIsHopeless: the search ends at each of its bounds.
func TestSequentialThatIsHopeless(t *testing.T) {
	o, processes := manyOf(counters(1, 2, -1), 2, load{2000, 12, 0, 0, 10})
	for i := range o.Ops {
		if op := &o.Ops[i]; op.Kind == Observe && i > 1500 { // and now it cannot be
			op.Value++
		}
	}
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		ctx    context.Context
		budget Budget
		cause  error
	}{
		"steps":   {t.Context(), Budget{Steps: 30_000}, ErrSteps},
		"memory":  {t.Context(), Budget{Memory: 2 << 20}, ErrMemory},
		"context": {over, Budget{}, context.Canceled},
	} {
		var s Search
		var steps, bytes int64
		c.budget.Watch = func(n, m int64) { steps, bytes = n, max(bytes, m) }
		r := s.Sequential(c.ctx, o, processes, CounterModel(o), c.budget)
		if r.Answer != Undecided || !errors.Is(r.Cause, c.cause) || r.Order != nil || int(r.LongestPrefix) > len(o.Ops) {
			t.Errorf("%s: %+v", name, r)
		}
		if c.budget.Steps > 0 && steps > c.budget.Steps+checkEvery || c.budget.Memory > 0 && bytes > 2*c.budget.Memory {
			t.Errorf("%s: %d steps, %d bytes", name, steps, bytes)
		}
	}
}

// TestReplaySequentialCatchesMistakes: the order must respect every process, fit the model and be complete.
func TestReplaySequentialCatchesMistakes(t *testing.T) {
	o := &Object{Values: 3, Ops: []Op{
		{Call: 1, Return: 2, Kind: Write, Value: 1}, {Call: 3, Return: 4, Kind: Write, Value: 2},
		{Call: 5, Return: 6, Kind: Read, Value: 1},
	}}
	for _, c := range []struct {
		processes, order []int32
		fits             bool
	}{
		{[]int32{0, 0, 1}, []int32{0, 2, 1}, true},
		{[]int32{0, 0, 0}, []int32{0, 2, 1}, false},
		{[]int32{0, 0, 1}, []int32{1, 0, 2}, false},
		{[]int32{0, 0, 1}, []int32{0, 1, 2}, false},
		{[]int32{0, 0, 1}, []int32{0, 2}, false},
	} {
		if err := ReplaySequential(o, c.processes, RegisterModel(), c.order); (err == nil) != c.fits {
			t.Errorf("%v %v: %v", c.processes, c.order, err)
		}
	}
}

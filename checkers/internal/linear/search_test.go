package linear

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var searchLong = flag.Int("long-search", 0, "small objects of each sort that TestSearchLong compares with every order")

// plain hides that a model is Valued.
type plain struct{ Model }

// searchSorts returns small registers of every kind.
func searchSorts() []generator {
	var all []generator
	for _, values := range []int{0, 2, 5} {
		for _, pending := range []int{0, 10, 30} {
			for _, lies := range []int{0, 30} {
				all = append(all,
					generator{ops: 9, processes: 4, values: values, pending: pending, lies: lies},
					generator{ops: 9, processes: 4, values: values, pending: pending, lies: lies, swaps: true},
					generator{ops: 9, processes: 5, values: values, pending: pending, lies: lies, swaps: true, failed: true},
					generator{ops: 9, processes: 4, values: values, pending: pending, lies: lies, deletes: true})
			}
		}
	}
	return all
}

func compareSearch(t *testing.T, each int) {
	t.Helper()
	answers := map[Answer]int{}
	var s Search
	for n, d := range searchSorts() {
		rng := rand.New(rand.NewPCG(11, uint64(n)))
		for range each {
			o := d.generate(rng)
			want := Illegal
			if brute(o) {
				want = Legal
			}
			answers[want]++
			compareRefute(t, o, want)
			for _, m := range []Model{RegisterModel(), plain{RegisterModel()}} {
				r := s.Decide(context.Background(), o, m, Budget{})
				if r.Answer != want {
					t.Fatalf("%+v, %T: %v, not %v\n%s", d, m, r.Answer, want, show(o))
				}
				if r.Answer == Legal {
					if err := Replay(o, RegisterModel(), r.Order); err != nil {
						t.Fatalf("%+v, %T: %v\n%s", d, m, err, show(o))
					}
				}
			}
		}
	}
	if answers[Legal] < each || answers[Illegal] < each {
		t.Fatalf("%d legal and %d illegal objects: too few of a kind", answers[Legal], answers[Illegal])
	}
	t.Logf("%d legal, %d illegal", answers[Legal], answers[Illegal])
}

// compareRefute: what is illegal is refuted at the first return at which it is, and nothing else.
func compareRefute(t *testing.T, o *Object, want Answer) {
	t.Helper()
	at, cause := Refute(context.Background(), o, Budget{})
	if cause != nil || (at >= 0) != (want == Illegal) {
		t.Fatalf("refuted at %d, %v, not %v\n%s", at, cause, want, show(o))
	}
	if at < 0 {
		return
	}
	whole := o.until(o.Ops[at].Return)
	if before := o.until(o.Ops[at].Return - 1); brute(whole) || !brute(before) {
		t.Fatalf("refuted at %d, which is not the first return at which it is illegal\n%s", at, show(o))
	}
}

func TestSearchAgainstEveryOrder(t *testing.T) {
	t.Parallel()
	compareSearch(t, 400)
}

// TestSearchLong does the same for long: -long-search 20000 makes a million objects.
func TestSearchLong(t *testing.T) {
	rounds := max(*searchLong, testtier.Sweep(0, 200_000))
	if rounds == 0 {
		t.Skip("only in the nightly tier, or with -long-search N")
	}
	compareSearch(t, rounds)
}

// TestLargerSearchAgainstEveryOrder does the same with more operations.
func TestLargerSearchAgainstEveryOrder(t *testing.T) {
	t.Parallel()
	var s Search
	answers := map[bool]int{}
	for n, d := range []generator{
		{ops: 40, processes: 4, values: 3, lies: 6},
		{ops: 40, processes: 4, values: 3, lies: 4, swaps: true, failed: true},
		{ops: 30, processes: 3, values: 3, pending: 5, lies: 4, swaps: true},
	} {
		rng := rand.New(rand.NewPCG(12, uint64(n)))
		for range 200 {
			o := d.generate(rng)
			want := brute(o)
			answers[want]++
			r := s.Decide(context.Background(), o, RegisterModel(), Budget{})
			if (r.Answer == Legal) != want || r.Answer == Undecided {
				t.Fatalf("%+v: %v, it is %v\n%s", d, r.Answer, want, show(o))
			}
			if want && Replay(o, RegisterModel(), r.Order) != nil {
				t.Fatalf("%+v: the order does not fit\n%s", d, show(o))
			}
		}
	}
	if answers[true] < 100 || answers[false] < 100 {
		t.Fatalf("%v: too few of a kind", answers)
	}
}

// knot is an illegal register that takes every search long: concurrent compare-and-sets lead from each of five values
// to each other one, and two more between two values that are never written.
func knot() *Object {
	o := &Object{Values: 7}
	swap := func(from, to int32) {
		n := int64(len(o.Ops))
		o.Ops = append(o.Ops, Op{Call: n, Return: 100 + n, Kind: CAS, From: from, Value: to})
	}
	for i := range int32(50) {
		if from, to := i/2%5, i/10; from != to {
			swap(from, to)
		}
	}
	swap(5, 6)
	swap(6, 5)
	return o
}

// manyDequeues is a queue that loses a value: of a thousand concurrent dequeues one found nothing. Each step of a
// search has as many large states to look at.
func manyDequeues() *Object {
	const values = 1000
	o := &Object{Values: values + 1}
	for v := range int32(values) {
		o.Ops = append(o.Ops, Op{Call: int64(2 * v), Return: int64(2*v + 1), Kind: Enqueue, Value: v + 1})
	}
	for v := range int32(values) {
		o.Ops = append(o.Ops, Op{Call: int64(2*values + v), Return: int64(3*values + v), Kind: Dequeue, Value: (v + 1) % values})
	}
	return o
}

func TestSearchKeepsItsBudget(t *testing.T) {
	t.Parallel()
	o := knot()
	var s Search
	r := s.Decide(context.Background(), o, RegisterModel(), Budget{Steps: 5000})
	if r.Answer != Undecided || !errors.Is(r.Cause, ErrSteps) || r.LongestPrefix == 0 {
		t.Fatalf("%+v", r)
	}
	most := int64(0)
	const limit = 1 << 20
	r = s.Decide(context.Background(), o, RegisterModel(),
		Budget{Memory: limit, Watch: func(_, bytes int64) { most = max(most, bytes) }})
	if r.Answer != Undecided || !errors.Is(r.Cause, ErrMemory) || most == 0 || most > limit {
		t.Fatalf("%+v after %d bytes", r, most)
	}
	most = 0
	r = s.Decide(context.Background(), manyDequeues(), QueueModel(false),
		Budget{Memory: 16 * limit, Watch: func(_, bytes int64) { most = max(most, bytes) }})
	if r.Answer != Undecided || !errors.Is(r.Cause, ErrMemory) || most > 64*limit {
		t.Fatalf("%+v after %d bytes", r, most)
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	why := fmt.Errorf("enough")
	cancel(why)
	if r = s.Decide(ctx, o, RegisterModel(), Budget{}); r.Answer != Undecided || !errors.Is(r.Cause, why) {
		t.Fatalf("%+v", r)
	}
}

package linear

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// datatype is a datatype with all that tests need.
type datatype struct {
	name string
	// open returns a new object.
	open func(rng *rand.Rand) simulation
	// step is a sequential specification that shares no code with the model. It need not allow for pending operations
	// that did nothing: these are left out.
	step  func(o *Object, op *Op, state string) (string, bool)
	model func(o *Object) Model // for the search
	// fits reports whether the fast algorithm must decide an object.
	fits   func(o *Object) bool
	decide func() fastDecider
	rules  []string // what can be broken
}

// fastDecider is a fast algorithm.
type fastDecider interface {
	Decide(o *Object) Result
	Model() Model
}

// simulation is an object that clients use.
type simulation interface {
	// call returns the next operation of an idle process.
	call(rng *rand.Rand, process int32) Op
	// perform lets an operation take effect, and sets its result.
	perform(op *Op)
	// lie changes a result, most often to a wrong one.
	lie(rng *rand.Rand, op *Op)
	// forget removes the result of an operation that becomes pending.
	forget(op *Op)
	// object returns the object with some operations.
	object(ops []Op) *Object
}

type load struct {
	ops, processes, pending, lies int
	// late: a third of the reads are called only after they took effect, by up to so many turns of their client.
	late int
}

// generate simulates clients, and changes some results.
func (t datatype) generate(rng *rand.Rand, c load) *Object {
	o, _ := t.generateWithProcesses(rng, c)
	return o
}

// generateWithProcesses also returns the process of each operation.
func (t datatype) generateWithProcesses(rng *rand.Rand, c load) (*Object, []int32) {
	by := map[int64]int32{} // by call
	type client struct {
		op           Op
		busy, effect bool
		process      int32
		wait         int // before it is called
	}
	s := t.open(rng)
	clients := make([]client, c.processes)
	for i := range clients {
		clients[i].process = int32(i) + 1
	}
	var out []Op
	event, started := int64(0), 0
	for {
		cl := &clients[rng.IntN(len(clients))]
		switch {
		case cl.wait > 0:
			if cl.wait--; cl.wait == 0 {
				event++
				cl.op.Call = event
			}
		case cl.busy && !cl.effect && rng.IntN(3) > 0:
			s.perform(&cl.op)
			cl.effect = true
		case cl.busy && (cl.effect || rng.IntN(100) < c.pending):
			cl.busy = false
			if !cl.effect || rng.IntN(100) < c.pending {
				s.forget(&cl.op)
				cl.process += int32(c.processes)
				if by[cl.op.Call] = cl.process - int32(c.processes); !cl.op.Kind.Observes() {
					out = append(out, cl.op)
				}
				break
			}
			event++
			cl.op.Return = event
			if rng.IntN(100) < c.lies {
				s.lie(rng, &cl.op)
			}
			out, by[cl.op.Call] = append(out, cl.op), cl.process
		case !cl.busy && started < c.ops:
			started++
			event++
			cl.op = s.call(rng, cl.process)
			cl.op.Call, cl.op.Return = event, Never
			cl.busy, cl.effect = true, false
			if c.late > 0 && looksOnly(&cl.op) && rng.IntN(3) == 0 {
				s.perform(&cl.op)
				cl.effect, cl.wait = true, 1+rng.IntN(c.late)
			}
		case started == c.ops && !slices.ContainsFunc(clients, func(c client) bool { return c.busy }):
			slices.SortFunc(out, func(a, b Op) int { return int(a.Call - b.Call) })
			o := s.object(out)
			return o, numbered(o, by)
		}
	}
}

// looksOnly reports whether an operation may be called late.
func looksOnly(op *Op) bool { return op.Kind.Observes() || op.Kind == Dequeue }

// numbered returns the processes of the operations, numbered from 0.
func numbered(o *Object, by map[int64]int32) []int32 {
	processes, numbers := make([]int32, len(o.Ops)), map[int32]int32{}
	for i := range o.Ops {
		who := by[o.Ops[i].Call]
		if _, known := numbers[who]; !known {
			numbers[who] = int32(len(numbers))
		}
		processes[i] = numbers[who]
	}
	return processes
}

// legal decides by trying every order.
func (t datatype) legal(o *Object) bool {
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
		deadline, finished := int64(math.MaxInt64), true
		for i, op := range o.Ops {
			if p.done&(1<<i) == 0 && !op.Pending() {
				deadline, finished = min(deadline, op.Return), false
			}
		}
		if finished {
			return true
		}
		for i := range o.Ops {
			if p.done&(1<<i) != 0 || o.Ops[i].Call > deadline {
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

func (t datatype) show(o *Object) string {
	out := fmt.Sprintf("  elements %v, %d values\n", o.Elements, o.Values)
	for i, op := range o.Ops {
		end := fmt.Sprint(op.Return)
		if op.Pending() {
			end = "never"
		}
		out += fmt.Sprintf("  %d: [%d %s] kind %d, %d from %d\n", i, op.Call, end, op.Kind, op.Value, op.From)
	}
	return out
}

// proves checks that a witness is illegal on its own.
func (t datatype) proves(tb testing.TB, o *Object, r *Result) {
	tb.Helper()
	part := o.part(r)
	if len(part.Ops) <= 14 && t.legal(part) {
		tb.Fatalf("%s: the witness %v is legal\n%s%s", r.Rule, r.Witness, t.show(part), t.show(o))
	}
	if !slices.IsSorted(r.Witness) || r.Rule == "" {
		tb.Fatalf("%s: the proof is incomplete: %+v", r.Rule, r)
	}
}

// compare compares the fast algorithm, the search and Refute with brute force.
func (t datatype) compare(tb testing.TB, rng *rand.Rand, c load, rounds int, seen map[string]int) {
	tb.Helper()
	d := t.decide()
	var s Search
	for range rounds {
		c := c
		c.ops = c.ops/2 + rng.IntN(c.ops/2+1)
		o := t.generate(rng, c)
		r := d.Decide(o)
		want := Illegal
		if t.legal(o) {
			want = Legal
		}
		by := s.Decide(context.Background(), o, t.model(o), Budget{Steps: 10_000})
		if by.Answer != Undecided && by.Answer != want {
			tb.Fatalf("%+v: the search says %d, not %d\n%s", c, by.Answer, want, t.show(o))
		}
		if _, is := t.model(o).(Valued); is {
			if at, cause := Refute(context.Background(), o, Budget{}); cause != nil || (at >= 0) != (want == Illegal) {
				tb.Fatalf("%+v: refuted at %d, %v, not %d\n%s", c, at, cause, want, t.show(o))
			}
			seen["refuted or not"]++
		}
		if r.Answer == Undecided {
			if t.fits(o) {
				tb.Fatalf("%+v: undecided\n%s", c, t.show(o))
			}
			seen["unfit"]++
			continue
		}
		if r.Answer != want {
			tb.Fatalf("%+v: decided %d (%s %v), it is %d\n%s", c, r.Answer, r.Rule, r.Witness, want, t.show(o))
		}
		if r.Answer == Legal {
			seen["legal"]++
			if err := Replay(o, d.Model(), r.Order); err != nil {
				tb.Fatalf("%+v: the order %v: %v\n%s", c, r.Order, err, t.show(o))
			}
			continue
		}
		seen["illegal"]++
		for _, proof := range append([]Result{r}, r.More...) {
			seen[proof.Rule]++
			t.proves(tb, o, &proof)
		}
	}
}

// datatypes returns those with a fast algorithm, besides registers.
func datatypes() []datatype { return append(queues(), lists) }

func TestDatatypesAgainstEveryOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("compares the checkers with a brute-force search")
	}
	rounds := 600
	if *long > 0 {
		rounds = *long
	}
	for _, tr := range datatypes() {
		t.Run(tr.name, func(t *testing.T) {
			t.Parallel()
			seen := map[string]int{}
			for n, pending := range []int{0, 10, 30} {
				for _, lies := range []int{0, 20} {
					rng := rand.New(rand.NewPCG(uint64(n), uint64(lies)))
					tr.compare(t, rng, load{10, 3, pending, lies, 0}, rounds, seen)
					tr.compare(t, rng, load{12, 5, pending, lies, 0}, rounds, seen)
					tr.compare(t, rng, load{25, 3, pending / 3, lies / 4, 0}, rounds/5, seen)
				}
			}
			t.Log(seen)
			for _, rule := range append([]string{"legal", "illegal"}, tr.rules...) {
				if seen[rule] < 5 {
					t.Errorf("%q came up %d times", rule, seen[rule])
				}
			}
		})
	}
}

// judged benchmarks a fast algorithm on one object, and the replay of its order.
func judged(b *testing.B, o *Object, d fastDecider, legal bool) {
	b.ReportAllocs()
	for b.Loop() {
		r := d.Decide(o)
		if (r.Answer == Legal) != legal || r.Answer == Undecided {
			b.Fatalf("%d: %s %v", r.Answer, r.Rule, r.Cause)
		}
		if legal {
			if err := Replay(o, d.Model(), r.Order); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.ReportMetric(float64(len(o.Ops))*float64(b.N)/b.Elapsed().Seconds(), "ops/s")
}

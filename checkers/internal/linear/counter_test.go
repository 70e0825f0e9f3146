package linear

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// counters are numbers that are added to.
func counters(amounts ...int32) datatype {
	return datatype{
		name:   fmt.Sprint("counter ", amounts),
		open:   func(*rand.Rand) simulation { return &counterSimulation{amounts: amounts} },
		model:  CounterModel,
		decide: func() fastDecider { return new(Counters) },
		fits:   func(*Object) bool { return false }, // see TestManyCounts
		step: func(o *Object, op *Op, state string) (string, bool) {
			count, _ := strconv.ParseInt(state, 10, 64) // "" is 0
			amount := o.Amounts[op.Value]
			if op.Kind == Read {
				return state, count == amount
			}
			return strconv.FormatInt(count+amount, 10), true
		},
		rules: []string{TooLow, TooHigh, NoOrder},
	}
}

type counterSimulation struct {
	amounts []int32
	count   int32
	ever    []int32
}

// Until the object is made, the values are the numbers themselves.

func (s *counterSimulation) call(rng *rand.Rand, _ int32) Op {
	if rng.IntN(2) == 0 {
		return Op{Kind: Read}
	}
	return Op{Kind: Increase, Value: s.amounts[rng.IntN(len(s.amounts))]}
}

func (s *counterSimulation) perform(op *Op) {
	if op.Kind == Read {
		op.Value = s.count
		return
	}
	s.count += op.Value
	s.ever = append(s.ever, s.count)
}

func (s *counterSimulation) lie(rng *rand.Rand, op *Op) {
	if op.Kind == Read && len(s.ever) > 0 {
		op.Value = s.ever[rng.IntN(len(s.ever))] + rng.Int32N(2)*(rng.Int32N(3)-1)
	}
}

func (*counterSimulation) forget(*Op) {}

func (*counterSimulation) object(ops []Op) *Object {
	o, values := &Object{Ops: ops}, map[int32]int32{}
	for i := range ops {
		number := ops[i].Value
		v, known := values[number]
		if !known {
			v = int32(len(o.Amounts))
			values[number] = v
			o.Amounts = append(o.Amounts, int64(number))
		}
		ops[i].Value = v
	}
	o.Values = len(o.Amounts)
	return o
}

func TestCountersAgainstEveryOrder(t *testing.T) {
	for _, tr := range []datatype{counters(1), counters(1, 2, 3), counters(2, 3, 7, 0), counters(1, -1), counters(3, -2, 0, 1)} {
		t.Run(tr.name, func(t *testing.T) {
			seen := map[string]int{}
			for n, pending := range []int{0, 10, 30} {
				for _, lies := range []int{0, 20} {
					rng := rand.New(rand.NewPCG(uint64(n), uint64(lies)))
					tr.compare(t, rng, load{10, 3, pending, lies, 0}, 300, seen)
					tr.compare(t, rng, load{12, 5, pending, lies, 0}, 300, seen)
				}
			}
			t.Log(seen)
		})
	}
}

// manyCounts are loads under which most additions and reads are concurrent with many others.
var manyCounts = []struct {
	amounts   []int32
	processes int
	pending   int
}{
	{[]int32{1}, 200, 0}, {[]int32{1, 2, 3, 4, 5}, 50, 0}, {[]int32{1, 2, 3, 4, 5}, 200, 0}, {[]int32{1, 2, 3, 4, 5}, 50, 5},
	{[]int32{1, -1}, 50, 0}, {[]int32{3, 1, -2}, 50, 0},
}

// TestManyCounts: counters with many clients are decided without a search through every order, and so is the first
// wrong read.
func TestManyCounts(t *testing.T) {
	for _, c := range manyCounts {
		tr := counters(c.amounts...)
		t.Run(fmt.Sprintf("%s/%d/%d", tr.name, c.processes, c.pending), func(t *testing.T) {
			t.Parallel()
			var d Counters
			o := tr.generate(rand.New(rand.NewPCG(1, 1)), load{1000, c.processes, c.pending, 0, 0})
			r := d.Decide(o)
			if r.Answer != Legal {
				t.Fatalf("%d: %s %v", r.Answer, r.Rule, r.Cause)
			}
			if err := Replay(o, d.Model(), r.Order); err != nil {
				t.Fatal(err)
			}
			wrong := -1
			for _, i := range ByReturn(o.Ops)[500:] { // from some moment on, all reads lack what was there
				if o.Ops[i].Kind == Read {
					if o.Amounts = append(o.Amounts, o.amount(i)-10_000); wrong < 0 {
						wrong = int(i)
					}
					o.Ops[i].Value = int32(len(o.Amounts) - 1)
				}
			}
			o.Values = len(o.Amounts)
			r = d.Decide(o)
			if r.Answer != Illegal || r.Rule != TooLow || !slices.Contains(r.Witness, int32(wrong)) || len(r.Witness) > mostShown+2 {
				t.Fatalf("%d: %s %v, not %d", r.Answer, r.Rule, r.Witness, wrong)
			}
		})
	}
}

func BenchmarkCounters(b *testing.B) {
	for _, c := range manyCounts {
		tr := counters(c.amounts...)
		b.Run(fmt.Sprintf("%s/%d/%d", tr.name, c.processes, c.pending), func(b *testing.B) {
			judged(b, tr.generate(rand.New(rand.NewPCG(1, 1)), load{2000, c.processes, c.pending, 0, 0}), new(Counters), true)
		})
	}
}

package linear

import (
	"context"
	"slices"
)

// The rules that a counter can violate.
const (
	TooLow  = "a sum below everything that can have been in it"
	TooHigh = "a sum above everything that can have been in it"
	NoOrder = "no order of the operations gives these sums"
)

// Counters decides counters: numbers are added to them, also negative ones, and their sums are read.
//
// An addition that returned before a read was called is in its sum, and one that was called after it returned is not.
// So each read has bounds, from the beginning and from every earlier read. The first read that breaks one is the
// answer. Within the bounds there is most often an order, and a [Search] finds it. It may give up, since the problem is
// NP-complete: a single read of many concurrent additions is a subset sum.
//
// Cost: O(n log n) for the bounds. A Counters keeps its memory for the next object. It is not safe for concurrent use.
type Counters struct {
	object  *Object
	adds    []int32 // the additions, by call
	returns []int32 // all operations that returned, by return
	stops   []int64 // see counterModel
	bounds  bounds
	search  Search
}

const (
	// mostCounted bounds numbers, and the sum of all additions: nothing overflows.
	mostCounted = 1 << 60
	// mostCounterMemory bounds the search.
	mostCounterMemory = 512 << 20
)

// Model returns what the last order is replayed on.
func (c *Counters) Model() Model { return CounterModel(c.object) }

// Decide decides an object. The cause is [ErrUnfit] if the search gave up, or if the object is no counter.
func (c *Counters) Decide(o *Object) Result {
	if !c.index(o) {
		return Result{Cause: ErrUnfit}
	}
	if r, broken := c.firstBroken(); broken {
		return r
	}
	model := newCounterModel(o)
	model.stops = c.stops
	found := c.search.Decide(context.Background(), o, model, Budget{Steps: int64(100*len(o.Ops) + 1_000_000), Memory: mostCounterMemory})
	switch found.Answer {
	case Undecided:
		return Result{Cause: ErrUnfit}
	case Illegal:
		found.Rule = NoOrder
		for i := range o.Ops {
			found.Witness = append(found.Witness, int32(i))
		}
	}
	return found
}

// amount returns what an operation on a counter added, or the sum that it read.
func (o *Object) amount(i int32) int64 { return o.Amounts[o.Ops[i].Value] }

// index sorts the operations. It is false if the object is no counter, or one with huge numbers.
func (c *Counters) index(o *Object) bool {
	c.object, c.adds, c.stops = o, c.adds[:0], c.stops[:0]
	total, rising := int64(0), true
	for n := range o.Ops {
		i := int32(n)
		kind := o.Ops[i].Kind
		if kind != Read && kind != Increase {
			return false
		}
		amount := o.amount(i)
		if amount > mostCounted || amount < -mostCounted {
			return false
		}
		if kind == Read {
			c.stops = append(c.stops, amount)
			continue
		}
		c.adds = append(c.adds, i)
		rising = rising && amount >= 0
		if total += max(amount, -amount); total > mostCounted {
			return false
		}
	}
	slices.Sort(c.stops)
	if c.stops = slices.Compact(c.stops); !rising {
		c.stops = c.stops[:0]
	}
	c.returns = ByReturn(o.Ops)
	return true
}

// CounterModel returns the sequential specification of a counter. Its states are the sums.
func CounterModel(o *Object) Model { return newCounterModel(o) }

func newCounterModel(o *Object) *counterModel {
	return &counterModel{amounts: o.Amounts, sums: []int64{0}, numbers: map[int64]int32{0: 0}}
}

type counterModel struct {
	amounts []int64
	sums    []int64 // by state
	numbers map[int64]int32
	// stops are all sums that were read, ascending, if the counter never goes down: no addition can pass one, since the
	// read would then have no place. That guides a search.
	stops []int64
}

func (*counterModel) Init() int32 { return 0 }

func (m *counterModel) Step(state int32, o *Op) (int32, bool) {
	before, amount := m.sums[state], m.amounts[o.Value]
	if o.Kind == Read {
		return state, before == amount
	}
	sum := before + amount
	if next, _ := slices.BinarySearch(m.stops, before+1); next < len(m.stops) && m.stops[next] < sum {
		return state, false
	}
	n, known := m.numbers[sum]
	if !known {
		n = int32(len(m.sums))
		m.numbers[sum] = n
		m.sums = append(m.sums, sum)
	}
	return n, true
}

func (m *counterModel) bytes() int64 { return 40 * int64(len(m.sums)) }

package linear

import (
	"cmp"
	"math"
	"slices"
)

// bounds finds the least that a counter must have been whenever a read was called. That follows from the beginning and
// from each earlier read: its sum, and everything that was added since. Of two that had the same least value the
// earlier one is enough, because whatever is added after the later one comes after the earlier one too.
type bounds struct {
	since []int64 // when the reads returned, ascending; first is the beginning
	above []int64 // by how much the least value since a read is above that since the one before
	least int64   // since the last one

	reads []readBound // by operation
}

// readBound is what was known when a read was called.
type readBound struct {
	least int64 // if nothing was taken off
	off   int64 // what had been taken off by operations that had returned
}

func (b *bounds) reset(operations int) {
	b.since, b.above, b.least = append(b.since[:0], math.MinInt64), append(b.above[:0], 0), 0
	b.reads = slices.Grow(b.reads[:0], operations)[:operations]
}

// add notes an addition that returned.
func (b *bounds) add(call, amount int64) {
	at, _ := slices.BinarySearch(b.since, call)
	b.above[0] += amount
	end := at
	for ; end < len(b.since) && amount >= b.above[end]; end++ { // the least value is no longer above the one before
		amount -= b.above[end]
	}
	if end < len(b.since) {
		b.above[end] -= amount
	} else {
		b.least += amount
	}
	b.since, b.above = slices.Delete(b.since, at, end), slices.Delete(b.above, at, end)
}

// read notes a read that returned.
func (b *bounds) read(returned, sum int64) {
	if sum > b.least {
		b.since, b.above = append(b.since, returned), append(b.above, sum-b.least)
		b.least = sum
	}
}

// firstBroken returns the proof that a read is out of its bounds: of the first one that is.
func (c *Counters) firstBroken() (r Result, broken bool) {
	low, high := c.firstTooLow(1), c.firstTooLow(-1)
	switch {
	case low < 0 && high < 0:
		return r, false
	case high < 0 || low >= 0 && c.object.Ops[low].Return < c.object.Ops[high].Return:
		return c.proveTooLow(c.firstTooLow(1), 1), true // bounds was used for the other sign in between
	}
	return c.proveTooLow(high, -1), true
}

// firstTooLow returns the first read whose sum is below its least value, or -1. With the sign -1 all numbers are taken
// the other way round, so that it is the first one above its greatest value.
func (c *Counters) firstTooLow(sign int64) int32 {
	ops, b := c.object.Ops, &c.bounds
	b.reset(len(ops))
	called, off, offForSure := 0, int64(0), int64(0) // off: what can have been taken off by now
	for _, i := range c.returns {
		for ; called < len(ops) && ops[called].Call < ops[i].Return; called++ {
			if ops[called].Kind == Read {
				b.reads[called] = readBound{b.least, offForSure}
			} else {
				off += min(sign*c.object.amount(int32(called)), 0)
			}
		}
		amount := sign * c.object.amount(i)
		if ops[i].Kind == Read {
			if amount < b.reads[i].least+off {
				return i
			}
			b.read(ops[i].Return, amount-b.reads[i].off)
			continue
		}
		offForSure += min(amount, 0)
		if amount > 0 {
			b.add(ops[i].Call, amount)
		}
	}
	return -1
}

// mostShown is how many additions a witness has at most.
const mostShown = 8

// proveTooLow returns why a read is too low: what the last read showed from which that follows, and what was added
// since. bounds has to be as [Counters.firstTooLow] left it.
func (c *Counters) proveTooLow(read int32, sign int64) Result {
	ops, sum := c.object.Ops, sign*c.object.amount(read)
	base := c.lastAgainst(read, sign)
	after, called, grown := int64(math.MinInt64), int64(math.MinInt64), sum
	if base >= 0 {
		after, called, grown = ops[base].Return, ops[base].Call, sum-sign*c.object.amount(base)
	}
	var up, needed []int32
	least := int64(0)
	for _, i := range c.adds {
		switch amount := sign * c.object.amount(i); {
		case amount > 0 && ops[i].Call > after && ops[i].Return < ops[read].Call:
			up = append(up, i)
		case amount < 0 && ops[i].Call < ops[read].Return && ops[i].Return > called:
			needed = append(needed, i)
			least += amount
		}
	}
	slices.SortStableFunc(up, func(a, b int32) int { return cmp.Compare(sign*c.object.amount(b), sign*c.object.amount(a)) })
	for n := 0; least <= grown; n++ {
		needed = append(needed, up[n])
		least += sign * c.object.amount(up[n])
	}
	r := Result{Answer: Illegal, Rule: TooLow, Whole: true}
	if sign < 0 {
		r.Rule = TooHigh
	}
	slices.SortFunc(needed, func(a, b int32) int { return cmp.Compare(ops[b].Return, ops[a].Return) })
	for n, i := range needed {
		if n >= mostShown {
			grown -= sign * c.object.amount(i)
		} else {
			r.Witness = append(r.Witness, i)
		}
	}
	if base >= 0 {
		r.Witness, r.Sums = append(r.Witness, base), []int64{0}
	}
	r.Witness, r.Sums = append(r.Witness, read), append(r.Sums, sign*grown)
	slices.Sort(r.Witness)
	return r
}

// lastAgainst returns the last read before another one from which it follows that the other one is too low; -1 if that
// only follows from the beginning.
func (c *Counters) lastAgainst(read int32, sign int64) int32 {
	ops, sum := c.object.Ops, sign*c.object.amount(read)
	off := int64(0)
	for _, i := range c.adds {
		if ops[i].Call < ops[read].Return {
			off += min(sign*c.object.amount(i), 0)
		}
	}
	added, next := int64(0), len(c.adds)-1
	for _, i := range slices.Backward(c.returns) {
		if ops[i].Kind != Read || ops[i].Return > ops[read].Call {
			continue
		}
		for ; next >= 0 && ops[c.adds[next]].Call > ops[i].Return; next-- {
			if a := c.adds[next]; ops[a].Return < ops[read].Call {
				added += max(sign*c.object.amount(a), 0)
			}
		}
		if sum < sign*c.object.amount(i)+added+off-c.bounds.reads[i].off {
			return i
		}
	}
	return -1
}

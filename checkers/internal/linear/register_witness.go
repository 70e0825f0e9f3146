package linear

import (
	"cmp"
	"math"
	"slices"
)

// The rules that a register can violate.
const (
	Unwritten     = "a value that was never written"
	Future        = "a value that was written only later"
	ReplacedTwice = "a value that was replaced twice"
	Circular      = "values that were made only of each other"
	Backward      = "an older value after a newer one"
	Crossed       = "values each of which must come before the other"
	Spurious      = "a compare-and-set that failed although the value was the expected one"
)

// mostOfRule is how many violations of one rule are reported for an object.
const mostOfRule = 3

// violation is some operations that contradict each other. start says that they contradict the initial value.
type violation struct {
	rule  string
	ops   []int32
	start bool
}

// note adds a violation, and reports whether there is room for more of its rule.
func (z *Zones) note(rule string, ops ...int32) bool {
	n := 0
	for i := range z.found {
		if z.found[i].rule == rule {
			n++
		}
	}
	if n < mostOfRule {
		z.found = append(z.found, violation{rule: rule, ops: ops})
	}
	return n < mostOfRule-1
}

// later returns, for an operation on a value that others were replaced by, an operation on one of those that was called
// after it returned: that with the fewest compare-and-sets in between.
func (z *Zones) later(i int32) int32 {
	ops := z.object.Ops
	for v := ops[i].Value; ; {
		v = ops[z.clusters[v].writer].From
		if last := z.clusters[v].last; last >= 0 && ops[last].Call > ops[i].Return {
			return last
		}
	}
}

// conflict notes two blocks each of which must come before the other, and reports whether there is room for more.
func (z *Zones) conflict(a, b block) bool {
	ops := z.object.Ops
	first, last := z.nearest(a, b.last, b.first)
	returned := int64(math.MinInt64)
	if first >= 0 {
		returned = ops[first].Return
	}
	firstOther, lastOther := z.nearest(b, ops[last].Call, returned)
	if first >= 0 {
		first = z.orWriter(first, func(w *Op) bool { return w.Return < ops[lastOther].Call })
		returned = ops[first].Return
		lastOther = z.orWriter(lastOther, func(w *Op) bool { return w.Call > returned })
	}
	firstOther = z.orWriter(firstOther, func(w *Op) bool { return w.Return < ops[last].Call })
	last = z.orWriter(last, func(w *Op) bool { return w.Call > ops[firstOther].Return })
	if first < 0 {
		more := z.note(Crossed, last, firstOther, lastOther)
		z.found[len(z.found)-1].start = true
		return more
	}
	return z.note(Crossed, last, firstOther, lastOther, first)
}

// orWriter returns the writer of the value that a read saw, if the writer will do: it is in the witness anyway.
func (z *Zones) orWriter(i int32, does func(*Op) bool) int32 {
	o := &z.object.Ops[i]
	if w := z.clusters[o.Value].writer; !o.stores() && w >= 0 && does(&z.object.Ops[w]) {
		return w
	}
	return i
}

// nearest returns an operation of a block that returned before one event, and one that was called after another event,
// with as few compare-and-sets between them as possible. The first is -1 if the initial value itself is nearer.
func (z *Zones) nearest(b block, before, after int64) (first, last int32) {
	ops, best := z.object.Ops, math.MaxInt
	early, late, earlyAt, lateAt := int32(-1), int32(-1), -1, -1
	begun := b.value == 0
	for v, at := b.value, 0; ; at++ {
		c := &z.clusters[v]
		if c.size > 0 && ops[c.first].Return < before {
			early, earlyAt, begun = c.first, at, true
		}
		if c.size > 0 && ops[c.last].Call > after {
			late, lateAt = c.last, at
		}
		if distance := max(earlyAt, lateAt) - min(earlyAt, lateAt); begun && late >= 0 && distance < best {
			first, last, best = early, late, distance
		}
		if c.next < 0 {
			return first, last
		}
		v = ops[c.next].Value
	}
}

// illegal proves the violations, the shortest witness first.
func (z *Zones) illegal() Result {
	all := make([]Result, len(z.found))
	for i := range z.found {
		all[i] = z.prove(&z.found[i])
	}
	slices.SortStableFunc(all, func(a, b Result) int { return cmp.Compare(len(a.Witness), len(b.Witness)) })
	return illegal(all)
}

// prove returns the operations of a violation, with evidence that the pending ones took effect, and the writes of their
// values: back to the first value of each block that matters, whatever that was made of.
func (z *Zones) prove(v *violation) Result {
	ops := z.object.Ops
	r := Result{Rule: v.rule}
	for _, i := range v.ops {
		r.Witness = z.evidence(append(r.Witness, i), i)
	}
	type origin struct{ value, steps int32 }
	origins := map[int32]origin{} // by block
	for _, i := range r.Witness {
		value := ops[i].about()
		head, steps := z.head(value)
		if known, some := origins[head]; !some || steps < known.steps {
			origins[head] = origin{value, steps}
		}
	}
	if v.start {
		origins[0] = origin{}
	}
	met := map[int32]bool{}
	for _, i := range slices.Clone(r.Witness) {
		value := ops[i].about()
		head, _ := z.head(value)
		for end := origins[head].value; !met[value]; value = ops[z.clusters[value].writer].From {
			met[value] = true
			w := z.clusters[value].writer
			if w < 0 || !z.tookEffect(&ops[w]) {
				break
			}
			if r.Witness = append(r.Witness, w); ops[w].Kind == Write {
				break
			}
			if value == end && head >= 0 && !ops[w].Pending() {
				r.AsWrites = append(r.AsWrites, w)
				break
			}
			if value == end {
				end = ops[w].From // only this shows that a pending one can have taken effect
			}
		}
	}
	slices.Sort(r.Witness)
	r.Witness = slices.Compact(r.Witness)
	r.Whole = slices.ContainsFunc(r.Witness, func(i int32) bool { return ops[i].Kind == CASMismatch })
	return r
}

// evidence adds an operation that returned and saw the value of a pending one, or what other pending ones made of it.
func (z *Zones) evidence(witness []int32, i int32) []int32 {
	ops := z.object.Ops
	for ops[i].Pending() {
		c := &z.clusters[ops[i].Value]
		if i = c.first; ops[i].Pending() {
			i = c.next
		}
		if i < 0 || slices.Contains(witness, i) { // pending compare-and-sets can form a ring
			break
		}
		witness = append(witness, i)
	}
	return witness
}

// about returns the value that has to be written for the operation to take effect, or that it writes.
func (o *Op) about() int32 {
	if v, one := o.needs(); one {
		return v
	}
	if o.Kind == CASMismatch {
		return o.From
	}
	return o.Value
}

// head returns the first value of a block, and how many compare-and-sets lead from there to a value. It is -1 if the
// value is in no block.
func (z *Zones) head(value int32) (head, steps int32) {
	for ; int(steps) <= len(z.clusters); steps++ {
		w := z.clusters[value].writer
		switch {
		case value == 0 || w >= 0 && z.object.Ops[w].Kind == Write:
			return value, steps
		case w < 0:
			return -1, steps
		}
		value = z.object.Ops[w].From
	}
	return -1, steps
}

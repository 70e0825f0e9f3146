package linear

import (
	"cmp"
	"math"
	"slices"
)

// Zones decides registers, with or without compare-and-set, in which every value was written once (Gibbons & Korach,
// Testing shared memories, 1997). It is exact for them, also if operations are pending.
//
// The write of a value and the operations that saw it are a cluster: in every legal order they stand together. So do
// the clusters whose values were made of each other by compare-and-sets: they are a block. A block has to come before
// another one if one of its operations returned before one of the other's was called. If this never holds both ways
// between two blocks, they can be ordered by where their zones begin. The zone of a block lies between its first return
// and its last call.
//
// Cost: O(n log n). A Zones keeps its memory for the next object. It is not safe for concurrent use.
type Zones struct {
	object     *Object
	clusters   []cluster // by value
	blocks     []block
	order      []int32
	mismatches bool
	found      []violation
}

// cluster is a value and what was done with it. Its operations are positions in the object, -1 if there is none.
type cluster struct {
	writer int32
	next   int32 // the compare-and-set that replaced the value
	first  int32 // the operation that returned first
	last   int32 // the operation that was called last
	size   int32
	twice  bool // several operations may have written the value
	seen   bool // an operation that took effect saw the value
	linked bool // the cluster is in a block
}

// block is the clusters that follow from a written value, or the initial one, by compare-and-sets.
type block struct {
	value       int32 // the first one
	first, last int64 // the first return and the last call
}

// Model returns what orders are replayed on.
func (*Zones) Model() Model { return RegisterModel() }

// Decide decides an object. The cause is [ErrUnfit] if a value was written twice, or if no place was found for a failed
// compare-and-set: there may be one in another order. The order of a legal answer is overwritten by the next call.
func (z *Zones) Decide(o *Object) Result {
	if !z.index(o) {
		return Result{Cause: ErrUnfit}
	}
	z.cluster()
	z.link()
	z.sweep()
	if z.mismatches && len(z.found) == 0 {
		z.spuriousFailures()
	}
	if len(z.found) > 0 {
		return z.illegal()
	}
	order := z.write()
	if z.mismatches {
		if order = insertMismatches(o, order); order == nil {
			return Result{Cause: ErrUnfit}
		}
	}
	return Result{Answer: Legal, Order: order}
}

// needs returns the value that the operation has to find to take effect, if it is a certain one.
func (o *Op) needs() (value int32, one bool) { return cell{}.Needs(o) }

// stores reports whether the operation changes a register if it takes effect.
func (o *Op) stores() bool { return o.Kind == Write || o.Kind == CAS && o.From != o.Value }

// index finds the writer of every value. It is false if a value was written twice, or if the object is no register.
func (z *Zones) index(o *Object) bool {
	z.object, z.mismatches, z.found = o, false, nil
	z.clusters = slices.Grow(z.clusters[:0], o.Values)[:o.Values]
	for i := range z.clusters {
		z.clusters[i] = cluster{writer: -1, next: -1, first: -1, last: -1}
	}
	for i := range o.Ops {
		op := &o.Ops[i]
		switch {
		case op.stores():
			c := &z.clusters[op.Value]
			known := op.Value == 0 || c.writer >= 0 && !o.Ops[c.writer].Pending()
			if known && !op.Pending() {
				return false
			}
			c.twice = c.twice || known || c.writer >= 0
			if !known {
				c.writer = int32(i)
			}
		case op.Kind == CASMismatch:
			z.mismatches = true
		case op.Kind != Read && op.Kind != CAS:
			return false
		}
		if v, one := op.needs(); one && !op.Pending() {
			z.clusters[v].seen = true
		}
	}
	z.followPending()
	return !slices.ContainsFunc(z.clusters, func(c cluster) bool { return c.twice && c.seen })
}

// followPending finds out which values were seen by pending compare-and-sets: by those whose own value was seen.
func (z *Zones) followPending() {
	ops := z.object.Ops
	for i := range ops {
		for o := &ops[i]; o.Kind == CAS && o.Pending() && z.tookEffect(o) && !z.clusters[o.From].seen; {
			c := &z.clusters[o.From]
			if c.seen = true; c.writer < 0 {
				break
			}
			o = &ops[c.writer]
		}
	}
}

// tookEffect reports whether an operation has a place in the order. A pending one has none if its value was not seen:
// without it an order stays legal, and it can be added at the end of any. Failed compare-and-sets are placed later.
func (z *Zones) tookEffect(o *Op) bool {
	return o.Kind != CASMismatch && (!o.Pending() || o.stores() && z.clusters[o.Value].seen)
}

// cluster puts every operation into the cluster of its value, and links clusters by compare-and-sets.
func (z *Zones) cluster() {
	ops := z.object.Ops
	for i := range ops {
		o := &ops[i]
		if !z.tookEffect(o) {
			continue
		}
		c := &z.clusters[o.Value]
		c.size++
		c.last = int32(i) // they are sorted by call
		if c.first < 0 || o.Return < ops[c.first].Return {
			c.first = int32(i)
		}
		if v, one := o.needs(); one && v != 0 && z.clusters[v].writer < 0 {
			z.note(Unwritten, int32(i))
		}
		if o.Kind == CAS && o.stores() {
			if from := &z.clusters[o.From]; from.next < 0 {
				from.next = int32(i)
			} else {
				z.note(ReplacedTwice, from.next, int32(i))
			}
		}
	}
}

// link finds the blocks, and sorts them by where their zones begin.
func (z *Zones) link() {
	z.blocks = slices.Grow(z.blocks[:0], len(z.clusters))
	for v := range z.clusters {
		c := &z.clusters[v]
		written := c.writer >= 0 && z.object.Ops[c.writer].Kind == Write && z.tookEffect(&z.object.Ops[c.writer])
		if written || v == 0 && (c.size > 0 || c.next >= 0) {
			z.blocks = append(z.blocks, z.block(int32(v)))
		}
	}
	slices.SortFunc(z.blocks, func(a, b block) int { return cmp.Compare(min(a.first, a.last), min(b.first, b.last)) })
	for v := range z.clusters {
		if c := &z.clusters[v]; len(z.found) == 0 && c.writer >= 0 && !c.linked && z.tookEffect(&z.object.Ops[c.writer]) {
			z.note(Circular, c.writer)
		}
	}
}

// block follows a value along the compare-and-sets that replaced it. It notes an operation that returned before one on
// an earlier value was called.
func (z *Zones) block(value int32) block {
	ops := z.object.Ops
	b := block{value, Never, math.MinInt64}
	if value == 0 {
		b.first = math.MinInt64 // the initial value comes before everything
	}
	for wrong := false; ; value = ops[z.clusters[value].next].Value {
		c := &z.clusters[value]
		c.linked = true
		if c.size > 0 {
			first := ops[c.first].Return
			switch {
			case value != 0 && first < ops[c.writer].Call:
				z.note(Future, c.first)
				wrong = true
			case first < b.last && !wrong: // one is enough: later values most often show the same
				z.note(Backward, z.later(c.first), c.first)
				wrong = true
			}
			b.first, b.last = min(b.first, first), max(b.last, ops[c.last].Call)
		}
		if c.next < 0 {
			return b
		}
	}
}

// sweep looks for pairs of blocks each of which must come before the other. It is enough to compare each block with the
// one before it whose zone ends last.
func (z *Zones) sweep() {
	widest := block{last: math.MinInt64}
	for _, b := range z.blocks {
		if widest.first < b.last && b.first < widest.last && !z.conflict(widest, b) {
			return
		}
		if b.first < b.last && b.last > widest.last {
			widest = b
		}
	}
}

// write returns the legal order: the blocks one after the other, in each the clusters, in each the writer and then the
// other operations by call.
func (z *Zones) write() []int32 {
	ops := z.object.Ops
	total := int32(0)
	for _, b := range z.blocks {
		for v := b.value; ; v = ops[z.clusters[v].next].Value {
			c := &z.clusters[v]
			total, c.size = total+c.size, total // from here on, size is the place of the next operation
			if c.next < 0 {
				break
			}
		}
	}
	z.order = slices.Grow(z.order[:0], int(total))[:total]
	place := func(i int32) {
		c := &z.clusters[ops[i].Value]
		z.order[c.size] = i
		c.size++
	}
	for v := range z.clusters {
		if w := z.clusters[v].writer; w >= 0 && z.tookEffect(&ops[w]) {
			place(w)
		}
	}
	for i := range ops {
		if z.tookEffect(&ops[i]) && !ops[i].stores() {
			place(int32(i))
		}
	}
	return z.order
}

package linear

import (
	"math/bits"
	"slices"
)

// configurations are all ways in which a register may stand at one moment: just-in-time linearization (Lowe, Testing
// for linearizability, 2017). An open operation takes effect only when an operation that returns needs it to, so that
// most orders are never told apart:
//
//   - An observer takes effect as soon as it fits.
//   - Of open operations that do the same, the one that returns first takes effect first.
//   - A write takes effect when it returns, or when another operation needs its value. When it returns it may also have
//     been overwritten before anything read it.
//   - A pending operation takes effect only if another operation needs its value.
type configurations struct {
	now []configuration

	// Open operations are those that were called and will return. Each has a slot, and a set of them is a word of bits.
	ops        [64]Op
	open       uint64
	changes    uint64 // writes and successful compare-and-sets
	writes     uint64
	mismatches uint64 // failed compare-and-sets
	values     []valueUse

	pending []pendingOps
	classes map[does]int32

	wanted  []int32 // see findWanted
	round   int32   // of findWanted
	todo    configSet
	next    configSet // in which the operation that returns took effect
	merge   bool      // there were too many configurations to tell them all apart
	tooMany bool      // open operations
}

// valueUse is what is done with one value: sets of open operations, and the classes of pending ones that store it.
type valueUse struct {
	needed   uint64 // reads of it, and compare-and-sets from it
	rejected uint64 // failed compare-and-sets from it
	written  uint64 // writes of it
	pending  []int32
	round    int32 // the last one in which it was wanted
}

// pendingOps is a number of pending operations that do the same.
type pendingOps struct {
	op    *Op
	count int32
}

// configuration is one way in which the register may stand.
type configuration struct {
	value int32
	next  int32  // see configSet
	done  uint64 // the open operations that took effect
	// unread are open writes that did not take effect, but may have done so unnoticed: right before another write, or
	// while the register had their value.
	unread uint64
	used   *used // the pending operations that took effect
}

func newConfigurations(values int) *configurations {
	return &configurations{now: make([]configuration, 1), values: make([]valueUse, values), classes: map[does]int32{}}
}

// invoke adds the operation that is called next, and returns its slot if it will return.
func (c *configurations) invoke(op *Op) (slot int) {
	if op.Pending() {
		c.addPending(op)
		return 0
	}
	if slot = bits.TrailingZeros64(^c.open); slot == len(c.ops) {
		c.tooMany = true
		return 0
	}
	c.ops[slot] = *op
	c.toggle(slot)
	for i := range c.now {
		c.observe(&c.now[i])
	}
	return slot
}

// toggle adds an operation to the sets of open ones, or removes it.
func (c *configurations) toggle(slot int) {
	bit, op := uint64(1)<<slot, &c.ops[slot]
	c.open ^= bit
	if op.stores() {
		c.changes ^= bit
	}
	switch value, needs := op.needs(); {
	case needs:
		c.values[value].needed ^= bit
	case op.Kind == Write:
		c.writes ^= bit
		c.values[op.Value].written ^= bit
	default:
		c.mismatches ^= bit
		c.values[op.From].rejected ^= bit
	}
}

func (c *configurations) addPending(op *Op) {
	if !op.stores() {
		return
	}
	d := does{op.Kind, op.Value, op.From}
	class, known := c.classes[d]
	if !known {
		class = int32(len(c.pending))
		c.classes[d] = class
		c.pending = append(c.pending, pendingOps{op: op})
		c.values[op.Value].pending = append(c.values[op.Value].pending, class)
	}
	c.pending[class].count++
}

// complete takes the return of an operation: only the configurations are left in which it took effect. It reports
// whether there are few enough to go on.
func (c *configurations) complete(slot, exact int) bool {
	bit := uint64(1) << slot
	if slices.ContainsFunc(c.now, func(n configuration) bool { return n.done&bit == 0 }) {
		c.merge = c.merge || !c.extend(slot, exact)
		if c.merge && !c.extend(slot, mostMerged) {
			return false
		}
	}
	for i := range c.now {
		c.now[i].done &^= bit
	}
	c.toggle(slot)
	if len(c.now) == 1 { // what it used is used in every order
		for u := c.now[0].used; u != nil; u = u.next {
			c.pending[u.class].count -= u.count
		}
		c.now[0].used = nil
	}
	return true
}

// extend lets operations take effect until the one that returns did, in every possible way. If there are too many ways
// it changes nothing and returns false.
func (c *configurations) extend(slot, most int) bool {
	c.todo.reset(c)
	c.next.reset(c)
	for i := range c.now {
		c.add(c.now[i], slot)
	}
	for i := 0; i < len(c.todo.all); i++ {
		c.todo.extended = i + 1
		c.successors(c.todo.all[i], slot)
		if len(c.todo.all)+len(c.next.all) > most {
			return false
		}
	}
	c.now, c.next.all = c.next.all, c.now
	return true
}

func (c *configurations) add(n configuration, slot int) {
	if n.done&(1<<slot) != 0 {
		c.next.add(n)
	} else {
		c.todo.add(n)
	}
}

// successors adds the configurations in which one more operation took effect.
func (c *configurations) successors(n configuration, slot int) {
	if bit := uint64(1) << slot; n.unread&bit != 0 {
		m := n
		m.done |= bit
		m.unread &^= bit
		c.next.add(m)
	}
	if c.writes&(1<<slot) != 0 {
		c.apply(n, slot, slot)
	}
	c.applyEach(n, c.values[n.value].needed&c.changes&^n.done, slot)
	c.findWanted(&n)
	for _, v := range c.wanted {
		if v == n.value && c.writes&^n.done&^n.unread == 0 {
			continue // writing it again would not even overwrite another write
		}
		c.applyEach(n, c.values[v].written&^n.done, slot)
		if class := c.pendingFor(&n, v); class >= 0 {
			m := n
			m.used = n.used.with(class)
			c.store(m, c.pending[class].op, slot)
		}
	}
}

// applyEach applies each of some open writes, or compare-and-sets from the current value: of those to the same value
// only the one that returns first.
func (c *configurations) applyEach(n configuration, ops uint64, slot int) {
	for left := ops; left != 0; left &= left - 1 {
		i, first := bits.TrailingZeros64(left), true
		for others := ops; others != 0 && first; others &= others - 1 {
			other := &c.ops[bits.TrailingZeros64(others)]
			first = other.Value != c.ops[i].Value || other.Return >= c.ops[i].Return
		}
		if first {
			c.apply(n, i, slot)
		}
	}
}

// apply adds the configuration in which one more open operation took effect.
func (c *configurations) apply(n configuration, op, slot int) {
	n.done |= 1 << op
	c.store(n, &c.ops[op], slot)
}

func (c *configurations) store(n configuration, op *Op, slot int) {
	n.value = op.Value
	if op.Kind == Write {
		n.unread = c.writes
	}
	c.observe(&n)
	c.add(n, slot)
}

// observe lets the observers take effect that fit the value.
func (c *configurations) observe(n *configuration) {
	v := &c.values[n.value]
	n.done |= v.needed&^c.changes | c.mismatches&^v.rejected
	n.unread = (n.unread | v.written) &^ n.done
}

// findWanted lists the values that open operations need, directly or for a pending compare-and-set to one of those.
func (c *configurations) findWanted(n *configuration) {
	c.round++
	c.wanted = c.wanted[:0]
	for left := c.open &^ n.done; left != 0; left &= left - 1 {
		if v, needs := c.ops[bits.TrailingZeros64(left)].needs(); needs {
			c.want(v)
		}
	}
	if c.mismatches&^n.done != 0 { // any other value will do
		for left := c.writes &^ n.done; left != 0; left &= left - 1 {
			c.want(c.ops[bits.TrailingZeros64(left)].Value)
		}
		for i := range c.pending {
			c.want(c.pending[i].op.Value)
		}
	}
	for i := 0; i < len(c.wanted); i++ {
		for _, class := range c.values[c.wanted[i]].pending {
			if p := &c.pending[class]; p.op.Kind == CAS && p.count > n.used.of(class) {
				c.want(p.op.From)
			}
		}
	}
}

func (c *configurations) want(value int32) {
	if v := &c.values[value]; v.round != c.round {
		v.round = c.round
		c.wanted = append(c.wanted, value)
	}
}

// pendingFor returns the class of the pending operation that stores a value at the least cost, -1 if there is none: a
// compare-and-set rather than a write, which fits everywhere, and no write if an open one is left, which has to take
// effect anyway.
func (c *configurations) pendingFor(n *configuration, value int32) int32 {
	write := int32(-1)
	for _, class := range c.values[value].pending {
		p := &c.pending[class]
		switch {
		case p.count <= n.used.of(class):
		case p.op.Kind == Write:
			write = class
		case p.op.From == n.value:
			return class
		}
	}
	if c.values[value].written&^n.done != 0 {
		return -1
	}
	return write
}

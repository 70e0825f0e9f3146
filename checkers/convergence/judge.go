package convergence

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

func (s *step) id() any { return history.Identity(s.Value) }

func (s *step) failed() bool { return s.op.Outcome == history.Fail }

// judge compares the last answers of an object with each other, and with what was done to it.
func (f *findings) judge(o *object) {
	f.object, f.element, f.open, f.differs = o, nil, false, false
	switch o.last[0].Act {
	case Read:
		f.judgeValue(o.changes, o.last)
	case Members, List:
		f.judgeElements(o)
	case Sum:
		f.judgeSum(o)
	default:
		f.compare(o.last, func(from, to *step) bool {
			return !to.since.Precedes(*from.op) && len(between(o.changes, from, to)) > 0
		})
	}
	switch {
	case f.differs:
		f.differing++
	case f.open:
		f.undecided = append(f.undecided, o.key)
	}
}

// between returns the changes that may have taken effect after a replica had begun to give one answer, and before
// another answer.
func between(changes []step, from, to *step) []step {
	return slices.DeleteFunc(slices.Clone(changes), func(c step) bool {
		return c.failed() || c.op.Precedes(*from.since) || to.op.Precedes(*c.op)
	})
}

// compare looks for two answers that differ although nothing can have changed the one into the other. A replica that
// still gives the first answer after another one has given the second shows that there was no change, unless it was
// undone.
func (f *findings) compare(last []step, changed func(from, to *step) bool) {
	for i := range last {
		for k := range i {
			a, b := &last[k], &last[i]
			if a.id() == b.id() {
				continue
			}
			there, back := changed(a, b), changed(b, a)
			if there && !b.since.Precedes(*a.op) || back && !a.since.Precedes(*b.op) || there && back {
				f.open = true
				continue
			}
			f.differ(a, b)
			return
		}
	}
}

// judgeValue judges what holds one value at a time, nil at first: a register, or the place of an element in a set.
func (f *findings) judgeValue(writes, last []step) {
	var behind []*step // the answers without a value
	var missed *step   // a write that they should have had
	for i := range last {
		a := &last[i]
		possible, failed, acknowledged := origin(writes, a)
		switch {
		case possible, a.Value == nil && acknowledged == nil:
		case a.Value == nil:
			behind, missed = append(behind, a), acknowledged
		default:
			f.unwritten(a, failed)
		}
	}
	if len(behind) > 0 {
		f.lacks(behind, missed, last)
		return
	}
	f.compare(last, func(from, to *step) bool {
		return slices.ContainsFunc(between(writes, from, to), func(w step) bool { return w.id() == to.id() })
	})
}

// origin looks for the write that an answer shows. It returns whether one is possible, one that failed, and the last
// write of another value that had been acknowledged before.
func origin(writes []step, answer *step) (possible bool, failed, acknowledged *step) {
	for i := range writes {
		w := &writes[i]
		switch same := w.id() == answer.id() && !answer.op.Precedes(*w.op); {
		case same && w.failed():
			failed = w
		case same:
			possible = true
		case !w.failed() && w.op.Precedes(*answer.op):
			acknowledged = w
		}
	}
	return possible, failed, acknowledged
}

// place is where an element of a set or a list is, or is not.
type place struct {
	element any
	writes  []step // with Present or nil as their value
	shown   []bool // by answer
}

// judgeElements judges every element alone, and then the order of a list.
func (f *findings) judgeElements(o *object) {
	byElement := map[any]*place{}
	var order []*place
	at := func(element any) *place {
		id := history.Identity(element)
		if byElement[id] == nil {
			byElement[id] = &place{element: element, shown: make([]bool, len(o.last))}
			order = append(order, byElement[id])
		}
		return byElement[id]
	}
	for _, c := range o.changes {
		p := at(c.Value)
		c.Value = presence(c.Act == Add)
		p.writes = append(p.writes, c)
	}
	for i := range o.last {
		shown, _ := history.Elements(o.last[i].Value)
		for _, e := range shown {
			at(e).shown[i] = true
		}
	}
	last := slices.Clone(o.last)
	for _, p := range order {
		for i := range last {
			last[i].Value = presence(p.shown[i])
		}
		f.element = p.element
		f.judgeValue(p.writes, last)
	}
	f.element = nil
	for i := 1; i < len(o.last) && o.last[i].Act == List; i++ {
		if first, second, swapped := inversion(o.last[0].Value, o.last[i].Value); swapped {
			f.wrongOrder(&o.last[0], &o.last[i], first, second)
			return
		}
	}
}

func presence(is bool) any {
	if is {
		return Present{}
	}
	return nil
}

// inversion returns two elements that are in this order in the first list, and in the other order in the second one. It
// looks at those that each list has once.
func inversion(one, other any) (first, second any, found bool) {
	a, _ := history.Elements(one)
	b, _ := history.Elements(other)
	once, at, last := places(a), places(b), 0
	for _, e := range a {
		id := history.Identity(e)
		i := at[id]
		switch {
		case i <= 0 || once[id] < 0:
		case i < last:
			return b[last-1], e, true
		default:
			last = i
		}
	}
	return nil, nil, false
}

// places returns the place of each element of a list, from 1, or -1 if it is there more than once.
func places(list []any) map[any]int {
	at := make(map[any]int, len(list))
	for i, e := range list {
		if id := history.Identity(e); at[id] == 0 {
			at[id] = i + 1
		} else {
			at[id] = -1
		}
	}
	return at
}

// judgeSum compares each sum with what was added.
func (f *findings) judgeSum(o *object) {
	var wrong *step
	added := int64(0)
	for i := range o.last {
		a, sure, perhaps := &o.last[i], int64(0), []int64(nil)
		for _, c := range o.changes {
			switch {
			case c.failed() || a.op.Precedes(*c.op):
			case c.op.Precedes(*a.op):
				sure += number(c)
			default:
				perhaps = append(perhaps, number(c))
			}
		}
		if !adds(number(*a)-sure, perhaps) {
			wrong, added = a, sure
		}
	}
	if wrong != nil {
		f.wrongSum(wrong, added)
		return
	}
	f.compare(o.last, func(from, to *step) bool {
		var amounts []int64
		for _, c := range between(o.changes, from, to) {
			amounts = append(amounts, number(c))
		}
		return adds(number(*to)-number(*from), amounts)
	})
}

func number(s step) int64 {
	n, _ := s.Value.(int64) // a counter without a value is 0
	return n
}

// adds reports whether a sum is that of some of the amounts. Of very many sums it takes any for possible.
func adds(sum int64, amounts []int64) bool {
	const many = 1 << 16
	var least, most int64 // of the sum of the remaining amounts
	for _, amount := range amounts {
		least += min(amount, 0)
		most += max(amount, 0)
	}

	sums := map[int64]bool{0: true}
	for _, amount := range amounts {
		for _, s := range slices.Collect(maps.Keys(sums)) {
			sums[s+amount] = true
		}

		// Usually nearly all of the amounts were added, or nearly none. Few partial sums can then still reach the sum.
		least -= min(amount, 0)
		most -= max(amount, 0)
		maps.DeleteFunc(sums, func(s int64, _ bool) bool { return s+least > sum || s+most < sum })
		if len(sums) > many {
			return true
		}
	}
	return sums[sum]
}

package isolation

import "github.com/capsize-dev/capsize/checkers/internal/words"

func (l *listInference) addDuplicate(t, key int32, element valueID) {
	l.found.add(duplicate, l.formatKey(key), 1, func() proof {
		p := l.proveBy(t, nil, "read %s twice in key %s, but it was appended once at the most.",
			l.formatValue(element), l.formatKey(key))
		return l.about(p, element)
	})
}

func (l *listInference) addIncompatibleOrders(read int32) {
	op := &l.ops[read]
	l.found.add(incompatibleOrders, l.formatKey(op.key), 2, func() proof {
		other := l.ops[l.longest[op.key]].txn
		elements, list := l.elements(op.key), l.listRead(op)
		n := 0
		for n < len(list) && list[n] == elements[n] {
			n++
		}
		p := l.proveBy(op.txn, []int32{other}, "and that of %s read key %s in two orders: "+
			"at place %d the one saw %s, the other %s.", words.Who(l.pairs[other]), l.formatKey(op.key), n+1,
			l.formatValue(list[n]), l.formatValue(elements[n]))
		return l.about(p, list[n], elements[n])
	})
}

// addReordered reports a read that shows two appends of one transaction in the wrong order, or only the second.
func (l *listInference) addReordered(read, first, second int32) {
	a, b := &l.ops[first], &l.ops[second]
	l.found.add(incompatibleOrders, l.formatKey(b.key), 2, func() proof {
		return l.proveBy(l.ops[read].txn, []int32{b.txn}, "read key %s with %s and not with %s before it, "+
			"although %s's transaction appended %s first.", l.formatKey(b.key), l.formatValue(b.value),
			l.formatValue(a.value), words.Who(l.pairs[b.txn]), l.formatValue(a.value))
	})
}

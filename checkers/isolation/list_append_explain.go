package isolation

func (l *listInference) addDuplicate(t, key int32, element valueID) {
	l.found.add(duplicate, l.formatKey(key), 1, func() proof {
		p := l.proveBy(t, nil, "read %s twice in key %s, but that element was appended at most once.",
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
		p := l.proveBy(op.txn, []int32{other}, "and %s read key %s in incompatible orders. "+
			"At position %d of the list, the first transaction read %s and the second read %s.", l.title(other), l.formatKey(op.key), n+1,
			l.formatValue(list[n]), l.formatValue(elements[n]))
		return l.about(p, list[n], elements[n])
	})
}

// addReordered reports a read that shows two appends of one transaction in the wrong order, or only the second.
func (l *listInference) addReordered(read, first, second int32) {
	a, b := &l.ops[first], &l.ops[second]
	l.found.add(incompatibleOrders, l.formatKey(b.key), 2, func() proof {
		return l.proveBy(l.ops[read].txn, []int32{b.txn}, "read a list from key %s in which %s is not preceded by %s, "+
			"although %s appended %s first.", l.formatKey(b.key), l.formatValue(b.value),
			l.formatValue(a.value), l.title(b.txn), l.formatValue(a.value))
	})
}

package isolation

// problem is a part of a history that an order of its transactions has to explain. The transactions are numbered in the
// order of their invocations.
type problem struct {
	*txnHistory
	members    []int32 // the transactions, by their numbers in the history
	writes     []finalWrite
	firstWrite []int32 // by transaction and one more: where its writes begin
	reads      []externalRead
	firstRead  []int32      // in the same way
	known      []dependency // which transactions read from which, and the order in which lists show appends
}

// finalWrite is the last write of a transaction to a key.
type finalWrite struct{ txn, key int32 }

// externalRead is what a transaction read of a key before it wrote there itself.
type externalRead struct {
	txn, key int32
	write    int32 // or none, for the version before all writes
}

// dependency says that one transaction comes before another.
type dependency struct {
	from, to int32
	kinds    edgeKinds
}

// problemOf returns what some transactions say by themselves; what others wrote is left out of their reads. An order
// that explains the whole history explains every part of it. The transactions have to be sorted.
func (h *txnHistory) problemOf(part []int32) *problem {
	p := &problem{txnHistory: h, firstWrite: make([]int32, 1, len(part)+1), firstRead: make([]int32, 1, len(part)+1)}
	p.addMembers(part)
	for v, t := range p.members {
		for i := h.txns[t].from; i < h.txns[t].to; i++ {
			if op := &h.ops[i]; !op.read && h.lastWrite(t, op.key) == i {
				p.writes = append(p.writes, finalWrite{int32(v), op.key})
			}
		}
		p.firstWrite = append(p.firstWrite, int32(len(p.writes)))
	}
	for v, t := range p.members {
		for i := h.txns[t].from; i < h.txns[t].to; i++ {
			if h.observed[i] != none {
				p.addRead(int32(v), i)
			}
		}
		p.firstRead = append(p.firstRead, int32(len(p.reads)))
	}
	if h.lists {
		p.addListOrders()
	}
	p.addInitialOrder()
	for _, t := range part {
		h.vertexOf[t] = none
	}
	return p
}

// addMembers leaves out transactions that never returned and of which no member read anything: they may have had no
// effect.
func (p *problem) addMembers(part []int32) {
	const inPart, observed = 0, 1
	for _, t := range part {
		p.vertexOf[t] = inPart
	}
	for _, t := range part {
		if p.txns[t].committed {
			p.vertexOf[t] = observed
		}
		for i := p.txns[t].from; i < p.txns[t].to; i++ {
			for by := p.observed[i]; by >= 0; by = p.appendBefore(by) {
				if writer := p.ops[by].txn; p.vertexOf[writer] == inPart {
					p.vertexOf[writer] = observed
				}
			}
		}
	}
	for _, t := range part {
		if p.vertexOf[t] == observed && !p.txns[t].aborted {
			p.vertexOf[t] = int32(len(p.members))
			p.members = append(p.members, t)
		} else {
			p.vertexOf[t] = none
		}
	}
}

func (p *problem) addRead(v, read int32) {
	key, from := p.ops[read].key, int32(none)
	by := p.observed[read]
	for ; by >= 0; by = p.appendBefore(by) {
		if writer := p.vertexOf[p.ops[by].txn]; writer != none && writer != v {
			if from == none {
				from = writer
			}
			p.known = append(p.known, dependency{writer, v, wr})
		}
	}
	switch {
	case !p.ops[read].external:
	case from != none:
		p.reads = append(p.reads, externalRead{v, key, p.writeOf(from, key)})
	case by == initialVersion:
		p.reads = append(p.reads, externalRead{v, key, none})
	}
}

// addInitialOrder puts the transactions that set the initial state before all others, at every level.
func (p *problem) addInitialOrder() {
	for first := 0; first < len(p.members) && int(p.members[first]) < p.initial; first++ {
		for later := first + 1; later < len(p.members); later++ {
			p.known = append(p.known, dependency{int32(first), int32(later), realTime})
		}
	}
}

// writeOf returns the write of a transaction to a key, or none.
func (p *problem) writeOf(v, key int32) int32 {
	for w := p.firstWrite[v]; w < p.firstWrite[v+1]; w++ {
		if p.writes[w].key == key {
			return w
		}
	}
	return none
}

// readsOf returns the external reads of a transaction.
func (p *problem) readsOf(v int32) []externalRead { return p.reads[p.firstRead[v]:p.firstRead[v+1]] }

// writesOf returns the writes of a transaction.
func (p *problem) writesOf(v int32) []finalWrite { return p.writes[p.firstWrite[v]:p.firstWrite[v+1]] }

// addListOrders adds the order of the appends that the members read. Other appends to the key come after them.
func (p *problem) addListOrders() {
	latest := map[int32]int32{} // by key: the last append that a member read
	for _, t := range p.members {
		for i := p.txns[t].from; i < p.txns[t].to; i++ {
			if by := p.observed[i]; by >= 0 {
				if last, known := latest[p.ops[i].key]; !known || p.version[by] > p.version[last] {
					latest[p.ops[i].key] = by
				}
			}
		}
	}
	final := map[int32]int32{} // by key: the last member whose append was read
	for _, w := range p.writes {
		if _, ordered := final[w.key]; ordered {
			continue
		}
		final[w.key] = none
		last, known := latest[w.key]
		if !known {
			continue
		}
		next := int32(none)
		for by := last; by >= 0; by = p.appendBefore(by) {
			v := p.vertexOf[p.ops[by].txn]
			switch {
			case v == none || v == next:
				continue
			case next == none:
				final[w.key] = v
			default:
				p.known = append(p.known, dependency{v, next, ww})
			}
			next = v
		}
	}
	for _, w := range p.writes {
		last, known := latest[w.key]
		if from := final[w.key]; from != none && known && !p.wasRead(p.members[w.txn], w.key, last) {
			p.known = append(p.known, dependency{from, w.txn, ww})
		}
	}
}

// wasRead reports whether a list that ends with some append shows one of a transaction.
func (p *problem) wasRead(t, key, last int32) bool {
	for i := p.txns[t].from; i < p.txns[t].to; i++ {
		if op := &p.ops[i]; !op.read && op.key == key && p.version[i] != none && p.version[i] <= p.version[last] {
			return true
		}
	}
	return false
}

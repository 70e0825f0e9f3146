package isolation

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// planter plants violations into what transactions did with one key.
type planter struct {
	*txnHistory
	infer func(*txnHistory, findings) []int32
	on    [][]int32 // by key: the transactions on it that did not fail
}

// plant returns [harness.Verdict.Plant]. It does nothing before it is needed.
func (c txnChecker) plant(h *txnHistory) func(op int) []consistency.Violation {
	p := &planter{txnHistory: h, infer: c.infer}
	return func(op int) []consistency.Violation {
		if p.on == nil {
			p.on = make([][]int32, len(h.keys))
			for i := range h.ops {
				on, t := &p.on[h.ops[i].key], h.ops[i].txn
				if !h.txns[t].aborted && (len(*on) == 0 || (*on)[len(*on)-1] != t) {
					*on = append(*on, t)
				}
			}
		}
		return p.violations(op)
	}
}

// violations names the ways in which a transaction can go wrong, for each of its keys.
func (p *planter) violations(at int) (all []consistency.Violation) {
	t := int32(at)
	for i, op := range p.opsOf(t) {
		if !p.txns[t].committed || slices.ContainsFunc(p.opsOf(t)[:i], func(o microOp) bool { return o.key == op.key }) {
			continue
		}
		k := keyPlanter{p, op.key, p.on[op.key]}
		if k.reads(t) {
			all = append(all, consistency.Violation{Kind: consistency.MissedWrite, Try: func() consistency.Planted { return k.missNewest(t) }})
		}
		if k.writes(t) {
			all = append(all, consistency.Violation{Kind: consistency.LostWrite, Try: func() consistency.Planted { return k.lose(t) }})
		}
	}
	return all
}

// keyPlanter is for one key.
type keyPlanter struct {
	*planter
	key int32
	on  []int32
}

// first returns the first thing that a transaction did with the key.
func (k *keyPlanter) first(t int32) *microOp {
	ops := k.opsOf(t)
	return &ops[slices.IndexFunc(ops, func(op microOp) bool { return op.key == k.key })]
}

// reads reports whether a transaction read what others had written.
func (k *keyPlanter) reads(t int32) bool { return k.txns[t].committed && k.first(t).read }

func (k *keyPlanter) writes(t int32) bool {
	return k.txns[t].committed && k.lastWrite(t, k.key) != none
}

// nearby bounds how many transactions before one are looked at.
const nearby = 50

// before returns those before a transaction.
func (k *keyPlanter) before(t int32) []int32 {
	n, _ := slices.BinarySearch(k.on, t)
	return k.on[max(0, n-nearby):n]
}

// latest returns the transaction that was the last to return before another was called, of some; or none.
func (k *keyPlanter) latest(before int32, such func(int32) bool) int32 {
	latest := int32(none)
	for _, t := range k.before(before) {
		if k.precedes(t, before) && such(t) && (latest == none || k.txns[t].completed > k.txns[latest].completed) {
			latest = t
		}
	}
	return latest
}

// missNewest makes a transaction miss the newest write that it had to see.
func (k *keyPlanter) missNewest(reader int32) consistency.Planted {
	if write := k.latest(reader, k.writes); write != none {
		return k.miss(reader, write)
	}
	return consistency.Impossible
}

// lose makes the next transaction that reads the key miss a write, and the later ones.
func (k *keyPlanter) lose(write int32) consistency.Planted {
	n, _ := slices.BinarySearch(k.on, write)
	for _, reader := range k.on[n:] {
		if k.precedes(write, reader) && k.reads(reader) {
			return k.miss(reader, write)
		}
	}
	return consistency.Unseen
}

// miss makes a transaction read what the last one had read that returned before a write was called. It judges only the
// transactions from some time before the write until the reader had returned.
func (k *keyPlanter) miss(reader, write int32) consistency.Planted {
	from, _ := slices.BinarySearch(k.on, write)
	to, _ := slices.BinarySearch(k.on, reader)
	for to < len(k.on) && k.txns[k.on[to]].invoked < k.txns[reader].completed {
		to++
	}
	txns, old := k.on[max(0, from-nearby):to], microOp{value: nilValue}
	if k.lists {
		old.value = 0 // the first list is empty
	}
	if before := k.latest(write, k.reads); before != none {
		old = *k.first(before)
	}
	if k.judge(k.part(txns, none, old)) != consistency.Missed { // something had gone wrong already
		return consistency.NotPlanted
	}
	return k.judge(k.part(txns, reader, old))
}

// part returns what some transactions did with the key, as if nothing had been written before them. One of them reads
// something else than it did, unless it is none.
func (k *keyPlanter) part(txns []int32, reader int32, instead microOp) *txnHistory {
	p := &txnHistory{
		lists: k.lists, listsRead: make([][]int64, 1), keys: k.keys[k.key:][:1], writesPerKey: make([]int32, 1),
		others: k.others, otherIDs: k.otherIDs, pairs: make([]history.Pair, 0, len(txns)),
	}
	earlier := func(value valueID) bool {
		by := k.index.find(k.key, value)
		return by != none && k.ops[by].txn < txns[0]
	}
	for _, t := range txns {
		txn, own := k.txns[t], []valueID(nil)
		txn.from = int32(len(p.ops))
		for _, op := range k.opsOf(t) {
			if op.key != k.key {
				continue
			}
			switch op.key, op.txn, op.external = 0, int32(len(p.txns)), false; {
			case !op.read:
				p.writesPerKey[0]++
				own = append(own, op.value)
			case !txn.committed: // what it read is not known
			case k.lists:
				list := k.listRead(&op)
				if t == reader {
					list = slices.Concat(k.listRead(&instead), own)
				}
				op.value = valueID(len(p.listsRead))
				p.listsRead = append(p.listsRead, slices.DeleteFunc(slices.Clone(list), earlier))
			default:
				if t == reader && own == nil {
					op.value = instead.value
				}
				if earlier(op.value) {
					op.value = nilValue
				}
			}
			p.ops = append(p.ops, op)
		}
		txn.to = int32(len(p.ops))
		p.txns, p.pairs = append(p.txns, txn), append(p.pairs, k.pairs[t])
	}
	return p
}

// judge reports whether it is noticed that some transactions fit no strict serial order.
func (k *keyPlanter) judge(p *txnHistory) consistency.Planted {
	if p.prepare() != nil {
		return consistency.NotPlanted
	}
	found := findings{}
	part := k.infer(p, found)
	answer, _ := p.decide(context.Background(), consistency.StrictSerializable, part)
	switch {
	case len(found) > 0 || answer == consistency.Invalid:
		return consistency.Found
	case answer == consistency.Valid:
		return consistency.Missed
	}
	return consistency.NotPlanted
}

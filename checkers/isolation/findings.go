package isolation

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// findings has, by name, the anomalies found: how many, and the proof with the fewest transactions.
type findings map[string]*finding

type finding struct {
	count   int
	atLeast bool
	breaks  []consistency.Guarantee // the weakest guarantees that it breaks; nil if they follow from its name
	proof
	all []proof // that were made
}

// proof explains an anomaly. Transactions are indices of the pairs of the history.
type proof struct {
	key         string
	explanation string
	witness     []int32
	impossible  int32 // the one transaction that shows the anomaly, or none
	elements    []any // of the list in key, that the explanation names
}

// add counts an anomaly. size is the number of transactions in its proof, which is made only if it may be shown.
func (f findings) add(name, key string, size int, prove func() proof) {
	found := f[name]
	if found == nil {
		found = &finding{}
		f[name] = found
	}
	found.count++
	smallest := found.count == 1 || size < len(found.witness)
	if !smallest && !consistency.WorthProving(found.count) {
		return
	}
	p := prove()
	p.key, p.witness = key, sortedSet(p.witness)
	if found.all = append(found.all, p); smallest {
		found.proof = p
	}
}

// in names the transactions as a history does. Of a cycle, the last one counts as wrong: it should have been aborted.
func (p proof) in(pairs []history.Pair) consistency.Proof {
	named := consistency.Proof{Key: p.key, Explanation: p.explanation, Focus: consistency.Focus{Elements: p.elements}}
	for _, i := range p.witness {
		named.Wrong, named.Ops = pairs[i].Index, append(named.Ops, pairs[i].Index)
	}
	if p.impossible != none {
		named.Wrong = pairs[p.impossible].Index
	}
	return named
}

func sortedSet(all []int32) []int32 {
	all = slices.Clone(all)
	slices.Sort(all)
	return slices.Compact(all)
}

// anomalies returns the findings in the order of the vocabulary.
func (f findings) anomalies(pairs []history.Pair) []consistency.Anomaly {
	var all []consistency.Anomaly
	for _, term := range Vocabulary() {
		found := f[term.Name]
		if found == nil {
			continue
		}
		a := consistency.Anomaly{
			Name: term.Name, Key: found.key, Explanation: found.explanation, Count: found.count, AtLeast: found.atLeast,
			Impossible: -1, Focus: consistency.Focus{Elements: found.elements},
		}
		if found.breaks == nil {
			found.breaks = brokenBy(term.Name)
		}
		a.Guarantee, a.Also = found.breaks[0], found.breaks[1:]
		for _, i := range found.witness {
			a.Witness = append(a.Witness, pairs[i])
		}
		if found.impossible != none {
			a.Impossible = pairs[found.impossible].Index
		}
		for _, p := range found.all {
			a.Proofs = append(a.Proofs, p.in(pairs))
		}
		all = append(all, a)
	}
	return all
}

func (f findings) addInternal(h *txnHistory, read int32) {
	t, key := h.ops[read].txn, h.ops[read].key
	f.add(internal, h.formatKey(key), 1, func() proof {
		did, elements := h.describeOps(t, key)
		return h.about(h.proveBy(t, nil, "is internally inconsistent on key %s: it %s.", h.formatKey(key), did), elements...)
	})
}

func (f findings) addGarbageRead(h *txnHistory, t, key int32, value valueID) {
	f.add(garbageRead, h.formatKey(key), 1, func() proof {
		p := h.proveBy(t, nil, "read %s from key %s, but no transaction wrote that value to the key.", h.formatValue(value), h.formatKey(key))
		return h.about(p, value)
	})
}

func (f findings) addAbortedRead(h *txnHistory, t, write int32) {
	w := &h.ops[write]
	f.add(abortedRead, h.formatKey(w.key), 2, func() proof {
		writer := h.pairs[w.txn]
		reason := ""
		if writer.Error != "" {
			reason = fmt.Sprintf(" The aborted transaction returned the error %q.", writer.Error)
		}
		return h.proveBy(t, []int32{w.txn}, "read %s from key %s, but the only writer of that value, %s, had aborted. "+
			"This is an aborted read (G1a).%s", h.formatValue(w.value), h.formatKey(w.key), h.title(w.txn), reason)
	})
}

// addIntermediateRead reports that a transaction observed a write without a later one of the same transaction.
func (f findings) addIntermediateRead(h *txnHistory, t, write, later int32) {
	w, missing := &h.ops[write], &h.ops[later]
	f.add(intermediateRead, h.formatKey(w.key), 2, func() proof {
		return h.proveBy(t, []int32{w.txn}, "observed the %s by %s, but not that transaction's later %s of %s. "+
			"This is an intermediate read (G1b).", h.formatWrite(w), h.title(w.txn), h.writeNoun(), h.formatValue(missing.value))
	})
}

// addFutureRead reports a read of what the same transaction wrote only later.
func (f findings) addFutureRead(h *txnHistory, read, write int32) {
	op := &h.ops[read]
	f.add(futureRead, h.formatKey(op.key), 1, func() proof {
		p := h.proveBy(op.txn, nil, "read %s from key %s before it %s that value itself.", h.formatValue(h.ops[write].value),
			h.formatKey(op.key), h.stored())
		return h.about(p, h.ops[write].value)
	})
	f[futureRead].breaks = brokenBy(futureRead) // one of what another transaction wrote may break less
}

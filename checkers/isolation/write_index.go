package isolation

import "fmt"

// writeIndex finds the write of a value to a key. It has an open hash table for each key: a history uses few keys at a
// time, so their tables stay in the processor's cache.
type writeIndex struct {
	ops   []microOp
	from  []int32  // by key: where its table begins
	mask  []uint32 // by key: the size of its table, a power of 2, less 1
	slots []int32  // the write plus 1, or 0
}

// indexWrites returns an error if a value was written to a key twice.
func (h *txnHistory) indexWrites() error {
	index := &writeIndex{ops: h.ops, from: make([]int32, len(h.keys)), mask: make([]uint32, len(h.keys))}
	total := int32(0)
	for key, n := range h.writesPerKey {
		size := int32(4)
		for size < 2*n { // half of it stays empty
			size *= 2
		}
		index.from[key], index.mask[key] = total, uint32(size-1)
		total += size
	}
	index.slots = make([]int32, total)
	for i := range h.ops {
		op := &h.ops[i]
		if op.read {
			continue
		}
		slot := index.slot(op.key, op.value)
		if *slot != 0 {
			before := h.ops[*slot-1].txn
			return fmt.Errorf("operations %d and %d both write %s to key %s: "+
				"each value may be written to a key only once", h.txns[before].invoked,
				h.txns[op.txn].invoked, h.formatValue(op.value), h.formatKey(op.key))
		}
		*slot = int32(i) + 1
	}
	h.index = index
	return nil
}

// find returns the write of a value to a key, or none.
func (x *writeIndex) find(key int32, value valueID) int32 { return *x.slot(key, value) - 1 }

func (x *writeIndex) slot(key int32, value valueID) *int32 {
	from, mask := x.from[key], x.mask[key]
	slots := x.slots[from:][:mask+1]
	for at := hash(value) & mask; ; at = (at + 1) & mask {
		if s := &slots[at]; *s == 0 || x.ops[*s-1].value == value {
			return s
		}
	}
}

// hash is Knuth's multiplicative hash.
func hash(v int64) uint32 { return uint32(uint64(v) * 0x9e3779b97f4a7c15 >> 40) }

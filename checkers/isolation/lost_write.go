package isolation

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// findLostWrites reports committed writes that no final read can have seen, and decides durability. If a key has no
// final read and its last read misses a write, durability is unknown. It returns the writers, sorted.
func (h *txnHistory) findLostWrites(found findings, decided answers) []int32 {
	finals, last := h.readsAtEnd()
	durable := consistency.Valid
	var lost []int32
	for i := range int32(len(h.ops)) {
		op := &h.ops[i]
		if op.read || !h.txns[op.txn].committed || !h.lists && h.lastWrite(op.txn, op.key) != i {
			continue
		}
		if len(finals[op.key]) == 0 {
			if h.missedByAll(last[op.key], i) != none {
				durable = consistency.Unknown
			}
			continue
		}

		missedBy := h.missedByAll(finals[op.key], i)
		if missedBy == none {
			continue
		}
		lost = append(lost, op.txn)
		found.add(lostWrite, h.formatKey(op.key), 2, func() proof {
			read := &h.ops[missedBy]
			witness := []int32{read.txn}
			if by := h.observed[missedBy]; by >= 0 && !h.lists {
				witness = append(witness, h.ops[by].txn)
			}
			p := h.proveBy(op.txn, witness, "%s %s to key %s and committed, but the write was lost. %s (%s) returned %s.",
				h.stored(), h.formatValue(op.value), h.formatKey(op.key), words.Upper(words.Whose(h.pairs[read.txn], "final read")),
				words.Lasted(h.pairs[read.txn]), h.formatResult(read))
			return p
		})
	}

	if len(lost) > 0 {
		durable = consistency.Invalid
	}
	decided[consistency.Durable] = durable
	return lost
}

// readsAtEnd returns, by key, the final reads, and the last read. It takes only reads that show what other transactions
// wrote. A list does so even if it contradicts other reads, as it does after a loss.
func (h *txnHistory) readsAtEnd() (finals, last [][]int32) {
	finals = make([][]int32, len(h.keys))
	last = make([][]int32, len(h.keys))
	for i := range int32(len(h.ops)) {
		op := &h.ops[i]
		if !op.external && !(h.lists && op.read && h.txns[op.txn].committed) {
			continue
		}
		last[op.key] = append(last[op.key][:0], i)
		if h.pairs[op.txn].Final {
			finals[op.key] = append(finals[op.key], i)
		}
	}
	return finals, last
}

// missedByAll returns the last of the reads that began after a write had committed, if all of those missed it.
// Otherwise it returns none.
func (h *txnHistory) missedByAll(reads []int32, write int32) int32 {
	missedBy := int32(none)
	for _, read := range reads {
		if !h.precedes(h.ops[write].txn, h.ops[read].txn) {
			continue
		}
		if !h.misses(read, write) {
			return none
		}
		missedBy = read
	}
	return missedBy
}

// misses reports whether a read cannot have seen a write: its list lacks the element, or it returned an older value.
func (h *txnHistory) misses(read, write int32) bool {
	by := h.observed[read]
	switch {
	case h.lists && by == none: // it is no prefix of the longest read
		return !slices.Contains(h.listRead(&h.ops[read]), h.ops[write].value)
	case by == write:
		return false
	case by < 0:
		return true
	case h.lists:
		return h.version[write] == none || h.version[write] > h.version[by]
	}
	return h.precedes(h.ops[by].txn, h.ops[write].txn)
}

package isolation

import (
	"fmt"
	"math"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/history"
)

// txnHistory is a history of transactions, each split into its micro-operations. Keys, processes, transactions and
// micro-operations are numbered from 0, so that everything known about them fits into slices.
type txnHistory struct {
	pairs []history.Pair
	txns  []transaction // one for each pair
	ops   []microOp     // those of the first transaction, then those of the second, and so on

	initial int // how many of the first transactions set the initial state

	lists     bool      // keys hold lists, not registers
	listsRead [][]int64 // the results of reads of lists, as value IDs; the first is nil, for reads without a result

	keys         []any         // as they stand in the history
	keyIDs       map[any]int32 // by identity
	writesPerKey []int32
	others       []any // values that are no integers
	otherIDs     map[any]valueID

	reads  int // reads of committed transactions
	writes int

	index *writeIndex
	// observed is, by micro-operation, the latest write that a read shows, or initialVersion. It is none for writes,
	// and for reads that show what cannot be.
	observed []int32
	vertexOf []int32 // by transaction: its number in a graph that is being made, or none

	// The versions of all lists are numbered one behind the other. The longest read of a key shows their order: version
	// n of a key has the first n elements.
	version  []int32 // by append: the version that it made, or none if no read shows it
	appendOf []int32 // by version: the append that made it; initialVersion for an empty list; or none
}

// microOp is one read or write of a transaction. An append is a write, too.
type microOp struct {
	// value is what was written to the key, or read from a register; for a read of a list it is an index of listsRead.
	value valueID
	key   int32
	txn   int32
	read  bool
	// external marks a read that says which writes of others came before its transaction, and which did not: the first
	// one of its key, before writes of the transaction itself. For a list these writes may come first.
	external bool
}

// transaction is the part of a transaction that does not depend on keys.
type transaction struct {
	invoked, completed int   // indices in the history; completed is never for one that did not return
	from, to           int32 // its micro-operations
	committed          bool
	aborted            bool
}

const (
	none  = -1 // in place of the number of a transaction, micro-operation, vertex or version
	never = math.MaxInt

	// initialVersion is in place of a write: the version before all writes, which reads as nil or as an empty list.
	initialVersion = -2
)

// valueID stands for a value: equal values have equal IDs. An integer is its own ID.
type valueID = int64

// IDs from nilValue up to minInteger stand for values that are no integers.
const (
	nilValue   valueID = math.MinInt64
	minInteger         = nilValue + 1<<40
)

// parseHistory returns an error if an operation is no transaction over lists, or else over registers.
func parseHistory(recorded history.History, lists bool) (*txnHistory, error) {
	n := len(recorded.Pairs)
	h := &txnHistory{
		pairs: recorded.Pairs, initial: recorded.Initial, txns: make([]transaction, 0, n), ops: make([]microOp, 0, 3*n),
		lists: lists, listsRead: make([][]int64, 1), keyIDs: map[any]int32{}, otherIDs: map[any]valueID{},
	}
	if lists {
		h.listsRead = make([][]int64, 1, 1+2*n)
	}
	for i := range recorded.Pairs {
		p := &recorded.Pairs[i]
		if p.F != "txn" {
			return nil, fmt.Errorf("operation %d: a transactional model does not support %q (supported: txn)", p.Index, p.F)
		}
		if err := h.addTransaction(p); err != nil {
			return nil, fmt.Errorf("operation %d: %w", p.Index, err)
		}
	}
	return h, h.prepare()
}

// prepare makes room for what is inferred.
func (h *txnHistory) prepare() error {
	h.observed, h.vertexOf = slices.Repeat([]int32{none}, len(h.ops)), slices.Repeat([]int32{none}, len(h.txns))
	return h.indexWrites()
}

func (h *txnHistory) addTransaction(p *history.Pair) error {
	t := transaction{
		invoked: p.Index, completed: never, from: int32(len(h.ops)),
		committed: p.Outcome == history.OK, aborted: p.Outcome == history.Fail,
	}
	if p.Returned() {
		t.completed = p.End
	}
	ops, isList := p.MicroOps()
	if !isList {
		value := p.Input
		if t.committed {
			value = p.Output
		}
		return fmt.Errorf("invalid transaction %s: expected a list of micro-operations such as [[append 3 1] [r 3 nil]]",
			words.Spell(value))
	}
	for _, op := range ops {
		if err := h.addOp(op, t.committed); err != nil {
			return err
		}
	}
	t.to = int32(len(h.ops))
	h.txns = append(h.txns, t)
	return nil
}

// addOp adds a micro-operation of the next transaction.
func (h *txnHistory) addOp(recorded any, committed bool) error {
	key, value, read, err := parseOp(recorded, h.lists)
	if err != nil {
		return err
	}
	op := microOp{key: h.keyID(key), txn: int32(len(h.txns)), read: read}
	switch {
	case !read:
		h.writes++
		h.writesPerKey[op.key]++
		op.value = h.idOf(value)
	case !committed: // the result is not known
	case !h.lists:
		h.reads++
		op.value = h.idOf(value)
	default:
		h.reads++
		list, err := h.idsOf(value)
		if err != nil {
			return err
		}
		op.value = valueID(len(h.listsRead))
		h.listsRead = append(h.listsRead, list)
	}
	h.ops = append(h.ops, op)
	return nil
}

func parseOp(op any, lists bool) (key, value any, read bool, err error) {
	m, ok := history.MicroOpOf(op)
	if !ok {
		return nil, nil, false, fmt.Errorf("invalid micro-operation %s: expected [function key value]",
			words.Spell(op))
	}
	switch {
	case m.Reads():
		return m.Key, m.Value, true, nil
	case lists && m.F == "append", !lists && m.F == "w":
		if n, isInteger := m.Value.(int64); m.Value == nil || isInteger && n < minInteger {
			err = fmt.Errorf("micro-operation %s writes a value that capsize reserves for internal use: use a different value", words.Spell(op))
		}
		return m.Key, m.Value, false, err
	}
	want := "r and w"
	if lists {
		want = "r and append"
	}
	return nil, nil, false, fmt.Errorf("invalid micro-operation %s: this model supports only %s",
		words.Spell(op), want)
}

func (h *txnHistory) keyID(key any) int32 {
	identity := history.Identity(key)
	id, known := h.keyIDs[identity]
	if !known {
		id = int32(len(h.keys))
		h.keyIDs[identity] = id
		h.keys, h.writesPerKey = append(h.keys, key), append(h.writesPerKey, 0)
	}
	return id
}

func (h *txnHistory) idOf(value any) valueID {
	if n, isInteger := value.(int64); isInteger {
		return n
	}
	if value == nil {
		return nilValue
	}
	identity := history.Identity(value)
	id, known := h.otherIDs[identity]
	if !known {
		h.others = append(h.others, value)
		id = nilValue + valueID(len(h.others))
		h.otherIDs[identity] = id
	}
	return id
}

// idsOf returns the IDs of the elements of a list. A list of integers is not copied.
func (h *txnHistory) idsOf(list any) ([]int64, error) {
	switch list := list.(type) {
	case nil:
		return nil, nil
	case []int64:
		return list, nil
	case []any:
		ids := make([]int64, len(list))
		for i, e := range list {
			ids[i] = h.idOf(e)
		}
		return ids, nil
	}
	return nil, fmt.Errorf("a read returned %s, which is not a list; if the keys are registers, use --model rw-register", words.Spell(list))
}

func (h *txnHistory) valueOf(id valueID) any {
	switch {
	case id == nilValue:
		return nil
	case id < minInteger && id-nilValue <= valueID(len(h.others)):
		return h.others[id-nilValue-1]
	}
	return id
}

// listRead is the result of a read of a list.
func (h *txnHistory) listRead(op *microOp) []int64 { return h.listsRead[op.value] }

func (h *txnHistory) opsOf(txn int32) []microOp { return h.ops[h.txns[txn].from:h.txns[txn].to] }

// lastWrite returns the last write of a transaction to a key, or none.
func (h *txnHistory) lastWrite(t, key int32) int32 {
	for i := h.txns[t].to - 1; i >= h.txns[t].from; i-- {
		if op := &h.ops[i]; !op.read && op.key == key {
			return i
		}
	}
	return none
}

// appendBefore returns the append whose element a list shows before that of another, or initialVersion. It returns none
// for a write to a register.
func (h *txnHistory) appendBefore(by int32) int32 {
	if !h.lists {
		return none
	}
	return h.appendUpTo(h.version[by] - 1)
}

// appendUpTo returns the append that made a version, or if that is not known the latest one before.
func (h *txnHistory) appendUpTo(version int32) int32 {
	for h.appendOf[version] == none {
		version--
	}
	return h.appendOf[version]
}

// participants returns the transactions that took effect for certain: they committed, or a read shows what they wrote.
func (h *txnHistory) participants() []int32 {
	observed := make([]bool, len(h.txns))
	for _, writes := range [][]int32{h.observed, h.appendOf} {
		for _, by := range writes {
			if by >= 0 {
				observed[h.ops[by].txn] = true
			}
		}
	}
	all := make([]int32, 0, len(h.txns))
	for t := range h.txns {
		if h.txns[t].committed || observed[t] && !h.txns[t].aborted {
			all = append(all, int32(t))
		}
	}
	return all
}

package checkers

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/history"
)

// access is a read or a write of a single value.
type access struct {
	key   register
	value any
	write bool
}

// register names a register by the key of its operations, or by its key within transactions.
type register struct {
	name string
	part any
}

// accesses appends the reads that returned a value and the writes of an operation on registers, also within a
// transaction.
func accesses(all []access, p *history.Pair) []access {
	known := p.Outcome == history.OK
	switch history.Function(p.F) {
	case "read":
		if known {
			return append(all, access{register{name: p.Key}, p.Output, false})
		}
	case "write":
		return append(all, access{register{name: p.Key}, p.Input, true})
	case "cas":
		if both, _ := history.Elements(p.Input); len(both) == 2 {
			return append(all, access{register{name: p.Key}, both[1], true})
		}
	case "txn":
		ops, _ := p.MicroOps()
		for _, op := range ops {
			m, ok := history.MicroOpOf(op)
			if ok && history.Identity(m.Key) == m.Key && (known || !m.Reads()) { // a list as a key is nobody's register
				all = append(all, access{register{part: m.Key}, m.Value, !m.Reads()})
			}
		}
	}
	return all
}

// ofRegisters reports whether all operations are some of registers. A counter, a set or a list can be read too, but
// always begins empty.
func ofRegisters(h history.History) bool {
	appends := func(op any) bool {
		m, _ := history.MicroOpOf(op)
		return m.F == "append"
	}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		switch history.Function(p.F) {
		case "read", "write", "cas", "delete":
		case "txn":
			if ops, _ := p.MicroOps(); slices.ContainsFunc(ops, appends) {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// SuggestInitial returns the value that the keys of registers seem to have had at first: one that the first read of
// some keys returned although no operation had tried to write it by then. It returns nil if there is none, or more than
// one.
func SuggestInitial(h history.History) any {
	if !ofRegisters(h) {
		return nil
	}
	type firstRead struct {
		value   any
		end     int
		written bool // before it returned
	}
	firsts, order := map[register]*firstRead{}, []*firstRead(nil)
	last, some := -1, []access(nil)
	for i := range h.Pairs {
		some = accesses(some[:0], &h.Pairs[i])
		for _, a := range some {
			if !a.write && firsts[a.key] == nil {
				last = max(last, h.Pairs[i].End)
				firsts[a.key] = &firstRead{value: a.value, end: h.Pairs[i].End}
				order = append(order, firsts[a.key])
			}
		}
	}
	for i := 0; i < len(h.Pairs) && h.Pairs[i].Index < last; i++ {
		some = accesses(some[:0], &h.Pairs[i])
		for _, a := range some {
			if f := firsts[a.key]; a.write && f != nil && h.Pairs[i].Index < f.end {
				f.written = f.written || history.Identity(a.value) == history.Identity(f.value)
			}
		}
	}
	var initial any
	for _, f := range order {
		_, isList := history.Elements(f.value)
		switch {
		case f.written:
		case isList, initial != nil && initial != f.value: // nothing is a list, too
			return nil
		default:
			initial = f.value
		}
	}
	return initial
}

// WithInitial returns the history with an operation before all others that writes the value to every key. It returns an
// error if the history is not of registers.
func WithInitial(h history.History, value any) (history.History, error) {
	var keys []register
	seen, txn, process := map[register]bool{}, false, 0
	for i := range h.Pairs {
		p := &h.Pairs[i]
		process, txn = max(process, p.Process+1), txn || p.F == "txn"
		for _, a := range accesses(nil, p) {
			if !seen[a.key] {
				seen[a.key] = true
				keys = append(keys, a.key)
			}
		}
	}
	if len(keys) == 0 || !ofRegisters(h) {
		return h, fmt.Errorf("an initial value applies only to registers, but this is not a register history")
	}
	var first []history.Pair
	write := history.Pair{Process: process, F: "write", Input: value, Output: value, Outcome: history.OK}
	if txn {
		writes := make([]any, len(keys))
		for i, key := range keys {
			writes[i] = []any{"w", key.part, value}
		}
		write.F, write.Input, write.Output = "txn", writes, writes
		first = append(first, write)
	} else {
		for _, key := range keys {
			write.Key = key.name
			first = append(first, write)
		}
	}
	note := fmt.Sprintf("the initial value %s is treated as a write by process %d", words.Spell(value), process)
	h.Notes = append(slices.Clone(h.Notes), note)
	h = h.After(first)

	// A read that found no such key found the register as it was at first.
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.Outcome == history.OK && p.Error != "" && p.Output == nil && history.Function(p.F) == "read" {
			p.Output = value
		}
	}
	return h, nil
}

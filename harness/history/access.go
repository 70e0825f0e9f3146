package history

import (
	"cmp"
	"fmt"
	"slices"
)

// Access is what an operation does with the data. Verdicts and metrics depend on the access and not on the operation's name, so a
// user's datatype is treated like a built-in one. The zero value means that the access was not declared.
type Access uint8

// The accesses.
const (
	Reads     Access = iota + 1 // never changes the data
	Writes                      // may change the data
	Takes                       // removes an element and returns it, or returns nil if there is none, as a dequeue does
	Transacts                   // performs the [MicroOp]s in its input
)

var accessNames = [...]string{Reads: "reads", Writes: "writes", Takes: "takes", Transacts: "transacts"}

// MarshalText returns the word used in the files: reads, writes, takes or transacts.
func (a Access) MarshalText() ([]byte, error) {
	if int(a) >= len(accessNames) {
		return nil, fmt.Errorf("invalid access %d", a)
	}
	return []byte(accessNames[a]), nil
}

// UnmarshalText reads a word of [Access.MarshalText] and refuses any other.
func (a *Access) UnmarshalText(text []byte) error {
	at := slices.Index(accessNames[:], string(text))
	if at < 0 {
		return fmt.Errorf("unknown access %q (expected reads, writes, takes or transacts)", text)
	}
	*a = Access(at)
	return nil
}

// Accesses has the access of each operation of a datatype, by [Op].F.
type Accesses map[string]Access

// WithAccesses returns a history whose operations have the declared accesses. It does not change h.
func (h History) WithAccesses(declared Accesses) History {
	isCopy := false
	for i := range h.Pairs {
		p := &h.Pairs[i]
		access, found := declared[p.F]
		if !found {
			access = declared[Function(p.F)]
		}
		if access == 0 || access == p.Access() {
			continue
		}

		// A history can fill most of the memory, so it is copied only if it must change.
		if !isCopy {
			h.Pairs = slices.Clone(h.Pairs)
			isCopy = true
		}
		h.Pairs[i].Declared = access
	}
	return h
}

// Access returns what the operation does with the data.
func (p *Pair) Access() Access {
	return cmp.Or(p.Declared, inferAccess(p))
}

// inferAccess goes by the operation's name. It is for the histories of earlier releases and of other tools, and for checkers that
// declare nothing, so a new datatype is never added here.
func inferAccess(p *Pair) Access {
	switch Function(p.F) {
	case "read", "contains":
		return Reads
	case "dequeue":
		return Takes
	case "txn":
		return Transacts
	case "poll", "subscribe":
		if p.Input != nil { // the poll of a queue has no argument, and removes an element
			return Reads
		}
	}
	return Writes
}

// OnlyReads reports whether the operation is a read, or a transaction of reads.
func (p *Pair) OnlyReads() bool {
	access := p.Access()
	steps, isList := p.Input.([]any)
	if access != Transacts || !isList {
		return access == Reads
	}
	return !slices.ContainsFunc(steps, func(step any) bool { m, _ := MicroOpOf(step); return !m.Reads() })
}

// Stores reports whether the operation is a write, or a transaction with a write. An operation that [Takes] does not count, because it
// can succeed while nothing can be stored.
func (p *Pair) Stores() bool { return !p.OnlyReads() && p.Access() != Takes }

package history

import (
	"fmt"
	"slices"
)

// guesser rewrites the values of a history that is being read.
type guesser struct {
	*History
	hints
}

// convert applies a guess to every operation, and reports whether it did. Every guess that rewrites values goes through it, because
// it enforces their one rule: a guess may unwrap a value, or move a part of it to the operation's Key or Revision, but it never
// discards a part. If it would, no operation changes, and the history is [History.Unclear].
func (h *guesser) convert(guess func(*Pair)) bool {
	var after Pair
	for i := range h.Pairs {
		before := &h.Pairs[i]
		after = *before
		guess(&after)
		if why := h.loss(before, &after); why != "" {
			h.refuse(why)
			return false
		}
	}

	for i := range h.Pairs {
		guess(&h.Pairs[i])
	}
	return true
}

// refuse keeps the history from being checked. The first reason is the one that is reported.
func (h *guesser) refuse(why string) {
	if h.Unclear == "" {
		h.Unclear = why
	}
}

// loss says what a conversion would discard of an operation, or returns "". The value of a completion that is not ok is no response.
func (h *guesser) loss(before, after *Pair) string {
	describe := func(verb string, was, is any, consequence string) string {
		return fmt.Sprintf("operation %d (%s) %s %s, and reading that as %s would %s", before.Index, before.F, verb,
			shorten(string(appendValue(nil, was, 0))), shorten(string(appendValue(nil, is, 0))), consequence)
	}
	const discards = "discard the rest of the value"

	switch {
	case leaves(after.Input)+moved(before.Input, before, after) < leaves(before.Input):
		return describe("has the argument", before.Input, after.Input, discards)
	case before.Outcome != OK:
		return ""
	case leaves(after.Output)+moved(before.Output, before, after) < leaves(before.Output):
		return describe("returned", before.Output, after.Output, discards)
	case h.sets && roleOf(before.F) == reads && IsList(before.Output) && !IsList(after.Output) && after.Key == before.Key:
		return describe("returned the set", before.Output, after.Output, "ignore that it is a set")
	}
	return ""
}

// leaves counts the single values within a value. An empty list counts as one, and the name of a map's entry does not count.
func leaves(v any) int {
	switch v := v.(type) {
	case string:
		if list := spelled(v); IsList(list) {
			return leaves(list)
		}
	case []int64:
		return max(len(v), 1)
	case []any:
		count := 0
		for _, element := range v {
			count += leaves(element)
		}
		if len(v) == 1 {
			if _, isEntry := entryOf(v[0]); isEntry {
				count--
			}
		}
		return max(count, 1)
	}
	return 1
}

// moved returns how many [leaves] of a value the conversion has moved to another field of the operation.
func moved(v any, before, after *Pair) int {
	if after.Key != before.Key {
		return 1
	}
	for at := range 2 {
		if version, size := versionIn(v, at); size > 0 && (version == 0 || version == after.Revision) {
			return size
		}
	}
	return 0
}

// versionNames are the names, squeezed, under which a map may hold a version.
var versionNames = []string{"version", "ver", "revision", "rev", "modrevision", "index", "modifiedindex", "modifyindex"}

// versionIn returns the version at a position of a pair, or of a map with two entries. It is an integer, or 0 for nil. size is the
// number of [leaves] that the map or the pair has besides its value, or 0 if there is no version.
func versionIn(v any, at int) (version int64, size int) {
	first, second, isPair := Two(v)
	part := [...]any{first, second}[at]
	size = 1
	if name, value, isEntry := Two(part); isEntry && slices.Contains(versionNames, squeezed(textOf(name))) {
		part = value
		size = 3 // with the names of both entries
	}
	if !isPair || !isWhole(part) {
		return 0, 0
	}
	version, _ = part.(int64)
	return version, size
}

// keepVersion moves the version at a position of an operation's result to its Revision.
func keepVersion(p *Pair, at int) {
	if version, size := versionIn(p.Output, at); size > 0 && p.Revision == 0 && p.Outcome == OK {
		p.Revision = version
	}
}

// checkReadArguments refuses a history whose reads choose what they read, because every datatype with a read ignores its argument.
// A placeholder that is the same in all reads chooses nothing, and neither does a copy of the result.
func (h *guesser) checkReadArguments() {
	var first *Pair
	for i := range h.Pairs {
		p := &h.Pairs[i]
		switch {
		case p.Input == nil || p.Outcome != OK || roleOf(p.F) != reads || Identity(p.Input) == Identity(p.Output):
		case first == nil:
			first = p
		case Identity(p.Input) != Identity(first.Input):
			h.refuse(fmt.Sprintf("reads are invoked with different arguments, such as %s and %s, which no model would check; "+
				`if they are keys, record them in the field "key"`, shorten(textOf(first.Input)), shorten(textOf(p.Input))))
			return
		}
	}
}

// takeInserts takes writes for additions to a set if the reads return collections of the written values, as in Jepsen's workloads
// causal-reverse and comments.
func (h *guesser) takeInserts() {
	if !h.readsCollectWrites() {
		return
	}
	h.convert(func(p *Pair) {
		if roleOf(p.F) == writes {
			p.F = "add"
		}
	})
	h.note("guessed that each write adds an element to a set, because reads return sets of the written values")
}

// readsCollectWrites reports whether a history has only writes of single values, and reads that return collections. Only EDN marks a
// collection as a set. Elsewhere, the collections must vary in size, and most of them must begin and end with different written values.
func (h *guesser) readsCollectWrites() bool {
	for i := range h.Pairs {
		p := &h.Pairs[i]
		isWrite := roleOf(p.F) == writes && p.Input != nil && !IsList(p.Input)
		isRead := roleOf(p.F) == reads && (p.Outcome != OK || p.Output == nil || IsList(p.Output))
		if !isWrite && !isRead {
			return false
		}
	}

	written := map[sight]bool{}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; roleOf(p.F) == writes {
			written[sight{place{key: p.Key}, Identity(p.Input)}] = true
		}
	}

	sizes := map[int]bool{}
	filled, collecting := 0, 0
	for i := range h.Pairs {
		p := &h.Pairs[i]
		list := elements(p.Output)
		if roleOf(p.F) != reads || p.Outcome != OK || len(list) == 0 {
			continue
		}
		sizes[len(list)] = true
		filled++
		head := sight{place{key: p.Key}, Identity(list[0])}
		tail := sight{place{key: p.Key}, Identity(list[len(list)-1])}
		if head != tail && written[head] && written[tail] {
			collecting++
		}
	}
	return len(written) > 0 && (h.sets || len(sizes) > 1 && 2*collecting >= filled)
}

// checkPredicateReads refuses transactions with Elle's [rp predicate result], which no model supports.
func (h *guesser) checkPredicateReads() {
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if p.F != "txn" {
			continue
		}
		steps, _ := p.MicroOps()
		if slices.ContainsFunc(steps, func(step any) bool { m, _ := MicroOpOf(step); return m.F == "rp" }) {
			h.refuse(fmt.Sprintf("operation %d has a predicate read (rp), and predicate reads are not supported", p.Index))
			return
		}
	}
}

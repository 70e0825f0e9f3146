package history

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// History is everything that was recorded of one run, or read from a file.
type History struct {
	Pairs   []Pair   // in the order of their invocations
	Strikes []Strike // the faults, in the order of their ids
	Lines   int      // how many lines the pairs were made of
	Notes   []string // what the reader had to guess or leave out, a sentence each
	Unclear string   // why the history must not be judged: the value of an operation was not understood
	Order   Order    // how much of the order of the pairs was recorded
	Untimed bool     // the file has no times: those of the pairs only show their order
	// Initial is how many of the first pairs set the initial state: see [History.After]. They precede all other
	// operations in every order, also in one that need not respect real time.
	Initial int
	// Retention says whether the system discards old records of its logs by itself.
	Retention Retention
	// Keyless has the operations of a file that are not in Pairs because they lack the key that all others have. None changed anything.
	Keyless []Pair
}

// Retention is what is known about how long a system keeps the records of its logs.
type Retention uint8

// The retention policies.
const (
	RetentionUnknown Retention = iota // a history file does not say
	KeepsRecords                      // until a fault discards them: see [Strike].Discards
	DiscardsRecords                   // at any time
)

// Duration is the time of the last event.
func (h History) Duration() time.Duration {
	var last time.Duration
	for i := range h.Pairs {
		last = max(last, h.Pairs[i].Call, h.Pairs[i].Return)
	}
	return last
}

// Keys returns the keys in the order of their first use.
func (h History) Keys() []string {
	seen := make(map[string]bool)
	var keys []string
	for i := range h.Pairs {
		if k := h.Pairs[i].Key; !seen[k] {
			seen[k] = true
			keys = append(keys, k)
		}
	}
	return keys
}

// ByKey groups the pairs by key. Each group keeps the order of the history. The groups are a copy, of one allocation.
func (h History) ByKey() map[string][]Pair {
	sizes := make(map[string]int)
	for i := range h.Pairs {
		sizes[h.Pairs[i].Key]++
	}
	groups, room := make(map[string][]Pair, len(sizes)), make([]Pair, len(h.Pairs))
	for key, n := range sizes {
		groups[key], room = room[:0:n], room[n:]
	}
	for i := range h.Pairs {
		key := h.Pairs[i].Key
		groups[key] = append(groups[key], h.Pairs[i])
	}
	return groups
}

// After returns the history with completed operations before all others, one after the other. Each takes two lines, by
// which the indices grow.
func (h History) After(first []Pair) History {
	shift, pairs := 2*len(first), make([]Pair, 0, len(first)+len(h.Pairs))
	for i, p := range first {
		p.Index, p.End = 2*i, 2*i+1
		pairs = append(pairs, p)
	}
	for _, p := range h.Pairs {
		p.Index += shift
		if p.End >= 0 {
			p.End += shift
		}
		pairs = append(pairs, p)
	}
	h.Pairs, h.Lines = pairs, h.Lines+shift
	h.Initial += len(first)
	return h
}

// maxIndex is the largest index of a line. It leaves room to count on, and [math.MaxInt] means never to checkers.
const maxIndex = math.MaxInt / 2

// Builder pairs lines into a [History]. The zero value is ready to use.
type Builder struct {
	history History
	open    map[int]int // process -> position in Pairs
	next    int
	last    time.Duration
	look    int  // how many lines there must be before expect looks again
	unkeyed bool // an invocation and its completion do not have the same key
}

// Add takes the next line. It returns an error for a line that cannot follow the ones before: a completion without an
// invocation, a second invocation of a process that is still waiting, an index or a time that goes backwards.
// A refused line leaves the builder as it was.
func (b *Builder) Add(op Op) error {
	if b.open == nil {
		b.open = make(map[int]int)
	}
	if op.Index < b.next {
		return fmt.Errorf("index %d comes after index %d, but indices must increase", op.Index, b.next-1)
	}
	if op.Index > maxIndex {
		return fmt.Errorf("index %d is too large: the maximum is %d", op.Index, maxIndex)
	}
	if op.Time < b.last {
		return fmt.Errorf("time %d ns is earlier than the time on the previous line (%d ns)", op.Time.Nanoseconds(), b.last.Nanoseconds())
	}
	at, waiting := b.open[op.Process]
	if op.Type == Invoke {
		if waiting {
			return fmt.Errorf("process %d invokes %s while its %s (index %d) is still in progress",
				op.Process, op.F, b.history.Pairs[at].F, b.history.Pairs[at].Index)
		}
		due := op.Due
		if due == 0 {
			due = op.Time
		}
		b.open[op.Process] = len(b.history.Pairs)
		b.history.Pairs = append(b.history.Pairs, Pair{
			Index: op.Index, End: -1, Process: op.Process, F: op.F, Key: op.Key, Node: op.Node, Input: op.Value,
			Outcome: Info, Call: op.Time, Due: due, Final: op.Final, Recovery: op.Recovery,
		})
	} else {
		if !waiting {
			return fmt.Errorf("process %d completes %s (%s) without a matching invocation", op.Process, op.F, op.Type)
		}
		p := &b.history.Pairs[at]
		if p.F != op.F {
			return fmt.Errorf("process %d invokes the operation %s, but its completion is for the operation %s", op.Process, p.F, op.F)
		}
		delete(b.open, op.Process)
		b.unkeyed = b.unkeyed || p.Key != op.Key
		p.End, p.Return, p.Outcome, p.Output = op.Index, op.Time, op.Type, op.Value
		p.Revision, p.Error, p.Hung = op.Revision, op.Error, op.Hung
		p.ConditionFailed, p.Aborted = op.ConditionFailed, op.Aborted
		p.Abandoned = op.Abandoned
		p.Malformed = op.Malformed
		p.RateLimited = op.RateLimited
		p.Pending = op.Pending
		p.Rejected = op.Rejected
		p.MatchedAtOnce = op.MatchedAtOnce
		p.Form = op.Form
	}
	b.next, b.last = op.Index+1, op.Time
	b.history.Lines++
	return nil
}

// Note adds a sentence about what the reader guessed or left out.
func (b *Builder) Note(format string, args ...any) {
	b.history.Notes = append(b.history.Notes, fmt.Sprintf(format, args...))
}

// History returns what was built. Invocations still open stay in it as info.
func (b *Builder) History() History { return b.history }

// Normalize brings a value into the normal form of [Op.Value]. It returns an error for a type that has none, and for
// lists nested deeper than [MaxDepth].
func Normalize(v any) (any, error) { return normalize(v, 0) }

func normalize(v any, depth int) (any, error) {
	switch v := v.(type) {
	case nil, bool, int64, float64, string, []int64:
		if list, ok := v.([]int64); ok && list == nil {
			return []int64{}, nil
		}
		return v, nil
	case int:
		return int64(v), nil
	case int32:
		return int64(v), nil
	case uint32:
		return int64(v), nil
	case []int:
		list := make([]int64, len(v))
		for i, n := range v {
			list[i] = int64(n)
		}
		return list, nil
	case []any:
		if depth == MaxDepth {
			return nil, fmt.Errorf("cannot record a value nested more than %d levels deep", MaxDepth)
		}
		return normalizeList(v, depth+1)
	}
	return nil, fmt.Errorf("cannot record a value of Go type %T", v)
}

func normalizeList(list []any, depth int) (any, error) {
	out, ints := make([]any, len(list)), make([]int64, 0, len(list))
	for i, e := range list {
		n, err := normalize(e, depth)
		if err != nil {
			return nil, fmt.Errorf("element %d: %w", i, err)
		}
		out[i] = n
		if n, ok := n.(int64); ok {
			ints = append(ints, n)
		}
	}
	if len(ints) == len(out) {
		return ints, nil
	}
	return out, nil
}

// Find returns the operation with an Index, or nil.
func (h History) Find(index int) *Pair {
	if i, found := slices.BinarySearchFunc(h.Pairs, index, func(p Pair, index int) int { return p.Index - index }); found {
		return &h.Pairs[i]
	}
	return nil
}

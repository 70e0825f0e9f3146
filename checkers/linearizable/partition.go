package linearizable

import (
	"iter"
	"sync"

	"github.com/capsize-dev/capsize/harness/history"
)

// partition is a history by key. Linearizability is local, so every key is checked on its own.
type partition struct {
	spec    *spec
	pairs   []history.Pair
	strikes []history.Strike
	initial int      // how many of the first pairs set the initial state
	ops     []uint8  // by pair: which function it calls
	keys    []string // in the order of first use
	from    []int32  // by key: where its positions begin in at; the last one is the end
	at      []int32  // positions in pairs; nil if there is one key
	taken   int      // operations that can decide anything

	// observed and wrote say whether an operation returned something about the state, and whether one may have changed
	// it. mismatched: a CAS failed with a mismatch, which is too little to call a history valid.
	observed, wrote, mismatched bool

	ending sync.Once
	ended  ending
}

// byKey sorts a history by key. The error names an operation that the datatype does not have.
func byKey(s *spec, h history.History) (*partition, error) {
	p := &partition{spec: s, pairs: h.Pairs, strikes: h.Strikes, initial: h.Initial, ops: make([]uint8, len(h.Pairs))}
	numbers, sizes := map[string]int32{}, []int32{}
	keyOf := make([]int32, len(h.Pairs))
	last, lastKey := int32(-1), ""
	var op Operation
	for i := range h.Pairs {
		pair := &h.Pairs[i]
		n, err := s.accept(pair)
		if err != nil {
			return nil, err
		}
		p.ops[i] = n
		s.fill(&op, n, pair)
		p.note(&op)
		key := pair.Key
		if s.part != nil {
			key = s.keyOf(op)
		}
		if last < 0 || key != lastKey {
			n, known := numbers[key]
			if !known {
				n = int32(len(p.keys))
				numbers[key] = n
				p.keys, sizes = append(p.keys, key), append(sizes, 0)
			}
			last, lastKey = n, key
		}
		keyOf[i] = last
		sizes[last]++
	}
	p.place(keyOf, sizes)
	return p, nil
}

func keyOfPart(key, part string) string {
	if key == "" {
		return part
	}
	return key + "/" + part
}

func (p *partition) note(op *Operation) {
	if !op.matters() {
		return
	}
	p.taken++
	p.wrote = p.wrote || !op.op.ReadOnly && !op.Mismatch
	p.mismatched = p.mismatched || op.Mismatch
	p.observed = p.observed || !op.Pending && !op.Mismatch && op.answers(p.spec)
}

func (p *partition) place(keyOf, sizes []int32) {
	p.from = make([]int32, len(sizes)+1)
	for k, n := range sizes {
		p.from[k+1] = p.from[k] + n
	}
	if len(sizes) < 2 {
		return
	}
	next := append([]int32(nil), p.from...)
	p.at = make([]int32, len(keyOf))
	for i, k := range keyOf {
		p.at[next[k]] = int32(i)
		next[k]++
	}
}

// size returns how many recorded operations a key has.
func (p *partition) size(key int) int { return int(p.from[key+1] - p.from[key]) }

// fill makes the nth operation of a key.
func (p *partition) fill(op *Operation, key, nth int) {
	i := p.position(key, nth)
	p.spec.fill(op, p.ops[i], &p.pairs[i])
}

// fetched is how many operations fetch takes: few enough for the nearest cache.
const fetched = 64

// fetch brings the next operations of a key into the cache. They and their values are all over the memory, and the
// processor waits for many at once only if there is no other work in between. The sum keeps the compiler from leaving
// out the reads.
//
//go:noinline
func (p *partition) fetch(key, from int) (sum int64) {
	to := min(from+fetched, p.size(key))
	for nth := from; nth < to; nth++ {
		pair := &p.pairs[p.position(key, nth)]
		sum += int64(pair.Index) + int64(pair.Outcome)
	}
	for nth := from; nth < to; nth++ {
		pair := &p.pairs[p.position(key, nth)]
		in, _ := pair.Input.(int64)
		out, _ := pair.Output.(int64)
		sum += in + out
	}
	return sum
}

// position returns where the nth operation of a key is in pairs.
func (p *partition) position(key, nth int) int32 {
	if p.at == nil {
		return int32(nth)
	}
	return p.at[int(p.from[key])+nth]
}

// history yields what clients did with a key, without operations that had completed before an event. An operation is
// good until the next one.
func (p *partition) history(key, since int) iter.Seq[*Operation] {
	return func(yield func(*Operation) bool) {
		var op Operation
		for nth := range p.size(key) {
			i := p.position(key, nth)
			if pair := &p.pairs[i]; pair.Returned() && pair.End < since {
				continue
			}
			if p.spec.fill(&op, p.ops[i], &p.pairs[i]); !yield(&op) {
				return
			}
		}
	}
}

// possibleOperations returns the operations of a key as the weaker guarantees see them: a write that failed is pending.
func (p *partition) possibleOperations(key int) []Operation {
	ops := make([]Operation, 0, p.size(key))
	for op := range p.history(key, 0) {
		if op.Failed {
			op.mayHaveHappened()
		}
		if op.matters() {
			ops = append(ops, *op)
		}
	}
	return ops
}

package isolation

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
)

// solver searches for an order of the transactions of a problem in which every read returns what it did.
//
// Which of two writes of a key came first is a choice: if it was the first, whoever read its version comes before the
// other writer (the polygraph of Papadimitriou 1979). The solver keeps an order that agrees with all that is known and
// chosen. It executes the transactions in this order, and has to choose only where a read returns something else. If
// choices contradict each other, it learns which ones, and takes back the latest of them, like a solver of Boolean
// formulas (Marques-Silva & Sakallah 1999).
//
// For snapshot isolation each transaction has two vertices: one where it takes its snapshot, and one where it commits.
type solver struct {
	*problem
	split       bool
	readers     []int32 // by write: the transactions that read its version, those of the first write first
	firstReader []int32 // by write and one more

	graph  *graph
	known  int // edges that follow from no choice; the others are the latest
	reason []edgeReason
	order  []int32 // the vertices
	place  []int32 // by vertex: where it is in the order

	choices []choice
	chosen  []literal
	edgesAt []int           // by place in chosen: how many reasons there were before its edges were added
	guesses []int           // by guess: its place in chosen
	open    int             // every choice before this one is made
	between map[int64]int32 // by two writes, the first in the upper half: the choice between them
	watched [][]clause      // by literal: the clauses to look at when it becomes false
	learned int             // literals in all clauses

	near   int32   // a vertex of the latest cycle
	search int32   // the number of the latest search for a cycle
	stamp  []int32 // by vertex: the latest search that reached it
	from   []int32 // by vertex: the vertex from which the search reached it
	via    []int32 // by vertex: and the edge
}

// easy is how many wrong guesses are allowed before prune.
const easy = 1000

// newSolver returns a solver for a level, and false if there is a cycle before any choice is made.
func newSolver(p *problem, level consistency.Guarantee) (*solver, bool) {
	s := &solver{problem: p, split: level == consistency.SnapshotIsolation, between: map[int64]int32{}}
	vertices := len(p.members)
	if s.split {
		vertices *= 2
	}
	s.graph = newGraph(vertices, len(p.known)+len(p.reads)+len(p.writes)+4*vertices)
	for v := range int32(len(p.members)) {
		s.graph.addEdge(s.snapshot(v), s.commit(v), 0)
	}
	for _, d := range p.known {
		s.graph.addEdge(s.commit(d.from), s.snapshot(d.to), d.kinds)
	}
	s.addInitialReads()
	switch level {
	case consistency.StrictSerializable:
		p.addRealTime(s.graph, p.members)
	case consistency.Causal:
		p.addSessions(s.graph)
	}
	s.known = len(s.graph.edges)
	cyclic, order := s.graph.components()
	s.order, s.place = order, make([]int32, len(order))
	for at, v := range order {
		s.place[v] = int32(at)
	}
	s.stamp, s.from, s.via = make([]int32, len(order)), make([]int32, len(order)), make([]int32, len(order))
	s.indexReaders()
	if len(cyclic) > 0 {
		s.near = cyclic[0][0]
	}
	return s, len(cyclic) == 0
}

func (s *solver) snapshot(v int32) int32 {
	if s.split {
		return 2 * v
	}
	return v
}

func (s *solver) commit(v int32) int32 {
	if s.split {
		return 2*v + 1
	}
	return v
}

// transaction returns the transaction of a vertex that is no junction.
func (s *solver) transaction(vertex int32) int32 {
	if s.split {
		return vertex / 2
	}
	return vertex
}

// addInitialReads adds that whoever read the version before all writes comes before every writer of the key.
func (s *solver) addInitialReads() {
	writers := slices.Repeat([]int32{none}, len(s.keys)) // by key: a junction to them
	for _, r := range s.reads {
		if r.write == none && writers[r.key] == none {
			writers[r.key] = s.graph.addJunction()
		}
	}
	var updates []externalRead // by transactions that also write the key, and do not come before themselves
	for _, w := range s.writes {
		if j := writers[w.key]; j != none {
			s.graph.addEdge(j, s.commit(w.txn), 0)
		}
	}
	for _, r := range s.reads {
		switch {
		case r.write != none:
		case !s.split && s.writeOf(r.txn, r.key) != none:
			updates = append(updates, r)
		default:
			s.graph.addEdge(s.snapshot(r.txn), writers[r.key], rw)
		}
	}

	updated := map[int32][]int32{} // by the keys of updates: their writers
	for _, r := range updates {
		updated[r.key] = nil
	}
	for _, w := range s.writes {
		if txns, isUpdated := updated[w.key]; isUpdated {
			updated[w.key] = append(txns, w.txn)
		}
	}
	for _, r := range updates {
		for _, writer := range updated[r.key] {
			s.graph.addEdge(r.txn, writer, rw)
		}
	}
}

func (s *solver) indexReaders() {
	s.firstReader = make([]int32, len(s.writes)+1)
	for _, r := range s.reads {
		if r.write != none {
			s.firstReader[r.write+1]++
		}
	}
	for w := range s.writes {
		s.firstReader[w+1] += s.firstReader[w]
	}
	next := slices.Clone(s.firstReader)
	s.readers = make([]int32, s.firstReader[len(s.writes)])
	for _, r := range s.reads {
		if r.write != none {
			s.readers[next[r.write]] = r.txn
			next[r.write]++
		}
	}
}

// readersOf returns the transactions that read the version of a write.
func (s *solver) readersOf(write int32) []int32 {
	return s.readers[s.firstReader[write]:s.firstReader[write+1]]
}

// solve returns Valid if there is an order. If it returns Invalid, the edges of the graph follow from no guess, and
// have a cycle.
func (s *solver) solve(ctx context.Context) consistency.Validity {
	mistakes := 0
	for steps := 0; ; steps++ {
		if contradiction := s.follow(); contradiction != nil {
			if !s.learn(contradiction) {
				return consistency.Invalid
			}
			if mistakes++; mistakes == easy && !s.prune() {
				return consistency.Invalid
			}
			continue
		}
		if steps%256 == 0 && ctx.Err() != nil || s.learned > maxLearned {
			return consistency.Unknown
		}
		for s.open < len(s.choices) && s.choices[s.open].made {
			s.open++
		}
		if s.open == len(s.choices) {
			if !s.execute() {
				continue
			}
			return consistency.Valid
		}
		guess := literal(2 * s.open)
		c := &s.choices[s.open]
		if s.place[s.commit(s.writes[c.writes[0]].txn)] > s.place[s.commit(s.writes[c.writes[1]].txn)] {
			guess++
		}
		s.guesses = append(s.guesses, len(s.chosen))
		s.choose(guess, nil)
	}
}

// execute executes the transactions in order. It reports whether each read returned what it did in the history, and
// otherwise adds the choices that decide it. It stops soon after the first such read: choices that contradict each
// other are then made shortly after each other, and less has to be taken back.
func (s *solver) execute() bool {
	latest := slices.Repeat([]int32{none}, len(s.keys)) // by key: the write that was executed last
	before := len(s.choices)
	end := len(s.order)
	for n, at := range s.order {
		if n > end {
			break
		}
		if len(s.choices) > before {
			end = min(end, n+len(s.order)/32)
		}
		if int(at) >= s.graph.transactions {
			continue
		}
		v := s.transaction(at)
		if at == s.snapshot(v) {
			for _, r := range s.readsOf(v) {
				if latest[r.key] != r.write {
					s.addChoice(r.write, latest[r.key])
				}
			}
		}
		if at != s.commit(v) {
			continue
		}
		for w := s.firstWrite[v]; w < s.firstWrite[v+1]; w++ {
			last := &latest[s.writes[w].key]
			if s.split && *last != none && s.place[s.commit(s.writes[*last].txn)] > s.place[s.snapshot(v)] {
				s.addChoice(*last, w)
			}
			*last = w
		}
	}
	return len(s.choices) == before
}

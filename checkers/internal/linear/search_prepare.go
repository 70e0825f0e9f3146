package linear

import "slices"

// does is what an operation does, whichever process calls it.
type does struct {
	kind        Kind
	value, from int32
}

// pendingClass are pending operations that do the same and can be placed, in the order in which that became possible.
// The first of them are placed.
type pendingClass struct {
	ops    []int32
	placed int
}

// prepare sets the search up for an object. processes are nil where their order does not matter.
func (s *Search) prepare(o *Object, processes []int32, m Model, budget *Budget) {
	s.object, s.model, s.budget = o, m, budget
	s.valued, _ = m.(Valued)
	s.steps = 0
	s.hash, s.extraHash, s.order, s.extra = [2]uint64{}, [2]uint64{}, s.order[:0], s.extra[:0]
	first := s.follow(processes)
	s.classify()
	if s.valued != nil {
		s.demand.reset(s.valued, o)
		s.findProducers()
	}
	s.byReturn.fill(len(o.Ops), ByReturn(o.Ops))
	s.ready.fill(len(o.Ops), nil)
	for _, i := range first {
		s.release(i)
	}
}

// follow links the operations of each process, and returns the first ones.
func (s *Search) follow(processes []int32) (first []int32) {
	ops := s.object.Ops
	s.successor = resized(s.successor, len(ops), -1)
	last := resized(nil, len(processes), -1) // by process, of which there are no more than operations
	for i := range ops {
		if ops[i].Pending() && ops[i].Kind.Observes() {
			continue
		}
		if processes != nil {
			before := &last[processes[i]]
			if *before >= 0 {
				s.successor[*before], *before = int32(i), int32(i)
				continue
			}
			*before = int32(i)
		}
		first = append(first, int32(i))
	}
	return first
}

// classify numbers what operations do.
func (s *Search) classify() {
	ops := s.object.Ops
	s.class, s.pending = resized(s.class, len(ops), -1), s.pending[:0]
	if s.classes == nil {
		s.classes = map[does]int32{}
	}
	clear(s.classes)
	for i := range ops {
		op := &ops[i]
		if op.Kind.Observes() || s.successor[i] >= 0 && !op.Pending() {
			continue
		}
		d := does{op.Kind, op.Value, op.From}
		class, known := s.classes[d]
		if !known {
			class = int32(len(s.pending))
			s.classes[d] = class
			if len(s.pending) < cap(s.pending) {
				s.pending = s.pending[:class+1]
				s.pending[class] = pendingClass{ops: s.pending[class].ops[:0]}
			} else {
				s.pending = append(s.pending, pendingClass{})
			}
		}
		s.class[i] = class
	}
	s.met, s.round = resized(s.met, len(s.pending), -1), 0
}

// findProducers lists, by state, the classes of pending operations that bring it about.
func (s *Search) findProducers() {
	const unlisted = -2
	s.producers = resized(s.producers, s.object.Values, -1)
	s.nextProducer = resized(s.nextProducer, len(s.pending), unlisted)
	for i, class := range s.class {
		op := &s.object.Ops[i]
		if !op.Pending() || class < 0 || s.nextProducer[class] != unlisted {
			continue
		}
		if v, one := s.valued.Makes(op); one {
			s.nextProducer[class], s.producers[v] = s.producers[v], class
		}
	}
}

func resized(of []int32, n int, fill int32) []int32 {
	of = slices.Grow(of[:0], n)[:n]
	for i := range of {
		of[i] = fill
	}
	return of
}

package linear

import (
	"cmp"
	"slices"
)

// need is a state that an operation which can come next has to find, and when that operation returned.
type need struct {
	state    int32
	deadline int64
}

// limit is the last event at which an operation that comes next may have been called: no later than the first return of
// those not placed, and the window.
func (s *Search) limit() int64 {
	if i := s.byReturn.first(); i >= 0 {
		return s.object.Ops[i].Return + s.window
	}
	return Never
}

// placeObservers places operations that never change the state while one fits.
func (s *Search) placeObservers() {
	for again := true; again; {
		again = false
		limit := s.limit()
		for i := s.ready.first(); i >= 0 && s.object.Ops[i].Call <= limit; {
			op, before := &s.object.Ops[i], s.ready.prev[i]
			if op.Kind.Observes() {
				if _, fits := s.model.Step(s.state, op); fits {
					s.place(i)
					again = again || op.Return+s.window == limit // more can come next now
					i = before
				}
			}
			i = s.ready.after(i)
		}
	}
}

// candidate returns the nth of the operations that can come next, -1 where there are no more.
func (s *Search) candidate(nth int) int32 {
	s.candidates, s.needs = s.candidates[:0], s.needs[:0]
	s.round++
	limit := s.limit()
	anyChange := s.valued == nil // whether any change of the state may be of use
	for i := s.ready.first(); i >= 0; i = s.ready.after(i) {
		op := &s.object.Ops[i]
		if op.Call > limit {
			break
		}
		if s.valued != nil {
			if v, one := s.valued.Needs(op); !one {
				anyChange = anyChange || op.Kind.Observes() // it does not fit here, or it would be placed
			} else if v != s.state {
				s.need(v, op.Return)
			}
		}
		if !op.Kind.Observes() && s.possible(op) {
			s.add(i)
		}
	}
	if nth >= len(s.candidates) {
		s.addPending(limit, anyChange)
	} else if s.valued != nil && len(s.candidates) > 1 {
		s.prioritize()
	}
	if nth >= len(s.candidates) {
		return -1
	}
	return s.candidates[nth]
}

// need notes that an operation which returned at the deadline needs a state.
func (s *Search) need(state int32, deadline int64) {
	if at := s.needed(state); at >= 0 {
		s.needs[at].deadline = min(s.needs[at].deadline, deadline)
		return
	}
	s.needs = append(s.needs, need{state, deadline})
}

// needed returns where a state is among the needs, or -1.
func (s *Search) needed(state int32) int {
	for at := range s.needs {
		if s.needs[at].state == state {
			return at
		}
	}
	return -1
}

// possible reports whether the operation fits, and does not leave for good a state that another one needs.
func (s *Search) possible(op *Op) bool {
	s.unwatched++
	next, fits := s.model.Step(s.state, op)
	if !fits || s.valued == nil || next == s.state {
		return fits
	}
	return s.demand.canLeave(s.state, op)
}

// add adds an operation to the candidates, which are sorted by return. Of those that do the same only the one that
// returned first stays.
func (s *Search) add(i int32) {
	ops := s.object.Ops
	if class := s.class[i]; class >= 0 {
		if s.met[class] == s.round {
			at := slices.IndexFunc(s.candidates, func(j int32) bool { return s.class[j] == class })
			if ops[s.candidates[at]].Return < ops[i].Return {
				return
			}
			s.candidates = slices.Delete(s.candidates, at, at+1)
		}
		s.met[class] = s.round
	}
	at := len(s.candidates)
	for at > 0 && ops[s.candidates[at-1]].Return > ops[i].Return {
		at--
	}
	s.candidates = slices.Insert(s.candidates, at, i)
}

// prioritize puts first the operations that fit only in this state, for it may not come again, and moves up those that
// bring about a state which an operation needs that returned earlier.
func (s *Search) prioritize() {
	slices.SortStableFunc(s.candidates, func(a, b int32) int { return cmp.Compare(s.priority(a), s.priority(b)) })
}

// priority is smaller for operations that are tried earlier.
func (s *Search) priority(i int32) int64 {
	op := &s.object.Ops[i]
	if _, one := s.valued.Needs(op); one {
		return op.Return - Never/2
	}
	if v, one := s.valued.Makes(op); one {
		if at := s.needed(v); at >= 0 {
			return min(op.Return, s.needs[at].deadline)
		}
	}
	return op.Return
}

// addPending adds the first pending operation of each class that is of use. Where the model is Valued and not any
// change may be of use, these are the ones that bring about a state which an operation needs that can come next,
// directly or by way of other pending ones: in any order, a pending operation whose effect no other one needs can be
// left out.
func (s *Search) addPending(limit int64, anyChange bool) {
	if anyChange {
		for class := range s.pending {
			s.addFirst(int32(class), limit)
		}
		return
	}
	for n := 0; n < len(s.needs); n++ {
		for class := s.producers[s.needs[n].state]; class >= 0; class = s.nextProducer[class] {
			if op := s.addFirst(class, limit); op != nil {
				if from, one := s.valued.Needs(op); one && from != s.state {
					s.need(from, op.Return)
				}
			}
		}
	}
}

// addFirst adds the first pending operation of a class that is not placed, if it can come next and changes the state.
// It returns the operation if it was called in time, whether or not it fits.
func (s *Search) addFirst(class int32, limit int64) *Op {
	p := &s.pending[class]
	if p.placed == len(p.ops) {
		return nil
	}
	i := p.ops[p.placed]
	op := &s.object.Ops[i]
	if op.Call > limit {
		return nil
	}
	if next, fits := s.model.Step(s.state, op); fits && next != s.state && s.met[class] != s.round && s.possible(op) {
		s.met[class] = s.round
		s.candidates = append(s.candidates, i)
	}
	return op
}

package linear

import (
	"context"
	"errors"
	"math"
	"slices"
)

// Search decides any object by looking for an order of its operations that fits its model: one that respects real time
// ([Search.Decide], linearizability), or only the order of every process ([Search.Sequential], sequential consistency).
//
// It goes depth first and remembers configurations from which no order was found (Wing & Gong 1993, Lowe 2017). What
// keeps it linear in the length of the object where few operations are concurrent:
//
//   - A configuration, which is the set of operations placed and the state, is hashed to 128 bits, updated in O(1)
//     (Zobrist 1970).
//   - An operation that never changes the state is placed as soon as it fits, without an alternative: any order can be
//     changed so that it stands there.
//   - Of the other candidates the one that returned first is tried first. Of several that do the same only that one is
//     tried: in an order that prefers another, the two can change places.
//   - A pending operation is tried last and, where the model is [Valued], only while another operation needs its
//     effect.
//   - Where the model is [Valued], a state that an operation still needs is not left if nothing can bring it back.
//
// A Search reuses its memory from one object to the next. It is not safe for concurrent use.
type Search struct {
	object *Object
	model  Model
	valued Valued // the model, or nil
	budget *Budget

	window    int64   // how many events an order may differ from real time
	successor []int32 // by operation: the next one of its process; -1 for none, and where processes do not matter

	ready    linkedList // by call: operations that returned, are not placed, and whose predecessors are
	byReturn linkedList // operations that returned and are not placed
	class    []int32    // by operation: those of one class do the same; -1 for one that has a successor
	classes  map[does]int32
	pending  []pendingClass // by class
	extra    []int32        // the classes of pending operations that are placed
	demand   demand         // of operations that are not placed; of a Valued model
	// By state, and on from class to class: the pending operations that bring it about; -1 ends.
	producers, nextProducer []int32

	steps     int64
	unwatched int64 // operations that were considered since the last look at the budget
	state     int32
	hash      [2]uint64 // of the operations placed that returned
	extraHash [2]uint64 // and of those that did not
	order     []int32   // the operations placed
	path      []choice
	dead      deadEnds
	uses      []use
	longest   int   // how many operations were placed at once at most
	progress  int64 // the step at which that was

	candidates []int32
	needs      []need // of the operations that can come next
	round      int32
	met        []int32 // by class: the last round that met it
}

// Budget bounds a search.
type Budget struct {
	Steps  int64 // operations tried; 0 means no limit
	Memory int64 // in bytes, of everything that grows with the search; 0 means no limit
	// Watch, where set, is called every so often and at the end with what was used so far.
	Watch func(steps, bytes int64)
}

// The reasons for which a search ends without an answer, besides the end of its context.
var (
	ErrSteps  = errors.New("step limit reached")
	ErrMemory = errors.New("memory limit reached")
)

// errTurn ends the turn of one window.
var errTurn = errors.New("turn")

const (
	// checkEvery is how many operations are tried or considered between two looks at the budget, except in one step.
	checkEvery = 1024

	// The first window of a search for a sequential order, in events, and the factor to the next one.
	firstWindow  = 16
	windowGrowth = 4
	// How many steps without progress end the turn of a window in the first round, and the factor to the next round.
	firstTurn  = 2048
	turnGrowth = 8
)

// choice is one step of the path: what was tried in a configuration.
type choice struct {
	placed int   // how many operations were, before this step
	state  int32 // before this step
	tried  int32 // how many of the candidates
}

// Decide decides whether an object is linearizable. What ended it early is in the cause: [context.Cause], [ErrSteps] or
// [ErrMemory].
//
// An illegal answer rests on 128 bits being different for different configurations, and has no witness.
//
// Cost: O(n) where the first attempt always works. In general O(c 2^c n) for c concurrent operations, and less where
// some of them do the same; memory 64 bytes for each operation and 20 to 40 for each dead end.
func (s *Search) Decide(ctx context.Context, o *Object, m Model, budget Budget) Result {
	s.prepare(o, nil, m, &budget)
	s.window = 0
	answer, cause := s.run(ctx, math.MaxInt64)
	return s.result(answer, cause)
}

// Sequential decides whether an object is sequentially consistent (Lamport 1979). processes are by operation, numbered
// from 0; each calls one operation at a time. The result is as that of [Search.Decide], but Order
// was replayed with [ReplaySequential], and Far is of the last attempt.
//
// This is NP-complete even of registers (Gibbons & Korach 1997). Orders near to real time are tried first: those in
// which no operation stands before one that had returned more than a window of events before its call. The window grows
// until it no longer bounds anything. So a history of slightly stale reads is decided about as fast as a linearizable
// one.
func (s *Search) Sequential(ctx context.Context, o *Object, processes []int32, m Model, budget Budget) Result {
	s.prepare(o, processes, m, &budget)
	answer, cause := s.widen(ctx)
	r := s.result(answer, cause)
	if answer == Legal {
		if err := ReplaySequential(o, processes, m, r.Order); err != nil {
			r.Answer, r.Order, r.Cause = Undecided, nil, err
		}
	}
	return r
}

func (s *Search) result(answer Answer, cause error) Result {
	if s.budget.Watch != nil {
		s.budget.Watch(s.steps, s.bytes())
	}
	r := Result{Answer: answer, Cause: cause}
	switch answer {
	case Legal:
		r.Order = slices.Clone(s.order)
	case Undecided:
		r.LongestPrefix = int32(s.longest)
	}
	return r
}

// widen gives every window a turn, and in the next round a longer one to those that were not exhausted.
func (s *Search) widen(ctx context.Context) (Answer, error) {
	first, last := int64(firstWindow), max(s.object.lastEvent(), firstWindow)
	for turn := int64(firstTurn); ; turn *= turnGrowth {
		for s.window = first; s.window < windowGrowth*last; s.window *= windowGrowth {
			answer, cause := s.run(ctx, turn)
			switch {
			case answer == Legal, answer == Illegal && s.window >= last:
				return answer, nil
			case answer == Illegal:
				first = windowGrowth * s.window
			case !errors.Is(cause, errTurn):
				return Undecided, cause
			}
		}
	}
}

// lastEvent is the position of the last call or return.
func (o *Object) lastEvent() int64 {
	last := int64(0)
	for i := range o.Ops {
		if last = max(last, o.Ops[i].Call); !o.Ops[i].Pending() {
			last = max(last, o.Ops[i].Return)
		}
	}
	return last
}

// run searches the orders of one window from the beginning on, until that made no progress for a turn of steps.
func (s *Search) run(ctx context.Context, turn int64) (Answer, error) {
	s.restart()
	if s.valued != nil && !s.demand.satisfiable(s.state) {
		return Illegal, nil
	}
	s.placeObservers()
	for {
		if s.byReturn.empty() {
			return Legal, nil
		}
		here := &s.path[len(s.path)-1]
		next := s.candidate(int(here.tried))
		if next < 0 {
			s.remember()
			s.undo(here)
			if s.path = s.path[:len(s.path)-1]; len(s.path) == 0 {
				return Illegal, nil
			}
			continue
		}
		s.steps++
		look := s.steps%checkEvery == 1
		if look || s.unwatched >= checkEvery {
			if err := s.spent(ctx); err != nil {
				return Undecided, err
			}
		}
		if look && s.steps-s.progress > turn {
			return Undecided, errTurn
		}
		here.tried++
		s.path = append(s.path, choice{placed: len(s.order), state: s.state})
		s.place(next)
		s.placeObservers()
		if s.isDeadEnd() {
			s.undo(&s.path[len(s.path)-1])
			s.path = s.path[:len(s.path)-1]
		}
	}
}

// restart takes away all that was placed, and forgets the dead ends.
func (s *Search) restart() {
	s.undo(&choice{state: s.model.Init()})
	s.path = append(s.path[:0], choice{state: s.state})
	s.dead.reset()
	s.longest, s.progress = 0, s.steps
}

// spent returns why the search has to end here, or nil.
func (s *Search) spent(ctx context.Context) error {
	s.unwatched = 0
	bytes := s.bytes()
	if s.budget.Watch != nil {
		s.budget.Watch(s.steps, bytes)
	}
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case s.budget.Steps > 0 && s.steps >= s.budget.Steps:
		return ErrSteps
	case s.budget.Memory > 0 && bytes+s.dead.growth() > s.budget.Memory:
		return ErrMemory
	}
	return nil
}

func (s *Search) bytes() int64 {
	states := int64(0)
	if m, grows := s.model.(interface{ bytes() int64 }); grows {
		states = m.bytes()
	}
	return states + s.dead.bytes() + int64(cap(s.path))*16 + int64(len(s.object.Ops))*64
}

// place puts an operation next in the order.
func (s *Search) place(i int32) {
	op := &s.object.Ops[i]
	if op.Pending() {
		class := s.class[i]
		toggle(&s.extraHash, i)
		s.pending[class].placed++
		s.extra = append(s.extra, class)
	} else {
		toggle(&s.hash, i)
		s.ready.remove(i)
		s.byReturn.remove(i)
		s.release(s.successor[i])
	}
	if s.valued != nil {
		s.demand.count(op, -1)
	}
	s.state, _ = s.model.Step(s.state, op)
	s.order = append(s.order, i)
	if len(s.order) > s.longest {
		s.longest, s.progress = len(s.order), s.steps
	}
}

// undo takes away what was placed in a step and after it.
func (s *Search) undo(c *choice) {
	for len(s.order) > c.placed {
		i := s.order[len(s.order)-1]
		s.order = s.order[:len(s.order)-1]
		op := &s.object.Ops[i]
		if op.Pending() {
			toggle(&s.extraHash, i)
			s.pending[s.class[i]].placed--
			s.extra = s.extra[:len(s.extra)-1]
		} else {
			toggle(&s.hash, i)
			s.withdraw(s.successor[i])
			s.byReturn.restore(i)
			s.ready.restore(i)
		}
		if s.valued != nil {
			s.demand.count(op, 1)
		}
	}
	s.state = c.state
}

// release lets an operation be placed whose predecessors are. Where that is a pending one, the next one of its process
// can be placed too.
func (s *Search) release(i int32) {
	for ; i >= 0; i = s.successor[i] {
		if !s.object.Ops[i].Pending() {
			s.ready.insert(i)
			return
		}
		p := &s.pending[s.class[i]]
		p.ops = append(p.ops, i)
	}
}

// withdraw is the opposite of release.
func (s *Search) withdraw(i int32) {
	for ; i >= 0; i = s.successor[i] {
		if !s.object.Ops[i].Pending() {
			s.ready.remove(i)
			return
		}
		p := &s.pending[s.class[i]]
		p.ops = p.ops[:len(p.ops)-1]
	}
}

package sessions

import (
	"cmp"
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
)

// Sequential decides whether one order of the operations on all objects fits their models and keeps the order of each
// process (Lamport 1979). The problem is NP-complete, so the answer is undecided after maxSteps, or when ctx ends.
// It is legal only if an order was found and replayed.
//
// The search places operations in the order of their returns. An operation that cannot come next waits for others,
// which are then placed first. If they all wait for each other, some earlier choices were wrong. As in a SAT solver,
// the search learns which choices cannot be combined and jumps back to the latest of them. A deadlock that depends on
// no choice proves that there is no order.
//
// Most systems that are sequentially consistent have linearizable writes and stale reads. So a first search, with
// maxSteps of its own, tries only such orders. A wrong choice then shows soon after it is made.
//
// It takes about linear time for ranked objects, and for registers whose values are written once.
func Sequential(ctx context.Context, objects []Object, maxSteps int64) Result {
	nodes, processes, ok := link(objects)
	if !ok {
		return Result{Cause: errOverlap}
	}

	result := newSearch(objects, nodes, processes, true).run(ctx, maxSteps)
	if result.Answer == linear.Legal {
		return result
	}
	return newSearch(objects, nodes, processes, false).run(ctx, maxSteps)
}

func (s *search) run(ctx context.Context, maxSteps int64) Result {
	for s.steps < maxSteps && ctx.Err() == nil {
		goal := s.goals.first(s)
		if goal == none {
			if err := s.replay(); err != nil {
				return Result{Cause: err}
			}
			return Result{Answer: linear.Legal}
		}

		clear(s.waits)
		s.stuck = none
		if next := s.findPlaceable(goal); next != none {
			s.place(next)
			s.placeObservers(next)
			continue
		}

		deadlock := s.deadlock()
		learned := s.nogoodOf(deadlock)
		if len(learned.choices) == 0 {
			return Result{Answer: linear.Illegal, Objects: learned.objects, Steps: s.cycle(deadlock)}
		}
		s.learn(learned)
	}
	return Result{Cause: cmp.Or(ctx.Err(), linear.ErrSteps)}
}

// search is the state of [Sequential]. Operations are numbers of nodes.
type search struct {
	// timelyWrites allows only orders in which a write comes after every operation that returned before its call.
	timelyWrites bool

	nodes    []node
	objects  []objectState
	heads    []int32 // by process: its first completed operation that is not placed, or none
	goals    queue   // the completed operations, by return
	trail    []placement
	position []int32 // by operation: its place in trail, or none
	blocked  []bool  // by operation: it is in the list of that name of its object
	nogoods  map[int32][]*nogood
	steps    int64

	waits map[int32]wait // of the operations that findPlaceable has visited
	stuck int32          // the first completed operation that findPlaceable gave up on
}

// placement is an operation in the order, with the state of its object before it.
type placement struct{ op, state int32 }

// objectState is an object after the operations that are placed.
type objectState struct {
	*Object
	valued  linear.Valued // the model, or nil
	state   int32
	updates []int32 // all operations that may change the state
	applied []int32 // the placed ones, in their order
	blocked []int32 // observers that were next in their process, but did not fit
	ranked  queue   // if there are ranks

	// By state of a valued model: the operations that bring it about, and the completed ones that need it.
	makers, needers map[int32][]int32
}

// queue finds the first operation of a list that is not placed.
type queue struct {
	ops     []int32
	skipped int // all before this one are placed
}

func (q *queue) first(s *search) int32 {
	for ; q.skipped < len(q.ops); q.skipped++ {
		if !s.placed(q.ops[q.skipped]) {
			return q.ops[q.skipped]
		}
	}
	return none
}

// rewind makes the queue find an operation again. The list must be sorted by key.
func (q *queue) rewind(op int32, key func(int32) int64) {
	at, _ := slices.BinarySearchFunc(q.ops, key(op), func(i int32, k int64) int { return cmp.Compare(key(i), k) })
	q.skipped = min(q.skipped, at)
}

func (q *queue) sort(key func(int32) int64) {
	slices.SortStableFunc(q.ops, func(a, b int32) int { return cmp.Compare(key(a), key(b)) })
}

func newSearch(objects []Object, nodes []node, processes int, timelyWrites bool) *search {
	s := &search{
		timelyWrites: timelyWrites,
		nodes:        nodes,
		objects:      make([]objectState, len(objects)),
		heads:        slices.Repeat([]int32{none}, processes),
		position:     slices.Repeat([]int32{none}, len(nodes)),
		blocked:      make([]bool, len(nodes)),
		nogoods:      map[int32][]*nogood{},
		waits:        map[int32]wait{},
	}
	for k := range objects {
		o := &s.objects[k]
		o.Object = &objects[k]
		if o.Ranks == nil {
			o.state = o.Model.Init()
			o.valued, _ = o.Model.(linear.Valued)
			o.makers = map[int32][]int32{}
			o.needers = map[int32][]int32{}
		}
	}

	for i := range int32(len(nodes)) {
		s.index(i)
	}
	s.goals.sort(s.returned)
	for k := range s.objects {
		s.objects[k].ranked.sort(s.rank)
	}

	for _, head := range s.heads {
		s.observe(head)
	}
	return s
}

func (s *search) index(i int32) {
	n, o := &s.nodes[i], s.objectOf(i)
	if !n.Pending() {
		s.goals.ops = append(s.goals.ops, i)
		if n.previous == none {
			s.heads[n.process] = i
		}
	}
	if o.Ranks != nil {
		if s.rank(i) >= 0 {
			o.ranked.ops = append(o.ranked.ops, i)
		}
		return
	}

	if !n.Kind.Observes() {
		o.updates = append(o.updates, i)
	}
	if o.valued == nil {
		return
	}
	if state, one := o.valued.Makes(n.Op); one {
		o.makers[state] = append(o.makers[state], i)
	}
	if state, one := o.valued.Needs(n.Op); one && !n.Pending() {
		o.needers[state] = append(o.needers[state], i)
	}
}

func (s *search) objectOf(i int32) *objectState { return &s.objects[s.nodes[i].ref.Object] }

func (s *search) placed(i int32) bool { return s.position[i] != none }

func (s *search) returned(i int32) int64 { return s.nodes[i].Return }

func (s *search) rank(i int32) int64 { return int64(s.objectOf(i).Ranks[s.nodes[i].ref.Op]) }

// ready reports whether the earlier operations of the same process are placed.
func (s *search) ready(i int32) bool {
	previous := s.nodes[i].previous
	return previous == none || s.placed(previous)
}

// fits reports whether an operation takes effect in the current state of its object.
func (s *search) fits(i int32) bool {
	n, o := &s.nodes[i], s.objectOf(i)
	if o.valued != nil {
		if state, one := o.valued.Needs(n.Op); one {
			return state == o.state
		}
	}
	_, fits := o.Model.Step(o.state, n.Op)
	return fits
}

// findPlaceable returns an operation that can come next: this one, or one that it waits for. It returns none if there
// is a deadlock.
func (s *search) findPlaceable(i int32) int32 {
	if _, visited := s.waits[i]; visited {
		return none
	}
	w, waits := s.waitOf(i)
	s.steps += int64(1 + len(w.targets) + len(w.choices))
	if !waits {
		return i
	}

	s.waits[i] = w
	for _, target := range w.targets {
		if next := s.findPlaceable(target); next != none {
			return next
		}
	}
	if s.stuck == none && !s.nodes[i].Pending() {
		s.stuck = i
	}
	return none
}

func (s *search) place(i int32) {
	n, o := &s.nodes[i], s.objectOf(i)
	s.position[i] = int32(len(s.trail))
	s.trail = append(s.trail, placement{i, o.state})
	s.steps++
	if !n.Pending() {
		s.heads[n.process] = n.next
	}
	if o.Ranks == nil && !n.Kind.Observes() {
		o.state, _ = o.Model.Step(o.state, n.Op)
		o.applied = append(o.applied, i)
	}
}

// placeObservers places the observers that have become possible after an operation. Placing an observer as early as
// possible is never wrong, and it finds the place of a stale read long before that read returns.
func (s *search) placeObservers(after int32) {
	o := s.objectOf(after)
	blocked := o.blocked
	o.blocked = nil
	s.steps += int64(len(blocked))
	for _, i := range blocked {
		s.blocked[i] = false
		s.observe(i)
	}
	s.observe(s.nodes[after].next)
}

// observe places the observers of a process from one operation on, as long as they fit.
func (s *search) observe(i int32) {
	for ; i != none && s.isEager(i) && !s.placed(i) && s.ready(i); i = s.nodes[i].next {
		if !s.fits(i) {
			s.block(i)
			return
		}
		s.place(i)
	}
}

func (s *search) isEager(i int32) bool {
	return s.nodes[i].Kind.Observes() && s.objectOf(i).Ranks == nil
}

func (s *search) block(i int32) {
	if o := s.objectOf(i); !s.blocked[i] {
		s.blocked[i] = true
		o.blocked = append(o.blocked, i)
	}
}

// undo removes the operations from a position of the order on.
func (s *search) undo(position int32) {
	for _, p := range slices.Backward(s.trail[position:]) {
		n, o := &s.nodes[p.op], s.objectOf(p.op)
		s.position[p.op] = none
		o.state = p.state
		if !n.Pending() {
			s.heads[n.process] = p.op
			s.goals.rewind(p.op, s.returned)
		}
		switch {
		case o.Ranks != nil:
			o.ranked.rewind(p.op, s.rank)
		case n.Kind.Observes():
			s.block(p.op)
		default:
			o.applied = o.applied[:len(o.applied)-1]
		}
	}
	s.trail = s.trail[:position]
}

// replay checks the order that was found against the models and the processes, without anything else that the search
// has inferred.
func (s *search) replay() error {
	all := &linear.Object{Ops: make([]linear.Op, len(s.nodes))}
	processes := make([]int32, len(s.nodes))
	m := &product{objects: s.objects, states: make([]int32, len(s.objects)), nodes: s.nodes}
	for i, n := range s.nodes {
		all.Ops[i] = linear.Op{Call: n.Call, Return: n.Return, Value: int32(i)}
		processes[i] = n.process
	}
	for k := range s.objects {
		m.states[k] = s.objects[k].Model.Init()
	}

	order := make([]int32, len(s.trail))
	for at, p := range s.trail {
		order[at] = p.op
	}
	return linear.ReplaySequential(all, processes, m, order)
}

// product is the model of all objects together, for one pass. The value of an operation is the number of its node.
type product struct {
	objects []objectState
	states  []int32
	nodes   []node
}

func (*product) Init() int32 { return 0 }

func (m *product) Step(_ int32, op *linear.Op) (_ int32, fits bool) {
	n := &m.nodes[op.Value]
	k := n.ref.Object
	m.states[k], fits = m.objects[k].Model.Step(m.states[k], n.Op)
	return 0, fits
}

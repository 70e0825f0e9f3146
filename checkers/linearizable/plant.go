package linearizable

import (
	"cmp"
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// planter plants violations into the histories of single objects.
type planter struct {
	*run
	keyOf     []int32 // by pair
	explained map[int32]*explained
	search    linear.Search
	left      int64 // steps of all searches together, so that they take about as long as the check at most
}

// plant returns [harness.Verdict.Plant]. It does nothing before it is needed.
func (r *run) plant() func(op int) []consistency.Violation {
	p := &planter{run: r, explained: map[int32]*explained{}, left: int64(10*len(r.keys.pairs) + 20_000)}
	return func(op int) []consistency.Violation {
		if p.keyOf == nil {
			p.keyOf = make([]int32, len(r.keys.pairs))
			for key := range r.keys.keys {
				for nth := range r.keys.size(key) {
					p.keyOf[r.keys.position(key, nth)] = int32(key)
				}
			}
		}
		return p.violations(op)
	}
}

// whyUndetected returns [harness.Verdict.WhyUndetected]. An indeterminate dequeue may have removed any later element of its queue, so
// that the loss of one cannot be proven.
func (r *run) whyUndetected() map[string]string {
	if !r.spec.isQueue() {
		return nil
	}
	var indeterminate, elements, exposed int
	for key := range r.keys.keys {
		dequeues, enqueues := 0, 0
		for op := range r.keys.history(key, 0) {
			switch isEnqueue := op.op.Kind == Enqueue; {
			case op.Failed:
			case isEnqueue && !op.Pending:
				enqueues++
			case !isEnqueue && op.Pending:
				dequeues++
			}
		}
		indeterminate += dequeues
		elements += enqueues
		if dequeues > 0 {
			exposed += enqueues
		}
	}

	// The power is too low if half of the losses go unnoticed. With less than a quarter exposed, most of those have another cause.
	if exposed == 0 || 4*exposed < elements {
		return nil
	}
	cause := prose.Number(indeterminate) + " dequeues were indeterminate, and each could hide a lost message"
	if indeterminate == 1 {
		cause = "1 dequeue was indeterminate, and could hide a lost message"
	}
	return map[string]string{consistency.LostWrite: cause}
}

// violations names the ways in which an operation can go wrong.
func (p *planter) violations(at int) (all []consistency.Violation) {
	can := func(kind string, try func(x *explained, i int32) consistency.Planted) {
		all = append(all, consistency.Violation{Kind: kind, Try: func() consistency.Planted {
			x := p.explain(p.keyOf[at])
			if x.order == nil {
				return consistency.NotPlanted
			}
			planted := try(x, x.find(at))
			if planted == consistency.Impossible && x.spec.fast == general { // maybe its answers never change
				return consistency.NotPlanted
			}
			return planted
		}})
	}
	var op Operation
	spec := p.spec
	spec.fill(&op, p.keys.ops[at], &p.keys.pairs[at])
	if op.Failed || op.Pending || p.left <= 0 {
		return nil
	}
	if spec.reads(&op) {
		can(consistency.StaleRead, (*explained).answerStale)
	}
	if op.observes() || op.Recorded.Final { // nobody looks after the final reads
		return all
	}
	switch spec.fast {
	case queues, unorderedQueues:
		if op.op.Kind == Enqueue {
			can(consistency.LostWrite, (*explained).loseElement)
			can(consistency.Duplicate, (*explained).deliverTwice)
		}
		if op.op.Kind == Enqueue && spec.fast == queues {
			can(consistency.Reordered, (*explained).overtake)
		}
		return all
	case lists:
		can(consistency.Duplicate, (*explained).appendTwice)
		can(consistency.Reordered, (*explained).swap)
	}
	can(consistency.LostWrite, (*explained).lose)
	return all
}

// reads reports whether an operation can return an old answer.
func (s *spec) reads(op *Operation) bool {
	return !op.Pending && (op.op.ReadOnly || s.fast == general && op.answers(s))
}

// explained is an object with the order that explains its operations. The order says in which state an operation took
// effect, and so what it would have returned without a write. The copy of the history ends when it has returned, since
// what comes later depends on it.
type explained struct {
	*planter
	*encoder
	at     []int32 // by operation: its place among those of the key
	key    int
	order  []int32         // nil if there is none
	place  []int32         // by operation: where it is in the order; -1 for a pending one that never took effect
	states []int32         // before each place, and in the end
	change []int32         // by place: the last one before at which the state changed; -1 for none
	calls  []any           // by operation: its function and its input, or nil if it cannot return an old answer
	same   map[any][]int32 // by call: its places
	// longest is the longest read of a list or set, with which all others begin.
	longest linear.Op
}

// explain reads a key and its order, unless it was read before.
func (p *planter) explain(key int32) *explained {
	if x := p.explained[key]; x != nil {
		return x
	}
	w := worker{encoder: newEncoder(p.spec), key: -1}
	w.read(p.keys, int(key), false)
	x := &explained{planter: p, encoder: w.encoder, at: w.at, key: int(key), order: p.results[key].order}
	p.explained[key] = x
	if x.order == nil && p.results[key].answer == linear.Legal { // porcupine does not say which order it found
		limit := linear.Budget{Steps: int64(100*len(x.at) + 100_000)}
		x.order = search(context.Background(), &x.object, x.model, limit).Order
	}
	x.place = slices.Repeat([]int32{-1}, len(x.at))
	for place, i := range x.order {
		x.place[i] = int32(place)
	}
	x.calls, x.same = make([]any, len(x.at)), map[any][]int32{}
	for place, i := range x.order {
		if op := x.op(i); p.spec.reads(&op) {
			x.calls[i] = [2]any{op.F, Identity(op.Input)}
			x.same[x.calls[i]] = append(x.same[x.calls[i]], int32(place))
		}
		if op := x.object.Ops[i]; op.Kind == linear.Read && op.Value > x.longest.Value {
			x.longest = op
		}
	}
	if p.spec.fast != queues && p.spec.fast != unorderedQueues {
		x.findStates()
	}
	return x
}

func (x *explained) findStates() {
	state, fits, change := x.model.Init(), true, int32(-1)
	x.states = append(x.states, state)
	for place, i := range x.order {
		x.change = append(x.change, change)
		if state, fits = x.model.Step(state, &x.object.Ops[i]); !fits { // a set to which an element was added twice
			x.order = nil
			return
		}
		if state != x.states[place] {
			change = int32(place)
		}
		x.states = append(x.states, state)
	}
}

func (x *explained) op(i int32) (op Operation) {
	x.keys.fill(&op, x.key, int(x.at[i]))
	return op
}

// find returns the operation that is at a position of the history.
func (x *explained) find(at int) int32 {
	i, _ := slices.BinarySearchFunc(x.at, int32(at), func(nth, at int32) int {
		return cmp.Compare(x.keys.position(x.key, int(nth)), at)
	})
	return int32(i)
}

// span returns between which places of the order an operation may have taken effect.
func (x *explained) span(i int32) (from, to int) {
	ops := x.object.Ops
	from, to = int(x.place[i]), int(x.place[i])+1
	for from > 0 && !ops[x.order[from-1]].Precedes(&ops[i]) {
		from--
	}
	for to < len(x.order) && !ops[i].Precedes(&ops[x.order[to]]) {
		to++
	}
	return from, to
}

// answerStale makes an operation return what it would have returned before the newest change that it had to see.
func (x *explained) answerStale(reader int32) consistency.Planted {
	for place := x.change[x.place[reader]]; place >= 0; place = x.change[place] {
		if change := x.order[place]; x.object.Ops[change].Precedes(&x.object.Ops[reader]) {
			from, _ := x.span(change)
			if old, known := x.before(from, reader); known && x.judge(reader, from, old) == consistency.Found {
				return consistency.Found
			}
			break // the old answer is right again
		}
	}
	return consistency.Impossible
}

// mostTried bounds how many operations are tried: those that may have seen a write, and those whose answer another
// could have got.
const mostTried = 50

// lose makes a write disappear, with the later ones up to the next read that shows it.
func (x *explained) lose(write int32) consistency.Planted {
	ops, place := x.object.Ops, int(x.place[write])
	if ops[write].Kind != linear.Append && x.states[place] == x.states[place+1] {
		return consistency.Impossible // it changed nothing
	}
	from, _ := x.span(write)
	planted, readers := consistency.Unseen, 0
	for reader := write + 1; int(reader) < len(ops) && readers < mostTried; reader++ {
		if x.calls[reader] == nil || !ops[write].Precedes(&ops[reader]) {
			continue
		}
		readers++
		if x.states[x.place[reader]] == x.states[from] {
			return consistency.Impossible // the later writes had brought back what was there before
		}
		// Of the writes that ran at the same time, all are lost, or only those that came later.
		for _, from := range []int{from, place} {
			old, known := x.before(from, reader)
			if planted = consistency.NotPlanted; !known {
				continue
			}
			if planted = x.judge(reader, from, old); planted != consistency.Missed {
				return planted
			}
		}
	}
	return planted
}

// before returns an operation with the answer that it would have got at a place of the order. Where only Apply knows
// that, it is one that another such call got and that fits there, or else the last one before.
func (x *explained) before(from int, reader int32) (old linear.Op, known bool) {
	state, op := x.states[from], x.object.Ops[reader]
	switch x.spec.fast {
	case registers:
		op.Value = state
		return op, true
	case lists, sets:
		op.Value, op.From = min(state, x.longest.Value), x.longest.From
		return op, true
	}
	same := x.same[x.calls[reader]]
	n, _ := slices.BinarySearch(same, int32(from))
	for at := min(len(same), n+mostTried) - 1; at >= max(0, n-mostTried); at-- {
		op = x.as(reader, x.order[same[at]])
		if _, fits := x.model.Step(state, &op); fits {
			return op, true
		}
		if !known && at < n {
			old, known = op, true
		}
	}
	return old, known
}

// as returns an operation with the answer of another such call.
func (x *explained) as(reader, other int32) linear.Op {
	changed, answered := x.op(reader), x.op(other)
	changed.Output, changed.Mismatch = answered.Output, answered.Mismatch
	x.add(&changed)
	last := len(x.object.Ops) - 1
	op := x.object.Ops[last]
	x.object.Ops = x.object.Ops[:last]
	return op
}

// judge reports whether it is noticed that an operation returned something else: whether no order fits from a place of
// the known one on until the operation had returned.
func (x *explained) judge(changed int32, from int, to linear.Op) consistency.Planted {
	part := linear.Object{Elements: x.object.Elements, Values: x.object.Values}
	_, end := x.span(changed)
	for _, i := range x.order[from:end] {
		if i == changed {
			part.Ops = append(part.Ops, to)
		} else {
			part.Ops = append(part.Ops, x.object.Ops[i])
		}
	}
	for i := max(0, int(changed)-4*mostTried); i < len(x.place) && x.object.Ops[i].Call < to.Return; i++ {
		if x.place[i] < 0 { // it may have taken effect now
			part.Ops = append(part.Ops, x.object.Ops[i])
		}
	}
	slices.SortFunc(part.Ops, func(a, b linear.Op) int { return cmp.Compare(a.Call, b.Call) })
	var model linear.Model = begun{x.model, x.states[from]}
	switch x.spec.fast {
	case registers: // the search is fastest with their own model, so a write says what the state was
		model = x.model
		part.Ops = append([]linear.Op{{Call: -2, Return: -1, Kind: linear.Write, Value: x.states[from]}}, part.Ops...)
	case lists, sets:
		model = begun{linear.ListModel(&part), x.states[from]}
	}
	steps := int64(0)
	limit := linear.Budget{Steps: int64(10*len(part.Ops) + 1000), Watch: func(n, _ int64) { steps = n }}
	answer := x.search.Decide(context.Background(), &part, model, limit).Answer
	x.left -= steps
	return outcome[answer]
}

var outcome = map[linear.Answer]consistency.Planted{linear.Legal: consistency.Missed, linear.Illegal: consistency.Found}

// begun is a model that begins in another state.
type begun struct {
	linear.Model
	state int32
}

func (m begun) Init() int32 { return m.state }

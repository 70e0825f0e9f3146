package sessions

import (
	"cmp"
	"slices"
)

// choice says that one operation takes effect, and that another one does not take effect before it.
type choice struct{ first, second int32 }

// wait says why an operation cannot come next: in every legal order with these choices, one of the targets comes before
// it. The choices have been made, and no target is placed.
type wait struct {
	targets []int32
	choices []choice
	learned *nogood // from which it follows, or nil
}

// nogood is a set of choices that no legal order has all of.
type nogood struct {
	choices []choice
	objects []int32 // whose operations show that
}

// waitOf returns why an operation cannot come next, or false if it can.
func (s *search) waitOf(i int32) (wait, bool) {
	o := s.objectOf(i)
	switch {
	case !s.ready(i):
		return wait{targets: []int32{s.heads[s.nodes[i].process]}}, true
	case s.isImplied(choice{s.goals.first(s), i}):
		return wait{targets: []int32{s.goals.first(s)}}, true
	case o.Ranks != nil:
		first := o.ranked.first(s)
		return wait{targets: []int32{first}}, s.rank(first) < s.rank(i)
	case !s.fits(i) && o.valued != nil:
		return s.waitForValue(i), true
	case !s.fits(i):
		return s.waitForUpdate(i), true
	case s.nodes[i].Kind.Observes():
		return wait{}, false
	}

	if w, waits := s.waitForReader(i); waits {
		return w, true
	}
	return s.waitByNogood(i)
}

// isImplied reports whether every order that the search allows has a choice.
func (s *search) isImplied(c choice) bool {
	second := s.nodes[c.second].Op
	return s.timelyWrites && !second.Observes() && s.nodes[c.first].Precedes(second)
}

// waitForUpdate is the wait of an operation that does not fit the state of its object: unless the updates so far are
// reordered, another one must come first.
func (s *search) waitForUpdate(i int32) (w wait) {
	o := s.objectOf(i)
	for _, update := range o.updates {
		if update != i && !s.placed(update) && !s.isImplied(choice{i, update}) {
			w.targets = append(w.targets, update)
		}
	}
	slices.SortFunc(w.targets, func(a, b int32) int { // pending ones last, since few of them take effect
		return cmp.Or(cmp.Compare(s.returned(a), s.returned(b)), cmp.Compare(b, a))
	})

	second := i
	for _, update := range slices.Backward(o.applied) {
		w.choices = append(w.choices, choice{update, second})
		second = update
	}
	return w
}

// waitForValue is waitForUpdate for a register. Only the writes of a value that would fit matter.
func (s *search) waitForValue(i int32) (w wait) {
	op, o := s.nodes[i].Op, s.objectOf(i)
	suits := func(state int32) bool {
		_, fits := o.Model.Step(state, op)
		return fits
	}
	writes := o.updates
	if needed, one := o.valued.Needs(op); one {
		suits = func(state int32) bool { return state == needed }
		writes = o.makers[needed]
	}

	for _, write := range writes {
		switch state, _ := o.valued.Makes(s.nodes[write].Op); {
		case write == i || !suits(state):
		case s.placed(write):
			w.choices = append(w.choices, choice{write, o.lastUpdate()})
		case !s.isImplied(choice{i, write}):
			w.targets = append(w.targets, write)
		}
	}
	if len(w.choices) > 0 || suits(o.Model.Init()) {
		w.choices = append(w.choices, choice{o.lastUpdate(), i})
	}
	return w
}

func (o *objectState) lastUpdate() int32 { return o.applied[len(o.applied)-1] }

// waitForReader keeps a write from replacing a value that an operation still needs and that nothing can bring back.
func (s *search) waitForReader(i int32) (wait, bool) {
	o := s.objectOf(i)
	if o.valued == nil || !o.occursOnce(o.state) {
		return wait{}, false
	}
	readers := o.needers[o.state]
	at := slices.IndexFunc(readers, func(reader int32) bool { return reader != i && !s.placed(reader) })
	if at < 0 {
		return wait{}, false
	}

	w := wait{targets: readers[at : at+1]}
	if _, conditional := o.valued.Needs(s.nodes[i].Op); !conditional && len(o.applied) > 0 {
		w.choices = []choice{{o.lastUpdate(), i}}
	}
	return w, true
}

func (o *objectState) occursOnce(state int32) bool {
	if state == o.Model.Init() {
		return len(o.makers[state]) == 0
	}
	return len(o.makers[state]) == 1
}

// waitByNogood keeps an operation from completing a nogood.
func (s *search) waitByNogood(i int32) (wait, bool) {
	for _, n := range s.nogoods[i] {
		s.steps += int64(len(n.choices))
		avoided := func(c choice) bool {
			if c.first == i {
				return s.placed(c.second)
			}
			return !s.placed(c.first) || s.placed(c.second) && s.position[c.second] < s.position[c.first]
		}
		if slices.ContainsFunc(n.choices, avoided) {
			continue
		}

		w := wait{learned: n}
		for _, c := range n.choices {
			if c.first == i {
				w.targets = append(w.targets, c.second)
			} else {
				w.choices = append(w.choices, c)
			}
		}
		return w, true
	}
	return wait{}, false
}

// deadlock returns operations that wait only for each other. One of them has completed, so it must have a place.
func (s *search) deadlock() []int32 {
	ops := []int32{s.stuck}
	known := map[int32]bool{s.stuck: true}
	for n := 0; n < len(ops); n++ {
		for _, target := range s.waits[ops[n]].targets {
			if !known[target] {
				known[target] = true
				ops = append(ops, target)
			}
		}
	}
	return ops
}

// nogoodOf returns the choices that have led to a deadlock.
func (s *search) nogoodOf(deadlock []int32) *nogood {
	n := &nogood{}
	for _, i := range deadlock {
		w := s.waits[i]
		n.choices = append(n.choices, w.choices...)
		n.objects = append(n.objects, s.nodes[i].ref.Object)
		if w.learned != nil {
			n.objects = append(n.objects, w.learned.objects...)
		}
	}

	n.choices = slices.DeleteFunc(n.choices, s.isImplied)
	slices.SortFunc(n.choices, func(a, b choice) int {
		return cmp.Or(cmp.Compare(a.first, b.first), cmp.Compare(a.second, b.second))
	})
	slices.Sort(n.objects)
	n.choices = slices.Compact(n.choices)
	n.objects = slices.Compact(n.objects)
	return n
}

// learn remembers a nogood, and takes back the latest of its choices.
func (s *search) learn(n *nogood) {
	latest := int32(0)
	for at, c := range n.choices {
		if at == 0 || n.choices[at-1].first != c.first {
			s.nogoods[c.first] = append(s.nogoods[c.first], n)
		}
		latest = max(latest, s.position[c.first])
	}
	s.undo(latest)
}

// cycle returns the steps of a deadlock that lead from one process to another, or nil if it is not a single cycle.
func (s *search) cycle(deadlock []int32) (steps []Step) {
	for _, i := range slices.Backward(deadlock) {
		targets := s.waits[i].targets
		if len(targets) != 1 {
			return nil
		}
		if before := &s.nodes[targets[0]]; before.process != s.nodes[i].process || !before.Precedes(s.nodes[i].Op) {
			steps = append(steps, Step{before.ref, s.nodes[i].ref})
		}
	}
	return steps
}

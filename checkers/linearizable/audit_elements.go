package linearizable

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/capsize-dev/capsize/checkers/internal/linear"
	"github.com/capsize-dev/capsize/checkers/internal/words"
	"github.com/capsize-dev/capsize/harness/history"
)

// elementsAudit is the audit of a list or a set: of what has elements that are added and never removed.
type elementsAudit struct {
	*audit
	elements []element // by number
	placed   []value   // those that were in place and are not gone in the end, in the order in which they came
	in       []int32   // by element: the last read that has it, plus one
	known    map[int]*seen
}

// element is an element of a list or a set.
type element struct {
	adder  int32 // the operation that added it, of several the first to return, or -1
	first  int32 // of them the first to be called
	called int64 // when that was
	acked  int64 // when the first of them returned
	placer int32 // the first operation to return that had added or returned it, or -1
	placed int64 // when that returned
	adds   int32 // operations that did not fail
	most   int32 // how often it is in the read that has it most often
	mostIn int32 // that read
	gone   bool  // the last reads lack it
}

// seen is what a process must see again.
type seen struct {
	added []value // by itself
	read  int32   // its last read, plus one; 0 if there is none
}

// auditElements reports whether it could tell of every operation whether it was wrong.
func (a *audit) auditElements() (whole bool) {
	e := elementsAudit{
		audit: a, elements: make([]element, a.object.Values), in: make([]int32, a.object.Values), known: map[int]*seen{},
	}
	e.index()
	e.findGone()
	for v := range e.elements {
		if m := &e.elements[v]; m.placed < linear.Never && !m.gone && m.adder >= 0 {
			e.placed = append(e.placed, value(v))
		}
	}
	slices.SortFunc(e.placed, func(a, b value) int { return cmp.Compare(e.elements[a].placed, e.elements[b].placed) })
	for i := range a.object.Ops {
		if a.object.Ops[i].Kind == linear.Read {
			e.read(int32(i))
		} else {
			e.add(int32(i))
		}
	}
	return true
}

func (e *elementsAudit) index() {
	for v := range e.elements {
		e.elements[v] = element{adder: -1, acked: linear.Never, placer: -1, placed: linear.Never}
	}
	for n := range e.object.Ops {
		i, o := int32(n), &e.object.Ops[n]
		if o.Kind == linear.Read {
			continue
		}
		m := &e.elements[o.Value]
		if m.adder < 0 || e.failed(m.adder) && !e.failed(i) {
			m.adder, m.first, m.called = i, i, o.Call
		}
		if !e.failed(i) {
			m.adds++
		}
		if o.Return < m.acked {
			m.adder, m.acked, m.placer, m.placed = i, o.Return, i, o.Return
		}
	}
	for n := range e.object.Ops {
		if e.object.Ops[n].Kind == linear.Read {
			e.indexRead(int32(n))
		}
	}
}

func (e *elementsAudit) indexRead(i int32) {
	at, all := e.object.Ops[i].Return, e.object.Seen(int(i))
	for _, v := range all {
		m := &e.elements[v]
		if m.called < at && at < m.placed { // one that returned before the add was called proves nothing
			m.placed, m.placer = at, i
		}
		if e.in[v]++; e.in[v] > m.most {
			m.most, m.mostIn = e.in[v], i
		}
	}
	for _, v := range all {
		e.in[v] = 0
	}
}

// findGone finds the elements that are gone in the end: all last reads lack them.
func (e *elementsAudit) findGone() {
	shown := make([]bool, len(e.elements))
	for _, i := range e.last {
		for _, v := range e.object.Seen(int(i)) {
			shown[v] = true
		}
	}
	for v := range e.elements {
		m := &e.elements[v]
		known := m.acked
		if known == linear.Never {
			known = m.placed
		}
		m.gone = m.adder >= 0 && !shown[v] && known < e.cutoff() && !e.behind(m.adder)
	}
}

func (e *elementsAudit) read(i int32) {
	o, mark := &e.object.Ops[i], i+1
	unwritten, future, some := value(-1), value(-1), 0
	for _, v := range e.object.Seen(int(i)) {
		m := &e.elements[v]
		if e.in[v] == mark {
			continue
		}
		if e.in[v] = mark; m.adder < 0 {
			unwritten = v
			continue
		}
		if o.Return < m.called {
			future = v
		}
		if m.placed < o.Call && !m.gone {
			some++
		}
	}
	if unwritten >= 0 {
		e.note(PhantomRead, i, func() example {
			return e.example(unwritten, []int32{i}, "%s included element %s, which no operation could have added.", e.reader(i), e.spell(unwritten))
		})
	}
	if future >= 0 {
		e.note(FutureRead, i, func() example {
			w := e.elements[future].adder
			read, add := e.op(i), e.op(w)
			return e.example(future, []int32{i, w}, "%s included element %s, %s.", e.reader(i), e.spell(future), read.tooEarlyFor(&add))
		})
	}
	if all := sort.Search(len(e.placed), func(n int) bool { return e.elements[e.placed[n]].placed >= o.Call }); some < all {
		missing := e.placed[slices.IndexFunc(e.placed, func(v value) bool { return e.in[v] != mark })]
		m := &e.elements[missing]
		e.noteStale(i, e.pair(i).Call-e.pair(m.placer).Return, func() example {
			if m.acked < o.Call { // the clearest proof, if not the first
				return e.lacks(i, missing, m.adder)
			}
			return e.lacks(i, missing, m.placer)
		})
	}
	e.compare(i, mark)
}

// compare looks for elements that the process of a read had added or read before.
func (e *elementsAudit) compare(i, mark int32) {
	known := e.knownTo(i)
	lacking := func(v value) bool { return e.in[v] != mark && e.elements[v].adder >= 0 }
	if n := slices.IndexFunc(known.added, lacking); n >= 0 {
		v := known.added[n]
		e.miss(MissedOwnWrite, i, v, e.elements[v].adder)
	}
	if known.read > 0 {
		before := e.object.Seen(int(known.read - 1))
		if n := slices.IndexFunc(before, lacking); n >= 0 {
			e.miss(NonMonotonicRead, i, before[n], known.read-1)
			return
		}
	}
	known.read = mark
}

func (e *elementsAudit) knownTo(i int32) *seen {
	process := e.pair(i).Process
	if e.known[process] == nil {
		e.known[process] = &seen{}
	}
	return e.known[process]
}

func (e *elementsAudit) miss(name string, i int32, v value, shown int32) {
	if e.elements[v].gone {
		e.mention(name, i, func() example { return e.lacks(i, v, shown) })
		return
	}
	e.note(name, i, func() example { return e.lacks(i, v, shown) })
}

func (e *elementsAudit) add(i int32) {
	v := e.object.Ops[i].Value
	m := &e.elements[v]
	if !e.object.Ops[i].Pending() {
		known := e.knownTo(i)
		known.added = append(known.added, v)
	}
	if m.adder != i {
		return
	}
	switch {
	case e.failed(i):
		if m.placed < linear.Never {
			e.note(AbortedRead, i, func() example {
				op := e.op(i)
				return e.example(v, []int32{i, m.placer}, "%s had failed, but %s included the element.", op.Title(), e.reader(m.placer))
			})
		}
		return
	case m.gone && m.acked < linear.Never:
		e.note(LostWrite, i, func() example {
			op := e.op(i)
			last := e.last[len(e.last)-1]
			return e.example(v, []int32{i, last}, "%s, but the element is missing from the final reads. "+
				"For example, %s did not include element %s.", &op, e.reader(last), e.spell(v))
		})
	case m.gone:
		e.note(VanishedWrite, i, func() example {
			op := e.op(i)
			last := e.last[len(e.last)-1]
			return e.example(v, []int32{i, m.placer, last},
				"%[1]s included element %[2]s, but the element is missing from the final reads. For example, %[3]s did not include element %[2]s. "+
					"%[4]s never completed.",
				e.reader(m.placer), e.spell(v), e.reader(last), words.Upper(op.Title()))
		})
	}
	if m.most > m.adds || m.most > 1 && e.keys.spec.fast == sets {
		e.note(Duplicate, i, func() example {
			op, why := e.op(i), "%s included element %s %s, so %s took effect more than once."
			if m.adds > 1 && m.most > m.adds {
				why = "%s included element %s %s, which is more often than %s and the other writes of that element can explain."
			}
			times := Times(int(m.most))
			if m.most > 2 { // keeps two numbers apart
				times = "a total of " + times
			}
			return e.example(v, []int32{i, m.mostIn}, why, e.reader(m.mostIn), e.spell(v), times, op.Title())
		})
	}
}

// reader names a read without what it returned, which may be long.
func (e *elementsAudit) reader(i int32) string {
	op := e.op(i)
	return fmt.Sprintf("process %d's read (%s)", op.Process, op.When())
}

func (e *elementsAudit) spell(v value) string { return Spell(e.texts[v]) }

// lacks explains a read that lacks an element which an operation had added or shown before.
func (e *elementsAudit) lacks(i int32, v value, shown int32) example {
	read, before := e.op(i), e.op(shown)
	why := read.After(&before)
	if before.op.ReadOnly {
		why = fmt.Sprintf("although %s had already included it", e.reader(shown))
	}
	stale := e.example(v, []int32{i, shown, e.elements[v].first}, "%s did not include element %s, %s.", e.reader(i), e.spell(v), why)
	stale.missed = new(before.Recorded.Index)
	return stale
}

// example shows operations as far as they are about one element.
func (e *elementsAudit) example(v value, ops []int32, format string, args ...any) example {
	about := example{ops: e.operations(ops...), sentence: fmt.Sprintf(format, args...)}
	for i := range about.ops {
		if op := &about.ops[i]; op.op.ReadOnly {
			shown := slices.Clone(Elements(op.Output))
			op.Output, _ = history.Normalize(slices.DeleteFunc(shown, func(x any) bool { return !Same(x, e.texts[v]) }))
		}
	}
	return about
}

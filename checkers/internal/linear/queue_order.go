package linear

import (
	"cmp"
	"container/heap"
	"slices"
)

// write finds the legal order. Every value is enqueued and dequeued between two pauses.
func (q *Queues) write() {
	q.order = q.order[:0]
	values := slices.Clone(q.values)
	for _, value := range values {
		v := &q.items[value]
		v.part = int32(q.nextPause(v.outCall))
	}
	slices.SortStableFunc(values, func(a, b int32) int { return cmp.Compare(q.items[a].part, q.items[b].part) })
	for n := 0; n <= len(q.pauses); n++ {
		end := 0
		for end < len(values) && q.items[values[end]].part == int32(n) {
			end++
		}
		if q.fifo {
			q.writeInOrder(values[:end])
		} else {
			q.writeInAnyOrder(values[:end])
		}
		values = values[end:]
		if n < len(q.pauses) {
			q.order = append(q.order, q.pauses[n].dequeue)
		}
	}
}

// writeInAnyOrder places every operation at its call, but no dequeue before the enqueue of its value.
func (q *Queues) writeInAnyOrder(values []int32) {
	type placed struct {
		at int64
		op int32
	}
	all := make([]placed, 0, 2*len(values))
	for _, value := range values {
		v := &q.items[value]
		all = append(all, placed{v.inCall, v.enqueue})
		if v.dequeue >= 0 {
			all = append(all, placed{v.outCall, v.dequeue})
		}
	}
	slices.SortStableFunc(all, func(a, b placed) int { return cmp.Compare(a.at, b.at) })
	for _, p := range all {
		q.order = append(q.order, p.op)
	}
}

// writeInOrder finds an order of the values that fits both their enqueues and their dequeues, and then places every
// enqueue as early as it can.
func (q *Queues) writeInOrder(values []int32) {
	line := q.line(values)
	returns := make([]int64, len(line)+1) // by place: the first return of the dequeues from there on
	returns[len(line)] = Never
	for n := len(line) - 1; n >= 0; n-- {
		returns[n] = min(returns[n+1], q.items[line[n]].outReturn)
	}
	in, out := 0, 0
	for in < len(line) {
		if v := &q.items[line[in]]; v.inCall < returns[out] || out == in {
			q.order = append(q.order, v.enqueue)
			in++
			continue
		}
		q.order = append(q.order, q.items[line[out]].dequeue)
		out++
	}
	for ; out < len(line) && q.items[line[out]].dequeue >= 0; out++ {
		q.order = append(q.order, q.items[line[out]].dequeue)
	}
}

// line returns the values, given by the calls of their enqueues, in the order in which they pass through the queue:
// next is, of those that can be enqueued next, the one whose dequeue was called first.
func (q *Queues) line(values []int32) []int32 {
	line := make([]int32, 0, len(values))
	byReturn := slices.Clone(values)
	q.byInReturn(byReturn)
	ready := &byOutCall{items: q.items}
	for len(line) < len(values) {
		for q.items[byReturn[0]].done {
			byReturn = byReturn[1:]
		}
		first := q.items[byReturn[0]].inReturn
		for n := len(line) + ready.Len(); n < len(values) && q.items[values[n]].inCall < first; n++ {
			heap.Push(ready, values[n])
		}
		v := heap.Pop(ready).(int32)
		q.items[v].done = true
		line = append(line, v)
	}
	return line
}

// byOutCall is a heap of values by the calls of their dequeues.
type byOutCall struct {
	items  []item
	values []int32
}

func (h *byOutCall) Len() int { return len(h.values) }
func (h *byOutCall) Less(a, b int) bool {
	return h.items[h.values[a]].outCall < h.items[h.values[b]].outCall
}
func (h *byOutCall) Swap(a, b int) { h.values[a], h.values[b] = h.values[b], h.values[a] }
func (h *byOutCall) Push(v any)    { h.values = append(h.values, v.(int32)) }
func (h *byOutCall) Pop() any {
	v := h.values[len(h.values)-1]
	h.values = h.values[:len(h.values)-1]
	return v
}

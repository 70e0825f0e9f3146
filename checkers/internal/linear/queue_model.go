package linear

import (
	"encoding/binary"
	"slices"
)

// QueueModel returns a queue, first in first out or in any order. Its states are the values in it.
//
// A pending dequeue may have taken any value if the order is any. Its state only counts such dequeues: which values
// they took does not matter before another dequeue finds nothing. They may even have taken one that was enqueued after
// their place in the order, since they may as well stand later.
func QueueModel(fifo bool) Model {
	m := &queueModel{fifo: fifo, numbers: map[string]int32{}}
	m.number(nil)
	return m
}

type queueModel struct {
	fifo    bool
	states  [][]int32 // in any order: the number of pending dequeues, and then the values, sorted
	numbers map[string]int32
	next    []int32 // a buffer for the state after a step
	key     []byte
	memory  int64 // bytes of the states
}

func (m *queueModel) bytes() int64 { return m.memory }

// numberNext returns the number of the state in m.next. Most steps of a search lead to a known state, and then allocate nothing.
func (m *queueModel) numberNext() int32 {
	known := len(m.states)
	n := m.number(m.next)
	if len(m.states) > known {
		m.states[n] = slices.Clone(m.next)
	}
	return n
}

// number returns the number of a state. It keeps the slice if the state is new.
func (m *queueModel) number(state []int32) int32 {
	m.key = m.key[:0]
	for _, v := range state {
		m.key = binary.LittleEndian.AppendUint32(m.key, uint32(v))
	}
	n, known := m.numbers[string(m.key)]
	if !known {
		n = int32(len(m.states))
		m.states = append(m.states, state)
		m.numbers[string(m.key)] = n
		m.memory += 2*int64(len(m.key)) + 64
	}
	return n
}

func (*queueModel) Init() int32 { return 0 }

func (m *queueModel) Step(state int32, o *Op) (int32, bool) {
	if m.fifo {
		return m.inOrder(state, o)
	}
	return m.inAnyOrder(state, o)
}

func (m *queueModel) inOrder(state int32, o *Op) (int32, bool) {
	now := m.states[state]
	switch {
	case o.Kind == Enqueue:
		m.next = append(m.next[:0], now...)
		m.next = append(m.next, o.Value)
		return m.numberNext(), true
	case o.empty():
		return state, len(now) == 0
	case len(now) == 0:
		return state, o.Pending()
	case o.Pending() || now[0] == o.Value:
		return m.number(now[1:]), true
	}
	return state, false
}

func (m *queueModel) inAnyOrder(state int32, o *Op) (int32, bool) {
	now := m.states[state]
	if len(now) == 0 {
		now = []int32{0} // the initial state
	}
	pending, values := now[0], now[1:]
	switch {
	case o.Kind == Enqueue:
		at, _ := slices.BinarySearch(values, o.Value)
		m.next = append(m.next[:0], now...)
		m.next = slices.Insert(m.next, at+1, o.Value)
		return m.numberNext(), true
	case o.empty():
		m.next = append(m.next[:0], pending-int32(len(values)))
		return m.numberNext(), len(values) <= int(pending)
	case o.Pending():
		m.next = append(m.next[:0], now...)
		m.next[0]++
		return m.numberNext(), true
	}
	at, in := slices.BinarySearch(values, o.Value)
	if !in {
		return state, false
	}
	m.next = append(m.next[:0], now...)
	m.next = slices.Delete(m.next, at+1, at+2)
	return m.numberNext(), true
}

// queueReplay is a queue for one pass along an order in which every value is enqueued once. It keeps its state to
// itself, so that a step takes constant time.
type queueReplay struct {
	fifo  bool
	in    []bool  // by value
	line  []int32 // the values that were enqueued since the queue was empty, or those in it if it is first in first out
	count int     // of values in the queue
	// pending dequeues may have taken any value, as in QueueModel.
	pending int
}

func (*queueReplay) Init() int32 { return 0 }

func (m *queueReplay) Step(_ int32, o *Op) (int32, bool) {
	switch {
	case o.Kind == Enqueue:
		m.in[o.Value] = true
		m.line = append(m.line, o.Value)
		m.count++
		return 0, true
	case o.empty():
		return 0, m.clear()
	case o.Pending() && !m.fifo:
		m.pending++
		return 0, true
	case o.Pending() && m.count == 0:
		return 0, true
	case o.Pending():
		return 0, m.take(m.line[0])
	}
	return 0, m.take(o.Value)
}

func (m *queueReplay) take(v int32) bool {
	if !m.in[v] || m.fifo && m.line[0] != v {
		return false
	}
	m.in[v] = false
	m.count--
	if m.fifo {
		m.line = m.line[1:]
	}
	return true
}

// clear empties the queue, if pending dequeues can have taken the rest.
func (m *queueReplay) clear() bool {
	if m.count > m.pending {
		return false
	}
	m.pending -= m.count
	for _, v := range m.line {
		m.in[v] = false
	}
	m.line, m.count = m.line[:0], 0
	return true
}

package simnet

// queue is a FIFO queue that reuses its storage.
type queue[T any] struct {
	items []T
	head  int // the index of the oldest item
}

func (q *queue[T]) empty() bool { return q.head == len(q.items) }

// all returns the items, oldest first. The result is valid until the queue changes.
func (q *queue[T]) all() []T { return q.items[q.head:] }

func (q *queue[T]) first() *T { return &q.items[q.head] }

// push appends an item and returns its location, which is valid until the queue changes.
func (q *queue[T]) push(item T) *T {
	if len(q.items) == cap(q.items) && q.head > len(q.items)/2 {
		kept := copy(q.items, q.all())
		clear(q.items[kept:])
		q.items = q.items[:kept]
		q.head = 0
	}
	q.items = append(q.items, item)
	return &q.items[len(q.items)-1]
}

func (q *queue[T]) pop() T {
	item := q.items[q.head]
	clear(q.items[q.head : q.head+1])
	q.head++
	return item
}

func (q *queue[T]) reset() { *q = queue[T]{} }

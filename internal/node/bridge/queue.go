package bridge

import (
	"context"
	"io"
	"sync"
)

// Queue holds the lines for one receiver, so that a slow receiver never blocks the sender.
type Queue struct {
	mu     sync.Mutex
	lines  []byte
	filled chan struct{}
}

// NewQueue returns an empty queue.
func NewQueue() *Queue { return &Queue{filled: make(chan struct{}, 1)} }

// Put adds a copy of a line, which has no newline. If the queue is full, it drops the line and returns false.
func (q *Queue) Put(line []byte) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.lines)+len(line) >= MaxBacklog {
		return false
	}

	q.lines = append(q.lines, line...)
	q.lines = append(q.lines, '\n')
	select {
	case q.filled <- struct{}{}:
	default:
	}
	return true
}

// take empties the queue and returns its lines.
func (q *Queue) take() []byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	lines := q.lines
	q.lines = nil
	return lines
}

// Drain writes lines as they are added, until ctx ends or a write fails.
func (q *Queue) Drain(ctx context.Context, to io.Writer) {
	for ctx.Err() == nil {
		if lines := q.take(); len(lines) > 0 {
			if _, err := to.Write(lines); err != nil {
				return
			}
		}
		select {
		case <-q.filled:
		case <-ctx.Done():
		}
	}
}

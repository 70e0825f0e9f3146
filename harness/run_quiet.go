package harness

import (
	"context"
	"slices"
	"sync"
	"time"
)

// quietPeriods are the times without faults that a project's tests ask for. It is safe for concurrent use, and nil has none.
type quietPeriods struct {
	mu     sync.Mutex
	until  time.Time
	length time.Duration // of the request that lasts until then
	ends   []context.CancelFunc

	pausedBy []string    // the nodes that have not yet resumed the faults
	waiting  chan string // the nodes that wait for the confirmation of a pause
}

func newQuietPeriods() *quietPeriods {
	const maxWaiting = 1000 // far more than a project has containers
	return &quietPeriods{waiting: make(chan string, maxWaiting)}
}

// pause ends the active faults, and prevents others until the node resumes them.
func (q *quietPeriods) pause(node string) {
	if q == nil {
		return
	}
	q.mu.Lock()
	q.pausedBy = append(q.pausedBy, node)
	q.mu.Unlock()
	q.request(0)

	select {
	case q.waiting <- node:
	default: // its program gives up by itself
	}
}

func (q *quietPeriods) resume(node string) {
	if q == nil {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if i := slices.Index(q.pausedBy, node); i >= 0 {
		q.pausedBy = slices.Delete(q.pausedBy, i, i+1)
	}
}

// request ends the active faults. Requests that overlap merge.
func (q *quietPeriods) request(length time.Duration) {
	if q == nil {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if until := time.Now().Add(length); until.After(q.until) {
		q.until = until
		q.length = length
	}
	for _, end := range q.ends {
		end()
	}
	q.ends = nil
}

func (q *quietPeriods) isNow() bool {
	if q == nil {
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.holds()
}

func (q *quietPeriods) holds() bool { return len(q.pausedBy) > 0 || time.Now().Before(q.until) }

// duringFault returns a context that also ends with a request. If it has, healed makes the period start again, so that the time which
// the heal has taken does not shorten it.
func (q *quietPeriods) duringFault(parent context.Context) (ctx context.Context, healed func()) {
	if q == nil {
		return parent, func() {}
	}
	ctx, end := context.WithCancel(parent)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ends = append(q.ends, end)
	if q.holds() { // the request came during the injection
		end()
	}

	return ctx, func() {
		defer end()
		q.mu.Lock()
		defer q.mu.Unlock()
		if ctx.Err() != nil && parent.Err() == nil {
			q.until = later(q.until, time.Now().Add(q.length))
		}
	}
}

package harness

import (
	"sync/atomic"
	"time"
)

// currentWait is what a run is waiting for, for [Status]. Setting it wakes no goroutine, so it cannot change a simulation.
type currentWait struct{ atomic.Pointer[wait] }

type wait struct {
	subject      string
	began, limit time.Time
}

// begin records a wait that ends by a time, until the result is called. If waits overlap, the latest counts.
func (c *currentWait) begin(subject string, limit time.Time) (end func()) {
	w := &wait{subject: subject, began: time.Now(), limit: limit}
	c.Store(w)
	return func() { c.CompareAndSwap(w, nil) }
}

func (c *currentWait) fill(s *Status) {
	s.Wait = WaitStatus{}
	if w := c.Load(); w != nil {
		s.Wait = WaitStatus{For: w.subject, Elapsed: time.Since(w.began), Left: max(time.Until(w.limit), 0)}
	}
}

// WaitStatus describes a wait within a phase of a run. The zero value means that there is none.
type WaitStatus struct {
	For     string // as in "the recovery"
	Elapsed time.Duration
	Left    time.Duration // until the run gives up
}

package harness

import (
	"sync"
	"time"
)

// The pauses between the calls of a relieved load.
const (
	reliefInterval = 250 * time.Millisecond // after the application has failed to recover
	outageInterval = 2 * time.Second        // in an outage that has outlasted common timeouts
)

// gate can delay the calls of a load, skip them, or reduce them to one at a time. It is safe for concurrent use.
type gate struct {
	mu        sync.Mutex
	heldUntil time.Time
	isClosed  bool

	relief time.Duration // the pause between calls, or 0 for the full load
	caller *worker       // of a relieved load; nil between its calls
	next   time.Time
}

func (g *gate) holdFor(d time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.heldUntil = time.Now().Add(d)
}

func (g *gate) isHeld() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return time.Now().Before(g.heldUntil)
}

// setClosed stops or resumes the load. Unlike a hold, it skips the calls, which would otherwise arrive in a burst after a long wait.
func (g *gate) setClosed(isClosed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isClosed = isClosed
}

// relieve admits one call at a time, with a pause after each. The pause 0 restores the full load.
func (g *gate) relieve(pause time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.relief = pause
}

// admit reports whether a worker may make its call, instead of skipping it.
func (g *gate) admit(w *worker) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isClosed {
		return false
	}
	if g.relief == 0 {
		return true
	}
	if g.caller != nil || time.Now().Before(g.next) {
		return false
	}
	g.caller = w
	return true
}

// release is called when a worker's call has completed.
func (g *gate) release(w *worker) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.caller == w {
		g.caller = nil
		g.next = time.Now().Add(g.relief)
	}
}

// passGate waits until the gate lets a worker make a call. It returns false if the load stops first.
func (l *load) passGate(w *worker) bool {
	for l.gate.isHeld() {
		if !l.sleep(backoff(w.rng)) {
			return false
		}
	}
	for !l.gate.admit(w) {
		if !l.sleep(backoff(w.rng)) || !l.awaitTurn(w) {
			return false
		}
	}
	return true
}

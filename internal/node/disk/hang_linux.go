package disk

import (
	"context"
	"sync"
)

// gate blocks syncs while the disk hangs. The zero value is open.
type gate struct {
	mu      sync.Mutex
	mode    Mode
	changed chan struct{} // closed when the mode is set again
	blocked int64         // how many syncs have had to wait
}

// set changes the mode unless it is "", and returns how many syncs have had to wait so far.
func (g *gate) set(mode Mode) int64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	if mode != "" {
		if g.changed != nil {
			close(g.changed)
		}
		g.mode = mode
		g.changed = make(chan struct{})
	}
	return g.blocked
}

// pass waits until the disk works. It returns false if the caller was interrupted in the mode [Killable].
func (g *gate) pass(ctx context.Context) bool {
	for first := true; ; first = false {
		g.mu.Lock()
		mode := g.mode
		changed := g.changed
		hangs := mode == Hanging || mode == Killable
		if hangs && first {
			g.blocked++
		}
		g.mu.Unlock()
		if !hangs {
			return true
		}

		var interrupted <-chan struct{}
		if mode == Killable {
			interrupted = ctx.Done()
		}
		select {
		case <-changed:
		case <-interrupted:
			return false
		}
	}
}

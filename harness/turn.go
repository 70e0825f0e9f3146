package harness

import (
	"context"
	"sync"
)

// turn is the right of one call of [Fault].Inject or of a heal to act on the cluster. Only one lane has it at a time.
type turn struct {
	acting chan struct{} // the lock of all lanes

	mu    sync.Mutex
	held  bool
	ended bool // the harness no longer waits for the call, which may still be running
}

type turnKey struct{}

// takeTurn waits until no other lane is acting. It returns a context for [AllowOtherFaults], and the function that ends the turn.
func takeTurn(ctx context.Context, acting chan struct{}) (_ context.Context, end func()) {
	t := &turn{acting: acting}
	t.acquire()
	return context.WithValue(ctx, turnKey{}, t), t.end
}

func (t *turn) acquire() {
	t.acting <- struct{}{}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended {
		<-t.acting
		return
	}
	t.held = true
}

// release reports whether the lock was held.
func (t *turn) release() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.held {
		return false
	}
	t.held = false
	<-t.acting
	return true
}

func (t *turn) end() {
	t.mu.Lock()
	t.ended = true
	t.mu.Unlock()
	t.release()
}

// AllowOtherFaults calls wait, and lets other lanes inject and heal faults until it returns. Use it during [Fault].Inject or a heal
// to wait for something that another fault may prevent, such as a quorum. Any running node may have changed its state afterwards.
// With any other context, it only calls wait.
func AllowOtherFaults(ctx context.Context, wait func() error) error {
	if t, ok := ctx.Value(turnKey{}).(*turn); ok && t.release() {
		defer t.acquire()
	}
	return wait()
}

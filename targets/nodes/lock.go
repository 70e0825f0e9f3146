package nodes

import (
	"context"
	"sync"
)

// actionLock is a mutex that may be held while waiting. In simulation, a goroutine that waits for a sync.Mutex stops virtual time,
// so the holder would never finish. The zero value is unlocked.
type actionLock struct {
	once sync.Once
	held chan struct{}
}

func (l *actionLock) Lock() { l.channel() <- struct{}{} }

func (l *actionLock) channel() chan struct{} {
	l.once.Do(func() { l.held = make(chan struct{}, 1) })
	return l.held
}

// LockContext is Lock, except that it returns an error if ctx ends first.
func (l *actionLock) LockContext(ctx context.Context) error {
	select {
	case l.channel() <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l *actionLock) Unlock() { <-l.held }

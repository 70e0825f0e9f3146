package nodes

import "sync"

// actionLock is a mutex that may be held while waiting. In simulation, a goroutine that waits for a sync.Mutex stops virtual time,
// so the holder would never finish. The zero value is unlocked.
type actionLock struct {
	once sync.Once
	held chan struct{}
}

func (l *actionLock) Lock() {
	l.once.Do(func() { l.held = make(chan struct{}, 1) })
	l.held <- struct{}{}
}

func (l *actionLock) Unlock() { <-l.held }

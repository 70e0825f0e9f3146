package virtualtime

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// In each function, the mutex that is held in the line "wait()" was locked in the line that ends with "// held", if there is one.
const lockingSource = `package store

func (s *store) deferred() {
	s.mu.Lock() // held
	defer s.mu.Unlock()
	for range 3 {
		wait()
	}
}

func (s *store) early() {
	s.mu.Lock() // held
	if s.closed {
		s.mu.Unlock()
		return
	}
	wait()
	s.mu.Unlock()
}

func (s *store) before() {
	s.mu.Lock()
	s.n++
	s.mu.Unlock()
	wait()
}

func (s *store) reading() {
	s.all.RLock() // held
	s.mu.Lock()
	s.mu.Unlock()
	wait()
}

func (s *store) another() {
	s.mu.Lock()
	defer s.mu.Unlock()
	go func() {
		wait()
	}()
}

func none() {
	wait()
}
`

func TestLockedSince(t *testing.T) {
	path := filepath.Join(t.TempDir(), "store.go")
	if err := os.WriteFile(path, []byte(lockingSource), 0o600); err != nil {
		t.Fatal(err)
	}
	held, name := "", ""
	for i, line := range strings.Split(lockingSource, "\n") {
		place := fmt.Sprintf("%s:%d", path, i+1)
		switch {
		case strings.HasPrefix(line, "func "):
			held, name = "", line
		case strings.HasSuffix(line, "// held"):
			held = place
		case strings.HasSuffix(line, "wait()"):
			if got := lockedSince(place); got != held {
				t.Errorf("%s %q, expected %q", name, got, held)
			}
		}
	}
	if got := lockedSince(filepath.Join(t.TempDir(), "gone.go:7")); got != "" {
		t.Errorf("without a source: %q", got)
	}
}

// TestAOnceIsHeld: whoever calls a sync.Once while its function runs waits for a mutex too.
func TestAOnceIsHeld(t *testing.T) {
	const dump = `goroutine 9 [sync.Mutex.Lock, synctest bubble 1]:
sync.(*Once).doSlow(0xc000, 0x1)
	/go/sync/once.go:73 +0x1
store.late(...)
	/src/store.go:5 +0x1

goroutine 10 [sleep (durable), synctest bubble 1]:
time.Sleep(0x1)
	/go/runtime/time.go:361 +0x1
store.dial()
	/src/store.go:20 +0x1
sync.(*Once).doSlow(0xc000, 0x1)
	/go/sync/once.go:78 +0x1
store.first(...)
	/src/store.go:9 +0x1
`
	got := diagnose(errIdle, dump).Error()
	if !strings.Contains(got, "store.first locked a mutex at /src/store.go:9\n") || !strings.Contains(got, "store.late at /src/store.go:5") {
		t.Error(got)
	}
}

// TestACondHoldsNothing: a sync.Cond unlocks its mutex while it waits, and no other one.
func TestACondHoldsNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "store.go")
	if err := os.WriteFile(path, []byte(lockingSource), 0o600); err != nil {
		t.Fatal(err)
	}
	place := func(function string) string {
		before, _, _ := strings.Cut(lockingSource, function)
		_, after, _ := strings.Cut(lockingSource, function)
		after, _, _ = strings.Cut(after, "wait()")
		return fmt.Sprintf("%s:%d +0x1", path, 1+strings.Count(before+after, "\n"))
	}
	dump := "goroutine 1 [sync.Mutex.Lock, synctest bubble 1]:\nstore.late()\n\t/src/store.go:5 +0x1\n\n" +
		"goroutine 2 [sync.Cond.Wait (durable), synctest bubble 1]:\nsync.(*Cond).Wait(0xc0)\n\t/go/sync/cond.go:71 +0x1\n" +
		"store.inner()\n\t" + place("deferred()") + "\nstore.outer()\n\t" + place("early()") + "\n"
	if got := diagnose(errIdle, dump).Error(); strings.Contains(got, "store.inner") || !strings.Contains(got, "store.outer locked a mutex at") {
		t.Error(got)
	}
}

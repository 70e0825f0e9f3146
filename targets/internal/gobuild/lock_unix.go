//go:build unix

package gobuild

import (
	"errors"
	"os"
	"syscall"
)

// tryLock locks a file until it is closed, and returns false if another process holds the lock. A file system without locks counts
// as unlocked: concurrent builds then repeat each other's work, but stay correct.
func tryLock(file *os.File) bool {
	return !errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

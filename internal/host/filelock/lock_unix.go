//go:build unix

package filelock

import (
	"errors"
	"os"
	"syscall"
)

func tryLock(file *os.File, kind Kind) bool {
	how := syscall.LOCK_EX
	if kind == Shared {
		how = syscall.LOCK_SH
	}
	return !errors.Is(syscall.Flock(int(file.Fd()), how|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

// HoldDir marks a directory as in use, until release is called or this process exits.
func HoldDir(path string) (release func()) {
	dir, err := os.Open(path)
	if err != nil { // the caller's own use of the directory reports that
		return func() {}
	}
	tryLock(dir, Exclusive)
	return func() { _ = dir.Close() }
}

// IsAbandoned reports whether no process holds a directory. It returns false if the file system cannot tell.
func IsAbandoned(path string) bool {
	dir, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = dir.Close() }()
	return syscall.Flock(int(dir.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) == nil
}

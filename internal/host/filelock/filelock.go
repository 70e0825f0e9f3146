// Package filelock coordinates capsize's processes through advisory locks on files. A lock lasts until its file is closed or its process
// exits.
//
// Where the operating system or the file system has no such locks, every attempt succeeds.
package filelock

import (
	"context"
	"errors"
	"os"
	"time"
)

// Kind says whether other processes may hold a lock at the same time.
type Kind int

// The kinds of lock.
const (
	Exclusive Kind = iota
	Shared
)

// ErrHeld means that another process holds a conflicting lock.
var ErrHeld = errors.New("another process holds the lock")

// Try locks a file, which it creates if necessary, or returns [ErrHeld].
func Try(path string, kind Kind) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	if !tryLock(file, kind) {
		_ = file.Close()
		return nil, ErrHeld
	}
	return file, nil
}

const (
	pollInterval   = 50 * time.Millisecond
	reportInterval = time.Second
)

// Wait is like [Try], but waits until the lock is free. It calls onWait after each second of waiting.
func Wait(ctx context.Context, path string, kind Kind, onWait func()) (*os.File, error) {
	report := time.NewTicker(reportInterval)
	defer report.Stop()
	for {
		file, err := Try(path, kind)
		if !errors.Is(err, ErrHeld) {
			return file, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-report.C:
			onWait()
		case <-time.After(pollInterval):
		}
	}
}

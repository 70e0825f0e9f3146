package server

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// spacePollInterval is how often a watched disk is checked. A server may delete files as soon as a write has failed.
const spacePollInterval = 20 * time.Millisecond

// disks tells a disk that a fault has filled from one that ran out of space.
type disks struct {
	mu     sync.Mutex
	filled string // the directory that is filled on purpose, or ""
}

func (d *disks) setFilled(dir string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.filled = dir
}

func (d *disks) fill(ctx context.Context, dir string) error {
	d.setFilled(dir)
	err := fillDisk(ctx, dir)
	if err != nil {
		d.setFilled("")
	}
	return err
}

func (d *disks) free(dir string) error {
	err := freeDisk(dir)
	if err == nil {
		d.setFilled("")
	}
	return err
}

// awaitFull returns the first of the directories that runs out of space, or "" when ctx ends.
func (d *disks) awaitFull(ctx context.Context, dirs []string) string {
	ticker := time.NewTicker(spacePollInterval)
	defer ticker.Stop()
	for {
		for _, dir := range dirs {
			if d.ranOut(dir) {
				return dir
			}
		}
		select {
		case <-ctx.Done():
			return ""
		case <-ticker.C:
		}
	}
}

// ranOut reports whether a directory has no blocks or inodes left, although no fault has filled it.
func (d *disks) ranOut(dir string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	var space unix.Statfs_t
	if dir == d.filled || unix.Statfs(dir, &space) != nil {
		return false
	}
	return space.Bavail == 0 || space.Files > 0 && space.Ffree == 0
}

package server

import (
	"encoding/binary"
	"fmt"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// openCounter counts how often some files of one directory are opened. It uses inotify only from the first call of watch on, because a
// user can have few instances.
type openCounter struct {
	inotify int
	counts  map[int]int // by watch
}

// watch starts counting for a file.
func (c *openCounter) watch(path string) (watch int, err error) {
	if c.counts == nil {
		if c.inotify, err = unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC); err != nil {
			return 0, fmt.Errorf("inotify: %w", err)
		}
		c.counts = map[int]int{}

		// inotify merges equal events that follow each other. Those of the directory come between those of a file.
		if _, err := unix.InotifyAddWatch(c.inotify, filepath.Dir(path), unix.IN_OPEN); err != nil {
			return 0, fmt.Errorf("inotify: %w", err)
		}
	}
	c.drain()
	if watch, err = unix.InotifyAddWatch(c.inotify, path, unix.IN_OPEN); err != nil {
		return 0, fmt.Errorf("inotify: %w", err)
	}
	return watch, nil
}

func (c *openCounter) count(watch int) int {
	c.drain()
	return c.counts[watch]
}

// forget is for a file that is being removed, which ends its watch.
func (c *openCounter) forget(watch int) { delete(c.counts, watch) }

func (c *openCounter) drain() {
	var buffer [4096]byte
	for c.counts != nil {
		n, err := unix.Read(c.inotify, buffer[:])
		if err != nil {
			return
		}
		for events := buffer[:n]; len(events) > 0; {
			var e unix.InotifyEvent
			size, _ := binary.Decode(events, binary.NativeEndian, &e) // the kernel returns whole events
			if e.Mask&unix.IN_OPEN != 0 {
				c.counts[int(e.Wd)]++
			}
			events = events[size+int(e.Len):]
		}
	}
}

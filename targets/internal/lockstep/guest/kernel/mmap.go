//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
)

// mapping is a range of memory through which a file can be modified.
type mapping struct {
	start, end uintptr
	inode      *inode
}

var mappings []*mapping

// onMapping answers mmap, mremap, munmap and msync.
func (c *call) onMapping() (uintptr, syscall.Errno) {
	switch c.trap {
	case syscall.SYS_MMAP:
		return c.mapMemory()
	case syscall.SYS_MREMAP:
		return c.remap()
	}

	start := c.args[0]
	end := start + c.args[1]
	for _, m := range mappings {
		switch {
		case c.trap == syscall.SYS_MUNMAP && start <= m.start && m.end <= end:
			mappings = without(mappings, m)
		case c.trap == syscall.SYS_MSYNC && start < m.end && m.start < end && c.int(2)&syscall.MS_SYNC != 0:
			m.inode.sync()
		}
	}
	return c.pass()
}

func (c *call) remap() (uintptr, syscall.Errno) {
	start, errno := c.pass()
	for _, m := range mappings {
		if errno == 0 && m.start == c.args[0] {
			m.start = start
			m.end = start + c.args[2]
		}
	}
	return start, errno
}

func (c *call) mapMemory() (uintptr, syscall.Errno) {
	flags := c.int(3)
	if flags&syscall.MAP_ANONYMOUS != 0 {
		return c.pass()
	}

	d := lookUp(c.int(4))
	if d == nil {
		return 0, syscall.EBADF
	}
	f, isFile := d.object.(*file)
	if !isFile {
		return 0, syscall.ENODEV
	}

	// Populating would allocate memory for every hole in the file.
	c.args[3] &^= syscall.MAP_POPULATE
	c.args[4] = f.real
	start, errno := c.pass()
	if errno == 0 && flags&syscall.MAP_SHARED != 0 && c.int(2)&syscall.PROT_WRITE != 0 {
		mappings = append(mappings, &mapping{start: start, end: start + c.args[1], inode: f.inode})
		if f.inode.onDisk { // also without a journal, which may start later
			report(wire.Frame{Kind: wire.Mapped, ID: f.inode.number})
		}
	}
	return start, errno
}

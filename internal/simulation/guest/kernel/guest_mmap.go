//go:build capsize_guest

package kernel

import (
	"syscall"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// mapping is a range of memory that is shared with a file.
type mapping struct {
	start, end uintptr
	file       *file
	offset     int64 // in the file
}

var mappings []mapping

// within returns the part of the mapping between two addresses. ok is false if there is none.
func (m mapping) within(start, end uintptr) (part mapping, ok bool) {
	start = max(start, m.start)
	end = min(end, m.end)
	return mapping{start: start, end: end, file: m.file, offset: m.offset + int64(start-m.start)}, start < end
}

// mappingsWithin returns the parts of all mappings between two addresses.
func mappingsWithin(start, end uintptr) (parts []mapping) {
	for _, m := range mappings {
		if part, ok := m.within(start, end); ok {
			parts = append(parts, part)
		}
	}
	return parts
}

func forgetMappings(start, end uintptr) {
	mappings = append(mappingsWithin(0, start), mappingsWithin(end, ^uintptr(0))...)
}

// endOf returns the end of the pages of a range.
func endOf(start, length uintptr) uintptr {
	size := uintptr(syscall.Getpagesize())
	return start + (length+size-1)/size*size
}

// onMapping answers the calls that take a range of memory.
func (c *call) onMapping() (uintptr, syscall.Errno) {
	if c.trap == syscall.SYS_MMAP {
		return c.mapMemory()
	}

	start := c.args[0]
	end := endOf(start, c.args[1])
	result, errno := c.pass()
	if errno != 0 {
		return 0, errno
	}

	switch c.trap {
	case syscall.SYS_MUNMAP:
		forgetMappings(start, end)
	case syscall.SYS_MREMAP:
		moved := mappingsWithin(start, end)
		forgetMappings(start, end)
		if len(moved) > 0 {
			addMapping(mapping{start: result, end: endOf(result, c.args[2]), file: moved[0].file, offset: moved[0].offset})
		}
	case syscall.SYS_MPROTECT:
		for _, m := range mappingsWithin(start, end) {
			m.file.noteProtection(c.int(2))
		}
	case syscall.SYS_MADVISE:
		c.check(abi.MemoryAdvice, c.args[2])
		if c.int(2) == syscall.MADV_REMOVE {
			for _, m := range mappingsWithin(start, end) {
				m.file.inode.noteRemovedPages()
			}
		}
	case syscall.SYS_MSYNC:
		if c.int(2)&syscall.MS_SYNC != 0 {
			return 0, syncMappings(mappingsWithin(start, end))
		}
	}
	return result, 0
}

func syncMappings(parts []mapping) syscall.Errno {
	for _, m := range parts {
		if errno := m.file.sync(&wire.Range{Start: m.offset, End: m.offset + int64(m.end-m.start)}); errno != 0 {
			return errno
		}
	}
	return 0
}

func addMapping(m mapping) {
	forgetMappings(m.start, m.end)
	mappings = append(mappings, m)
}

// noteProtection tells the coordinator if a shared mapping can modify the file. It does so even without a journal, which may start later.
func (f *file) noteProtection(protection int) {
	if protection&syscall.PROT_WRITE != 0 && f.inode.onDisk {
		report(wire.Frame{Kind: wire.Mapped, ID: f.inode.number})
	}
}

func (c *call) mapMemory() (uintptr, syscall.Errno) {
	flags := c.int(3)
	var f *file
	if flags&syscall.MAP_ANONYMOUS == 0 {
		d := lookUp(c.int(4))
		if d == nil {
			return 0, syscall.EBADF
		}
		if f, _ = d.object.(*file); f == nil {
			return 0, syscall.ENODEV
		}

		// Populating would allocate memory for every hole in the file.
		c.args[3] &^= syscall.MAP_POPULATE
		c.args[4] = f.real
	}

	start, errno := c.pass()
	switch end := endOf(start, c.args[1]); {
	case errno != 0:
	case f != nil && flags&syscall.MAP_SHARED != 0:
		addMapping(mapping{start: start, end: end, file: f, offset: int64(c.args[5])})
		f.noteProtection(c.int(2))
	case flags&syscall.MAP_FIXED != 0:
		forgetMappings(start, end)
	}
	return start, errno
}

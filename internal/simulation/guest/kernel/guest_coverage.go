//go:build capsize_guest

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// ShareCounters moves the pages that hold the coverage counters into the shared memory, where they outlive the process. Other variables
// on the first and the last page move with them. There is no heap yet.
func ShareCounters(start, end, pageSize uintptr) {
	first := start &^ (pageSize - 1)
	size := (end+pageSize-1)&^(pageSize-1) - first
	if start == end || size > uintptr(len(shared.Counters)) {
		return
	}

	copy(shared.Counters[:], unsafe.Slice((*byte)(pointerAt(first)), size))
	_, errno := linux(syscall.SYS_MMAP, first, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED|syscall.MAP_FIXED, wire.MemoryFD)
	if errno == 0 {
		shared.CountersAt = wire.Range{Start: int64(start - first), End: int64(end - first)}
	}
}

// DescribePackage reports the coverage meta-data of a package.
func DescribePackage(index int, meta []byte) {
	pin()
	makeRoom()
	report(wire.Frame{Kind: wire.Described, A: int64(index), Data: meta})
	unpin()
}

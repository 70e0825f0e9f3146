package memory

import (
	"runtime"
	"syscall"
)

// UseHugePagesForHeap makes the free part of the Go heap begin with this many bytes of huge pages. They take no memory until they are used.
// That saves the short-lived processes of a simulation most of their page faults, which are slow in virtual machines.
func UseHugePagesForHeap(size int) {
	heap := make([]byte, size)
	_ = syscall.Madvise(heap, syscall.MADV_HUGEPAGE) // small pages do as well
	runtime.GC()
}

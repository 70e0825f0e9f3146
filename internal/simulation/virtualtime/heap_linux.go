package virtualtime

import (
	"sync"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/host/memory"
)

// alignHeap makes the memory that a run uses begin at the same address in all processes with one seed, whatever the program
// has allocated before, which depends on how it was built. The order of a map whose keys are pointers depends on addresses.
//
// For that it fills what is free below a boundary, and keeps it filled.
func alignHeap() {
	useGoroutines()
	const arena, room = 64 << 20, 1 << 16
	filled = make([]unsafe.Pointer, 0, room)
	last := unsafe.Pointer(&make([]byte, room)[0]) // too large for a gap, so it is where the heap ends
	end := uintptr(last) + room
	boundary := (end + arena - 1) / arena * arena
	filled = append(filled, last, unsafe.Pointer(unsafe.SliceData(make([]byte, boundary-end))))
	memory.UseHugePagesForHeap(96 << 20) // the garbage collector is off, so a run uses some 80 MB

	fill := func(allocate func() unsafe.Pointer) {
		for last := uintptr(0); last < boundary; {
			object := allocate()
			filled = append(filled, object)
			last = uintptr(object)
		}
	}
	const page, largest, headerFrom = 8 << 10, 32 << 10, 512
	fill(func() unsafe.Pointer { return unsafe.Pointer(&make([]byte, page)[0]) })
	fill(func() unsafe.Pointer { return unsafe.Pointer(new(byte)) })
	for size := 8; size <= largest; size = nextSize(size) {
		pointers := size / 8
		if size > headerFrom {
			pointers-- // the runtime puts a header before them
		}
		fill(func() unsafe.Pointer { return unsafe.Pointer(&make([]byte, size)[0]) })
		fill(func() unsafe.Pointer { return unsafe.Pointer(&make([]*byte, pointers)[0]) })
	}
}

// filled has what alignHeap allocated, since free memory would be used again.
var filled []unsafe.Pointer

// nextSize returns the next larger size of the objects for which the runtime has memory of their own.
func nextSize(size int) int { return cap(append([]byte(nil), make([]byte, size+1)...)) }

// useGoroutines leaves the runtime with as many ended goroutines in all processes. It uses them again for new ones.
func useGoroutines() {
	const enough = 200
	var waiting, ended sync.WaitGroup
	end := make(chan struct{})
	for range enough {
		waiting.Add(1)
		ended.Go(func() {
			waiting.Done()
			<-end
		})
	}
	waiting.Wait()
	close(end)
	ended.Wait()
}

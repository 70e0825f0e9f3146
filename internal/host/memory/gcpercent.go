package memory

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
)

// TuneGCForLongHistories is for a check that holds hundreds of thousands of operations in memory, next to the cluster under test. It saves much
// of that memory and costs little time.
func TuneGCForLongHistories() { setGCPercent(30) }

// TuneGCForManyShortHistories is for a search in simulation, and for tests that check many histories. With the setting for long histories, a third
// of their time would go into the garbage collector.
func TuneGCForManyShortHistories() { setGCPercent(200) }

const (
	// minGarbage is how many bytes a program may allocate between two collections, however small its heap is. Without that floor, a
	// short command would collect continually, and each run of a search would fault in its memory again.
	minGarbage = 32 << 20
	// minHeap is the size that the runtime assumes for a smaller heap.
	minHeap = 4 << 20
)

// ofLargeHeap is the percentage for a heap that needs no floor.
var ofLargeHeap atomic.Uint64

var following sync.Once

// setGCPercent tunes the garbage collector, unless the user has set GOGC.
func setGCPercent(percent uint64) {
	if os.Getenv("GOGC") != "" {
		return
	}
	ofLargeHeap.Store(percent)
	adjustGC()
	following.Do(adjustGCAfterEachCollection)
}

// adjustGC raises the percentage as far as the floor requires, because the runtime has no setting for a floor.
func adjustGC() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	floor := minGarbage * 100 / max(live[0].Value.Uint64(), minHeap)
	debug.SetGCPercent(int(max(ofLargeHeap.Load(), floor)))
}

func adjustGCAfterEachCollection() {
	garbage := new(*byte) // a pointer, because the runtime may batch tiny objects without one
	runtime.AddCleanup(garbage, func(struct{}) {
		adjustGC()
		adjustGCAfterEachCollection()
	}, struct{}{})
}

//go:build capsize_guest

package kernel

import "unsafe"

// These names belong to the runtime, or to the file that package guest adds to it.

//go:linkname now runtime.faketime
var now int64

//go:linkname wallOffset runtime.simWallOffset
var wallOffset int64

//go:linkname wallClockReads runtime.simWallClockReads
var wallClockReads int64

//go:linkname stepDeadline runtime.simStepDeadline
var stepDeadline int64

// countdown is the number of scheduling points until the runtime calls [Visit].
//
//go:linkname countdown runtime.simCountdown
var countdown int64

//go:linkname startingStackSize runtime.startingStackSize
var startingStackSize uint32

// Between pin and unpin no other goroutine runs, not even for the garbage collector.
//
//go:linkname pin runtime.procPin
func pin() int

//go:linkname unpin runtime.procUnpin
func unpin()

//go:linkname canYield runtime.simCanYield
func canYield() bool

//go:linkname awaitIdle runtime.simAwaitIdle
func awaitIdle()

//go:linkname nextTimer runtime.simNextTimer
func nextTimer() int64

// park parks the goroutine and stores it, unless it has been woken already.
//
//go:linkname park runtime.simPark
func park(goroutine *unsafe.Pointer, woken *bool)

//go:linkname ready runtime.simReady
func ready(goroutine unsafe.Pointer)

//go:linkname pollReady runtime.simPollReady
func pollReady(pollDesc unsafe.Pointer, mode int32)

//go:linkname deliverSignal runtime.simDeliverSignal
func deliverSignal(signal uint32) (survives bool)

//go:linkname timeSleep time.Sleep
func timeSleep(nanoseconds int64)

//go:linkname random runtime.rand
func random() uint64

//go:linkname cheapRandom runtime.cheaprand
func cheapRandom() uint32

//go:linkname framePointer runtime.getfp
func framePointer() uintptr

//go:linkname exit runtime.exit
func exit(code int32)

// sleep lets other goroutines run for some nanoseconds.
func sleep(duration int64) {
	unpin()
	timeSleep(duration)
	pin()
}

// waitQueue holds the goroutines that wait for something to change.
type waitQueue []*waiter

type waiter struct {
	goroutine unsafe.Pointer // nil until it has parked
	woken     bool
}

// wait lets other goroutines run until the next wakeAll.
func (q *waitQueue) wait() {
	w := new(waiter)
	*q = append(*q, w)

	unpin()
	park(&w.goroutine, &w.woken)
	pin()
}

func (q *waitQueue) wakeAll() {
	for _, w := range *q {
		w.woken = true
		if w.goroutine != nil {
			ready(w.goroutine)
		}
	}
	*q = nil
}

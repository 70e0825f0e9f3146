//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"sync/atomic"
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// In nanoseconds:
const (
	// maxStep is how long a node computes before it takes new input.
	maxStep = 3e6
	// lookahead is how long a node waits for its own next timer without ending the step. Input is delayed meanwhile, as it may be
	// on a real machine. This saves a step for each short stall, and for each fsync of a fast disk.
	lookahead = 1e6
)

var (
	shared *wire.Memory
	// hasTraffic is true if this step has output that other hosts are waiting for.
	hasTraffic bool
)

// exchange ends the step, and returns when the next one has begun. wake is the latest time for that, or 0 for never.
func exchange(wake int64) {
	shared.Now = now
	shared.NextTimer = wake
	shared.WallClockReads += wallClockReads
	wallClockReads = 0

	passTurn()
	beginStep()
}

// awaitCoordinator gives the turn to the coordinator, and blocks until it comes back.
func awaitCoordinator() {
	turn := uintptr(unsafe.Pointer(&shared.Turn))
	atomic.StoreUint32(&shared.Turn, wire.CoordinatorsTurn)
	_, _ = linux(syscall.SYS_FUTEX, turn, wire.FutexWake, 1)
	for atomic.LoadUint32(&shared.Turn) == wire.CoordinatorsTurn {
		_, _ = linux(syscall.SYS_FUTEX, turn, wire.FutexWait, wire.CoordinatorsTurn)
	}
}

func beginStep() {
	now = max(now, shared.Now)
	wallOffset = shared.WallOffset
	stepDeadline = now + maxStep
	hasTraffic = false
	updateSelections()
	for ; shared.SkipDraws > 0; shared.SkipDraws-- {
		skipDraw()
	}
	if !shared.DiskHung {
		hungSyncs.wakeAll()
	}

	for offset := 0; ; {
		frame, next, ok := shared.Input.At(offset)
		if !ok {
			return
		}
		switch {
		case frame.Kind >= wire.Signal:
			control(frame)
		case frame.Kind == wire.SyncFailed:
			noteSyncError(frame.ID)
		default:
			receive(frame)
		}
		offset = next
	}
}

// maxTransfer is the most that one system call writes. With it, the output of a system call always fits after [makeRoom].
const maxTransfer = wire.QueueSize / 4

// makeRoom ends the step early if the output is half full.
func makeRoom() {
	if shared.Output.Size > wire.QueueSize/2 {
		flush()
	}
}

// idle waits until the next timer, which is 0 if there is none. It ends the step unless the timer is near.
func idle(next int64) {
	switch {
	case now >= stepDeadline:
		exchange(now)
	case next != 0 && next <= now:
		// A timer has become due while the scheduler was looking for work.
	case next != 0 && next <= now+lookahead && !hasTraffic:
		now = next
	default:
		exchange(next)
	}
}

// report adds a frame to the output. It reaches the coordinator even if the process crashes before the step ends.
func report(frame wire.Frame) {
	if !shared.Output.Put(frame) {
		panic("capsize: the output of a step has overflowed")
	}
}

// transmit is report for frames that other hosts can observe.
func transmit(frame wire.Frame) {
	hasTraffic = true
	report(frame)
}

//go:build linux && (amd64 || arm64)

package kernel

import (
	"sync/atomic"
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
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

// Ballast raises the garbage collector's smallest heap goal. Its pages are never touched.
var Ballast []byte

// Attach maps the shared memory, and returns the runtime's seed and the time. There is no heap yet.
func Attach() (seed []byte, start int64) {
	address, errno := linux(syscall.SYS_MMAP, 0, unsafe.Sizeof(*shared), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED, wire.MemoryFD)
	if errno != 0 {
		print("This program was built for capsize's virtual runtime, and cannot run outside it.\n")
		exit(2)
	}

	shared = (*wire.Memory)(pointerAt(address))
	return shared.Seed[:], shared.Now
}

// Boot prepares the kernel. No code of the server has run yet.
func Boot() {
	pin()
	enterSandbox()
	replaceVDSO()
	bootCalls()
	bootFiles()
	bootSockets()
	bootSites()
	tuneRuntime()
	beginStep()
	unpin()
}

// tuneRuntime trades memory for time.
func tuneRuntime() {
	Ballast = make([]byte, 12<<20)

	// Servers start a goroutine for each request, and growing its stack is expensive.
	startingStackSize = 16 << 10
}

// enterSandbox confines the process to its root directory, and gives up the capabilities that would let it leave.
func enterSandbox() {
	const capabilityVersion3, setNoNewPrivileges, sysCloseRange = 0x20080522, 38, 436
	capabilityHeader := [2]uint32{capabilityVersion3, 0}
	var noCapabilities [6]uint32

	must := func(_ uintptr, errno syscall.Errno) {
		if errno != 0 {
			print("capsize cannot set up the node's sandbox: ", errno.Error(), "\n")
			exit(2)
		}
	}
	must(linux(syscall.SYS_FCHDIR, wire.RootFD))
	must(linuxWithPointers(syscall.SYS_CHROOT, uintptr(cString("."))))
	must(linuxWithPointers(syscall.SYS_CHDIR, uintptr(cString(wire.DataDir))))
	must(linux(sysCloseRange, wire.MemoryFD, 1<<31-1)) // including what the coordinator has inherited
	must(linux(syscall.SYS_PRCTL, setNoNewPrivileges, 1))
	must(linuxWithPointers(syscall.SYS_CAPSET, uintptr(unsafe.Pointer(&capabilityHeader)), uintptr(unsafe.Pointer(&noCapabilities))))
}

// Pump is the goroutine that ends each step.
func Pump() {
	for {
		awaitIdle()

		pin()
		next := nextTimer()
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
		unpin()
	}
}

// exchange ends the step, and returns when the next one has begun. wake is the latest time for that, or 0 for never.
func exchange(wake int64) {
	shared.Now = now
	shared.NextTimer = wake
	shared.WallClockReads += wallClockReads
	wallClockReads = 0

	turn := uintptr(unsafe.Pointer(&shared.Turn))
	atomic.StoreUint32(&shared.Turn, wire.CoordinatorsTurn)
	_, _ = linux(syscall.SYS_FUTEX, turn, wire.FutexWake, 1)
	for atomic.LoadUint32(&shared.Turn) == wire.CoordinatorsTurn {
		_, _ = linux(syscall.SYS_FUTEX, turn, wire.FutexWait, wire.CoordinatorsTurn)
	}

	beginStep()
}

func beginStep() {
	now = max(now, shared.Now)
	wallOffset = shared.WallOffset
	stepDeadline = now + maxStep
	hasTraffic = false
	updateSelections()
	for ; shared.SkipDraws > 0; shared.SkipDraws-- {
		random()
		cheapRandom()
	}
	if !shared.DiskHung {
		hungSyncs.wakeAll()
	}

	for offset := 0; ; {
		frame, next, ok := shared.Input.At(offset)
		if !ok {
			return
		}
		switch frame.Kind {
		case wire.Signal:
			raise(syscall.Signal(frame.A))
		case wire.SyncFailed:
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
		exchange(now)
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

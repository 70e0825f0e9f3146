//go:build capsize_guest

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

var onlyProcess process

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
	bootCalls(abi.Table[:])
	bootFiles()
	self = &onlyProcess
	openDevice(nullDevice, syscall.O_RDONLY)
	openDevice(logDevice, syscall.O_WRONLY)
	openDevice(logDevice, syscall.O_WRONLY)
	bootSockets()
	if shared.IsClient {
		connectStdio(adoptStream(wire.StdioID))
	}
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
		idle(nextTimer())
		unpin()
	}
}

func passTurn() { awaitCoordinator() }

// flush lets the coordinator see the output before the node does anything else.
func flush() { exchange(now) }

func skipDraw() {
	random()
	cheapRandom()
}

// control handles a frame that concerns neither a socket nor the disk.
func control(frame wire.Frame) {
	if frame.Kind == wire.Signal {
		raise(syscall.Signal(frame.A))
	}
}

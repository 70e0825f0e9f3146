//go:build linux && amd64

package supervisor

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor/x86"
)

func init() {
	if len(os.Args) < 2 || os.Args[0] != replay.SupervisorName {
		return
	}

	// Only the thread that has started a process can trace it. Initialization runs on the main thread, which also gets the ticks.
	runtime.LockOSThread()
	if os.Args[1] == Serve || os.Args[1] == initializeAlone { // in the mode check, that number is one of the runtime's descriptors
		_ = unix.Close(wire.RootFD)
	}
	switch os.Args[1] {
	case Serve:
		where := sandbox{root: os.Args[2]}
		if len(os.Args) > 3 {
			where.imageDisk = os.Args[3]
			where.otherDisks = os.Args[4:]
		}
		newSupervisor(where, sharedMemory(), &cache{fd: CacheFD}, nil).run()
	case Prepare:
		prepare()
	case initializeAlone:
		runInitializerHere()
	case check:
		checkHost()
	}
	os.Exit(0)
}

// fail ends the supervisor, and with it the node. The coordinator reports the message as a failure of the harness.
func fail(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

func must(err error, action string) {
	if err != nil {
		fail(fmt.Errorf("cannot %s: %w", action, err))
	}
}

// mustCall is must for a system call.
func mustCall(errno syscall.Errno, action string) {
	if errno != 0 {
		must(errno, action)
	}
}

func sharedMemory() *wire.Memory {
	return (*wire.Memory)(mapShared(wire.MemoryFD, unsafe.Sizeof(wire.Memory{})))
}

func mapShared(fd int, size uintptr) unsafe.Pointer {
	memory, err := unix.MmapPtr(fd, 0, nil, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	must(err, "map shared memory")
	return memory
}

// createShared returns a new file in memory, and its mapping.
func createShared(name string, size uintptr) (fd int, memory unsafe.Pointer) {
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC)
	must(err, "create shared memory")
	must(unix.Ftruncate(fd, int64(size)), "resize shared memory")
	return fd, mapShared(fd, size)
}

// supervisor is the state of a node.
type supervisor struct {
	memory *wire.Memory
	cache  *cache
	page   *sharedPage
	// files is the socket through which the supervisor sends a descriptor to a thread that needs to map it.
	files int
	slots *coredump.Table

	image      *kernel.Image    // nil unless the root directory is one
	imageDisk  int              // a descriptor of the disk of such a node
	entrypoint *entrypointWatch // nil unless an entrypoint runs as an initializer

	// founder is process 1 of the programs' pid namespace. It never runs code of its own, and forks each program.
	founder   *thread
	programs  []*program
	processes []*process // in the order of their creation
	threads   []*thread  // the same
	byRealID  map[int]*thread
	newborn   map[int]bool // the threads whose first stop has been seen before their creator's

	spareRegisters unix.PtraceRegs // for injected calls

	commands     []wire.Frame // from the coordinator
	mustFlush    bool
	doomed       []*process // that the current thread has sent SIGKILL
	runnable     []*thread
	futexWaiters []*thread // in the order of their arrival
	trace        []byte    // of the calls in this step
	code         map[programFile]x86.Code
}

// newSupervisor confines this process to a root directory, and begins the first step. If passTurn is nil, there is a coordinator.
func newSupervisor(where sandbox, shared *wire.Memory, c *cache, passTurn func()) *supervisor {
	memory.UseHugePagesForHeap(64 << 20)
	s := &supervisor{
		memory: shared, cache: c, byRealID: map[int]*thread{}, newborn: map[int]bool{},
		code: map[programFile]x86.Code{},
	}

	tableFD, table := createShared("threads", unsafe.Sizeof(*s.slots))
	must(unix.Dup3(tableFD, coredump.TableFD, unix.O_CLOEXEC), "keep the table of threads")
	s.slots = (*coredump.Table)(table)

	if where.isImage() {
		s.openDisk(where.imageDisk, where.otherDisks)
	}
	mountRealProc()
	s.startFounder()
	where.enter()
	startTicks()

	kernel.Boot(kernel.Host{
		Memory: shared, RealProc: coredump.ProcFD, PassTurn: passTurn, Image: s.image, ProcessorFlags: x86.Flags,
		Control: func(frame wire.Frame) { s.commands = append(s.commands, frame) },
		Signal:  s.signalProcess,
	})
	return s
}

func (s *supervisor) openDisk(dir string, others []string) {
	var err error
	s.imageDisk, err = unix.Open(dir, unix.O_PATH|unix.O_CLOEXEC, 0)
	must(err, "open the node's disk")

	var status unix.Stat_t
	must(unix.Fstat(s.imageDisk, &status), "examine the node's disk")
	s.image = &kernel.Image{DiskDevice: status.Dev}
	for _, other := range others {
		must(unix.Stat(other, &status), "examine a disk that the node shares")
		s.image.OtherDisks = append(s.image.OtherDisks, status.Dev)
	}
}

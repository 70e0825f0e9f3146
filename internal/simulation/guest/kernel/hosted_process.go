//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"slices"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// Process is the kernel's state of a process.
type Process struct {
	// The supervisor keeps these up to date, for /proc.
	PID, Parent int
	RealPID     int // as the supervisor sees it
	Name        string
	Executable  string
	Threads     []int

	process
	started  int64
	isClient bool
	stdio    [3]object // with which the first process of a program has started
	dir      *workingDir
	umask    uintptr
	// publishedStat is what its file stat in /proc has.
	publishedStat string
	// lockFiles has a real descriptor for each file on which the process holds POSIX locks. Linux sees the supervisor as the only
	// process, so they are held as locks of that open file.
	lockFiles map[*inode]uintptr
}

// workingDir is shared by processes until one of them leaves it.
type workingDir struct {
	real  uintptr
	users int
}

var processes []*Process

// The working directory and the umask that the supervisor has at the moment.
var (
	realDir   *workingDir
	realUmask uintptr = defaultUmask
)

const defaultUmask = 0o022

// StackLimit is the size of the stack of a main thread.
const StackLimit = 8 << 20

// softOpenFiles is low because some programs close every descriptor up to that limit before they start another.
const softOpenFiles = 4096

// firstLimits has the resource limits of a new program, by resource. They are never modified.
var firstLimits = map[int]*syscall.Rlimit{
	syscall.RLIMIT_NOFILE: {Cur: softOpenFiles, Max: maxOpenFiles},
	syscall.RLIMIT_STACK:  {Cur: StackLimit, Max: unlimited},
	syscall.RLIMIT_CORE:   {Max: unlimited},
}

// Start describes the first process of a program.
type Start struct {
	Program uint64
	// Stdio is 0 unless the program is a client. That connection is then its standard input and output.
	Stdio          uint64
	Dir            string
	Umask          uintptr
	KeepsStdinOpen bool
}

// NewProcess returns the first process of a program.
func NewProcess(start Start) *Process {
	dir, _ := linuxWithPointers(syscall.SYS_OPENAT, atCurrentDir, uintptr(cString(start.Dir)), unix.O_PATH)
	p := &Process{started: now, isClient: start.Stdio != 0, dir: &workingDir{real: dir, users: 1}, umask: start.Umask}
	for resource, limit := range firstLimits {
		p.limits[resource] = limit
	}
	processes = append(processes, p)

	p.as(func() {
		log := &device{openState: openState{flags: syscall.O_WRONLY}, kind: logDevice, program: start.Program}
		openInput(start.KeepsStdinOpen)
		install(log, 1, false)
		install(log, 2, false)
		if start.Stdio != 0 {
			connectStdio(socketsByID[start.Stdio])
		}
		for fd := range p.stdio {
			p.stdio[fd] = lookUp(fd).object
		}
	})
	return p
}

// openInput opens a standard input that has no data, and ends either at once or never.
func openInput(staysOpen bool) {
	if !staysOpen {
		openDevice(nullDevice, syscall.O_RDONLY)
		return
	}
	reader := newSocket(pipeFamily, syscall.SOCK_STREAM)
	reader.flags = syscall.O_RDONLY
	join(reader, newSocket(pipeFamily, syscall.SOCK_STREAM))
	open(reader, 0)
}

func (d *device) log(data []byte) { report(wire.Frame{Kind: wire.Logged, ID: d.program, Data: data}) }

// as calls a function with the descriptors of a process that need not be the current one.
func (p *Process) as(do func()) {
	previous := self
	self = &p.process
	do()
	self = previous
}

func (p *Process) enter() {
	self = &p.process
	if realDir != p.dir {
		_, _ = linux(syscall.SYS_FCHDIR, p.dir.real)
		realDir = p.dir
	}
	if realUmask != p.umask {
		_, _ = linux(syscall.SYS_UMASK, p.umask)
		realUmask = p.umask
	}
}

// Fork returns the state of a child of the process.
func (p *Process) Fork() *Process {
	child := &Process{
		Parent: p.PID, Name: p.Name, Executable: p.Executable, started: now, isClient: p.isClient, dir: p.dir, umask: p.umask,
	}
	child.dir.users++
	child.limits = p.limits
	child.descriptors = make([]*descriptor, len(p.descriptors))
	for fd, d := range p.descriptors {
		if d != nil {
			child.descriptors[fd] = newDescriptor(d.object, d.closeOnExec)
		}
	}

	processes = append(processes, child)
	return child
}

// Exec closes the descriptors that a new program does not inherit.
func (p *Process) Exec() { p.closeIf(func(_ int, d *descriptor) bool { return d.closeOnExec }) }

// Exit releases all that the process holds.
func (p *Process) Exit() {
	p.closeIf(func(int, *descriptor) bool { return true })
	p.dir.leave()
	processes = without(processes, p)
	removeFromProc(p)
}

func (p *Process) closeIf(isUnwanted func(fd int, d *descriptor) bool) {
	p.as(func() {
		for fd, d := range p.descriptors {
			if d != nil && isUnwanted(fd, d) {
				closeDescriptor(fd)
			}
		}
	})
}

func (d *workingDir) leave() {
	d.users--
	if d.users == 0 {
		_, _ = linux(syscall.SYS_CLOSE, d.real)
	}
}

func (p *Process) changeDir(to place) syscall.Errno {
	real, errno := linuxWithPointers(syscall.SYS_OPENAT, to.dir, uintptr(cString(to.path)), unix.O_PATH|syscall.O_DIRECTORY)
	if errno != 0 {
		return errno
	}
	if _, errno := linux(syscall.SYS_FCHDIR, real); errno != 0 {
		_, _ = linux(syscall.SYS_CLOSE, real)
		return errno
	}

	p.dir.leave()
	p.dir = &workingDir{real: real, users: 1}
	realDir = p.dir
	return 0
}

// onHosted answers the calls on descriptors and on the process that only this build has.
func (c *call) onHosted() (uintptr, syscall.Errno) {
	const defaultPriority = 20 // getpriority returns 20 minus the nice value

	switch p := current.process; c.trap {
	case unix.SYS_CLOSE_RANGE:
		p.closeRange(uint32(c.args[0]), uint32(c.args[1]), c.int(2))
	case unix.SYS_MEMFD_CREATE:
		return createInMemory(c.rawText(0), c.int(1))
	case unix.SYS_MKNODAT:
		return c.makeNode()
	case unix.SYS_SENDMMSG:
		return c.sendSeveral()
	case unix.SYS_RECVMMSG:
		return c.receiveSeveral()
	case unix.SYS_UTIME, unix.SYS_UTIMES:
		return 0, c.setOldTimes()

	case unix.SYS_CHDIR:
		return 0, p.changeDir(place{atCurrentDir, c.path(0)})
	case unix.SYS_FCHDIR:
		c.args[1] = 0
		return 0, p.changeDir(place{c.place(0).dir, "."})
	case unix.SYS_GETCWD:
		buffer := c.buffer(0)
		n, errno := linuxWithPointers(c.trap, uintptr(unsafe.Pointer(unsafe.SliceData(buffer))), uintptr(len(buffer)))
		if errno == 0 {
			copyOut(c.pointer(0), buffer[:n])
		}
		return n, errno
	case unix.SYS_UMASK:
		previous := p.umask
		p.umask = c.args[0] & 0o777
		p.enter()
		return previous, 0

	case unix.SYS_CLOCK_NANOSLEEP:
		return 0, sleepOnClock(c.int(0), c.int(1), c.pointer(2), c.pointer(3))
	case unix.SYS_CLOCK_GETRES:
		put(c.pointer(1), syscall.Timespec{Nsec: 1})
	case unix.SYS_TIME:
		seconds := readClock(clockRealtime) / 1e9
		put(c.pointer(0), seconds)
		return uintptr(seconds), 0
	case unix.SYS_TIMES:
		put(c.pointer(0), syscall.Tms{})
		return uintptr((now - bootTime) / clockTick), 0

	case unix.SYS_MEMBARRIER:
		const query, barrierCommands = 0, 0x7f // all but those for rseq
		if c.int(0) == query {
			return barrierCommands, 0
		}
	case unix.SYS_GETCPU:
		put(c.pointer(0), uint32(0))
		put(c.pointer(1), uint32(0))
	case unix.SYS_GETPRIORITY:
		return defaultPriority, 0
	case unix.SYS_SCHED_GETPARAM:
		put(c.pointer(1), int32(0))
	default:
		return c.unsupported(0)
	}
	return 0, 0
}

func (p *Process) closeRange(first, last uint32, flags int) {
	p.closeIf(func(fd int, d *descriptor) bool {
		isInRange := uint32(fd) >= first && uint32(fd) <= last
		if isInRange && flags&unix.CLOSE_RANGE_CLOEXEC != 0 {
			d.closeOnExec = true
			return false
		}
		return isInRange
	})
}

// lockRecords answers an fcntl command for a lock on a range of the file, without waiting.
func (f *file) lockRecords(command int, lock *syscall.Flock_t) syscall.Errno {
	const fromStart, fromCurrent = 0, 1
	if lock == nil {
		return syscall.EFAULT
	}
	request := *lock
	if request.Whence == fromCurrent {
		request.Whence = fromStart
		request.Start += f.offset
	}

	real := f.real
	var errno syscall.Errno
	if command == syscall.F_GETLK || command == syscall.F_SETLK {
		real, errno = current.process.lockFileOf(f)
		command += unix.F_OFD_GETLK - syscall.F_GETLK
		request.Pid = 0
	}
	if errno == 0 {
		errno = lockForReal(real, command, &request)
	}

	if errno == 0 && command == unix.F_OFD_GETLK {
		holds := func(p *Process) bool { return p != current.process && p.lockFiles[f.inode] != 0 }
		if i := slices.IndexFunc(processes, holds); i >= 0 && request.Type != syscall.F_UNLCK {
			request.Pid = int32(processes[i].PID)
		}
		*lock = request
	}
	return errno
}

func (p *Process) lockFileOf(f *file) (uintptr, syscall.Errno) {
	if real := p.lockFiles[f.inode]; real != 0 {
		return real, 0
	}
	real, errno := reopenReal(f.real, syscall.O_RDWR)
	if errno != 0 {
		real, errno = reopenReal(f.real, f.flags&syscall.O_ACCMODE)
	}
	if errno != 0 {
		return 0, errno
	}

	if p.lockFiles == nil {
		p.lockFiles = map[*inode]uintptr{}
	}
	p.lockFiles[f.inode] = real
	return real, 0
}

// unlockRecords releases the POSIX locks of the process that closes the descriptor.
func (d *descriptor) unlockRecords() {
	f, isFile := d.object.(*file)
	if !isFile {
		return
	}
	p := processes[slices.IndexFunc(processes, func(p *Process) bool { return &p.process == self })]
	if real := p.lockFiles[f.inode]; real != 0 {
		_, _ = linux(syscall.SYS_CLOSE, real)
		delete(p.lockFiles, f.inode)
	}
}

//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"bytes"
	"hash/crc32"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
)

// Thread is a traced thread. The methods that block may be called only while it is the current one. They do not return if it is killed.
type Thread interface {
	// Read and Write copy from and to the thread's memory, and return how many bytes they have copied.
	Read(address uintptr, to []byte) int
	Write(address uintptr, from []byte) int

	// Block lets other threads run until the deadline or a call of Wake. It may return earlier.
	Block(until Deadline)
	// BlockInterruptibly is Block, and reports whether a signal interrupts the call.
	BlockInterruptibly(until Deadline) bool
	Wake()
	// Flush ends the step, and returns when the thread runs again.
	Flush()

	Raise(syscall.Signal)
	// PendingSignals returns a set in which signal 1 has the lowest bit.
	PendingSignals() uint64
	// TakeSignal dequeues one of a set of signals.
	TakeSignal(set uint64) (info SignalInfo, ok bool)

	// Callers returns the names of at most limit call sites on the stack, the innermost first.
	Callers(limit int) []string
	// Stack describes where the thread is.
	Stack() string
}

// Task is the kernel's state of a thread.
type Task struct {
	thread  Thread
	process *Process

	// These describe the call in progress.
	arena         []byte
	staged        []stagedMemory
	timeout       Deadline // of a socket; zero until the call first waits
	isInterrupted bool
	digest        uint32
}

// stagedMemory is a copy of the caller's memory that the kernel may modify.
type stagedMemory struct {
	address           pointer
	original, current []byte
}

// current is the task that is running.
var current *Task

// NewTask returns the state of a new thread.
func (p *Process) NewTask(thread Thread) *Task { return &Task{thread: thread, process: p} }

// Enter makes the task the current one.
func (t *Task) Enter() {
	current = t
	t.process.enter()
}

// ErrRestart means that a signal has interrupted a call that is restarted if the handler has SA_RESTART. It is Linux's ERESTARTSYS.
const ErrRestart = syscall.Errno(512)

// Fault is the value of a panic that means that an argument points to memory that does not exist.
type Fault struct{}

// Begin prepares the task for a call, which takes time.
func (t *Task) Begin() {
	const maxKept = 8 << 20 // Erlang receives into buffers of more than a megabyte
	if cap(t.arena) > maxKept {
		t.arena = nil
	}
	*t = Task{thread: t.thread, process: t.process, arena: t.arena[:0], staged: t.staged[:0]}

	now += syscallCost
	makeRoom()
}

// Digest returns a hash of the data that the latest call has taken from the thread.
func (t *Task) Digest() uint32 { return t.digest }

// Call answers a system call of the task, which must be the current one. It panics with a [Fault] if an argument is a bad address.
func (t *Task) Call(trap uintptr, args [6]uintptr) (uintptr, syscall.Errno) {
	c := &call{trap: trap, args: args}
	result, errno := c.answer()
	for _, s := range t.staged {
		if !bytes.Equal(s.original, s.current) {
			copyOut(s.address, s.current)
		}
	}

	switch {
	case errno == syscall.EPIPE && c.raisesSIGPIPE():
		t.thread.Raise(syscall.SIGPIPE)
	case errno != 0 && t.isInterrupted && t.timeout == Deadline{}:
		errno = ErrRestart
	case errno != 0 && t.isInterrupted:
		errno = syscall.EINTR
	}
	return result, errno
}

func (c *call) raisesSIGPIPE() bool {
	switch c.trap {
	case syscall.SYS_SENDTO, unix.SYS_SENDMMSG:
		return c.int(3)&syscall.MSG_NOSIGNAL == 0
	case syscall.SYS_SENDMSG:
		return c.int(2)&syscall.MSG_NOSIGNAL == 0
	}
	return true
}

// call is a system call.
type call struct {
	trap uintptr
	args [6]uintptr
}

// answer first handles the variants of shared calls that only this build has.
func (c *call) answer() (uintptr, syscall.Errno) {
	if result, errno, isAnswered := c.onNamedPipe(); isAnswered {
		return result, errno
	}

	if result, errno, isAnswered := c.onSDKOutput(); isAnswered {
		return result, errno
	}

	switch c.trap {
	case syscall.SYS_OPENAT:
		if d := c.descriptorToOpen(); d != nil {
			return reopen(d, c.int(2), c.args[3])
		}
	case syscall.SYS_IOCTL:
		if errno, isAnswered := c.ownIoctl(); isAnswered {
			return 0, errno
		}
	case syscall.SYS_FCNTL:
		if c.int(1) == syscall.F_SETOWN {
			return c.setOwner()
		}
	case syscall.SYS_GETSOCKOPT, syscall.SYS_SETSOCKOPT:
		if row, _ := abi.Find(table(), abi.SocketOption, abi.Option(c.int(1), c.int(2))); row != nil && row.Treatment == abi.Optional {
			return 0, syscall.ENOPROTOOPT
		}
	case syscall.SYS_SOCKET:
		if c.int(0) == syscall.AF_NETLINK && c.int(2) != syscall.NETLINK_ROUTE {
			return 0, refuse(c.trap, abi.NetlinkProtocol, uintptr(c.int(2)), syscall.EPROTONOSUPPORT)
		}
	}
	return c.dispatch()
}

// dispatchOwn answers the calls whose handlers only this build has.
func (c *call) dispatchOwn(row *abi.Row) (uintptr, syscall.Errno) {
	switch row.Handler {
	case abi.Events:
		return c.onEvents()
	case abi.Hosted:
		return c.onHosted()
	case abi.Legacy:
		c.modernize()
		return c.answer()
	default:
		return c.unsupported(0)
	}
}

// onMapping is never called, because the supervisor or Linux answers each of those calls.
func (c *call) onMapping() (uintptr, syscall.Errno) { return c.unsupported(0) }

// modernize replaces a call with its newer form.
func (c *call) modernize() {
	const here, removeDir = atCurrentDir, unix.AT_REMOVEDIR
	become := func(trap uintptr, args ...uintptr) {
		*c = call{trap: trap}
		copy(c.args[:], args)
	}

	switch a := c.args; c.trap {
	case unix.SYS_OPEN:
		become(unix.SYS_OPENAT, here, a[0], a[1], a[2])
	case unix.SYS_CREAT:
		become(unix.SYS_OPENAT, here, a[0], unix.O_CREAT|unix.O_WRONLY|unix.O_TRUNC, a[1])
	case unix.SYS_STAT:
		become(unix.SYS_NEWFSTATAT, here, a[0], a[1])
	case unix.SYS_LSTAT:
		become(unix.SYS_NEWFSTATAT, here, a[0], a[1], atNoFollow)
	case unix.SYS_ACCESS:
		become(unix.SYS_FACCESSAT, here, a[0], a[1])
	case unix.SYS_MKDIR:
		become(unix.SYS_MKDIRAT, here, a[0], a[1])
	case unix.SYS_MKNOD:
		become(unix.SYS_MKNODAT, here, a[0], a[1], a[2])
	case unix.SYS_RMDIR:
		become(unix.SYS_UNLINKAT, here, a[0], removeDir)
	case unix.SYS_UNLINK:
		become(unix.SYS_UNLINKAT, here, a[0])
	case unix.SYS_RENAME:
		become(unix.SYS_RENAMEAT, here, a[0], here, a[1])
	case unix.SYS_LINK:
		become(unix.SYS_LINKAT, here, a[0], here, a[1])
	case unix.SYS_SYMLINK:
		become(unix.SYS_SYMLINKAT, a[0], here, a[1])
	case unix.SYS_READLINK:
		become(unix.SYS_READLINKAT, here, a[0], a[1], a[2])
	case unix.SYS_CHMOD:
		become(unix.SYS_FCHMODAT, here, a[0], a[1])
	case unix.SYS_CHOWN:
		become(unix.SYS_FCHOWNAT, here, a[0], a[1], a[2])
	case unix.SYS_LCHOWN:
		become(unix.SYS_FCHOWNAT, here, a[0], a[1], a[2], atNoFollow)
	case unix.SYS_PIPE:
		become(unix.SYS_PIPE2, a[0])
	case unix.SYS_EPOLL_CREATE:
		become(unix.SYS_EPOLL_CREATE1)
	case unix.SYS_EVENTFD:
		become(unix.SYS_EVENTFD2, a[0])
	case unix.SYS_SIGNALFD:
		become(unix.SYS_SIGNALFD4, a[0], a[1], a[2])
	}
}

// pointer is an address in the caller's memory.
type pointer uintptr

func (c *call) pointer(i int) pointer { return pointer(c.args[i]) }

// text returns an argument that is a path. If that is in /proc, the file is brought up to date first.
func (c *call) text(i int) string { return refreshProc(c.rawText(i)) }

func (c *call) rawText(i int) string { return current.Text(c.args[i]) }

// Text returns a C string of the task, or "" for a null pointer.
func (t *Task) Text(address uintptr) string {
	const chunkSize, pageSize = 256, 4096

	var text []byte
	for address != 0 && len(text) <= syscall.PathMax {
		chunk := t.allocate(min(chunkSize, pageSize-address%pageSize))
		if t.thread.Read(address, chunk) != len(chunk) {
			panic(Fault{})
		}
		before, _, hasEnded := bytes.Cut(chunk, []byte{0})
		text = append(text, before...)
		if hasEnded {
			break
		}
		address += uintptr(len(chunk))
	}
	return string(text)
}

// allocate returns aligned memory that is valid until the next call begins. It is not cleared.
func (t *Task) allocate(size uintptr) []byte {
	start := (len(t.arena) + 7) &^ 7
	if start+int(size) > cap(t.arena) {
		t.arena = make([]byte, 0, max(2*int(size), 4096))
		start = 0
	}
	t.arena = t.arena[:start+int(size)]
	return t.arena[start:len(t.arena):len(t.arena)]
}

func copyIn(p pointer, size uintptr) []byte {
	data := current.allocate(size)
	if current.thread.Read(uintptr(p), data) != len(data) {
		panic(Fault{})
	}
	return data
}

// at returns the value at an address, which may be modified until the call returns. It returns nil for null.
func at[T any](p pointer) *T {
	if p == null {
		return nil
	}
	return &arrayAt[T](p, 1)[0]
}

// need is at for a pointer that must not be null.
func need[T any](p pointer) *T { return &arrayAt[T](p, 1)[0] }

// arrayAt is at for an array. T must not contain Go pointers.
func arrayAt[T any](p pointer, count uintptr) []T {
	const maxCount = 1 << 20
	count = uintptr(uint32(count))
	if count == 0 {
		return nil
	}
	if count > maxCount {
		panic(Fault{})
	}

	original := copyIn(p, count*unsafe.Sizeof(*new(T)))
	modifiable := current.allocate(uintptr(len(original)))
	copy(modifiable, original)
	current.staged = append(current.staged, stagedMemory{p, original, modifiable})
	return unsafe.Slice((*T)(unsafe.Pointer(&modifiable[0])), count)
}

// put stores a value, unless the pointer is null.
func put[T any](p pointer, value T) {
	if p != null {
		copyOut(p, unsafe.Slice((*byte)(unsafe.Pointer(&value)), unsafe.Sizeof(value)))
	}
}

// bytesAt returns data of the caller, but not more than one call transfers.
func bytesAt(p pointer, size uintptr) []byte {
	data := copyIn(p, min(size, maxTransfer))
	current.digest = crc32.Update(current.digest, crc32.IEEETable, data)
	return data
}

// bufferFor returns room for data that copyOut will store at an address.
func bufferFor(_ pointer, size uintptr) []byte {
	const maxRead = 256 << 20
	return current.allocate(min(size, maxRead))
}

// copyOut stores data at an address.
func copyOut(p pointer, data []byte) {
	if current.thread.Write(uintptr(p), data) != len(data) {
		panic(Fault{})
	}
}

// linuxWithPointers is linux for arguments that are converted from pointers. The compiler moves what they point to off the stack.
//
//go:uintptrescapes
func linuxWithPointers(trap uintptr, args ...uintptr) (uintptr, syscall.Errno) {
	return linux(trap, args...)
}

// linux makes a real system call in the supervisor.
func linux(trap uintptr, args ...uintptr) (uintptr, syscall.Errno) {
	var all [6]uintptr
	copy(all[:], args)
	for {
		result, _, errno := syscall.RawSyscall6(trap, all[0], all[1], all[2], all[3], all[4], all[5])
		if errno != syscall.EINTR {
			return result, errno
		}
	}
}

// transfer makes a real system call that takes a file descriptor, a buffer and an offset.
func transfer(trap, fd uintptr, buffer []byte, offset int64) (int, syscall.Errno) {
	n, errno := linuxWithPointers(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(buffer))), uintptr(len(buffer)), uintptr(offset))
	if errno != 0 {
		return 0, errno
	}
	return int(n), 0
}

//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

const blockSize = 4096

// file is an open regular file or directory.
type file struct {
	openState
	real   uintptr // the real descriptor
	path   string  // with which it was opened
	inode  *inode
	offset int64
	// An open file reports each failed write-back once. These are the counts of its inode and of the disk when it last did.
	seenSyncErrors, seenDiskErrors int
	// entries holds the records of a directory that getdents has not returned yet.
	entries [][]byte
	listed  bool
}

// inode is what the kernel knows about a file that has been opened. Only the kernel modifies it.
type inode struct {
	number      uint64
	onDisk      bool // it is below wire.DataDir
	onOtherDisk bool // its number then comes from wire.OnDevice
	size        int64
	modTime     *int64
	// syncErrors counts the failed write-backs of the file. reportedSyncErrors is its value when a sync last returned an error.
	syncErrors, reportedSyncErrors int
}

var inodes map[[2]uint64]*inode // by device and number

// sharedMemoryInode is the number of /dev/shm, which is writable like /tmp.
var sharedMemoryInode uint64

func bootFiles() {
	inodes = map[[2]uint64]*inode{}
	disk, _ := statAt(atCurrentDir, wire.DataDir, 0)
	root, _ := statAt(atCurrentDir, "/", 0)
	diskDevice = disk.Dev
	rootDevice = root.Dev
	rootInode = root.Ino
	temp, _ := statAt(atCurrentDir, "/tmp", 0)
	tempInode = temp.Ino
	sharedMemory, _ := statAt(atCurrentDir, "/dev/shm", 0)
	sharedMemoryInode = sharedMemory.Ino

	// Neither the umask nor the limit on open files may be inherited from the user.
	_, _ = linux(syscall.SYS_UMASK, 0o022)
	var limit syscall.Rlimit
	_, _ = linuxWithPointers(syscall.SYS_PRLIMIT64, 0, syscall.RLIMIT_NOFILE, 0, uintptr(unsafe.Pointer(&limit)))
	limit.Cur = limit.Max
	_, _ = linuxWithPointers(syscall.SYS_PRLIMIT64, 0, syscall.RLIMIT_NOFILE, uintptr(unsafe.Pointer(&limit)))
}

func inodeOf(status *syscall.Stat_t) *inode {
	key := [2]uint64{status.Dev, status.Ino}
	if inodes[key] == nil {
		inodes[key] = &inode{number: status.Ino, onDisk: status.Dev == diskDevice, size: status.Size, modTime: modTimeOf(status)}
		for _, device := range otherDisks {
			if device == status.Dev {
				inodes[key].number = wire.OnDevice(device, status.Ino)
				inodes[key].onOtherDisk = true
			}
		}
	}
	return inodes[key]
}

func (n *inode) isJournaled() bool { return n.onDisk && shared.Journal || n.onOtherDisk }

// journal reports a change to the file, if a power loss could undo it.
func (n *inode) journal(frame wire.Frame) {
	if n.isJournaled() {
		frame.ID = n.number
		report(frame)
	}
}

// roomFor returns how many bytes of a range can be written, and counts a refusal if that is not all of them. A full disk still has the
// reserved space, and the blocks that already hold data.
func (f *file) roomFor(offset, length int64) int64 {
	const nextHole = 4 // SEEK_HOLE
	if !f.inode.onDisk || shared.DiskFree > 0 {
		return length
	}

	allocated := max(offset/blockSize*blockSize, wholeBlocks(*shared.Reservation(f.inode.number)))
	if hole, errno := linux(syscall.SYS_LSEEK, f.real, uintptr(allocated), nextHole); errno == 0 {
		allocated = wholeBlocks(int64(hole))
	}

	room := min(length, max(allocated-offset, 0))
	if room < length {
		shared.RefusedWrites++
	}
	return room
}

func wholeBlocks(size int64) int64 { return (size + blockSize - 1) / blockSize * blockSize }

// fails reports whether an operation on the file gets an I/O error, and counts it.
func (n *inode) fails(isFailing bool) bool {
	if !isFailing || !n.onDisk {
		return false
	}
	shared.DiskErrors++
	return true
}

// onFile answers the calls that need a descriptor of a file.
func (c *call) onFile() (uintptr, syscall.Errno) {
	d := lookUp(c.int(0))
	if d == nil {
		return 0, syscall.EBADF
	}
	if isAssertionOutput(d.object) && c.managesOutputFile() {
		return 0, 0
	}
	f, isFile := d.object.(*file)
	if !isFile {
		switch c.trap {
		case syscall.SYS_LSEEK, syscall.SYS_PREAD64, syscall.SYS_PWRITE64, syscall.SYS_PREADV, syscall.SYS_PWRITEV:
			return 0, syscall.ESPIPE
		case syscall.SYS_FCHMOD, syscall.SYS_FCHOWN: // all processes have the same user, so they change nothing
			return 0, 0
		}
		return 0, syscall.EINVAL
	}

	switch c.trap {
	case syscall.SYS_PWRITE64:
		return count(f.writeAt(c.bytes(1), int64(c.args[3])))
	case syscall.SYS_PWRITEV:
		return count(f.writeAt(gather(c.vectors(1)), int64(c.args[3])))
	case syscall.SYS_LSEEK:
		return f.seek(int64(c.args[1]), c.int(2))
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		return 0, f.sync(nil)
	case abi.SysSyncfs:
		return 0, f.syncFileSystem()
	case syscall.SYS_PREAD64:
		buffer := c.buffer(1)
		n, errno := f.readAt(buffer, int64(c.args[3]))
		copyOut(c.pointer(1), buffer[:n])
		return uintptr(n), errno
	case syscall.SYS_PREADV:
		buffer := make([]byte, totalLength(c.vectors(1)))
		n, errno := f.readAt(buffer, int64(c.args[3]))
		scatter(c.vectors(1), buffer[:n])
		return uintptr(n), errno
	case syscall.SYS_FTRUNCATE:
		return 0, f.truncate(int64(c.args[1]))
	case syscall.SYS_FALLOCATE:
		return 0, f.allocate(c.int(1), int64(c.args[2]), int64(c.args[3]))
	case syscall.SYS_FLOCK:
		return c.lock(f)
	case syscall.SYS_GETDENTS64:
		buffer := c.buffer(1)
		n, errno := f.readDir(buffer)
		copyOut(c.pointer(1), buffer[:n])
		return uintptr(n), errno
	case syscall.SYS_FADVISE64, syscall.SYS_READAHEAD, syscall.SYS_SYNC_FILE_RANGE:
		return 0, 0 // hints, which make nothing durable
	}

	return linux(c.trap, f.real, c.args[1], c.args[2]) // the remaining calls take no pointers
}

func (f *file) read(buffer []byte) (int, syscall.Errno) {
	n, errno := f.readAt(buffer, f.offset)
	f.offset += int64(n)
	return n, errno
}

func (f *file) readAt(buffer []byte, offset int64) (int, syscall.Errno) {
	if f.inode.fails(shared.DiskFails.Reads) {
		return 0, syscall.EIO
	}
	return transfer(syscall.SYS_PREAD64, f.real, buffer, offset)
}

// atOffset makes writeAt use and advance the file's offset.
const atOffset = -1 << 63

func (f *file) write(data []byte) (int, syscall.Errno) { return f.writeAt(data, atOffset) }

func (f *file) writeAt(data []byte, requested int64) (int, syscall.Errno) {
	ioPoint()

	offset := requested
	switch {
	case f.flags&syscall.O_APPEND != 0:
		f.refreshSize()
		offset = f.inode.size
	case requested == atOffset:
		offset = f.offset
	}
	data = data[:min(len(data), maxTransfer)]
	room := f.roomFor(offset, int64(len(data)))
	if room == 0 && len(data) > 0 {
		return 0, syscall.ENOSPC
	}
	data = data[:room] // Linux writes the part that fits
	if f.inode.fails(shared.DiskFails.Writes) {
		return 0, syscall.EIO
	}

	n, errno := transfer(syscall.SYS_PWRITE64, f.real, data, offset)
	if errno == syscall.ENOSPC {
		report(wire.Frame{Kind: wire.OutOfSpace})
	}
	if n == 0 {
		return 0, errno
	}

	end := offset + int64(n)
	if requested == atOffset {
		f.offset = end
	}
	f.inode.size = max(f.inode.size, end)
	touch(f.inode.modTime)
	f.inode.journal(wire.Frame{Kind: wire.Wrote, A: offset, B: int64(f.flags & syscall.O_DIRECT), Data: data[:n]})

	if f.flags&syscall.O_DSYNC != 0 { // O_SYNC includes it
		blocks := wire.Range{Start: offset / blockSize * blockSize, End: wholeBlocks(end)}
		if errno := f.sync(&blocks); errno != 0 {
			return 0, errno
		}
	}
	return n, 0
}

func (f *file) seek(offset int64, whence int) (uintptr, syscall.Errno) {
	const fromStart, fromCurrent = 0, 1
	if whence == fromCurrent {
		offset += f.offset
		whence = fromStart
	}

	position, errno := linux(syscall.SYS_LSEEK, f.real, uintptr(offset), uintptr(whence))
	if errno == 0 {
		f.offset = int64(position)
		f.listed = false
	}
	return position, errno
}

func (f *file) truncate(size int64) syscall.Errno {
	ioPoint()
	return f.cutOrExtend(size)
}

// cutOrExtend sets the size. Unless the file grows, that also frees the space that was reserved beyond its end.
func (f *file) cutOrExtend(size int64) syscall.Errno {
	grows := size > f.inode.size
	if errno := f.resize(size); errno != 0 {
		return errno
	}

	if f.inode.onDisk && !grows {
		*shared.Reservation(f.inode.number) = 0
	}
	f.inode.journal(wire.Frame{Kind: wire.Truncated, A: size})
	return 0
}

func (f *file) resize(size int64) syscall.Errno {
	if _, errno := linux(syscall.SYS_FTRUNCATE, f.real, uintptr(size)); errno != 0 {
		return errno
	}

	f.inode.size = size
	touch(f.inode.modTime)
	return 0
}

// allocate extends the file without using memory for it: servers preallocate far more than a run writes.
func (f *file) allocate(mode int, offset, length int64) syscall.Errno {
	ioPoint()
	end := offset + length
	switch {
	case offset < 0 || length <= 0:
		return syscall.EINVAL
	case f.flags&syscall.O_ACCMODE == syscall.O_RDONLY:
		return syscall.EBADF
	case mode&^abi.KeepSize != 0:
		return f.deallocate(mode, offset, end)
	case f.roomFor(offset, length) < length:
		return syscall.ENOSPC
	}

	if f.inode.onDisk {
		reserved := shared.Reservation(f.inode.number)
		*reserved = max(*reserved, end)
	}
	if mode == abi.KeepSize {
		return 0
	}
	if errno := f.resize(max(f.inode.size, end)); errno != 0 {
		return errno
	}
	f.inode.journal(wire.Frame{Kind: wire.Allocated, A: end})
	return 0
}

// lock answers flock and the fcntl commands for locks. It polls instead of waiting, because waiting would block the only thread.
func (c *call) lock(f *file) (uintptr, syscall.Errno) {
	const pollInterval = 1e6

	command := c.int(1)
	waits := true
	switch {
	case c.trap == syscall.SYS_FLOCK:
		waits = command&syscall.LOCK_NB == 0
		command |= syscall.LOCK_NB
	case command == syscall.F_SETLKW:
		command = syscall.F_SETLK
	case command == abi.OFDSetLockWait:
		command = abi.OFDSetLock
	default:
		waits = false
	}

	for {
		var errno syscall.Errno
		if c.trap == syscall.SYS_FLOCK {
			_, errno = linux(syscall.SYS_FLOCK, f.real, uintptr(command))
		} else {
			errno = f.lockRecords(command, at[syscall.Flock_t](c.pointer(2)))
		}
		if !waits || errno != syscall.EAGAIN || !nap(pollInterval) {
			return 0, errno
		}
	}
}

// lockForReal passes a command for a lock on a range of a file to Linux.
func lockForReal(real uintptr, command int, lock *syscall.Flock_t) syscall.Errno {
	own := *lock
	_, errno := linuxWithPointers(syscall.SYS_FCNTL, real, uintptr(command), uintptr(unsafe.Pointer(&own)))
	*lock = own
	return errno
}

// readDir returns directory records sorted by name. The real order depends on the version of Linux.
func (f *file) readDir(buffer []byte) (int, syscall.Errno) {
	if !f.listed {
		if errno := f.list(); errno != 0 {
			return 0, errno
		}
	}

	n := 0
	for len(f.entries) > 0 && n+len(f.entries[0]) <= len(buffer) {
		n += copy(buffer[n:], f.entries[0])
		f.entries = f.entries[1:]
	}
	if n == 0 && len(f.entries) > 0 {
		return 0, syscall.EINVAL
	}
	return n, 0
}

func (f *file) list() syscall.Errno {
	const lengthAt, nameAt = 16, 19 // in struct linux_dirent64

	f.entries = nil
	var chunk [2048]byte
	for {
		clear(chunk[:])
		n, errno := transfer(syscall.SYS_GETDENTS64, f.real, chunk[:], 0)
		if n == 0 {
			f.listed = errno == 0
			f.disguiseEntries()
			return errno
		}

		for records := append([]byte(nil), chunk[:n]...); len(records) > 0; {
			length := *(*uint16)(unsafe.Pointer(&records[lengthAt]))
			record := records[:length]
			records = records[length:]

			at := len(f.entries)
			f.entries = append(f.entries, nil)
			for ; at > 0 && string(f.entries[at-1][nameAt:]) > string(record[nameAt:]); at-- {
				f.entries[at] = f.entries[at-1]
			}
			f.entries[at] = record
		}
	}
}

// close invalidates the real descriptor, because a goroutine may still be stalled in a call on the file.
func (f *file) close() {
	_, _ = linux(syscall.SYS_CLOSE, f.real)
	f.real = ^uintptr(0)
}

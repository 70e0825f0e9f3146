//go:build linux && (amd64 || capsize_guest)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// The arguments of the calls whose names end in "at".
const (
	atCurrentDir = ^uintptr(99)
	atNoFollow   = 0x100
	atEmptyPath  = 0x1000
)

// The real device numbers of the node's two file systems.
var diskDevice, rootDevice uint64

// otherDisks has those of the disks that the node of a Compose project shares with others.
var otherDisks []uint64

// The inode numbers of / and /tmp.
var rootInode, tempInode uint64

// onPath answers the calls that take a path.
func (c *call) onPath() (uintptr, syscall.Errno) {
	switch c.trap {
	case syscall.SYS_OPENAT:
		c.checkFlags(abi.OpenFlag, 2)
		return openFile(c.place(0), c.int(2), c.args[3])
	case abi.SysFstatat:
		return 0, c.stat()
	case abi.SysStatx:
		return 0, c.statExtended()
	case syscall.SYS_MKDIRAT:
		return 0, c.create(0)
	case syscall.SYS_SYMLINKAT:
		return 0, c.create(1)
	case syscall.SYS_LINKAT:
		return 0, c.create(2)
	case syscall.SYS_UNLINKAT:
		return 0, c.remove()
	case syscall.SYS_RENAMEAT, abi.SysRenameat2:
		return 0, c.rename()
	case syscall.SYS_UTIMENSAT:
		return 0, c.setTimes()
	case syscall.SYS_TRUNCATE:
		return 0, truncatePath(c.path(0), int64(c.args[1]))
	case syscall.SYS_STATFS:
		if _, errno := statAt(atCurrentDir, c.path(0), 0); errno != 0 {
			return 0, errno
		}
		fallthrough
	case syscall.SYS_FSTATFS:
		put(c.pointer(1), describeDisk())
		return 0, 0
	case syscall.SYS_READLINKAT:
		return c.readLink()
	case syscall.SYS_FACCESSAT, abi.SysFaccessat2:
		return 0, c.access()
	}
	return 0, c.place(0).apply(c.trap, c.args[2], c.args[3], c.args[4]) // the remaining calls take no other pointers
}

// access agrees with stat about the files that only the kernel knows.
func (c *call) access() syscall.Errno {
	p := c.place(0)
	errno := p.apply(c.trap, c.args[2], c.args[3], 0)
	if errno == syscall.ENOENT && (deviceAt(p.path) != 0 || seemsInstalled(p.path)) {
		return 0
	}
	return errno
}

func (c *call) readLink() (uintptr, syscall.Errno) {
	target, errno := c.place(0).readLink()
	n := min(uintptr(len(target)), c.args[3])
	copyOut(c.pointer(2), target[:n])
	return n, errno
}

// place is a path with the real descriptor of the directory that it is relative to.
type place struct {
	dir  uintptr
	path string
}

// place returns the directory argument i and the path that follows it.
func (c *call) place(i int) place {
	dir := atCurrentDir
	if c.int(i) != -100 { // AT_FDCWD
		dir = ^uintptr(0)
		if d := lookUp(c.int(i)); d != nil {
			if f, isFile := d.object.(*file); isFile {
				dir = f.real
			}
		}
	}
	return lookedUp(place{dir, c.text(i + 1)})
}

// path returns the argument i, which is a path from the working directory.
func (c *call) path(i int) string { return lookedUp(place{atCurrentDir, c.text(i)}).path }

// apply makes a real system call whose first arguments are the place, and whose others are not pointers.
func (p place) apply(trap, a, b, c uintptr) syscall.Errno {
	_, errno := linuxWithPointers(trap, p.dir, uintptr(cString(p.path)), a, b, c)
	return errno
}

// applyTo is apply for a call that takes two places.
func (p place) applyTo(trap uintptr, other place, flags uintptr) syscall.Errno {
	_, errno := linuxWithPointers(trap, p.dir, uintptr(cString(p.path)), other.dir, uintptr(cString(other.path)), flags)
	return errno
}

// linkBuffer saves an allocation for each real readlinkat.
var linkBuffer [4096]byte

// readLink returns the target of a symbolic link. It is valid until the next call.
func (p place) readLink() ([]byte, syscall.Errno) {
	n, errno := linuxWithPointers(syscall.SYS_READLINKAT, p.dir, uintptr(cString(p.path)), uintptr(unsafe.Pointer(&linkBuffer)),
		uintptr(len(linkBuffer)))
	if errno != 0 {
		return nil, errno
	}
	return linkBuffer[:n], 0
}

// followLinks returns the place to which a symbolic link leads, or p if it is not one.
func (p place) followLinks() place {
	const maxLinks = 40

	for range maxLinks {
		target, errno := p.readLink()
		if errno != 0 {
			break
		}

		dir, _ := splitPath(p.path)
		p.path = string(target)
		if target[0] != '/' {
			p.path = dir + "/" + p.path
		}
	}
	return p
}

// isReadOnly reports whether the place is in the root file system, but not below /tmp or /dev/shm. As on a native node, a server
// cannot keep its data there, where a power loss would not affect it.
func (p place) isReadOnly() bool {
	for dir, _ := splitPath(p.path); ; dir += "/.." {
		status, errno := statAt(p.dir, dir, 0)
		switch {
		case errno != 0, status.Dev != rootDevice, status.Ino == tempInode, status.Ino == sharedMemoryInode:
			return false
		case status.Ino == rootInode:
			return true
		}
	}
}

// inside returns a directory as an entry of itself. That differs for /tmp, which is writable although its parent is not.
func (p place) inside() place { return place{p.dir, p.path + "/."} }

func (p place) exists() bool {
	_, errno := statAt(p.dir, p.path, atNoFollow)
	return errno == 0
}

func (p place) isNamedPipe() bool {
	status, errno := statAt(p.dir, p.path, 0)
	return errno == 0 && status.Mode&syscall.S_IFMT == syscall.S_IFIFO
}

// splitPath returns the directory and the last element of a path.
func splitPath(path string) (dir, name string) {
	for len(path) > 1 && path[len(path)-1] == '/' {
		path = path[:len(path)-1]
	}
	for i := len(path) - 1; i >= 0; i-- {
		if path[i] == '/' {
			return path[:max(i, 1)], path[i+1:]
		}
	}
	return ".", path
}

// entry is a name in a directory.
type entry struct {
	dir  *inode // nil if there is no such directory
	name string
}

func (p place) entry() entry {
	dir, name := splitPath(p.path)
	status, errno := statAt(p.dir, dir, 0)
	if errno != 0 {
		return entry{}
	}
	return entry{inodeOf(&status), name}
}

// changed reports a change to the entry's directory.
func (e entry) changed(frame wire.Frame) {
	if e.dir == nil {
		return
	}

	touch(e.dir.modTime)
	if e.dir.isJournaled() {
		frame.A = int64(e.dir.number)
		report(frame)
	}
}

// created reports a new entry. target is that of a symbolic link.
func (p place) created(target string) {
	status, errno := statAt(p.dir, p.path, atNoFollow)
	if errno != 0 {
		return
	}
	if status.Nlink == 1 || status.Mode&syscall.S_IFMT == syscall.S_IFDIR { // otherwise it is a hard link to an old file
		touch(modTimeOf(&status))
		if status.Dev == diskDevice {
			*shared.Reservation(status.Ino) = 0
		}
	}

	e := p.entry()
	e.changed(wire.Frame{Kind: wire.Created, ID: status.Ino, B: int64(status.Mode), Data: []byte(e.name + "\x00" + target)})
}

func openFile(p place, flags int, mode uintptr) (uintptr, syscall.Errno) {
	const (
		// The kernel implements these itself.
		simulated = syscall.O_TRUNC | syscall.O_APPEND | syscall.O_SYNC | syscall.O_DIRECT
		// F_GETFL does not return these.
		forgotten = syscall.O_CREAT | syscall.O_EXCL | syscall.O_NOCTTY | syscall.O_TRUNC | syscall.O_CLOEXEC
	)
	if kind := deviceAt(p.path); kind != 0 {
		return openDevice(kind, flags), 0
	}
	if flags&abi.OpenTemporary != 0 {
		if flags&syscall.O_EXCL == 0 { // the file could get a name later, and the journal would lack its content
			return 0, refuse(syscall.SYS_OPENAT, abi.OpenFlag, abi.OpenTemporary, syscall.EOPNOTSUPP)
		}
		p = p.inside()
	}

	isNew := false
	if flags&(syscall.O_CREAT|syscall.O_TRUNC) != 0 {
		ioPoint()
		_, errno := statAt(p.dir, p.path, 0)
		isNew = errno == syscall.ENOENT
	}
	if modifies := flags&syscall.O_ACCMODE != syscall.O_RDONLY; (isNew || modifies) && p.isReadOnly() && (isNew || p.exists()) {
		return 0, syscall.EROFS
	}
	real, errno := linuxWithPointers(syscall.SYS_OPENAT, p.dir, uintptr(cString(p.path)), uintptr(flags&^simulated|syscall.O_NONBLOCK), mode)
	if errno == syscall.ENXIO && p.isNamedPipe() { // the real one has no reader
		return openNamedPipe(p, flags)
	}
	if errno != 0 {
		return 0, errno
	}
	if isNew {
		p.followLinks().created("")
	}

	status, _ := statAt(real, "", atEmptyPath)
	if status.Mode&syscall.S_IFMT == syscall.S_IFIFO && flags&abi.OpenPath == 0 {
		_, _ = linux(syscall.SYS_CLOSE, real)
		return openNamedPipe(p, flags)
	}
	f := newFile(real, flags&^forgotten, &status)
	f.path = p.path
	if flags&syscall.O_TRUNC != 0 && !isNew {
		_ = f.cutOrExtend(0) // it fails only for a file that is opened for reading, where O_TRUNC is undefined
	}
	return open(f, flags), 0
}

func newFile(real uintptr, flags int, status *syscall.Stat_t) *file {
	f := &file{openState: openState{flags: flags}, real: real, inode: inodeOf(status)}
	f.seenSyncErrors = f.inode.reportedSyncErrors
	f.seenDiskErrors = reportedDiskErrors
	noteOpened(real, status)
	return f
}

func truncatePath(path string, size int64) syscall.Errno {
	fd, errno := openFile(place{atCurrentDir, path}, syscall.O_WRONLY, 0)
	if errno != 0 {
		return errno
	}

	errno = syscall.EINVAL
	opened := lookUp(int(fd)).object
	if f, isFile := opened.(*file); isFile {
		errno = f.truncate(size)
	} else if isAssertionOutput(opened) {
		errno = 0
	}
	closeDescriptor(int(fd))
	return errno
}

// create answers a call that creates the entry at the directory argument i.
func (c *call) create(i int) syscall.Errno {
	ioPoint()
	p := c.place(i)
	if p.isReadOnly() && !p.exists() {
		return syscall.EROFS
	}

	var target string
	var errno syscall.Errno
	switch c.trap {
	case syscall.SYS_MKDIRAT, syscall.SYS_MKNODAT:
		errno = p.apply(c.trap, c.args[2], 0, 0)
	case syscall.SYS_LINKAT:
		errno = c.place(0).applyTo(c.trap, p, c.args[4])
	default:
		target = c.text(0)
		_, errno = linuxWithPointers(c.trap, uintptr(cString(target)), p.dir, uintptr(cString(p.path)))
	}
	if errno == 0 {
		p.created(target)
	}
	return errno
}

func (c *call) remove() syscall.Errno {
	ioPoint()
	p := c.place(0)
	if p.isReadOnly() {
		return syscall.EROFS
	}
	e := p.entry()
	if errno := p.apply(c.trap, c.args[2], 0, 0); errno != 0 {
		return errno
	}

	e.changed(wire.Frame{Kind: wire.Removed, Data: []byte(e.name)})
	return 0
}

func (c *call) rename() syscall.Errno {
	if others := c.int(4) &^ abi.NoReplace; c.trap == abi.SysRenameat2 && others != 0 {
		return refuse(c.trap, abi.RenameFlag, lowestFlag(others), syscall.EINVAL)
	}

	ioPoint()
	source := c.place(0)
	destination := c.place(2)
	if source.isReadOnly() || destination.isReadOnly() {
		return syscall.EROFS
	}
	from := source.entry()
	to := destination.entry()
	if errno := source.applyTo(c.trap, destination, c.args[4]); errno != 0 {
		return errno
	}

	if to.dir != nil {
		touch(to.dir.modTime)
		from.changed(wire.Frame{Kind: wire.Renamed, B: int64(to.dir.number), Data: []byte(from.name + "\x00" + to.name)})
	}
	if to.dir != nil && to.dir.onDisk {
		reachFile(wire.AtRename, from.name+" to "+to.name)
	}
	return 0
}

func (c *call) stat() syscall.Errno {
	status, errno := c.status(c.args[3])
	if errno == 0 {
		put(c.pointer(2), status)
	}
	return errno
}

func (c *call) status(flags uintptr) (syscall.Stat_t, syscall.Errno) {
	p := c.place(0)
	if d := lookUp(c.int(0)); d != nil && p.path == "" && flags&atEmptyPath != 0 {
		return d.stat()
	}
	if deviceAt(p.path) != 0 {
		return (&descriptor{object: &device{}}).stat()
	}

	status, errno := statAt(p.dir, p.path, flags)
	switch {
	case errno == syscall.ENOENT && seemsInstalled(p.path):
		return syscall.Stat_t{Mode: syscall.S_IFREG | 0o755, Nlink: 1, Blksize: blockSize}, 0
	case errno != 0:
		return syscall.Stat_t{}, errno
	}
	return disguise(status), 0
}

// setTimes answers utimensat. Only the modification time is kept.
func (c *call) setTimes() syscall.Errno {
	const timeNow, timeOmit = 1<<30 - 1, 1<<30 - 2

	p := c.place(0)
	flags := c.args[3]
	if c.pointer(1) == null {
		flags |= atEmptyPath
	}
	status, errno := statAt(p.dir, p.path, flags)
	if errno != 0 {
		return errno
	}

	times := at[[2]syscall.Timespec](c.pointer(2))
	modTime := modTimeOf(&status)
	switch {
	case modTime == nil:
		return syscall.EROFS
	case times == nil || times[1].Nsec == timeNow:
		touch(modTime)
	case times[1].Nsec != timeOmit:
		*modTime = times[1].Nano()
	}
	return 0
}

// statBuffer saves an allocation for each real fstatat.
var statBuffer syscall.Stat_t

func statAt(dir uintptr, path string, flags uintptr) (syscall.Stat_t, syscall.Errno) {
	_, errno := linuxWithPointers(abi.SysFstatat, dir, uintptr(cString(path)), uintptr(unsafe.Pointer(&statBuffer)), flags)
	return statBuffer, errno
}

// disguise replaces what differs between runs in the status of a file.
func disguise(status syscall.Stat_t) syscall.Stat_t {
	modified := shared.StartDate
	modTime := modTimeOf(&status)
	if isForeign(&status) {
		modified = disguiseForeign(&status)
	}
	if modTime != nil && *modTime != 0 {
		modified = *modTime
	}
	status.Mtim = syscall.NsecToTimespec(modified)
	status.Atim = status.Mtim
	status.Ctim = status.Mtim

	switch status.Dev {
	case rootDevice:
		status.Dev = 1
	case diskDevice:
		status.Dev = 2
	default:
		status.Dev = 3
	}
	return status
}

// modTimeOf returns where the modification time of a file is kept, or nil for a file of the host, which the node cannot modify.
func modTimeOf(status *syscall.Stat_t) *int64 {
	switch status.Dev {
	case diskDevice:
		return shared.DiskModTime(status.Ino)
	case rootDevice:
		return shared.RootModTime(status.Ino)
	}
	return foreignModTime(status)
}

// isForeign reports whether a file is in none of the node's own file systems.
func isForeign(status *syscall.Stat_t) bool {
	return status.Dev != diskDevice && status.Dev != rootDevice
}

func touch(modTime *int64) {
	if modTime != nil {
		*modTime = now + wallOffset
	}
}

func describeDisk() syscall.Statfs_t {
	const ext4, size, inodes = 0xef53, 16 << 30, 1 << 20
	free := uint64(shared.DiskFree / blockSize)
	return syscall.Statfs_t{
		Type: ext4, Bsize: blockSize, Frsize: blockSize, Namelen: 255,
		Blocks: size / blockSize, Bfree: free, Bavail: free, Files: inodes, Ffree: inodes,
	}
}

//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"encoding/binary"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// fileKey identifies a real file.
type fileKey struct{ device, number uint64 }

var (
	// The real device numbers of the files that are neither the host's nor in the node's root directory or disk.
	procDevice, memoryDevice uint64
	// foreignNumbers replaces the inode numbers of foreign files, which depend on the host, with the order in which the node saw them.
	foreignNumbers = map[fileKey]uint64{}
	usedFiles      = map[fileKey]bool{}
)

func bootForeignFiles() {
	proc, _ := statAt(atCurrentDir, "/proc", 0)
	procDevice = proc.Dev

	if fd, err := unix.MemfdCreate("", 0); err == nil {
		memory, _ := statAt(uintptr(fd), "", atEmptyPath)
		memoryDevice = memory.Dev
		_ = unix.Close(fd)
	}
}

// isInstalled reports whether a file comes from the host or from the node's image.
func isInstalled(status *syscall.Stat_t) bool {
	return isForeign(status) && status.Dev != procDevice && status.Dev != memoryDevice
}

func foreignNumber(key fileKey) uint64 {
	if foreignNumbers[key] == 0 {
		foreignNumbers[key] = uint64(len(foreignNumbers)) + 1
	}
	return foreignNumbers[key]
}

// disguiseForeign hides the identity of a file that is in none of the node's own file systems, and returns its modification time. An
// installed file keeps that, because caches such as Python's compare it.
func disguiseForeign(status *syscall.Stat_t) (modified int64) {
	status.Ino = foreignNumber(fileKey{status.Dev, status.Ino})
	status.Blksize = blockSize
	if !isInstalled(status) {
		return shared.StartDate
	}

	modified = status.Mtim.Nano()
	switch {
	case host.Image == nil:
		status.Uid = 0 // otherwise it would depend on the user who runs capsize
		status.Gid = 0
	case !isUnpacked(status.Mtim.Sec, status.Mtim.Nsec):
		modified = shared.StartDate
	}
	if status.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		status.Size = blockSize
		status.Nlink = 1 // which means that the number of subdirectories is unknown
		modified = shared.StartDate
	}
	status.Blocks = (status.Size + 511) / 512
	return modified
}

// disguiseEntries replaces the real positions and inode numbers in the records of a directory.
func (f *file) disguiseEntries() {
	const positionAt = 8 // in struct linux_dirent64, after the inode number

	status, _ := statAt(f.real, "", atEmptyPath)
	for i, record := range f.entries {
		switch {
		case host.Image != nil && isInstalled(&status): // an overlay mixes the numbers of two file systems, which may collide
			binary.LittleEndian.PutUint64(record, uint64(i+1))
		case isForeign(&status):
			binary.LittleEndian.PutUint64(record, foreignNumber(fileKey{status.Dev, binary.LittleEndian.Uint64(record)}))
		}
		binary.LittleEndian.PutUint64(record[positionAt:], uint64(i+1))
	}
}

// noteOpened tells the coordinator that the run depends on a file of the host.
func noteOpened(real uintptr, status *syscall.Stat_t) {
	key := fileKey{status.Dev, status.Ino}
	if host.Image == nil && isInstalled(status) && status.Mode&syscall.S_IFMT == syscall.S_IFREG && !usedFiles[key] {
		usedFiles[key] = true
		report(wire.Frame{Kind: wire.Used, Data: []byte(pathOf(real))})
	}
}

// NoteExecuted tells the coordinator that the run depends on a file that Linux has opened for execve.
func NoteExecuted(real int) {
	status, _ := statAt(uintptr(real), "", atEmptyPath)
	noteOpened(uintptr(real), &status)
	NoteLookup(pathOf(uintptr(real)))
}

// inRealProc returns the place of one of the supervisor's descriptors in the real /proc.
func inRealProc(real uintptr) place {
	return place{uintptr(host.RealProc), "self/fd/" + strconv.Itoa(int(real))}
}

func pathOf(real uintptr) string {
	path, _ := inRealProc(real).readLink()
	return string(path)
}

func reopenReal(real uintptr, flags int) (uintptr, syscall.Errno) {
	p := inRealProc(real)
	return linuxWithPointers(syscall.SYS_OPENAT, p.dir, uintptr(cString(p.path)), uintptr(flags))
}

// seemsInstalled returns false, because a supervised node has the host's programs.
func seemsInstalled(string) bool { return false }

// reopen answers an open of a path that stands for a descriptor, such as /dev/stdout.
func reopen(d *descriptor, flags int, mode uintptr) (uintptr, syscall.Errno) {
	if f, isFile := d.object.(*file); isFile {
		return openFile(place{atCurrentDir, pathOf(f.real)}, flags, mode)
	}
	return install(d.object, 0, flags&syscall.O_CLOEXEC != 0), 0
}

func createInMemory(name string, flags int) (uintptr, syscall.Errno) {
	real, errno := linuxWithPointers(unix.SYS_MEMFD_CREATE, uintptr(cString(name)), uintptr(flags))
	if errno != 0 {
		return 0, errno
	}
	status, _ := statAt(real, "", atEmptyPath)
	return install(newFile(real, syscall.O_RDWR, &status), 0, flags&unix.MFD_CLOEXEC != 0), 0
}

// setOldTimes answers utime and utimes.
func (c *call) setOldTimes() syscall.Errno {
	status, errno := statAt(atCurrentDir, c.path(0), 0)
	modTime := modTimeOf(&status)
	switch {
	case errno != 0:
		return errno
	case modTime == nil:
		return syscall.EROFS
	case c.pointer(1) == null:
		touch(modTime)
	case c.trap == unix.SYS_UTIME:
		*modTime = at[syscall.Utimbuf](c.pointer(1)).Modtime * 1e9
	default:
		*modTime = at[[2]syscall.Timeval](c.pointer(1))[1].Nano()
	}
	return 0
}

// MappedFile describes the file behind a descriptor that is about to be mapped.
type MappedFile struct {
	Real int // the supervisor's descriptor, or -1 for /dev/zero
	// Identity is the same for descriptors of the same open file.
	Identity any
}

// PrepareMapping returns the file behind a descriptor of the current process. If a mapping with these flags could modify the disk, it
// tells the coordinator. The protection does not matter, because mprotect can change it unnoticed.
func PrepareMapping(fd, flags int) (MappedFile, syscall.Errno) {
	d := lookUp(fd)
	if d == nil {
		return MappedFile{}, syscall.EBADF
	}
	if zero, isDevice := d.object.(*device); isDevice && zero.kind == zeroDevice {
		return MappedFile{Real: -1}, 0
	}
	f, isFile := d.object.(*file)
	if !isFile {
		return MappedFile{}, syscall.ENODEV
	}

	if flags&syscall.MAP_SHARED != 0 && f.flags&syscall.O_ACCMODE == syscall.O_RDWR && (f.inode.onDisk || f.inode.onOtherDisk) {
		report(wire.Frame{Kind: wire.Mapped, ID: f.inode.number})
	}
	return MappedFile{Real: int(f.real), Identity: f}, 0
}

// NoteRemovedPages is called when MADV_REMOVE has succeeded on a shared mapping. Anonymous memory has an inode that the kernel does not know.
func NoteRemovedPages(device, number uint64) {
	if n := inodes[[2]uint64{device, number}]; n != nil {
		n.noteRemovedPages()
	}
}

// SyncMapped makes a range of a real file durable, for msync.
func SyncMapped(device, number uint64, r wire.Range) syscall.Errno {
	n := inodes[[2]uint64{device, number}]
	if n == nil {
		return 0
	}
	return (&file{inode: n, seenSyncErrors: n.reportedSyncErrors}).sync(&r)
}

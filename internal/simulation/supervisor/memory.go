//go:build linux && amd64

package supervisor

import (
	"bytes"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/guest/kernel"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
)

// mappedFile is the one real descriptor that a process holds for a file, because it has mapped that file last. A loader maps each
// library several times in a row.
type mappedFile struct {
	identity any
	fd       uintptr
}

// The arguments of mmap.
const lengthArg, protectionArg, flagsArg, fdArg, offsetArg = 1, 2, 3, 4, 5

const hugePageSize = 2 << 20

// mapMemory answers mmap, which the filter stops only for a file, or for anonymous memory that can hold a huge page. Huge pages save most
// of the page faults of a server that starts, and the server cannot tell the difference.
func (t *thread) mapMemory(args [6]uintptr) (uintptr, syscall.Errno) {
	t.placeMapping(&args)
	if args[flagsArg]&unix.MAP_ANONYMOUS == 0 {
		return t.mapFile(args)
	}

	address, errno := t.inject(unix.SYS_MMAP, args[:]...)
	if errno == 0 && args[protectionArg]&unix.PROT_WRITE != 0 && args[flagsArg]&unix.MAP_STACK == 0 {
		_, _ = t.inject(unix.SYS_MADVISE, address, args[lengthArg], unix.MADV_HUGEPAGE)
	}
	return address, errno
}

// reportResident answers mincore. Linux checks the range, but which of its pages are resident depends on the host.
func (t *thread) reportResident(args [6]uintptr) syscall.Errno {
	const pageSize, vectorArg = 4096, 2

	_, errno := t.inject(unix.SYS_MINCORE, args[:]...)
	if errno == 0 {
		pages := (args[lengthArg] + pageSize - 1) / pageSize
		t.Write(args[vectorArg], bytes.Repeat([]byte{1}, int(pages)))
	}
	return errno
}

func (t *thread) mapFile(args [6]uintptr) (uintptr, syscall.Errno) {
	file, errno := kernel.PrepareMapping(int(int32(args[fdArg])), int(args[flagsArg]))
	if errno != 0 {
		return 0, errno
	}
	args[flagsArg] &^= unix.MAP_POPULATE // it would allocate memory for every hole in the file
	if file.Real < 0 {
		args[flagsArg] |= unix.MAP_ANONYMOUS
		return t.inject(unix.SYS_MMAP, args[:]...)
	}

	args[fdArg] = t.receive(file)
	address, errno := t.inject(unix.SYS_MMAP, args[:]...)
	if errno == 0 && args[protectionArg]&unix.PROT_EXEC != 0 && args[flagsArg]&unix.MAP_SHARED == 0 {
		t.patch(file.Real, coredump.Mapping{Start: uint64(address), End: uint64(address + args[lengthArg]), Offset: uint64(args[offsetArg])})
	}
	return address, errno
}

// receive gives the process a real descriptor of a file.
func (t *thread) receive(file kernel.MappedFile) uintptr {
	s := t.supervisor
	held := &t.process.mappedFile
	if held.identity == file.Identity {
		return held.fd
	}
	if held.identity != nil {
		_, _ = t.inject(unix.SYS_CLOSE, held.fd)
	}
	must(unix.Sendmsg(s.files, nil, unix.UnixRights(file.Real), nil, 0), "send a descriptor")

	// A struct msghdr, which is followed by room for the control message.
	header := [7]uint64{4: scratchAddress + unix.SizeofMsghdr, 5: uint64(unix.CmsgSpace(4))}
	_, errno := t.inject(unix.SYS_RECVMSG, filesFD, s.page.stage(string(wire.Bytes(&header))), unix.MSG_CMSG_CLOEXEC|unix.MSG_DONTWAIT)
	mustCall(errno, "receive a descriptor")

	*held = mappedFile{file.Identity, uintptr(wire.Value[int32](s.page.scratch[unix.SizeofMsghdr+unix.SizeofCmsghdr:]))}
	return held.fd
}

func (t *thread) mappings() []coredump.Mapping {
	return coredump.ParseMappings(readProc(t.realID, "maps"))
}

// sharedMappingsWithin returns the parts of the shared mappings in a range. It asks Linux what is mapped, because munmap and mremap do not
// stop a thread.
func (t *thread) sharedMappingsWithin(address, length uintptr) (parts []coredump.Mapping) {
	for _, m := range t.mappings() {
		start := max(m.Start, uint64(address))
		end := min(m.End, uint64(address+(length+pageSize-1)/pageSize*pageSize))
		if m.IsShared && start < end {
			m.Offset += start - m.Start
			m.Start = start
			m.End = end
			parts = append(parts, m)
		}
	}
	return parts
}

// removePages answers madvise, which the filter stops only for MADV_REMOVE.
func (t *thread) removePages(args [6]uintptr) syscall.Errno {
	if _, errno := t.inject(unix.SYS_MADVISE, args[:]...); errno != 0 {
		return errno
	}

	for _, m := range t.sharedMappingsWithin(args[0], args[lengthArg]) {
		kernel.NoteRemovedPages(unix.Mkdev(m.Major, m.Minor), m.Inode)
	}
	return 0
}

// syncMapping answers msync.
func (t *thread) syncMapping(args [6]uintptr) syscall.Errno {
	if _, errno := t.inject(unix.SYS_MSYNC, args[:]...); errno != 0 || args[2]&unix.MS_SYNC == 0 {
		return errno
	}

	for _, m := range t.sharedMappingsWithin(args[0], args[lengthArg]) {
		part := wire.Range{Start: int64(m.Offset), End: int64(m.Offset + m.End - m.Start)}
		if errno := kernel.SyncMapped(unix.Mkdev(m.Major, m.Minor), m.Inode, part); errno != 0 {
			return errno
		}
	}
	return 0
}

// controlSegment answers shmctl, without the real times.
func (t *thread) controlSegment(args [6]uintptr) (uintptr, syscall.Errno) {
	command := args[1] & 0xff
	if command != unix.IPC_STAT && command != unix.IPC_SET && command != unix.IPC_RMID {
		return 0, kernel.Unsupported(unix.SYS_SHMCTL, command)
	}

	result, errno := t.inject(unix.SYS_SHMCTL, args[:]...)
	if errno == 0 && command == unix.IPC_STAT {
		store(t, args[2]+unsafe.Offsetof(unix.SysvShmDesc{}.Atime), [3]int64{})
	}
	return result, errno
}

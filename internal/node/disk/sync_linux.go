package disk

import (
	"errors"
	"runtime"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// WithSyncOf calls start on a thread whose children's sync(2) and syncfs(2) act on the disks at paths. FUSE forwards
// neither call, so a seccomp filter intercepts them.
func WithSyncOf(paths []string, start func()) {
	paths = slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		var status unix.Statfs_t
		return unix.Statfs(path, &status) != nil || status.Type != unix.FUSE_SUPER_MAGIC
	})
	if len(paths) == 0 {
		start()
		return
	}

	started := make(chan struct{})
	go func() {
		runtime.LockOSThread() // only this thread gets the filter
		listener, err := interceptSync()
		start()
		close(started)
		if err == nil {
			answerSyncs(listener, paths)
		}
	}()
	<-started
}

// interceptSync installs the filter, and returns the descriptor at which the calls arrive.
func interceptSync() (listener uintptr, err error) {
	const numberOffset, architectureOffset = 0, 4 // in struct seccomp_data
	architecture := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]

	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: architectureOffset},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: architecture, Jf: 4},
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: numberOffset},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_SYNC, Jt: 1},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_SYNCFS, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, errno
	}
	return listener, nil
}

// notification is a struct seccomp_notif.
type notification struct {
	id   uint64
	_    [2]uint32
	call int32
	_    [60]byte
}

// response is a struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     int64
	errno int32 // negative
	_     uint32
}

// answerSyncs syncs all the disks for each call, until no process has the filter. Like Linux's write-back, it may thus
// do more than a syncfs of another disk requires.
func answerSyncs(listener uintptr, paths []string) {
	defer func() { _ = unix.Close(int(listener)) }() // so that any later call fails instead of blocking
	for {
		events := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(events, -1); errors.Is(err, unix.EINTR) {
			continue
		}
		if events[0].Revents&unix.POLLIN == 0 {
			return
		}

		var n notification
		switch _, _, errno := unix.Syscall(unix.SYS_IOCTL, listener, unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&n))); errno {
		case 0:
		case unix.EINTR, unix.ENOENT: // a signal has interrupted this process or the caller
			continue
		default:
			return
		}

		r := response{id: n.id}
		for _, path := range paths {
			if err := syncTree(path); errors.Is(err, unix.EIO) && n.call == unix.SYS_SYNCFS {
				r.errno = -int32(unix.EIO)
			}
		}
		_, _, _ = unix.Syscall(unix.SYS_IOCTL, listener, unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&r))) // the caller may be gone
	}
}

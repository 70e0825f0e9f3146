package rootfs

import (
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The offsets in struct seccomp_data.
const numberOffset, architectureOffset, firstArgumentOffset = 0, 4, 16

func load(offset uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
}

func skipUnless(value uint32, count int) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: value, Jf: uint8(count)}
}

// Capability is the only capability of the only user. libcap-ng, and therefore setpriv, does not even try to reduce the bounding set
// without it. It gives access to nothing.
const Capability = unix.CAP_SETPCAP

// OneUserFilter returns the part of a seccomp filter that lets every change of user, owner or bounding set succeed without an effect. Other
// calls continue after it.
func OneUserFilter() []unix.SockFilter {
	calls := []uint32{
		unix.SYS_SETUID, unix.SYS_SETGID, unix.SYS_SETREUID, unix.SYS_SETREGID, unix.SYS_SETRESUID, unix.SYS_SETRESGID, unix.SYS_SETGROUPS,
		unix.SYS_FCHOWN, unix.SYS_FCHOWNAT,
	}
	if runtime.GOARCH == "amd64" {
		const chown, lchown = 92, 94
		calls = append(calls, chown, lchown)
	}

	succeed := unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO}
	filter := []unix.SockFilter{load(numberOffset)}
	for _, call := range calls {
		filter = append(filter, skipUnless(call, 1), succeed)
	}
	return append(filter, skipUnless(unix.SYS_PRCTL, 3), load(firstArgumentOffset), skipUnless(unix.PR_CAPBSET_DROP, 1), succeed)
}

// BecomeOneUser applies [OneUserFilter] to the processes that the calling goroutine starts. It locks the goroutine to its thread.
func BecomeOneUser() error {
	runtime.LockOSThread()
	architecture := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]
	calls := OneUserFilter()
	filter := append([]unix.SockFilter{load(architectureOffset), skipUnless(architecture, len(calls))}, calls...)
	filter = append(filter, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW})

	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return errno
	}
	return nil
}

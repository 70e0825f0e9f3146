package abi

import "syscall"

// The system calls that package syscall does not name, or names differently on each architecture.
const (
	SysDup2          = 1 << 30 // arm64 does not have it, and no call with this number reaches the kernel
	SysFstatat       = syscall.SYS_FSTATAT
	SysSyncfs        = syscall.SYS_SYNCFS
	SysRenameat2     = syscall.SYS_RENAMEAT2
	SysGetrandom     = syscall.SYS_GETRANDOM
	SysCopyFileRange = 285
	SysPreadv2       = 286
	SysPwritev2      = 287
	SysStatx         = 291
)

// MachineName is what uname(2) calls the architecture.
const MachineName = "aarch64"

// SecondResult is the index of the argument that Go also returns as the second result of a system call. It is in the register R1, which
// Linux preserves. Some libraries depend on that.
const SecondResult = 1

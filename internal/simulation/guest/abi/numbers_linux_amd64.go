package abi

import "syscall"

// The system calls that package syscall does not name, or names differently on each architecture.
const (
	SysDup2          = syscall.SYS_DUP2
	SysFstatat       = syscall.SYS_NEWFSTATAT
	SysSyncfs        = 306
	SysRenameat2     = 316
	SysGetrandom     = 318
	SysCopyFileRange = 326
	SysPreadv2       = 327
	SysPwritev2      = 328
	SysStatx         = 332
)

// MachineName is what uname(2) calls the architecture.
const MachineName = "x86_64"

// SecondResult is the index of the argument that Go also returns as the second result of a system call. It is in the register DX, which
// Linux preserves. Some libraries depend on that.
const SecondResult = 2

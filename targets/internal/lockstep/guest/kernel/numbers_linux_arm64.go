package kernel

import "syscall"

// The system calls that package syscall does not name, or names differently on each architecture.
const (
	sysDup2          = realCall // arm64 does not have it, and no call with this number reaches the kernel
	sysFstatat       = syscall.SYS_FSTATAT
	sysSyncfs        = syscall.SYS_SYNCFS
	sysRenameat2     = syscall.SYS_RENAMEAT2
	sysGetrandom     = syscall.SYS_GETRANDOM
	sysCopyFileRange = 285
	sysStatx         = 291

	machineName = "aarch64"
)

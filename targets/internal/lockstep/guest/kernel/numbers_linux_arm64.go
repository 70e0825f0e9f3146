package kernel

import "syscall"

// The system calls that package syscall does not name, or names differently on each architecture.
const (
	sysFstatat       = syscall.SYS_FSTATAT
	sysSyncfs        = syscall.SYS_SYNCFS
	sysRenameat2     = syscall.SYS_RENAMEAT2
	sysGetrandom     = syscall.SYS_GETRANDOM
	sysCopyFileRange = 285
	sysStatx         = 291

	machineName = "aarch64"
)

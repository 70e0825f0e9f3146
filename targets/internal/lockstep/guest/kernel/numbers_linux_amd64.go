package kernel

import "syscall"

// The system calls that package syscall does not name, or names differently on each architecture.
const (
	sysDup2          = syscall.SYS_DUP2
	sysFstatat       = syscall.SYS_NEWFSTATAT
	sysSyncfs        = 306
	sysRenameat2     = 316
	sysGetrandom     = 318
	sysCopyFileRange = 326
	sysStatx         = 332

	machineName = "x86_64"
)

//go:build linux && (amd64 || arm64)

package abi

import "syscall"

// Kind is what the members of a [Row] are.
type Kind int

// The kinds of rows.
const (
	Call Kind = iota
	OpenFlag
	MessageFlag
	SocketOption // see [Option]
	FcntlCommand
	IoctlRequest
	MemoryAdvice
	ResourceLimit
	NetlinkRequest
	Signal
	CloneFlag
	FutexOperation
	PrctlOption
	AllocationMode
	RenameFlag
	TransferFlag
	IPProtocol
	NetlinkProtocol
)

// Treatment is what the simulator does with the members of a [Row].
type Treatment int

// The treatments. The zero value is that of a value without a row.
const (
	Reported      Treatment = iota // it has no effect, and using it is an unsimulated event
	ReportedLater                  // it has no effect, which becomes an unsimulated event once that could matter
	Modeled                        // it has the effect that it has on Linux
	Harmless                       // it has no effect, and Linux may behave in the same way
	Refused                        // it fails although Linux serves it, so a finding that follows it is unconfirmed
	// Optional means that it fails as it does on common Linux systems, so a program must have a fallback. Language runtimes and
	// libraries probe for these, and the failure is not recorded.
	Optional
)

// Handler names the part of the kernel that answers a system call.
type Handler uint8

// The handlers.
const (
	Unsupported Handler = iota
	Descriptors
	Files
	Paths
	Transfers  // copying between descriptors, and reading and writing with flags
	Attributes // extended attributes
	Mappings
	Sockets
	Channels // creating and polling sockets and pipes
	System
	Linux   // the real kernel, which the sandbox makes deterministic; a supervised thread does not even stop
	Succeed // it returns 0
	Fail    // it returns ENOSYS

	// Only the hosted kernel has these.
	Events     // epoll, select, and descriptors for events, timers and signals
	Hosted     // other calls on descriptors and on the process
	Legacy     // it is translated to a newer call
	Supervisor // package supervisor answers it, because it concerns threads, processes, signals or mappings
)

// Row describes values that are treated alike.
type Row struct {
	Kind      Kind
	Treatment Treatment
	Handler   Handler // of a Call
	Members   []Member
	// Note is for the manual. Unless the members are modeled, it gives the reason for the treatment.
	Note string
}

// Member is a constant of Linux.
type Member struct {
	Name  string
	Value uintptr
}

// Find returns the first row of a table that has a value, and the value's name. The row is nil if there is none.
func Find(table []Row, kind Kind, value uintptr) (row *Row, name string) {
	for i := range table {
		if table[i].Kind != kind {
			continue
		}
		for _, member := range table[i].Members {
			if member.Value == value {
				return &table[i], member.Name
			}
		}
	}
	return nil, ""
}

// IsAccepted reports whether a value may be used without an immediate report.
func IsAccepted(table []Row, kind Kind, value uintptr) bool {
	row, _ := Find(table, kind, value)
	return row != nil && row.Treatment != Reported
}

// SplitOption is the inverse of [Option].
func SplitOption(value uintptr) (level, name int) {
	return int(value >> levelShift), int(value & (1<<levelShift - 1))
}

// Option returns the value that stands for a socket option in the table.
func Option(level, name int) uintptr { return uintptr(level)<<levelShift | uintptr(name) }

const (
	levelShift  = 16
	socketLevel = syscall.SOL_SOCKET << levelShift
	tcpLevel    = syscall.IPPROTO_TCP << levelShift
	ipLevel     = syscall.IPPROTO_IP << levelShift
	udpLevel    = syscall.IPPROTO_UDP << levelShift
	ipv6Level   = syscall.IPPROTO_IPV6 << levelShift

	netlinkLevel = SolNetlink << levelShift
)

// The constants that package syscall lacks. They are the same on all architectures.
const (
	SysPidfdOpen  = 434
	SysOpenat2    = 437
	SysFaccessat2 = 439
	SysFchmodat2  = 452

	SolNetlink   = 270 // SOL_NETLINK
	StrictChecks = 12  // NETLINK_GET_STRICT_CHK

	OpenPath      = 0x200000 // O_PATH
	OpenTemporary = 0x400000 // O_TMPFILE without O_DIRECTORY

	// The modes of fallocate.
	KeepSize  = 0x1
	PunchHole = 0x2
	ZeroRange = 0x10

	NoReplace = 1 // RENAME_NOREPLACE

	ReusePort   = 15  // SO_REUSEPORT
	UserTimeout = 18  // TCP_USER_TIMEOUT
	SegmentSize = 103 // UDP_SEGMENT

	// The fcntl commands for locks that belong to an open file rather than to the process.
	OFDGetLock     = 36
	OFDSetLock     = 37
	OFDSetLockWait = 38
)

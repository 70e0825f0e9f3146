//go:build linux && (amd64 || arm64)

package abi

import "syscall"

// Table has each value at most once. Its order is that of the manual.
var Table = [...]Row{
	{
		Kind: Call, Treatment: Modeled, Handler: Descriptors,
		Note: "A write to a broken connection raises no SIGPIPE, which Go ignores anyway.",
		Members: []Member{
			{"read", syscall.SYS_READ}, {"readv", syscall.SYS_READV}, {"write", syscall.SYS_WRITE}, {"writev", syscall.SYS_WRITEV},
			{"close", syscall.SYS_CLOSE}, {"dup", syscall.SYS_DUP}, {"dup2", SysDup2}, {"dup3", syscall.SYS_DUP3},
			{"fstat", syscall.SYS_FSTAT}, {"fcntl", syscall.SYS_FCNTL}, {"ioctl", syscall.SYS_IOCTL},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Files,
		Note: "Directories are listed in sorted order.",
		Members: []Member{
			{"pread64", syscall.SYS_PREAD64}, {"pwrite64", syscall.SYS_PWRITE64}, {"preadv", syscall.SYS_PREADV},
			{"pwritev", syscall.SYS_PWRITEV}, {"lseek", syscall.SYS_LSEEK}, {"ftruncate", syscall.SYS_FTRUNCATE},
			{"flock", syscall.SYS_FLOCK}, {"getdents64", syscall.SYS_GETDENTS64}, {"fchdir", syscall.SYS_FCHDIR},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Files,
		Note:    "They make data durable, but not the name of a file.",
		Members: []Member{{"fsync", syscall.SYS_FSYNC}, {"fdatasync", syscall.SYS_FDATASYNC}, {"syncfs", SysSyncfs}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: System,
		Note:    "This includes Sync of golang.org/x/sys/unix.",
		Members: []Member{{"sync", syscall.SYS_SYNC}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Files,
		Note:    "Writes to the reserved space succeed on a full disk.",
		Members: []Member{{"fallocate", syscall.SYS_FALLOCATE}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Files,
		Note:    "A power loss does not undo them.",
		Members: []Member{{"fchmod", syscall.SYS_FCHMOD}, {"fchown", syscall.SYS_FCHOWN}},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Files,
		Note: "They make nothing durable, and any unsynced sector may survive a power loss anyway.",
		Members: []Member{
			{"fadvise64", syscall.SYS_FADVISE64}, {"readahead", syscall.SYS_READAHEAD},
			{"sync_file_range", syscall.SYS_SYNC_FILE_RANGE},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Paths,
		Members: []Member{
			{"openat", syscall.SYS_OPENAT}, {"fstatat", SysFstatat}, {"mkdirat", syscall.SYS_MKDIRAT},
			{"unlinkat", syscall.SYS_UNLINKAT}, {"renameat", syscall.SYS_RENAMEAT}, {"linkat", syscall.SYS_LINKAT},
			{"symlinkat", syscall.SYS_SYMLINKAT}, {"readlinkat", syscall.SYS_READLINKAT}, {"faccessat", syscall.SYS_FACCESSAT},
			{"faccessat2", SysFaccessat2}, {"renameat2", SysRenameat2},
			{"truncate", syscall.SYS_TRUNCATE}, {"statfs", syscall.SYS_STATFS}, {"fstatfs", syscall.SYS_FSTATFS},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Paths,
		Note:    "It reports the fields of fstatat, and therefore no creation time.",
		Members: []Member{{"statx", SysStatx}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Transfers,
		Note:    "Disk faults apply as they do to read and write. copy_file_range fails with EXDEV between file systems, as on Linux 5.19.",
		Members: []Member{{"copy_file_range", SysCopyFileRange}, {"sendfile", syscall.SYS_SENDFILE}, {"splice", syscall.SYS_SPLICE}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Transfers,
		Members: []Member{{"preadv2", SysPreadv2}, {"pwritev2", SysPwritev2}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Attributes,
		Note: "A change to a user attribute is durable after a sync of its file. Setting one is refused if the host is older than Linux 6.6.",
		Members: []Member{
			{"getxattr", syscall.SYS_GETXATTR}, {"lgetxattr", syscall.SYS_LGETXATTR}, {"fgetxattr", syscall.SYS_FGETXATTR},
			{"listxattr", syscall.SYS_LISTXATTR}, {"llistxattr", syscall.SYS_LLISTXATTR}, {"flistxattr", syscall.SYS_FLISTXATTR},
			{"setxattr", syscall.SYS_SETXATTR}, {"lsetxattr", syscall.SYS_LSETXATTR}, {"fsetxattr", syscall.SYS_FSETXATTR},
			{"removexattr", syscall.SYS_REMOVEXATTR}, {"lremovexattr", syscall.SYS_LREMOVEXATTR},
			{"fremovexattr", syscall.SYS_FREMOVEXATTR},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Paths,
		Note: "A power loss does not undo them. The access time always equals the modification time.",
		Members: []Member{
			{"fchmodat", syscall.SYS_FCHMODAT}, {"fchownat", syscall.SYS_FCHOWNAT}, {"utimensat", syscall.SYS_UTIMENSAT},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Mappings,
		Note: "A full disk and I/O errors raise no SIGBUS, as if all pages were allocated and cached.",
		Members: []Member{
			{"mmap", syscall.SYS_MMAP}, {"mremap", syscall.SYS_MREMAP}, {"munmap", syscall.SYS_MUNMAP},
			{"mprotect", syscall.SYS_MPROTECT}, {"madvise", syscall.SYS_MADVISE},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Mappings,
		Note:    "With MS_SYNC, it makes the pages of its range durable.",
		Members: []Member{{"msync", syscall.SYS_MSYNC}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Channels,
		Note: "Only TCP, UDP, Unix sockets and routing netlink are supported.",
		Members: []Member{
			{"socket", syscall.SYS_SOCKET}, {"socketpair", syscall.SYS_SOCKETPAIR}, {"pipe2", syscall.SYS_PIPE2},
			{"ppoll", syscall.SYS_PPOLL},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Sockets,
		Members: []Member{
			{"bind", syscall.SYS_BIND}, {"accept", syscall.SYS_ACCEPT}, {"accept4", syscall.SYS_ACCEPT4},
			{"connect", syscall.SYS_CONNECT}, {"shutdown", syscall.SYS_SHUTDOWN}, {"getsockname", syscall.SYS_GETSOCKNAME},
			{"getpeername", syscall.SYS_GETPEERNAME}, {"setsockopt", syscall.SYS_SETSOCKOPT}, {"getsockopt", syscall.SYS_GETSOCKOPT},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Sockets,
		Note:    "The backlog has no limit, as if the server always accepted in time.",
		Members: []Member{{"listen", syscall.SYS_LISTEN}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Sockets,
		Note: "Sending a control message is an unsimulated event.",
		Members: []Member{
			{"sendto", syscall.SYS_SENDTO}, {"recvfrom", syscall.SYS_RECVFROM}, {"sendmsg", syscall.SYS_SENDMSG},
			{"recvmsg", syscall.SYS_RECVMSG},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: System,
		Note: "Random numbers come from the seed. The clocks of CPU time show the monotonic time.",
		Members: []Member{
			{"getrandom", SysGetrandom}, {"clock_gettime", syscall.SYS_CLOCK_GETTIME}, {"gettimeofday", syscall.SYS_GETTIMEOFDAY},
			{"nanosleep", syscall.SYS_NANOSLEEP}, {"kill", syscall.SYS_KILL}, {"tgkill", syscall.SYS_TGKILL},
			{"uname", syscall.SYS_UNAME}, {"sysinfo", syscall.SYS_SYSINFO}, {"sched_getaffinity", syscall.SYS_SCHED_GETAFFINITY},
			{"prlimit64", syscall.SYS_PRLIMIT64}, {"getrlimit", syscall.SYS_GETRLIMIT}, {"setrlimit", syscall.SYS_SETRLIMIT},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Linux,
		Members: []Member{
			{"chdir", syscall.SYS_CHDIR}, {"getcwd", syscall.SYS_GETCWD}, {"umask", syscall.SYS_UMASK}, {"getpid", syscall.SYS_GETPID},
			{"gettid", syscall.SYS_GETTID}, {"getppid", syscall.SYS_GETPPID}, {"getuid", syscall.SYS_GETUID},
			{"geteuid", syscall.SYS_GETEUID}, {"getgid", syscall.SYS_GETGID}, {"getegid", syscall.SYS_GETEGID},
		},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: System,
		Note:    "It reports no usage, as for a process that has only just started.",
		Members: []Member{{"getrusage", syscall.SYS_GETRUSAGE}},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Succeed,
		Note:    "The user has no supplementary groups.",
		Members: []Member{{"getgroups", syscall.SYS_GETGROUPS}},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Succeed,
		Note: "There is no swap.",
		Members: []Member{
			{"mlock", syscall.SYS_MLOCK}, {"munlock", syscall.SYS_MUNLOCK}, {"mlockall", syscall.SYS_MLOCKALL},
			{"munlockall", syscall.SYS_MUNLOCKALL},
		},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Succeed,
		Note: "The server is alone on its only processor.",
		Members: []Member{
			{"sched_yield", syscall.SYS_SCHED_YIELD}, {"sched_setaffinity", syscall.SYS_SCHED_SETAFFINITY},
			{"setpriority", syscall.SYS_SETPRIORITY},
		},
	},
	{
		Kind: Call, Treatment: Optional, Handler: Fail,
		Note:    "Linux has it only since version 6.6.",
		Members: []Member{{"fchmodat2", SysFchmodat2}},
	},
	{
		Kind: Call, Treatment: Optional, Handler: Fail,
		Note:    "Container runtimes whose seccomp profile predates it block it, so Go and Python probe for it.",
		Members: []Member{{"pidfd_open", SysPidfdOpen}},
	},
	{
		Kind: Call, Treatment: Refused, Handler: Fail,
		Note:    "It fails with ENOSYS.",
		Members: []Member{{"openat2", SysOpenat2}},
	},
	{
		Kind: OpenFlag, Treatment: Modeled,
		Members: []Member{
			{"O_WRONLY", syscall.O_WRONLY}, {"O_RDWR", syscall.O_RDWR}, {"O_CREAT", syscall.O_CREAT}, {"O_EXCL", syscall.O_EXCL},
			{"O_TRUNC", syscall.O_TRUNC}, {"O_APPEND", syscall.O_APPEND}, {"O_NONBLOCK", syscall.O_NONBLOCK},
			{"O_DSYNC", syscall.O_DSYNC}, {"O_SYNC", syscall.O_SYNC &^ syscall.O_DSYNC}, {"O_DIRECTORY", syscall.O_DIRECTORY},
			{"O_NOFOLLOW", syscall.O_NOFOLLOW}, {"O_CLOEXEC", syscall.O_CLOEXEC}, {"O_PATH", OpenPath},
		},
	},
	{
		Kind: OpenFlag, Treatment: Modeled,
		Note:    "A write reaches the disk's cache, which a sync of any file flushes. Alignment is not checked.",
		Members: []Member{{"O_DIRECT", syscall.O_DIRECT}},
	},
	{
		Kind: OpenFlag, Treatment: Harmless,
		Note:    "There are no terminals and no access times.",
		Members: []Member{{"O_NOCTTY", syscall.O_NOCTTY}, {"O_NOATIME", syscall.O_NOATIME}},
	},
	{
		Kind: OpenFlag, Treatment: Refused,
		Note:    "It fails with EOPNOTSUPP. With O_EXCL, which means that the file never gets a name, it is modeled.",
		Members: []Member{{"O_TMPFILE", OpenTemporary}},
	},
	{
		Kind: OpenFlag, Treatment: Reported,
		Note:    "SIGIO is never sent.",
		Members: []Member{{"O_ASYNC", syscall.O_ASYNC}},
	},
	{
		Kind: MessageFlag, Treatment: Modeled,
		Members: []Member{
			{"MSG_PEEK", syscall.MSG_PEEK}, {"MSG_DONTWAIT", syscall.MSG_DONTWAIT}, {"MSG_TRUNC", syscall.MSG_TRUNC},
			{"MSG_WAITALL", syscall.MSG_WAITALL},
		},
	},
	{
		Kind: MessageFlag, Treatment: Harmless,
		Note: "They concern signals, packet boundaries and passed descriptors, which the server cannot rely on.",
		Members: []Member{
			{"MSG_NOSIGNAL", syscall.MSG_NOSIGNAL}, {"MSG_MORE", syscall.MSG_MORE}, {"MSG_EOR", syscall.MSG_EOR},
			{"MSG_CONFIRM", syscall.MSG_CONFIRM}, {"MSG_CMSG_CLOEXEC", syscall.MSG_CMSG_CLOEXEC},
		},
	},
	{
		Kind: MessageFlag, Treatment: Reported,
		Note:    "The call behaves as it does without the flag.",
		Members: []Member{{"MSG_OOB", syscall.MSG_OOB}, {"MSG_ERRQUEUE", syscall.MSG_ERRQUEUE}},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Note: "They apply to connections with other nodes and with clients.",
		Members: []Member{
			{"SO_KEEPALIVE", socketLevel | syscall.SO_KEEPALIVE}, {"TCP_KEEPIDLE", tcpLevel | syscall.TCP_KEEPIDLE},
			{"TCP_KEEPINTVL", tcpLevel | syscall.TCP_KEEPINTVL}, {"TCP_KEEPCNT", tcpLevel | syscall.TCP_KEEPCNT},
			{"TCP_USER_TIMEOUT", tcpLevel | UserTimeout},
		},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Members: []Member{
			{"SO_ERROR", socketLevel | syscall.SO_ERROR}, {"SO_TYPE", socketLevel | syscall.SO_TYPE},
			{"SO_DOMAIN", socketLevel | syscall.SO_DOMAIN}, {"SO_PROTOCOL", socketLevel | syscall.SO_PROTOCOL},
			{"SO_ACCEPTCONN", socketLevel | syscall.SO_ACCEPTCONN}, {"IPV6_V6ONLY", ipv6Level | syscall.IPV6_V6ONLY},
			{"IP_FREEBIND", ipLevel | syscall.IP_FREEBIND},
		},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Note:    "A timeout of 0 resets the connection. With any other, close returns at once, and the data is still sent.",
		Members: []Member{{"SO_LINGER", socketLevel | syscall.SO_LINGER}},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Note:    "A hash of the sender's address and the seed chooses the socket for each connection and datagram.",
		Members: []Member{{"SO_REUSEPORT", socketLevel | ReusePort}},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Note:    "Even without it, closed connections never keep a port in use.",
		Members: []Member{{"SO_REUSEADDR", socketLevel | syscall.SO_REUSEADDR}},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Note:    "A UDP socket gets ECONNREFUSED even if it is not connected. Reading the error queue is reported.",
		Members: []Member{{"IP_RECVERR", ipLevel | syscall.IP_RECVERR}},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Note:    "A list of addresses is limited to the interface that the request names.",
		Members: []Member{{"NETLINK_GET_STRICT_CHK", netlinkLevel | StrictChecks}},
	},
	{
		Kind: SocketOption, Treatment: Harmless,
		Note:    "It only allows a text in an error.",
		Members: []Member{{"NETLINK_EXT_ACK", netlinkLevel | 11}},
	},
	{
		Kind: SocketOption, Treatment: Harmless,
		Note: "They change only when a sender blocks. Each buffer holds 1 MB.",
		Members: []Member{
			{"SO_RCVBUF", socketLevel | syscall.SO_RCVBUF}, {"SO_SNDBUF", socketLevel | syscall.SO_SNDBUF},
			{"TCP_NOTSENT_LOWAT", tcpLevel | 25},
		},
	},
	{
		Kind: SocketOption, Treatment: Harmless,
		Note: "They change only how soon data is sent or seen, and the network may add any delay.",
		Members: []Member{
			{"TCP_NODELAY", tcpLevel | syscall.TCP_NODELAY}, {"TCP_CORK", tcpLevel | syscall.TCP_CORK},
			{"TCP_QUICKACK", tcpLevel | syscall.TCP_QUICKACK}, {"TCP_MAXSEG", tcpLevel | syscall.TCP_MAXSEG},
			{"TCP_CONGESTION", tcpLevel | syscall.TCP_CONGESTION}, {"TCP_DEFER_ACCEPT", tcpLevel | syscall.TCP_DEFER_ACCEPT},
			{"TCP_FASTOPEN", tcpLevel | 23}, {"TCP_FASTOPEN_CONNECT", tcpLevel | 30},
		},
	},
	{
		Kind: SocketOption, Treatment: Harmless,
		Note: "The network has no routers and no priorities.",
		Members: []Member{
			{"SO_PRIORITY", socketLevel | syscall.SO_PRIORITY}, {"IP_TOS", ipLevel | syscall.IP_TOS},
			{"IP_TTL", ipLevel | syscall.IP_TTL}, {"IP_MTU_DISCOVER", ipLevel | syscall.IP_MTU_DISCOVER},
			{"IPV6_TCLASS", ipv6Level | syscall.IPV6_TCLASS}, {"IPV6_UNICAST_HOPS", ipv6Level | syscall.IPV6_UNICAST_HOPS},
			{"IPV6_MTU_DISCOVER", ipv6Level | syscall.IPV6_MTU_DISCOVER},
		},
	},
	{
		Kind: SocketOption, Treatment: ReportedLater,
		Note:    "The event occurs when a blocking call waits for such a socket.",
		Members: []Member{{"SO_RCVTIMEO", socketLevel | syscall.SO_RCVTIMEO}, {"SO_SNDTIMEO", socketLevel | syscall.SO_SNDTIMEO}},
	},
	{
		Kind: SocketOption, Treatment: ReportedLater,
		Note:    "The event occurs when the server sends a broadcast.",
		Members: []Member{{"SO_BROADCAST", socketLevel | syscall.SO_BROADCAST}},
	},
	{
		Kind: SocketOption, Treatment: ReportedLater,
		Note:    "The event occurs when the server sends a datagram that Linux would split.",
		Members: []Member{{"UDP_SEGMENT", udpLevel | SegmentSize}},
	},
	{
		Kind: SocketOption, Treatment: ReportedLater,
		Note: "A listener shows the length and the limit of its backlog. A connection's counters are 0, as on a new connection, for which " +
			"gRPC reads it. The event occurs when it is read again on that connection.",
		Members: []Member{{"TCP_INFO", tcpLevel | syscall.TCP_INFO}},
	},
	{
		Kind: SocketOption, Treatment: Reported,
		Note: "getsockopt returns what was set, or zeros. Joining a multicast group fails.",
		Members: []Member{
			{"SO_PEERCRED", socketLevel | syscall.SO_PEERCRED}, {"SO_PASSCRED", socketLevel | syscall.SO_PASSCRED},
			{"SO_RCVLOWAT", socketLevel | syscall.SO_RCVLOWAT}, {"SO_BINDTODEVICE", socketLevel | syscall.SO_BINDTODEVICE},
			{"TCP_SYNCNT", tcpLevel | syscall.TCP_SYNCNT},
			{"IP_PKTINFO", ipLevel | syscall.IP_PKTINFO}, {"IP_ADD_MEMBERSHIP", ipLevel | syscall.IP_ADD_MEMBERSHIP},
		},
	},
	{
		Kind: FcntlCommand, Treatment: Modeled,
		Note: "Any other command fails with ENOSYS.",
		Members: []Member{
			{"F_GETFL", syscall.F_GETFL}, {"F_SETFL", syscall.F_SETFL}, {"F_GETFD", syscall.F_GETFD}, {"F_SETFD", syscall.F_SETFD},
			{"F_DUPFD", syscall.F_DUPFD}, {"F_DUPFD_CLOEXEC", syscall.F_DUPFD_CLOEXEC}, {"F_GETPIPE_SZ", syscall.F_GETPIPE_SZ},
			{"F_SETPIPE_SZ", syscall.F_SETPIPE_SZ}, {"F_GETLK", syscall.F_GETLK}, {"F_SETLK", syscall.F_SETLK},
			{"F_SETLKW", syscall.F_SETLKW}, {"F_OFD_GETLK", OFDGetLock}, {"F_OFD_SETLK", OFDSetLock}, {"F_OFD_SETLKW", OFDSetLockWait},
		},
	},
	{
		Kind: IoctlRequest, Treatment: Modeled,
		Note:    "Any other request fails with ENOSYS on a socket, and is refused with ENOTTY on a file.",
		Members: []Member{{"FIONREAD", syscall.TIOCINQ}},
	},
	{
		Kind: IoctlRequest, Treatment: Modeled,
		Note:    "They fail, because nothing is a terminal.",
		Members: []Member{{"TCGETS", syscall.TCGETS}, {"TIOCGWINSZ", syscall.TIOCGWINSZ}},
	},
	{
		Kind: IoctlRequest, Treatment: Optional,
		Note:    "ext4 cannot share blocks between files either.",
		Members: []Member{{"FICLONE", 0x40049409}, {"FICLONERANGE", 0x4020940d}},
	},
	{
		Kind: AllocationMode, Treatment: Modeled,
		Note:    "A power loss treats a hole like a write of zeros.",
		Members: []Member{{"FALLOC_FL_KEEP_SIZE", KeepSize}, {"FALLOC_FL_PUNCH_HOLE", PunchHole}, {"FALLOC_FL_ZERO_RANGE", ZeroRange}},
	},
	{
		Kind: AllocationMode, Treatment: Refused,
		Note:    "They fail with EOPNOTSUPP, like any other mode.",
		Members: []Member{{"FALLOC_FL_COLLAPSE_RANGE", 0x8}, {"FALLOC_FL_INSERT_RANGE", 0x20}},
	},
	{
		Kind: RenameFlag, Treatment: Modeled,
		Members: []Member{{"RENAME_NOREPLACE", NoReplace}},
	},
	{
		Kind: RenameFlag, Treatment: Refused,
		Note:    "They fail with EINVAL.",
		Members: []Member{{"RENAME_EXCHANGE", 2}, {"RENAME_WHITEOUT", 4}},
	},
	{
		Kind: TransferFlag, Treatment: Refused,
		Note:    "They fail with EOPNOTSUPP, like any other flag.",
		Members: []Member{{"RWF_HIPRI", 0x1}, {"RWF_DSYNC", 0x2}, {"RWF_SYNC", 0x4}, {"RWF_NOWAIT", 0x8}, {"RWF_APPEND", 0x10}},
	},
	{
		Kind: IPProtocol, Treatment: Modeled,
		Note:    "Any other protocol is refused with EPROTONOSUPPORT.",
		Members: []Member{{"IPPROTO_TCP", syscall.IPPROTO_TCP}, {"IPPROTO_UDP", syscall.IPPROTO_UDP}},
	},
	{
		Kind: IPProtocol, Treatment: Optional,
		Note:    "A sysctl disables Multipath TCP, which Go tries first for each listener. SCTP needs a kernel module.",
		Members: []Member{{"IPPROTO_MPTCP", 262}, {"IPPROTO_SCTP", syscall.IPPROTO_SCTP}},
	},
	{
		Kind: MemoryAdvice, Treatment: Modeled,
		Members: []Member{
			{"MADV_NORMAL", syscall.MADV_NORMAL}, {"MADV_RANDOM", syscall.MADV_RANDOM}, {"MADV_SEQUENTIAL", syscall.MADV_SEQUENTIAL},
			{"MADV_WILLNEED", syscall.MADV_WILLNEED}, {"MADV_DONTNEED", syscall.MADV_DONTNEED}, {"MADV_FREE", 8},
			{"MADV_HUGEPAGE", syscall.MADV_HUGEPAGE}, {"MADV_NOHUGEPAGE", syscall.MADV_NOHUGEPAGE},
			{"MADV_DONTFORK", syscall.MADV_DONTFORK}, {"MADV_DOFORK", syscall.MADV_DOFORK}, {"MADV_DONTDUMP", 16}, {"MADV_DODUMP", 17},
			{"MADV_COLD", 20}, {"MADV_PAGEOUT", 21}, {"MADV_POPULATE_READ", 22},
		},
	},
	{
		Kind: MemoryAdvice, Treatment: ReportedLater,
		Note:    "Linux executes it. The event occurs when it punches a hole in a file on a disk, because a power loss does not know about the hole.",
		Members: []Member{{"MADV_REMOVE", syscall.MADV_REMOVE}},
	},
	{
		Kind: ResourceLimit, Treatment: Harmless,
		Note: "The server has no core dumps, native stacks, other processes or locked memory.",
		Members: []Member{
			{"RLIMIT_CORE", syscall.RLIMIT_CORE}, {"RLIMIT_STACK", syscall.RLIMIT_STACK}, {"RLIMIT_NPROC", 6}, {"RLIMIT_MEMLOCK", 8},
		},
	},
	{
		Kind: ResourceLimit, Treatment: ReportedLater,
		Note:    "The event occurs when a descriptor exceeds the limit.",
		Members: []Member{{"RLIMIT_NOFILE", syscall.RLIMIT_NOFILE}},
	},
	{
		Kind: ResourceLimit, Treatment: Reported,
		Note: "A finite limit is not enforced.",
		Members: []Member{
			{"RLIMIT_AS", syscall.RLIMIT_AS}, {"RLIMIT_DATA", syscall.RLIMIT_DATA}, {"RLIMIT_CPU", syscall.RLIMIT_CPU},
			{"RLIMIT_FSIZE", syscall.RLIMIT_FSIZE},
		},
	},
	{
		Kind: NetlinkRequest, Treatment: Modeled,
		Members: []Member{{"RTM_GETLINK", syscall.RTM_GETLINK}, {"RTM_GETADDR", syscall.RTM_GETADDR}},
	},
	{
		Kind: NetlinkRequest, Treatment: Harmless,
		Note:    "The lists are empty, as on a host that has not been configured further.",
		Members: []Member{{"RTM_GETROUTE", syscall.RTM_GETROUTE}, {"RTM_GETNEIGH", syscall.RTM_GETNEIGH}},
	},
	{
		Kind: Signal, Treatment: Reported,
		Note:    "A server cannot stop itself. All other signals are delivered.",
		Members: []Member{{"SIGSTOP", uintptr(syscall.SIGSTOP)}},
	},
}

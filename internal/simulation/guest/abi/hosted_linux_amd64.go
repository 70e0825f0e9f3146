package abi

import (
	"slices"

	"golang.org/x/sys/unix"
)

// The constants that package unix lacks.
const (
	SetNonblocking   = 0x5421 // FIONBIO
	ClearCloseOnExec = 0x5450 // FIONCLEX
	SetCloseOnExec   = 0x5451 // FIOCLEX
	SetAsync         = 0x5452 // FIOASYNC

	FutexWait           = 0
	FutexWake           = 1
	FutexRequeue        = 3
	FutexCompareRequeue = 4
	FutexWaitBits       = 9
	FutexWakeBits       = 10
)

// Supervised is the table for supervised programs. Where it has a value twice, the first row applies.
var Supervised = slices.Concat(supervisedOnly, Table[:])

// supervisedOnly has the rows in which [Supervised] differs from [Table].
var supervisedOnly = []Row{
	{
		Kind: Call, Treatment: Modeled, Handler: Legacy,
		Note: "They are translated to their newer forms.",
		Members: []Member{
			{"open", unix.SYS_OPEN}, {"creat", unix.SYS_CREAT}, {"stat", unix.SYS_STAT}, {"lstat", unix.SYS_LSTAT},
			{"access", unix.SYS_ACCESS}, {"mkdir", unix.SYS_MKDIR}, {"rmdir", unix.SYS_RMDIR}, {"unlink", unix.SYS_UNLINK},
			{"rename", unix.SYS_RENAME}, {"link", unix.SYS_LINK}, {"symlink", unix.SYS_SYMLINK}, {"readlink", unix.SYS_READLINK},
			{"chmod", unix.SYS_CHMOD}, {"chown", unix.SYS_CHOWN}, {"lchown", unix.SYS_LCHOWN}, {"pipe", unix.SYS_PIPE},
			{"epoll_create", unix.SYS_EPOLL_CREATE}, {"eventfd", unix.SYS_EVENTFD}, {"signalfd", unix.SYS_SIGNALFD},
			{"mknod", unix.SYS_MKNOD},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Events,
		Note: "Timeouts end at the next full millisecond of the node.",
		Members: []Member{
			{"poll", unix.SYS_POLL}, {"select", unix.SYS_SELECT}, {"pselect6", unix.SYS_PSELECT6},
			{"epoll_create1", unix.SYS_EPOLL_CREATE1}, {"epoll_ctl", unix.SYS_EPOLL_CTL}, {"epoll_wait", unix.SYS_EPOLL_WAIT},
			{"epoll_pwait", unix.SYS_EPOLL_PWAIT}, {"epoll_pwait2", unix.SYS_EPOLL_PWAIT2}, {"eventfd2", unix.SYS_EVENTFD2},
			{"signalfd4", unix.SYS_SIGNALFD4}, {"timerfd_create", unix.SYS_TIMERFD_CREATE},
			{"timerfd_settime", unix.SYS_TIMERFD_SETTIME}, {"timerfd_gettime", unix.SYS_TIMERFD_GETTIME},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Hosted,
		Note: "A write to a broken connection or pipe raises SIGPIPE. Unix stream sockets can pass descriptors.",
		Members: []Member{
			{"close_range", unix.SYS_CLOSE_RANGE}, {"memfd_create", unix.SYS_MEMFD_CREATE},
			{"chdir", unix.SYS_CHDIR}, {"fchdir", unix.SYS_FCHDIR}, {"getcwd", unix.SYS_GETCWD}, {"umask", unix.SYS_UMASK},
			{"clock_nanosleep", unix.SYS_CLOCK_NANOSLEEP}, {"clock_getres", unix.SYS_CLOCK_GETRES}, {"time", unix.SYS_TIME},
			{"times", unix.SYS_TIMES}, {"getcpu", unix.SYS_GETCPU}, {"utime", unix.SYS_UTIME}, {"utimes", unix.SYS_UTIMES},
			{"sendmmsg", unix.SYS_SENDMMSG},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Hosted,
		Note:    "It creates only named pipes, which connect the processes of one node. splice is refused on them.",
		Members: []Member{{"mknodat", unix.SYS_MKNODAT}},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Supervisor,
		Note: "One thread runs at a time, in an order that the seed chooses.",
		Members: []Member{
			{"clone", unix.SYS_CLONE}, {"clone3", unix.SYS_CLONE3}, {"fork", unix.SYS_FORK}, {"vfork", unix.SYS_VFORK},
			{"execve", unix.SYS_EXECVE}, {"exit", unix.SYS_EXIT}, {"exit_group", unix.SYS_EXIT_GROUP}, {"wait4", unix.SYS_WAIT4},
			{"waitid", unix.SYS_WAITID}, {"futex", unix.SYS_FUTEX}, {"sched_yield", unix.SYS_SCHED_YIELD}, {"prctl", unix.SYS_PRCTL},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Supervisor,
		Note: "Linux keeps and delivers signals, but only when the supervisor resumes a thread.",
		Members: []Member{
			{"kill", unix.SYS_KILL}, {"tkill", unix.SYS_TKILL}, {"tgkill", unix.SYS_TGKILL},
			{"rt_sigqueueinfo", unix.SYS_RT_SIGQUEUEINFO}, {"rt_tgsigqueueinfo", unix.SYS_RT_TGSIGQUEUEINFO},
			{"pause", unix.SYS_PAUSE}, {"rt_sigsuspend", unix.SYS_RT_SIGSUSPEND}, {"rt_sigtimedwait", unix.SYS_RT_SIGTIMEDWAIT},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Supervisor,
		Note: "A timer of CPU time never expires, because computation takes no time.",
		Members: []Member{
			{"alarm", unix.SYS_ALARM}, {"setitimer", unix.SYS_SETITIMER}, {"getitimer", unix.SYS_GETITIMER},
			{"timer_create", unix.SYS_TIMER_CREATE}, {"timer_settime", unix.SYS_TIMER_SETTIME},
			{"timer_gettime", unix.SYS_TIMER_GETTIME}, {"timer_getoverrun", unix.SYS_TIMER_GETOVERRUN},
			{"timer_delete", unix.SYS_TIMER_DELETE},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Supervisor,
		Note: "A small mapping of anonymous memory does not stop the thread.",
		Members: []Member{
			{"mmap", unix.SYS_MMAP}, {"msync", unix.SYS_MSYNC}, {"madvise", unix.SYS_MADVISE}, {"shmctl", unix.SYS_SHMCTL},
		},
	},
	{
		Kind: Call, Treatment: Modeled, Handler: Linux,
		Note: "Their results depend only on earlier calls, so Linux answers them at full speed.",
		Members: []Member{
			{"brk", unix.SYS_BRK}, {"munmap", unix.SYS_MUNMAP}, {"mremap", unix.SYS_MREMAP}, {"mprotect", unix.SYS_MPROTECT},
			{"shmget", unix.SYS_SHMGET}, {"shmat", unix.SYS_SHMAT}, {"shmdt", unix.SYS_SHMDT}, {"rt_sigaction", unix.SYS_RT_SIGACTION},
			{"rt_sigprocmask", unix.SYS_RT_SIGPROCMASK}, {"rt_sigpending", unix.SYS_RT_SIGPENDING},
			{"rt_sigreturn", unix.SYS_RT_SIGRETURN}, {"sigaltstack", unix.SYS_SIGALTSTACK}, {"arch_prctl", unix.SYS_ARCH_PRCTL},
			{"set_tid_address", unix.SYS_SET_TID_ADDRESS}, {"set_robust_list", unix.SYS_SET_ROBUST_LIST}, {"setsid", unix.SYS_SETSID},
			{"getsid", unix.SYS_GETSID}, {"setpgid", unix.SYS_SETPGID}, {"getpgid", unix.SYS_GETPGID}, {"getpgrp", unix.SYS_GETPGRP},
			{"getresuid", unix.SYS_GETRESUID}, {"getresgid", unix.SYS_GETRESGID}, {"setuid", unix.SYS_SETUID},
			{"setgid", unix.SYS_SETGID}, {"setreuid", unix.SYS_SETREUID}, {"setregid", unix.SYS_SETREGID},
			{"setresuid", unix.SYS_SETRESUID}, {"setresgid", unix.SYS_SETRESGID}, {"setgroups", unix.SYS_SETGROUPS},
			{"capget", unix.SYS_CAPGET}, {"capset", unix.SYS_CAPSET}, {"sched_get_priority_max", unix.SYS_SCHED_GET_PRIORITY_MAX},
			{"sched_get_priority_min", unix.SYS_SCHED_GET_PRIORITY_MIN},
		},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Hosted,
		Note: "They report the default priority.",
		Members: []Member{
			{"getpriority", unix.SYS_GETPRIORITY}, {"sched_getparam", unix.SYS_SCHED_GETPARAM},
		},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Succeed,
		Note: "There are no priorities and no swap.",
		Members: []Member{
			{"sched_getscheduler", unix.SYS_SCHED_GETSCHEDULER}, {"sched_setscheduler", unix.SYS_SCHED_SETSCHEDULER},
			{"sched_setparam", unix.SYS_SCHED_SETPARAM}, {"ioprio_get", unix.SYS_IOPRIO_GET}, {"ioprio_set", unix.SYS_IOPRIO_SET},
			{"mlock2", unix.SYS_MLOCK2},
		},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Hosted,
		Note:    "One thread runs at a time, so all threads already see memory in the same order.",
		Members: []Member{{"membarrier", unix.SYS_MEMBARRIER}},
	},
	{
		Kind: Call, Treatment: Harmless, Handler: Supervisor,
		Note:    "Every mapped page is resident.",
		Members: []Member{{"mincore", unix.SYS_MINCORE}},
	},
	{
		Kind: Call, Treatment: ReportedLater, Handler: Hosted,
		Note:    "The event occurs when it is called on a socket, where it fails with ENOSYS. Netty probes it with an invalid descriptor.",
		Members: []Member{{"recvmmsg", unix.SYS_RECVMMSG}},
	},
	{
		Kind: Call, Treatment: Optional, Handler: Fail,
		Note: "Docker blocks them by default.",
		Members: []Member{
			{"io_uring_setup", unix.SYS_IO_URING_SETUP}, {"perf_event_open", unix.SYS_PERF_EVENT_OPEN},
			{"get_mempolicy", unix.SYS_GET_MEMPOLICY}, {"set_mempolicy", unix.SYS_SET_MEMPOLICY}, {"mbind", unix.SYS_MBIND},
		},
	},
	{
		Kind: Call, Treatment: Optional, Handler: Fail,
		Note:    "Many processors have no protection keys.",
		Members: []Member{{"pkey_alloc", unix.SYS_PKEY_ALLOC}},
	},
	{
		Kind: Call, Treatment: Optional, Handler: Fail,
		Note:    "Kernels can be built without it. glibc tries it in every thread, and ignores a failure.",
		Members: []Member{{"rseq", unix.SYS_RSEQ}},
	},
	{
		Kind: Call, Treatment: Optional, Handler: Fail,
		Note:    "It fails on any host whose fs.aio-max-nr is used up. The official build of nginx tries it in every worker, and ignores a failure.",
		Members: []Member{{"io_setup", unix.SYS_IO_SETUP}},
	},
	{
		Kind: OpenFlag, Treatment: Modeled,
		Note:    "The owner of a socket or a pipe gets SIGIO when it becomes ready.",
		Members: []Member{{"O_ASYNC", unix.O_ASYNC}},
	},
	{
		Kind: FcntlCommand, Treatment: Modeled,
		Note:    "It fails with ENOSYS for a process group.",
		Members: []Member{{"F_SETOWN", unix.F_SETOWN}},
	},
	{
		Kind: OpenFlag, Treatment: Harmless,
		Note: "It is always in effect.",
		Members: []Member{
			{"O_LARGEFILE", 0x8000},
		},
	},
	{
		Kind: SocketOption, Treatment: Modeled,
		Members: []Member{
			{"SO_RCVTIMEO", socketLevel | unix.SO_RCVTIMEO}, {"SO_SNDTIMEO", socketLevel | unix.SO_SNDTIMEO},
		},
	},
	{
		Kind: SocketOption, Treatment: Harmless,
		Note: "All processes have the same user. The pid is 0, as for a peer in another namespace.",
		Members: []Member{
			{"SO_PEERCRED", socketLevel | unix.SO_PEERCRED},
		},
	},
	{
		Kind: SocketOption, Treatment: Harmless,
		Note: "There are no urgent data, IP options or multicast groups.",
		Members: []Member{
			{"SO_OOBINLINE", socketLevel | unix.SO_OOBINLINE}, {"IP_OPTIONS", ipLevel | unix.IP_OPTIONS},
			{"IP_MULTICAST_ALL", ipLevel | unix.IP_MULTICAST_ALL}, {"IPV6_MULTICAST_ALL", ipv6Level | unix.IPV6_MULTICAST_ALL},
			{"IPV6_MULTICAST_HOPS", ipv6Level | unix.IPV6_MULTICAST_HOPS},
		},
	},
	{
		Kind: SocketOption, Treatment: Harmless,
		Note: "The network has no routers, priorities or queues about which they could inform. Java and Erlang use them on every socket.",
		Members: []Member{
			{"IP_RECVTTL", ipLevel | unix.IP_RECVTTL}, {"IP_RECVTOS", ipLevel | unix.IP_RECVTOS},
			{"IPV6_RECVTCLASS", ipv6Level | unix.IPV6_RECVTCLASS}, {"SO_INCOMING_NAPI_ID", socketLevel | unix.SO_INCOMING_NAPI_ID},
		},
	},
	{
		Kind: SocketOption, Treatment: Optional,
		Note: "They fail with ENOPROTOOPT, as on a kernel without connection tracking. HAProxy then uses the socket's own address.",
		Members: []Member{
			{"SO_ORIGINAL_DST", ipLevel | unix.SO_ORIGINAL_DST}, {"IP6T_SO_ORIGINAL_DST", ipv6Level | unix.SO_ORIGINAL_DST},
		},
	},
	{
		Kind: IoctlRequest, Treatment: Modeled,
		Members: []Member{
			{"FIONBIO", SetNonblocking}, {"FIOCLEX", SetCloseOnExec}, {"FIONCLEX", ClearCloseOnExec}, {"FIOASYNC", SetAsync},
			{"SIOCGIFCONF", unix.SIOCGIFCONF}, {"SIOCGIFNAME", unix.SIOCGIFNAME}, {"SIOCGIFINDEX", unix.SIOCGIFINDEX},
			{"SIOCGIFFLAGS", unix.SIOCGIFFLAGS}, {"SIOCGIFADDR", unix.SIOCGIFADDR}, {"SIOCGIFNETMASK", unix.SIOCGIFNETMASK},
			{"SIOCGIFBRDADDR", unix.SIOCGIFBRDADDR}, {"SIOCGIFHWADDR", unix.SIOCGIFHWADDR}, {"SIOCGIFMTU", unix.SIOCGIFMTU},
			{"SIOCGIFTXQLEN", unix.SIOCGIFTXQLEN},
		},
	},
	{
		Kind: IoctlRequest, Treatment: Modeled,
		Note: "They fail, because nothing is a terminal.",
		Members: []Member{
			{"TCGETS2", unix.TCGETS2}, {"TIOCGPGRP", unix.TIOCGPGRP},
		},
	},
	{
		Kind: NetlinkProtocol, Treatment: Optional,
		Note: "They depend on the kernel's configuration, so ss reads /proc instead, and libaudit logs nothing. " +
			"Any other protocol but NETLINK_ROUTE is refused with EPROTONOSUPPORT.",
		Members: []Member{{"NETLINK_SOCK_DIAG", unix.NETLINK_SOCK_DIAG}, {"NETLINK_AUDIT", unix.NETLINK_AUDIT}},
	},
	{
		Kind: CloneFlag, Treatment: Modeled,
		Note: "Only the threads of one process can share descriptors and the working directory. Other uses fail with ENOSYS.",
		Members: []Member{
			{"CLONE_VM", unix.CLONE_VM}, {"CLONE_FS", unix.CLONE_FS}, {"CLONE_FILES", unix.CLONE_FILES},
			{"CLONE_SIGHAND", unix.CLONE_SIGHAND}, {"CLONE_VFORK", unix.CLONE_VFORK}, {"CLONE_THREAD", unix.CLONE_THREAD},
			{"CLONE_SYSVSEM", unix.CLONE_SYSVSEM}, {"CLONE_SETTLS", unix.CLONE_SETTLS},
			{"CLONE_PARENT_SETTID", unix.CLONE_PARENT_SETTID}, {"CLONE_CHILD_SETTID", unix.CLONE_CHILD_SETTID},
			{"CLONE_CHILD_CLEARTID", unix.CLONE_CHILD_CLEARTID}, {"CLONE_DETACHED", unix.CLONE_DETACHED},
			{"CLONE_CLEAR_SIGHAND", unix.CLONE_CLEAR_SIGHAND},
		},
	},
	{
		Kind: FutexOperation, Treatment: Modeled,
		Note: "A requeued thread wakes at once, which callers must expect. Any other operation fails with ENOSYS.",
		Members: []Member{
			{"FUTEX_WAIT", FutexWait}, {"FUTEX_WAKE", FutexWake}, {"FUTEX_REQUEUE", FutexRequeue},
			{"FUTEX_CMP_REQUEUE", FutexCompareRequeue}, {"FUTEX_WAIT_BITSET", FutexWaitBits}, {"FUTEX_WAKE_BITSET", FutexWakeBits},
		},
	},
	{
		Kind: PrctlOption, Treatment: Modeled,
		Note: "Any other option fails with ENOSYS.",
		Members: []Member{
			{"PR_SET_NAME", unix.PR_SET_NAME}, {"PR_GET_NAME", unix.PR_GET_NAME}, {"PR_SET_PDEATHSIG", unix.PR_SET_PDEATHSIG},
			{"PR_CAPBSET_READ", unix.PR_CAPBSET_READ}, {"PR_SET_NO_NEW_PRIVS", unix.PR_SET_NO_NEW_PRIVS},
			{"PR_GET_NO_NEW_PRIVS", unix.PR_GET_NO_NEW_PRIVS}, {"PR_GET_SECUREBITS", unix.PR_GET_SECUREBITS},
			{"PR_GET_DUMPABLE", unix.PR_GET_DUMPABLE}, {"PR_CAP_AMBIENT", unix.PR_CAP_AMBIENT},
			{"PR_GET_PDEATHSIG", unix.PR_GET_PDEATHSIG}, {"PR_SET_CHILD_SUBREAPER", unix.PR_SET_CHILD_SUBREAPER},
			{"PR_GET_CHILD_SUBREAPER", unix.PR_GET_CHILD_SUBREAPER},
		},
	},
	{
		Kind: PrctlOption, Treatment: Harmless,
		Note: "They concern only core dumps, debuggers, huge pages, capabilities and the precision of timers.",
		Members: []Member{
			{"PR_SET_DUMPABLE", unix.PR_SET_DUMPABLE}, {"PR_SET_PTRACER", unix.PR_SET_PTRACER}, {"PR_SET_VMA", unix.PR_SET_VMA},
			{"PR_SET_THP_DISABLE", unix.PR_SET_THP_DISABLE}, {"PR_GET_THP_DISABLE", unix.PR_GET_THP_DISABLE},
			{"PR_SET_KEEPCAPS", unix.PR_SET_KEEPCAPS}, {"PR_SET_TIMERSLACK", unix.PR_SET_TIMERSLACK},
		},
	},
}

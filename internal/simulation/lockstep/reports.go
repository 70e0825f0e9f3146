//go:build linux && (amd64 || arm64)

package lockstep

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// handleReport handles a frame in which the node's kernel reports something about the server.
func (s *server) handleReport(frame wire.Frame) {
	m := s.machine
	switch frame.Kind {
	case wire.Stalled:
		m.countStall(frame)
	case wire.Unsupported, wire.Ignored, wire.Refused:
		m.reportSyscall(frame)
	case wire.OutOfSpace:
		m.reportExceeded("wrote more than the simulator keeps in memory (1 GB on its disk and 256 MB in /tmp)", "")
	case wire.Assertion:
		if !m.shared.IsClient { // whose failures are not the server's
			m.reportAssertions(frame, s.supervision == nil)
		}
	default:
	}
}

// reportOnce records an event, unless an earlier one had the same key.
func (h *host) reportOnce(key string, event harness.Event) {
	if !h.reported[key] {
		h.reported[key] = true
		h.Env.Event(event)
	}
}

func (m *machine) reportUnsimulated(kind harness.EventKind, action string, do *remedy.Text, stack string) {
	what := m.name + " " + action
	event := harness.Event{Kind: kind, Node: m.name, Text: what, Action: action, AdviceParts: do, Log: stack}
	if do != nil {
		event.Text += do.String()
		event.Action += do.String()
	}
	m.host.reportOnce(what, event)
}

func (m *machine) reportExceeded(action, stack string) {
	m.exceeded = cmp.Or(m.exceeded, m.name+" "+action)
	m.reportUnsimulated(harness.Unsimulated, action, nil, stack)
}

// reportSyscall reports a system call that has failed or has had no effect, unless the user tolerates that.
func (m *machine) reportSyscall(frame wire.Frame) {
	_, name := abi.Find(abi.Supervised, abi.Call, uintptr(frame.A))
	name = cmp.Or(name, syscallNames[frame.A], "syscall_"+strconv.FormatInt(frame.A, 10))
	call := name
	kind, outcome := meaningOf(frame.Kind)
	switch {
	case frame.Kind != wire.Unsupported:
		_, value := abi.Find(abi.Supervised, abi.Kind(frame.ID), uintptr(frame.B))
		if slices.Contains(m.host.RoleOf(m.name).Spec.Harmless, value) {
			return
		}
		if level, option := abi.SplitOption(uintptr(frame.B)); value == "" && abi.Kind(frame.ID) == abi.SocketOption {
			value = fmt.Sprintf("the option %d of level %d", option, level)
		}
		if abi.Kind(frame.ID) != abi.Call {
			call += " with " + cmp.Or(value, fmt.Sprintf("the argument %#x", frame.B))
		}
	case frame.B != 0:
		call += fmt.Sprintf(" with the argument %#x", frame.B)
	}

	if slices.Contains(strings.Split(m.host.Env.Tuning[tolerateSetting], "+"), name) {
		do := remedy.Textf("confirm any violation with %s", remedy.Set("runtime", harness.NativeRuntime))
		note := fmt.Sprintf("the system call %s %s on %s because the simulator does not support it; %s", call, outcome, m.name, do)
		m.host.reportOnce("tolerated "+call, harness.Event{Kind: harness.Noticed, Node: m.name, Text: note, AdviceParts: &do})
		return
	}

	action := fmt.Sprintf("made the system call %s, which the simulator does not support", call)
	if frame.Kind != wire.Ignored {
		m.unsupported = m.name + " " + action
	}
	m.reportUnsimulated(
		kind,
		action,
		new(remedy.Textf(" (if the server can do without it, add %s)", remedy.Set("tuning", tolerateSetting+"="+name))),
		serverStack(frame.Data),
	)
}

// meaningOf returns the event for a frame about a system call, and what has happened to the call.
func meaningOf(frame wire.Kind) (event harness.EventKind, outcome string) {
	switch frame {
	case wire.Ignored:
		return harness.Unsimulated, "had no effect"
	case wire.Refused:
		return harness.CallRefused, "failed"
	default:
		return harness.Unsimulated, "failed"
	}
}

// spinHeading precedes the stack that a spinning process prints.
const spinHeading = "capsize stopped a goroutine that does not yield:\n"

func (s *server) reportSpin() {
	s.flushLog()
	log := s.process.log.Read(s.process.logStart, nodelog.SummaryTail, nodelog.SummaryTail).Text
	_, stack, _ := bytes.Cut(log, []byte(spinHeading))

	reason := fmt.Sprintf("a goroutine computed for %s without blocking, and the simulator cannot preempt it", prose.HowLong(spinLimit))
	s.process.reportStopped(reason, stack)
}

// reportStopped records that the simulator has ended the process.
func (p *process) reportStopped(reason string, stack []byte) {
	p.state.Error = "stopped by the simulator"
	_, _ = fmt.Fprint(p.log, spinFailure(stack))
	p.machine.reportExceeded("had to be stopped because "+reason, serverStack(stack))
}

// spinFailure returns the top of a spinning goroutine's stack as a failure for the log. The report of a crash quotes the log from its
// first failure on. Without one it quotes the last lines, which are the bottom of the stack.
func spinFailure(stack []byte) string {
	return "fatal error: stopped by the simulator\n" + serverStack(stack) + "\n"
}

// plumbing holds the prefixes of the functions between the server's code and the kernel.
var plumbing = []string{"capsize/kernel.", "syscall.", "internal/", "os.", "github.com/antithesishq/antithesis-sdk-go/"}

// serverStack returns the start of a goroutine's stack, from the server's own code on.
func serverStack(stack []byte) string {
	lines := strings.Split(strings.TrimSpace(string(stack)), "\n")
	isPlumbing := func(prefix string) bool { return strings.HasPrefix(lines[1], prefix) }
	for len(lines) > 3 && slices.ContainsFunc(plumbing, isPlumbing) {
		lines = slices.Delete(lines, 1, 3) // a frame has two lines
	}
	return strings.Join(lines[:min(len(lines), nodelog.StackLines-1)], "\n")
}

// reportAssertions passes on what a program has written for an SDK.
func (m *machine) reportAssertions(frame wire.Frame, hasStack bool) {
	size := min(max(frame.A, 0), int64(len(frame.Data)))
	stack := ""
	if hasStack {
		stack = serverStack(frame.Data[size:])
	}
	m.host.Assertions.Read(m.name, frame.Data[:size], stack)
}

// syscallNames names the unsupported system calls that servers are likely to make. The stack identifies any other.
var syscallNames = map[int64]string{
	unix.SYS_EXECVE:            "execve",
	unix.SYS_CLONE:             "clone",
	unix.SYS_CLONE3:            "clone3",
	unix.SYS_WAIT4:             "wait4",
	unix.SYS_WAITID:            "waitid",
	unix.SYS_EPOLL_CREATE1:     "epoll_create1",
	unix.SYS_EPOLL_CTL:         "epoll_ctl",
	unix.SYS_EPOLL_PWAIT:       "epoll_pwait",
	unix.SYS_PSELECT6:          "pselect6",
	unix.SYS_EVENTFD2:          "eventfd2",
	unix.SYS_TIMERFD_CREATE:    "timerfd_create",
	unix.SYS_SIGNALFD4:         "signalfd4",
	unix.SYS_INOTIFY_INIT1:     "inotify_init1",
	unix.SYS_INOTIFY_ADD_WATCH: "inotify_add_watch",
	unix.SYS_FANOTIFY_INIT:     "fanotify_init",
	unix.SYS_IO_SETUP:          "io_setup",
	unix.SYS_IO_URING_SETUP:    "io_uring_setup",
	unix.SYS_MEMFD_CREATE:      "memfd_create",
	unix.SYS_MINCORE:           "mincore",
	unix.SYS_MKNODAT:           "mknodat",
	unix.SYS_SENDMMSG:          "sendmmsg",
	unix.SYS_RECVMMSG:          "recvmmsg",
	unix.SYS_PRCTL:             "prctl",
	unix.SYS_SETSID:            "setsid",
	unix.SYS_SETPGID:           "setpgid",
	unix.SYS_GETPGID:           "getpgid",
	unix.SYS_GETPRIORITY:       "getpriority",
	unix.SYS_SETUID:            "setuid",
	unix.SYS_SETGID:            "setgid",
	unix.SYS_CAPGET:            "capget",
	unix.SYS_CHROOT:            "chroot",
	unix.SYS_MOUNT:             "mount",
	unix.SYS_UNSHARE:           "unshare",
	unix.SYS_SETNS:             "setns",
	unix.SYS_PTRACE:            "ptrace",
	unix.SYS_BPF:               "bpf",
	unix.SYS_PERF_EVENT_OPEN:   "perf_event_open",
	unix.SYS_ADJTIMEX:          "adjtimex",
	unix.SYS_CLOCK_SETTIME:     "clock_settime",
	unix.SYS_CLOCK_NANOSLEEP:   "clock_nanosleep",
	unix.SYS_CLOCK_GETRES:      "clock_getres",
	unix.SYS_TIMES:             "times",
	unix.SYS_SETITIMER:         "setitimer",
	unix.SYS_RT_SIGACTION:      "rt_sigaction",
	unix.SYS_RT_SIGPROCMASK:    "rt_sigprocmask",
	unix.SYS_FUTEX:             "futex",
	unix.SYS_SHMGET:            "shmget",
	unix.SYS_SETXATTR:          "setxattr",
	unix.SYS_FSETXATTR:         "fsetxattr",
	unix.SYS_PREADV2:           "preadv2",
	unix.SYS_PWRITEV2:          "pwritev2",
	unix.SYS_TEE:               "tee",
	unix.SYS_VMSPLICE:          "vmsplice",
	unix.SYS_GETCPU:            "getcpu",
	unix.SYS_EXECVEAT:          "execveat",
	unix.SYS_PERSONALITY:       "personality",
	unix.SYS_SEMGET:            "semget",
	unix.SYS_MSGGET:            "msgget",
	unix.SYS_MQ_OPEN:           "mq_open",
}

package childcrash

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// scanInterval is how often a watcher looks for new processes. It notices the end of a known process at once.
const scanInterval = 100 * time.Millisecond

// Watcher reports each crash among the descendants of some processes once.
type Watcher struct {
	roots  []int
	list   func() []int
	report func(Crash)

	mu       sync.Mutex
	children map[int]*child // by pid
}

// child is a descendant that a watcher has found.
type child struct {
	pid, pidfd int
	name       string
	isZombie   bool
	isReaped   bool
	isReported bool
}

// NewWatcher returns a watcher of the descendants of roots. It finds them among the processes that list returns.
func NewWatcher(roots []int, list func() []int, report func(Crash)) *Watcher {
	return &Watcher{roots: roots, list: list, report: report, children: map[int]*child{}}
}

// Run watches until ctx ends.
func (w *Watcher) Run(ctx context.Context) {
	for ctx.Err() == nil {
		w.scan()
		for next := time.Now().Add(scanInterval); time.Now().Before(next); {
			w.poll(time.Until(next))
		}
	}

	w.Flush()
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.children {
		w.forget(c)
	}
}

// Flush reports the crashes that Run has not noticed yet.
func (w *Watcher) Flush() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.children {
		w.examine(c)
	}
}

// scan finds new descendants, and updates the names of the others, which change when a process executes a program.
func (w *Watcher) scan() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, pid := range w.list() {
		if c := w.children[pid]; c != nil {
			if name := readName(pid); name != "" && c.holdsPID() {
				c.name = name
			}
		} else if !slices.Contains(w.roots, pid) {
			w.add(pid)
		}
	}

	for _, c := range w.children {
		if c.isZombie { // before Linux 6.9, poll does not say when it is reaped
			w.examine(c)
		}
		if c.isReaped {
			w.forget(c)
		}
	}
}

func (w *Watcher) add(pid int) {
	pidfd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return
	}
	c := &child{pid: pid, pidfd: pidfd}
	s, ok := readStat(pid)
	if !ok || w.children[s.parent] == nil && !slices.Contains(w.roots, s.parent) {
		_ = unix.Close(pidfd)
		return
	}
	c.name = s.name
	w.children[pid] = c
}

func (w *Watcher) forget(c *child) {
	_ = unix.Close(c.pidfd)
	delete(w.children, c.pid)
}

// poll waits until a child exits or is reaped, and examines it.
func (w *Watcher) poll(timeout time.Duration) {
	var polled []*child
	var fds []unix.PollFd
	w.mu.Lock()
	for _, c := range w.children {
		if c.isReaped {
			continue
		}
		fd := unix.PollFd{Fd: int32(c.pidfd)}
		if !c.isZombie { // whose pidfd is always readable
			fd.Events = unix.POLLIN
		}
		polled = append(polled, c)
		fds = append(fds, fd)
	}
	w.mu.Unlock()

	if _, err := unix.Poll(fds, int(max(timeout.Milliseconds(), 0))+1); err != nil && !errors.Is(err, unix.EINTR) {
		time.Sleep(timeout)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for i, c := range polled {
		if fds[i].Revents != 0 {
			c.isZombie = true
			w.examine(c)
		}
	}
}

// examine reports a child if it has crashed.
func (w *Watcher) examine(c *child) {
	s, ok := readStat(c.pid)
	if c.holdsPID() {
		if ok && s.isZombie {
			c.name = s.name
			w.conclude(c, s.status)
		}
		return
	}

	c.isReaped = true
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
	if unix.IoctlPidfdInfo(c.pidfd, &info) == nil && info.Mask&unix.PIDFD_INFO_EXIT != 0 {
		w.conclude(c, unix.WaitStatus(info.Exit_code))
	}
}

// holdsPID reports whether the child has not been reaped. If so, what was read from /proc before is not about a later process.
func (c *child) holdsPID() bool {
	return !errors.Is(unix.PidfdSendSignal(c.pidfd, 0, nil, 0), unix.ESRCH) // signal 0 is never delivered
}

func (w *Watcher) conclude(c *child, status unix.WaitStatus) {
	if crash, crashed := Of(c.name, status); crashed && !c.isReported {
		c.isReported = true
		w.report(crash)
	}
}

// childInfo is a siginfo_t about a child, on a 64-bit system.
type childInfo struct {
	_   [16]byte
	pid int32
}

// Reap waits for any child of the calling process, and reports its crash unless it is a root. This way, the first process of a pid
// namespace sees every orphan, on any kernel.
func (w *Watcher) Reap() (pid int, status unix.WaitStatus, err error) {
	// The process remains a zombie until its name has been read.
	var info unix.Siginfo
	if err := unix.Waitid(unix.P_ALL, 0, &info, unix.WEXITED|unix.WNOWAIT, nil); err != nil {
		return 0, 0, err
	}
	pid = int((*childInfo)(unsafe.Pointer(&info)).pid)

	w.mu.Lock()
	defer w.mu.Unlock()
	c := w.children[pid]
	if c == nil || !c.holdsPID() {
		c = &child{pid: pid}
	}
	c.name = readName(pid)
	if _, err := unix.Wait4(pid, &status, 0, nil); err != nil {
		return 0, 0, err
	}
	if !slices.Contains(w.roots, pid) {
		w.conclude(c, status)
	}
	return pid, status, nil
}

package virtualtime

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// While a Go program is initialized, its main goroutine is locked to the main thread, and a second thread runs the others. When that hands
// the turn back, it races with the main thread: if the main goroutine blocks again before the second thread has gone to sleep, the runtime
// starts a third. On one core, Linux lets the thread that was woken run first, so that happens almost always.

// orderThreads makes the second thread of a process that has not begun yet win that race. The process gets one processor, on which no
// thread preempts the one that wakes it. That also makes runtime.NumCPU the same on every host. If it fails, more attempts are needed.
func orderThreads(pid int) {
	var processor uint32
	_, _, errno := unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&processor)), 0, 0)
	if errno == 0 {
		var only unix.CPUSet
		only.Set(int(processor))
		_ = unix.SchedSetaffinity(pid, &only)
	}
	setPolicy(pid, unix.SCHED_BATCH)
}

// releaseThread undoes orderThreads for the calling thread of a child, and for the processes that it starts.
func releaseThread() {
	var allowed unix.CPUSet
	if unix.SchedGetaffinity(os.Getppid(), &allowed) == nil {
		_ = unix.SchedSetaffinity(0, &allowed)
	}
	setPolicy(0, unix.SCHED_NORMAL)
}

// setPolicy keeps the nice value.
func setPolicy(pid int, policy uintptr) {
	var priority int32
	_, _, _ = unix.RawSyscall(unix.SYS_SCHED_SETSCHEDULER, uintptr(pid), policy, uintptr(unsafe.Pointer(&priority)))
}

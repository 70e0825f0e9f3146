//go:build linux && (amd64 || arm64)

package clock

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// errBusy asks whileStopped for another moment.
var errBusy = errors.New("a thread was interrupted while reading the clock")

// stopLimit is how long it may take to find all threads of a process standing still at a good moment.
const stopLimit = 5 * time.Second

// whileStopped calls do with the program counters of all threads of a process, while they stand still.
func whileStopped(pid int, do func(counters []uint64) error) error {
	for deadline := time.Now().Add(stopLimit); ; time.Sleep(time.Millisecond) {
		err := onOwnThread(func() error { return trace(pid, deadline, do) })
		if !errors.Is(err, errBusy) || time.Now().After(deadline) {
			return err
		}
	}
}

// onOwnThread calls do on a thread that ends afterwards. Then the kernel lets go of all that it still traces, such as
// a process that was killed meanwhile.
func onOwnThread(do func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread()
		if unix.Gettid() == os.Getpid() { // the first thread never ends
			defer runtime.UnlockOSThread()
			result <- onOwnThread(do)
			return
		}
		result <- do()
	}()
	return <-result
}

func trace(pid int, deadline time.Time, do func(counters []uint64) error) error {
	signals := map[int]unix.Signal{} // by thread: the one that came in between, or 0
	defer func() {
		for thread, signal := range signals {
			_, _, _ = unix.RawSyscall6(unix.SYS_PTRACE, unix.PTRACE_DETACH, uintptr(thread), 0, uintptr(signal), 0, 0)
		}
	}()
	var counters []uint64
	for { // a thread that still runs may start another
		var asked []int
		for _, thread := range numbered(fmt.Sprintf("/proc/%d/task", pid)) {
			if _, known := signals[thread]; known {
				continue
			}
			signals[thread] = 0
			if err := errors.Join(unix.PtraceSeize(thread), unix.PtraceInterrupt(thread)); err == nil {
				asked = append(asked, thread)
			} else if thread == pid { // another one has just ended
				return fmt.Errorf("attach with ptrace: %w", err)
			}
		}
		if len(asked) == 0 {
			return do(counters)
		}
		for _, thread := range slices.Backward(asked) { // the end of the first is told only after that of the others
			status, err := await(thread, deadline)
			if err != nil {
				return err
			}
			var registers unix.PtraceRegs
			if status.Stopped() && unix.PtraceGetRegs(thread, &registers) == nil {
				counters = append(counters, registers.PC())
			}
			if status.Stopped() && status>>16 != unix.PTRACE_EVENT_STOP {
				signals[thread] = status.StopSignal()
			}
		}
	}
}

// await waits until a traced thread has stopped or ended.
func await(thread int, deadline time.Time) (status unix.WaitStatus, err error) {
	for ; time.Now().Before(deadline); time.Sleep(100 * time.Microsecond) {
		if found, err := unix.Wait4(thread, &status, unix.WALL|unix.WNOHANG, nil); found != 0 {
			return status, err
		}
	}
	return 0, errors.New("timed out waiting for a traced thread to stop")
}

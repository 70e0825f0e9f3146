package childcrash

import (
	"bufio"
	"fmt"
	"os/exec"
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

// watchWorker starts a shell with a child and a grandchild, the worker. It returns a watcher that has found them, and a function that
// signals the worker and waits until its parent has reaped it.
func watchWorker(t *testing.T, report func(Crash)) (w *Watcher, end func(unix.Signal)) {
	t.Helper()
	const script = `ulimit -c 0; (sh -c 'echo $$; read -r line'; echo reaped; read -r line); :`
	root := exec.CommandContext(t.Context(), "sh", "-c", script)
	input, _ := root.StdinPipe()
	pipe, _ := root.StdoutPipe()
	if err := root.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = input.Close()
		_ = root.Wait()
	})

	output := bufio.NewReader(pipe)
	var worker int
	if _, err := fmt.Fscanln(output, &worker); err != nil {
		t.Fatal(err)
	}
	w = NewWatcher([]int{root.Process.Pid}, InNamespace, report)
	w.scan()
	w.scan() // a child is found only after its parent, whose pid may be higher
	return w, func(signal unix.Signal) {
		_ = unix.Kill(worker, signal)
		_, _ = output.ReadString('\n')
	}
}

func needExitInfo(t *testing.T) {
	t.Helper()
	var pidfd int
	cmd := exec.CommandContext(t.Context(), "true")
	cmd.SysProcAttr = &unix.SysProcAttr{PidFD: &pidfd}
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
	if cmd.Run() != nil || unix.IoctlPidfdInfo(pidfd, &info) != nil {
		t.Skip("this test requires Linux 6.15")
	}
	_ = unix.Close(pidfd)
}

func TestOnlyAFatalSignalIsACrash(t *testing.T) {
	needExitInfo(t)
	for signal, want := range map[unix.Signal][]Crash{
		unix.SIGSEGV: {{Program: "sh", Signal: "SIGSEGV"}},
		unix.SIGABRT: {{Program: "sh", Signal: "SIGABRT"}},
		unix.SIGTERM: nil,
		unix.SIGKILL: nil,
	} {
		var crashes, others []Crash
		w, end := watchWorker(t, func(c Crash) { crashes = append(crashes, c) })
		other, _ := watchWorker(t, func(c Crash) { others = append(others, c) })
		end(signal)

		w.Flush()
		w.Flush()
		other.Flush()
		if !slices.Equal(crashes, want) || len(others) > 0 {
			t.Errorf("%s: the crashes are %v, and those of another server %v", signal, crashes, others)
		}
	}
}

func TestAProcessOfAnotherContainerIsNotWatched(t *testing.T) {
	if inContainer("0123456789abcdef0123456789abcdef", unix.Getpid()) != nil {
		t.Error("this process was taken for the container's")
	}
}

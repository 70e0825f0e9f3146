package virtualtime

import (
	"errors"
	"fmt"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
)

func TestWaitingForABusyChildIsNotIdle(t *testing.T) {
	for script, idle := range map[string]bool{"sleep 600 & wait": true, "while :; do :; done & wait": false} {
		cmd := exec.Command("sh", "-c", script)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		pid := cmd.Process.Pid

		settled := func() bool {
			tree := treeOf(pid)
			return len(tree) == 2 && asleep(pid) && tree.allAsleep() == idle && (idle || tree.cpuTime() >= 30*time.Millisecond)
		}
		deadline := time.Now().Add(time.Minute)
		for !settled() && time.Now().Before(deadline) {
			time.Sleep(time.Millisecond)
		}
		if time.Now().After(deadline) {
			t.Errorf("%s: idle is %t, want %t", script, !idle, idle)
		}
		_ = syscall.Kill(-pid, syscall.SIGKILL)
		_ = cmd.Wait()
	}
}

func TestTheCPUTimeOfASupervisorIsNoProgress(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")
	cmd.Args[0] = replay.SupervisorName
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })

	const utime = 11
	for statFields(fmt.Sprintf("/proc/%d/stat", cmd.Process.Pid))[utime] == "0" {
		time.Sleep(time.Millisecond)
	}
	if used := treeOf(cmd.Process.Pid).cpuTime(); used != 0 {
		t.Errorf("%s count as progress", used)
	}
}

func TestARunOnABusyMachineIsNotStuck(t *testing.T) {
	for name, c := range map[string]struct {
		isAsleep  bool
		perSample time.Duration // of CPU time
		want      error
		after     int // samples
	}{
		"blocked":                       {true, 0, errIdle, idleLimit},
		"spinning":                      {false, time.Second, errBusy, 101},
		"taking turns between samples":  {true, 50 * time.Millisecond, errIdle, silentLimit},
		"running with a fifth of a CPU": {false, time.Second / 5, errBusy, 501},
	} {
		var quiet silence
		var err error
		for cpu := time.Second; err == nil; cpu += c.perSample {
			err = quiet.observe(c.isAsleep, cpu)
		}
		if !errors.Is(err, c.want) || quiet.samples != c.after {
			t.Errorf("%s: after %d samples, want %d: %v", name, quiet.samples, c.after, err)
		}
	}
}

package virtualtime

import (
	"os/exec"
	"syscall"
	"testing"
	"time"
)

func TestWaitingForABusyChildIsNotIdle(t *testing.T) {
	for script, idle := range map[string]bool{"sleep 600 & wait": true, "while :; do :; done & wait": false} {
		cmd := exec.Command("sh", "-c", script)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		pid := cmd.Process.Pid

		settled := func() bool { return len(children(pid)) == 1 && asleep(pid) && allAsleep(pid) == idle }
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

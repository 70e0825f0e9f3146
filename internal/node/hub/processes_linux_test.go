package hub

import (
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"
)

func TestKernelReleasesAreCompared(t *testing.T) {
	for release, want := range map[string]bool{
		"6.14.0-1012-azure": true, "6.18.4": true, "7.0.1": true, "6.8.0-45-generic": false, "5.15.0": false, "": false,
	} {
		if got := releaseAtLeast(release, 6, 14); got != want {
			t.Errorf("%q is at least 6.14: got %v", release, got)
		}
	}
}

func TestTheFallbackLimitsOneProgram(t *testing.T) {
	if !kernelAtLeast(5, 14) {
		t.Skip("needs Linux 5.14")
	}
	program := exec.CommandContext(t.Context(), "sleep", "1000")
	if err := program.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = program.Wait() })

	limitUser(program.Process.Pid)
	var limit unix.Rlimit
	if err := unix.Prlimit(program.Process.Pid, unix.RLIMIT_NPROC, nil, &limit); err != nil || limit.Max > maxProcesses {
		t.Errorf("the limit is %+v, error %v", limit, err)
	}
}

package virtualtime

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/simulation/runtimerand"
)

// launchUntil launches this program, and calls kill with its process id at a step of its start, if it has so many.
func launchUntil(t *testing.T, step int, kill func(pid int)) (code int, reached bool) {
	t.Helper()
	defer func(before func(int)) { beforeWait = before }(beforeWait)
	steps := 0
	beforeWait = func(pid int) {
		if steps++; steps == step {
			for state(pid) == 'R' || state(pid) == 'S' { // what is waited for has not happened yet
				time.Sleep(time.Millisecond)
			}
			kill(pid)
		}
	}
	cmd, err := self([]string{"-test.run=^$"})
	if err != nil {
		t.Fatal(err)
	}
	cmd.Env = environment(runtimerand.HeldFolder, nil, nil)
	code, err = launch(cmd, 1, false, func(*os.Process) {})
	if errors.Is(err, ErrNoTrace) {
		t.Skip(err)
	}
	if err != nil {
		t.Errorf("step %d: %v", step, err)
	}
	return code, steps >= step
}

// state returns the state of the first thread of a process as Linux writes it, or 0 if there is none.
func state(pid int) byte {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, after, _ := strings.Cut(string(text), ") ")
	if err != nil || after == "" {
		return 0
	}
	return after[0]
}

// TestKilledAtEachStep: whoever started a process that is killed does not wait for ever.
func TestKilledAtEachStep(t *testing.T) {
	killed := 0
	for step, reached := 1, true; reached; step++ {
		var code int
		code, reached = launchUntil(t, step, func(pid int) { _ = syscall.Kill(pid, syscall.SIGKILL) })
		if code < 0 {
			killed++
		}
	}
	if killed < 2 {
		t.Errorf("%d processes were killed, and a start has at least the steps exec and clone", killed)
	}
}

// TestParentKilledAtEachStep: a process ends if the one that prepares it is killed.
func TestParentKilledAtEachStep(t *testing.T) {
	const variable = "CAPSIZE_TEST_KILLED_AT"
	if step, err := strconv.Atoi(os.Getenv(variable)); err == nil {
		launchUntil(t, step, func(pid int) {
			fmt.Println("child", pid)
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		})
		return
	}
	for step := 1; ; step++ {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%d", variable, step))
		output, _ := cmd.Output()
		var pid int
		if _, err := fmt.Sscanf(string(output), "child %d", &pid); err != nil {
			if step < 3 {
				t.Fatalf("step %d was not reached: %s", step, output)
			}
			return
		}
		for s := state(pid); s != 0 && s != 'Z'; s = state(pid) {
			time.Sleep(time.Millisecond)
		}
	}
}

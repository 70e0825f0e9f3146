//go:build linux && (amd64 || arm64)

package clock

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"
)

const asProgram = "CAPSIZE_TEST_CLOCK"

// TestMain can be a program that looks at the clock all the time, and tells the wall and the monotonic one for each line.
func TestMain(m *testing.M) {
	if os.Getenv(asProgram) == "" {
		os.Exit(m.Run())
	}
	for range 4 {
		go func() {
			for !time.Now().IsZero() {
				runtime.Gosched()
			}
		}()
	}
	for began, lines := time.Now(), bufio.NewScanner(os.Stdin); lines.Scan(); {
		fmt.Println(time.Now().UnixNano(), int64(time.Since(began)))
	}
}

func TestTheClockOfABusyProgram(t *testing.T) { testChanges(t, change) }

// A kernel with CONFIG_PROC_MEM_FORCE_PTRACE refuses to write to the vDSO through /proc.
func TestTheClockChangesIfOnlyATracerMayWrite(t *testing.T) {
	testChanges(t, func(pid int, values []byte) error {
		v, err := open(pid)
		if err != nil {
			return err
		}
		_ = v.memory.Close()
		return v.change(values)
	})
}

func testChanges(t *testing.T, change func(pid int, values []byte) error) {
	began := time.Now()
	program := exec.CommandContext(t.Context(), os.Args[0])
	program.Env, program.Stderr = []string{asProgram + "=1"}, os.Stderr
	in, _ := program.StdinPipe()
	out, _ := program.StdoutPipe()
	if err := program.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = program.Wait() })
	for _, c := range []struct {
		values []byte
		ahead  time.Duration
	}{
		{nil, 0}, {Shift{Offset: time.Hour}.values(began), time.Hour}, {Shift{Offset: -2 * time.Hour}.values(began), -2 * time.Hour},
		{Shift{Drift: -0.01}.values(began.Add(-300 * time.Hour)), -3 * time.Hour}, {nil, 0},
	} {
		if err := change(program.Process.Pid, c.values); errors.Is(err, os.ErrPermission) {
			t.Skip("this machine does not let a process trace its child:", err)
		} else if err != nil {
			t.Fatal(err)
		}
		_, _ = fmt.Fprintln(in)
		var wall, monotonic int64
		if _, err := fmt.Fscanln(out, &wall, &monotonic); err != nil {
			t.Fatal(err)
		}
		if ahead := time.Until(time.Unix(0, wall)); ahead.Round(time.Hour) != c.ahead || time.Duration(monotonic).Round(time.Hour) != 0 {
			t.Errorf("the wall clock is %s ahead, want %s; the monotonic one is at %s", ahead, c.ahead, time.Duration(monotonic))
		}
	}
}

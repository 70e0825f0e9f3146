package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestAFullDiskEndsTheRun(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a Raft cluster")
	}
	t.Parallel()
	p := launch(t, "run", "full-disk", "--json", "--workload", "register", "--nodes", "3", "--nemesis", "none",
		"--time-limit", "2m")
	p.exits(t, cliEnvironment)
	p.leavesNothing(t)
	if res := p.results(t); res.Verdict != harness.Error || !strings.Contains(res.Error, "no space left") {
		t.Errorf("%s, error %q", res.Verdict, res.Error)
	}
	launch(t, "check", "latest", "--json", "--out", p.out).exits(t, cliEnvironment)
}

// Two of three nodes die for good. If they crashed, that is a violation; if somebody killed them, nothing is known.
func TestNodesThatDieForGood(t *testing.T) {
	testtier.System(t) // each run waits 30 s for the nodes
	t.Parallel()
	for signal, c := range map[syscall.Signal]struct {
		exit int
		say  string
	}{
		syscall.SIGABRT: {1, "SIGABRT: abort (and 1 more with the same cause)"},
		syscall.SIGKILL: {3, "signal: killed"},
	} {
		t.Run(signal.String(), func(t *testing.T) {
			t.Parallel()
			p := launch(t, "run", "raft", "--json", "--nodes", "3", "--nemesis", "none", "--time-limit", "10s",
				"--seed", "1")
			if !p.told.await("  load") {
				t.Fatalf("the load never began:\n%s", p.told)
			}
			// The nodes must die during the load, however few operations a busy machine completes.
			eventually(t, "a successful operation", func() bool {
				recorded, err := os.ReadFile(p.folder(t).Path(store.HistoryFile))
				return err == nil && bytes.Contains(recorded, []byte(`"type":"ok"`))
			})
			victims := 0
			for _, pid := range processes(t, p.temp) {
				command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
				if !strings.Contains(string(command), "\x00node\x00raft\x00") || victims == 2 {
					continue
				}
				victims++
				if err := syscall.Kill(pid, signal); err != nil {
					t.Fatal(err)
				}
			}
			p.exits(t, c.exit)
			p.leavesNothing(t)
			if res := p.results(t); !strings.Contains(res.Reason, c.say) {
				t.Errorf("%s: %s", res.Verdict, res.Reason)
			}
		})
	}
}

// TestADiskThatFillsUp keeps the runs on a disk that is soon full, so that neither run.json nor results.json can be
// written at the end. It needs root.
func TestADiskThatFillsUp(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for target, c := range map[string]struct {
		exit  int
		want  harness.Validity
		check harness.Validity
	}{
		"raft":             {cliEnvironment, harness.Error, harness.Valid},
		"raft/lost-append": {1, harness.Invalid, harness.Invalid}, // the recorded violation counts
	} {
		t.Run(target, func(t *testing.T) {
			t.Parallel()
			out := smallDisk(t)
			p := launch(t, "run", target, "--json", "--workload", "append", "--keys", "2", "--nodes", "3", "--nemesis", "none",
				"--time-limit", "2m", "--seed", "1", "--out", out)
			p.exits(t, c.exit)
			p.leavesNothing(t)
			if res := p.results(t); res.Verdict != c.want || !strings.Contains(res.Error, "no space left") || res.Ops.OK == 0 {
				t.Errorf("%s, error %q, %d ok", res.Verdict, res.Error, res.Ops.OK)
			}
			check := launch(t, "check", "latest", "--json", "--out", out)
			check.exits(t, 1, 3, cliEnvironment)
			res := check.results(t)
			torn := res.Verdict == harness.Unknown && c.want == harness.Error // run.json may not say how it ended
			if res.Verdict != c.want && !torn || res.Ops.OK == 0 || res.Checks[0].Verdict != c.check {
				t.Errorf("what was recorded: %s, %d ok, %+v; stderr: %s", res.Reason, res.Ops.OK, res.Checks, check.told)
			}
		})
	}
}

func TestADiskThatFillsUpInSimulation(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	p := launch(t, "run", "raft", "--json", "--runtime", "simulation", "--nemesis", "none", "--time-limit", "2m", "--seed", "1", "--out", smallDisk(t))
	p.exits(t, cliEnvironment)
	if res := p.results(t); res.ErrorKind != record.ErrorDiskFull || res.Ops.OK == 0 {
		t.Errorf("the error is %q of the kind %q, with %d ok", res.Error, res.ErrorKind, res.Ops.OK)
	}
}

// smallDisk mounts a disk with room for about a second of history.
func smallDisk(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := unix.Mount("capsize-test", dir, "tmpfs", 0, "size=256k"); err != nil {
		t.Fatalf("needs to mount a small disk: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, 0); err != nil {
			t.Errorf("unmount: %v", err)
		}
	})
	return dir
}

// onTerminal runs the program with a terminal as its standard error, and returns what it wrote there.
func onTerminal(t *testing.T, environment ...string) []byte {
	t.Helper()
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Skipf("needs a terminal: %v", err)
	}
	defer func() { _ = master.Close() }()
	fd := int(master.Fd())
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err := errors.Join(err, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0)); err != nil {
		t.Skipf("needs a terminal: %v", err)
	}
	terminal, err := os.OpenFile(filepath.Join("/dev/pts", strconv.Itoa(number)), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Skipf("needs a terminal: %v", err)
	}
	var drawn bytes.Buffer
	over := make(chan struct{})
	go func() {
		defer close(over)
		_, _ = io.Copy(&drawn, master) // ends with an error when the terminal is closed
	}()
	cmd := command(t.TempDir(), "run", "simulated", "--workload", "register", "--nemesis", "none", "--time-limit", "1s",
		"--out", t.TempDir())
	cmd.Env = append(cmd.Env, environment...)
	cmd.Stdout, cmd.Stderr = terminal, terminal
	if err := cmd.Run(); err != nil {
		t.Errorf("%v", err)
	}
	_ = terminal.Close()
	<-over
	if !bytes.Contains(drawn.Bytes(), []byte("VALID")) {
		t.Errorf("no verdict on the terminal: %q", drawn.Bytes())
	}
	return drawn.Bytes()
}

func TestColourIsForTerminalsThatWantIt(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the program on a terminal three times")
	}
	t.Parallel()
	if !bytes.Contains(onTerminal(t, "TERM=xterm-256color", "NO_COLOR="), []byte("\x1b")) {
		t.Error("nothing is drawn on a terminal")
	}
	for _, wish := range []string{"NO_COLOR=1", "TERM=dumb"} {
		if drawn := onTerminal(t, "TERM=xterm-256color", wish); bytes.Contains(drawn, []byte("\x1b")) {
			t.Errorf("%s is not honoured: %q", wish, drawn)
		}
	}
}

// Package delve attaches the Delve debugger to a process of a simulation that is held.
package delve

import (
	"bytes"
	"cmp"
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Find returns the path of Delve. It also looks where "go install" puts it, which is often not in PATH.
func Find(ctx context.Context) (string, error) {
	if program, err := exec.LookPath("dlv"); err == nil {
		return program, nil
	}

	dirs := []string{goEnv(ctx, "GOBIN")}
	for _, root := range filepath.SplitList(goEnv(ctx, "GOPATH")) {
		dirs = append(dirs, filepath.Join(root, "bin"))
	}
	for _, dir := range dirs {
		if program, err := exec.LookPath(filepath.Join(dir, "dlv")); err == nil && filepath.IsAbs(dir) {
			return program, nil
		}
	}

	install := "go install github.com/go-delve/delve/cmd/dlv@latest"
	return "", remedy.Verbatim(advice.Error{Err: errors.New("cannot find Delve (dlv), the Go debugger"), Do: cmdline.Foreign(install)})
}

// goEnv returns a setting of the go command, or "" if there is no such command.
func goEnv(ctx context.Context, name string) string {
	value, _ := exec.CommandContext(ctx, "go", "env", name).Output()
	return strings.TrimSpace(string(value))
}

// Config describes a debugging session.
type Config struct {
	Program string   // Delve
	Args    []string // the user's own flags for it
	// Listen is the address at which Delve waits for an editor. If it is "", Delve uses the terminal.
	Listen string
	Dir    string // for temporary files

	PID  int
	Node string
	// SharedProcess is true if the process runs all nodes, whose goroutines then differ by a profiler label.
	SharedProcess bool
	Origin        time.Time // the start of the load, on the simulation's clock
	// Sources has PACKAGE@VERSION for each published server of the simulation.
	Sources []string
}

// Session is a running Delve.
type Session struct {
	cmd    *exec.Cmd
	exited chan struct{}
	err    error // of the process; valid once it has exited

	canceled context.Context
	release  func() // restores the handling of signals
}

// Attach starts Delve with the standard input and output of this process, and returns when it has stopped the process. The caller must
// call Wait. While Delve runs, this process ignores Ctrl-C, with which the user halts the debugged one.
func Attach(ctx context.Context, c Config) (*Session, error) {
	if err := checkDebugInfo(c); err != nil {
		return nil, err
	}
	args, err := c.arguments(ctx)
	if err != nil {
		return nil, err
	}

	s := &Session{cmd: exec.Command(c.Program, args...), exited: make(chan struct{})}
	subprocess.EndWithParent(s.cmd)
	s.cmd.Stdin = os.Stdin
	s.cmd.Stdout = os.Stdout
	s.cmd.Stderr = os.Stderr
	if !term.IsTerminal(int(os.Stdout.Fd())) {
		s.cmd.Env = append(os.Environ(), "TERM=dumb") // otherwise Delve writes colors to a pipe
	}
	if err := s.cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start Delve: %w", err)
	}
	s.handleSignals(ctx)
	go func() {
		s.err = s.cmd.Wait()
		close(s.exited)
	}()

	if !s.awaitAttached(c.PID) {
		s.release()
		return nil, fmt.Errorf("could not attach Delve to process %d: %w", c.PID, cmp.Or(s.err, errors.New("it exited at once")))
	}
	return s, nil
}

func executableOf(pid int) string { return fmt.Sprintf("/proc/%d/exe", pid) }

// checkDebugInfo returns an error if the process has no debug information, without which Delve refuses to attach.
func checkDebugInfo(c Config) error {
	file, err := elf.Open(executableOf(c.PID))
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()

	switch {
	case file.Section(".debug_info") != nil || file.Section(".zdebug_info") != nil:
		return nil
	case c.SharedProcess:
		return advice.Refuse(`the nodes run inside this program, which has no debug information ("go run" and -ldflags=-w remove it)`).
			Try(`build the program with "go build", and repeat the command with that executable`)
	}
	return advice.Refuse("the server has no debug information").Try("remove -s and -w from its -ldflags, and record the run again")
}

func (c Config) arguments(ctx context.Context) ([]string, error) {
	args := []string{"attach", strconv.Itoa(c.PID)}
	rules := sourceRules(ctx, executableOf(c.PID), c.Sources)
	if c.Listen != "" {
		return append(append(args, "--headless", "--listen", c.Listen), c.Args...), c.prepareEditor(rules)
	}

	script, err := c.writeScript(rules)
	args = append(args, "--init", script)
	if !term.IsTerminal(int(os.Stdin.Fd())) || !term.IsTerminal(int(os.Stdout.Fd())) {
		args = append(args, "--allow-non-terminal-interactive")
	}
	return append(args, c.Args...), err
}

// handleSignals cancels the session on SIGTERM or SIGHUP, and on Ctrl-C once Delve has exited.
func (s *Session) handleSignals(ctx context.Context) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	canceled, cancel := context.WithCancel(ctx)
	s.canceled = canceled
	s.release = func() {
		signal.Stop(signals)
		cancel()
	}

	go func() {
		for canceled.Err() == nil {
			select {
			case received := <-signals:
				if received != os.Interrupt || s.hasExited() {
					_ = s.cmd.Process.Kill()
					cancel()
				}
			case <-canceled.Done():
			}
		}
	}()
}

func (s *Session) hasExited() bool {
	select {
	case <-s.exited:
		return true
	default:
		return false
	}
}

// pollInterval is how often awaitAttached looks at the process. Delve takes far longer to load the symbols.
const pollInterval = 2 * time.Millisecond

// awaitAttached waits until all threads of a process are stopped by a debugger. It returns false if Delve exits first.
func (s *Session) awaitAttached(pid int) bool {
	for !isStopped(pid) {
		select {
		case <-s.exited:
			return false
		case <-time.After(pollInterval):
		}
	}
	return true
}

func isStopped(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid))
	for _, path := range threads {
		if status, _ := os.ReadFile(path); !bytes.Contains(status, []byte("tracing stop")) {
			return false
		}
	}
	return len(threads) > 0
}

// Canceled returns a context that ends if a signal cancels the session, or when Wait returns.
func (s *Session) Canceled() context.Context { return s.canceled }

// Wait waits until the user has left Delve. It returns context.Canceled if a signal has canceled the session.
func (s *Session) Wait() error {
	<-s.exited
	defer s.release()
	return s.canceled.Err()
}

package local

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// Reaper is a process that cleans up after this one. It knows the processes to kill, the folders to remove and the
// services to run. It reads them from a pipe, and acts when the pipe ends, for whatever reason this process has died.
type Reaper struct {
	mu    sync.Mutex
	cmd   *exec.Cmd
	stdin io.WriteCloser
}

// StartReaper starts the reaper. It is an error if the program has not called [Main].
func StartReaper() (*Reaper, error) {
	if !called.Load() {
		return nil, errNotCalled
	}
	executable, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot find the executable to run as the cleanup process: %w", err)
	}
	cmd := exec.Command(executable, nodeCommand, reaperName)
	cmd.Env = append(os.Environ(), childVariable+"=1")
	cmd.SysProcAttr = detached()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("cannot start the cleanup process: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the cleanup process: %w", err)
	}
	return &Reaper{cmd: cmd, stdin: stdin}, nil
}

// IsChild reports whether this process was started by this package.
func IsChild() bool { return os.Getenv(childVariable) != "" }

// Finally makes the reaper run a service of [Main] with these arguments when this process has died. Dismiss cancels
// that.
func (r *Reaper) Finally(service string, args ...string) {
	line, err := json.Marshal(append([]string{service}, args...))
	if err != nil {
		panic(err) // strings
	}
	r.tell("finally", string(line))
}

// tell sends a message. Errors are ignored: without the reaper, nodes still end with the harness in the other two
// ways.
func (r *Reaper) tell(word, what string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, _ = fmt.Fprintf(r.stdin, "%s %s\n", word, what)
}

func (r *Reaper) born(pid int) { r.tell("born", strconv.Itoa(pid)) }
func (r *Reaper) died(pid int) { r.tell("died", strconv.Itoa(pid)) }

// Dismiss makes the reaper kill the remaining processes and remove the folders, without running services, and waits
// for it.
func (r *Reaper) Dismiss() error {
	r.tell("dismissed", "")
	r.mu.Lock()
	defer r.mu.Unlock()
	_ = r.stdin.Close()
	return r.cmd.Wait()
}

// finallyLimit is how long the services of Finally may take in total.
const finallyLimit = 2 * time.Minute

// runReaper is the main function of the reaper's process.
func runReaper(from io.Reader, services map[string]Service) int {
	// A signal that ends the harness from a terminal must not end its reaper first.
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	alive := map[int]bool{}
	folders, lasts := []string{}, [][]string{}
	for lines := bufio.NewScanner(from); lines.Scan(); {
		word, what, _ := strings.Cut(lines.Text(), " ")
		pid, _ := strconv.Atoi(what)
		switch word {
		case "born":
			alive[pid] = true
		case "died":
			delete(alive, pid)
		case "folder":
			folders = append(folders, what)
		case "finally":
			var last []string
			if json.Unmarshal([]byte(what), &last) == nil && len(last) > 0 {
				lasts = append(lasts, last)
			}
		case "dismissed":
			lasts = nil
		}
	}
	for pid := range alive {
		if process, err := os.FindProcess(pid); err == nil {
			_ = process.Kill()
		}
	}
	code := 0
	for _, folder := range folders {
		if err := removeAll(folder); err != nil {
			code = exitEnvironment
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), finallyLimit)
	defer cancel()
	for _, last := range lasts {
		if serve := services[last[0]]; serve == nil || serve(ctx, last[1:], func(string) {}) != nil {
			code = exitEnvironment
		}
	}
	return code
}

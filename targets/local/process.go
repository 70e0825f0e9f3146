package local

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// process is the process of one start of a node.
type process struct {
	cmd      *exec.Cmd
	pid      int
	log      string // file of its standard error
	logStart int64  // offset at which the output of this start begins
	stdin    io.Closer
	paused   atomic.Bool
	killed   atomic.Bool            // by this runtime, so its end is not reported
	address  atomic.Pointer[string] // nil until the node has reported it
	ready    chan struct{}          // closed when address is set
	exited   chan struct{}          // closed when the process has ended
}

// startProcess starts a node and appends its standard error to a file. It calls leads when the node reports that it has
// become the leader.
func startProcess(s *spawner, executable string, args []string, log string, leads func(term uint64)) (*process, error) {
	file, err := os.OpenFile(log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(executable, append([]string{nodeCommand}, args...)...)
	cmd.Env = append(os.Environ(), childVariable+"=1")
	if os.Getenv("GOMAXPROCS") == "" { // more threads would only compete with the other nodes
		cmd.Env = append(cmd.Env, "GOMAXPROCS="+strconv.Itoa(max(1, runtime.NumCPU()/harness.DefaultNodes)))
	}
	cmd.Stderr = file
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := s.start(cmd); err != nil {
		return nil, err
	}
	p := &process{
		cmd: cmd, pid: cmd.Process.Pid, log: log, logStart: size, stdin: stdin,
		ready: make(chan struct{}), exited: make(chan struct{}),
	}
	go p.readOutput(stdout, leads)
	return p, nil
}

// readOutput reads what the process reports until it ends, and then waits for it.
func (p *process) readOutput(stdout io.Reader, leads func(term uint64)) {
	lines := bufio.NewScanner(stdout)
	for lines.Scan() {
		if address, found := strings.CutPrefix(lines.Text(), readyPrefix); found && p.address.Load() == nil {
			p.address.Store(&address)
			close(p.ready)
		}
		if text, found := strings.CutPrefix(lines.Text(), leadsPrefix); found {
			term, _ := strconv.ParseUint(text, 10, 64)
			leads(term)
		}
	}
	_, _ = io.Copy(io.Discard, stdout) // if a line was too long for the scanner
	_ = p.cmd.Wait()
	close(p.exited)
}

// end says how the process has ended.
func (p *process) end() harness.Event {
	e := harness.Event{Kind: harness.NodeCrashed, Text: p.cmd.ProcessState.String()}
	switch {
	case p.killed.Load():
		e.Kind = harness.NodeStopped
	case e.Text == "signal: killed":
		e.Kind = harness.NodeKilled
	default:
		e.Log = harness.Excerpt(p.summary())
	}
	return e
}

func (p *process) alive() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// signal sends a signal. It returns nil if the process has ended.
func (p *process) signal(sig os.Signal) error {
	if err := p.cmd.Process.Signal(sig); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}

func (p *process) kill(ctx context.Context) error {
	p.killed.Store(true)
	if err := p.signal(os.Kill); err != nil {
		return err
	}
	select {
	case <-p.exited:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// await returns nil when the node has reported its address, or else an error.
func (p *process) await(ctx context.Context) error {
	select {
	case <-p.ready:
		return nil
	default:
	}
	select {
	case <-p.ready:
		return nil
	case <-p.exited:
		return fmt.Errorf("exited during startup (%s)%s", p.cmd.ProcessState, p.logTail())
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.Canceled) {
			return ctx.Err()
		}
		return fmt.Errorf("did not become ready in time%s", p.logTail())
	}
}

// How much of a log an error message quotes at most.
const (
	tailLines     = 8
	tailLineBytes = 500
)

// summary returns the failures and the last lines that this start has logged.
func (p *process) summary() string {
	file, err := os.Open(p.log)
	if err != nil {
		return ""
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return ""
	}

	var log nodelog.Log
	_, _ = io.Copy(&log, io.NewSectionReader(file, p.logStart, info.Size()-p.logStart)) // a part is better than nothing
	return log.Summary(0)
}

// logTail returns the last log lines of this start, as the end of an error message.
func (p *process) logTail() string {
	lines := strings.Split(strings.TrimSpace(p.summary()), "\n")
	if len(lines) == 1 && lines[0] == "" {
		return "; its log is empty"
	}
	lines = nodelog.Tail(lines, tailLines)
	for i, line := range lines {
		lines[i] = nodelog.Shorten(line, tailLineBytes)
	}
	return "; last lines of its log:\n  " + strings.Join(lines, "\n  ")
}

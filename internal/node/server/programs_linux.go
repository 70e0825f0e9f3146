package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/childcrash"
	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// programs are the programs of a node.
type programs struct {
	Machine
	mu   sync.Mutex // guards all, and is not held while something waits
	all  map[string]*program
	ends chan Ended
}

type program struct {
	Program
	log     nodelog.Log
	state   Running
	process *os.Process
	ended   chan struct{} // closed when the process and all its descendants have ended
	stopped bool          // by settle
	held    bool          // until its next share of CPU time
	release func()        // ends the limit of its CPU time; nil without a limit
}

// endsKept is how many programs can end while nobody asks.
const endsKept = 1000

func newPrograms(m Machine) *programs {
	return &programs{Machine: m, all: map[string]*program{}, ends: make(chan Ended, endsKept)}
}

func (p *programs) commands() map[string]command {
	var copied diskCopy
	return map[string]command{
		MakeProgram:    does(func(_ context.Context, what Program) (any, error) { return nil, p.add(what) }),
		StartProgram:   does(func(_ context.Context, name string) (any, error) { return nil, p.start(name) }),
		EndProgram:     does(func(ctx context.Context, e End) (any, error) { return nil, p.end(ctx, e) }),
		PauseProgram:   does(func(ctx context.Context, name string) (any, error) { return nil, p.pause(ctx, name, true) }),
		ResumeProgram:  does(func(ctx context.Context, name string) (any, error) { return nil, p.pause(ctx, name, false) }),
		SignalChildren: does(func(_ context.Context, s Signal) (any, error) { return p.signal(s) }),
		LimitProgram:   does(func(_ context.Context, l Limit) (any, error) { return nil, p.limit(l) }),
		ProgramState:   does(func(_ context.Context, name string) (any, error) { return p.stateOf(name) }),
		ProgramLog:     does(func(_ context.Context, part LogPart) (any, error) { return p.read(part) }),
		ProgramEnds:    does(func(ctx context.Context, _ struct{}) (any, error) { return p.nextEnd(ctx), nil }),
		EraseFolder:    does(func(ctx context.Context, at string) (any, error) { return nil, Erase(ctx, []string{at}, nil) }),
		CopyDisk:       does(func(_ context.Context, part DiskPart) (any, error) { return copied.part(part) }),
		DamageDisk:     does(func(_ context.Context, d Damage) (any, error) { return damage.Apply(d.Dir, d.Request) }),
	}
}

// find locks the programs and returns one of them.
func (p *programs) find(name string) (found *program, unlock func(), err error) {
	p.mu.Lock()
	if found = p.all[name]; found == nil {
		p.mu.Unlock()
		return nil, nil, fmt.Errorf("unknown program %q", name)
	}
	return found, p.mu.Unlock, nil
}

// add prepares a program, in place of one that has ended.
func (p *programs) add(what Program) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	old := p.all[what.Name]
	if old != nil && old.state.Running {
		return fmt.Errorf("process %s is still running", what.Name)
	}
	if len(what.Command) == 0 {
		return fmt.Errorf("process %s has no command", what.Name)
	}
	if what.Image != nil {
		if err := p.MountImage(*what.Image); err != nil {
			return err
		}
	}
	for path, text := range what.Files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			return fmt.Errorf("write %s: %w", path, err)
		}
	}
	if old != nil && old.release != nil {
		old.release()
	}
	p.all[what.Name] = &program{Program: what}
	return nil
}

// start starts a program, unless it runs.
func (p *programs) start(name string) error {
	found, unlock, err := p.find(name)
	if err != nil {
		return err
	}
	defer unlock()
	if found.state.Running {
		return nil
	}
	cmd := p.Launch(found.Command, found.Env)
	cmd.Dir, cmd.Stdout, cmd.Stderr = found.Dir, &found.log, &found.log
	crashes, reporter, err := os.Pipe()
	if err != nil {
		return err
	}
	defer func() { _ = reporter.Close() }()
	cmd.ExtraFiles = []*os.File{reporter} // which becomes CrashesFD

	before := found.log.Restart()
	if err := cmd.Start(); err != nil {
		return errors.Join(err, crashes.Close())
	}
	found.process, found.ended = cmd.Process, make(chan struct{})
	found.stopped, found.held = false, false
	found.state.Running, found.state.PID = true, cmd.Process.Pid
	found.state.Started, found.state.Log = time.Now(), before
	go func() {
		p.relayCrashes(found, crashes)
		p.await(found, cmd)
	}()
	return nil
}

// relayCrashes passes on the crashes among a program's descendants, until its first process ends.
func (p *programs) relayCrashes(of *program, crashes *os.File) {
	defer func() { _ = crashes.Close() }()
	for reports := json.NewDecoder(crashes); ; {
		var crash childcrash.Crash
		if reports.Decode(&crash) != nil {
			return
		}
		crash.Log = of.log.ExplainCrash()

		if len(p.ends) < endsKept/2 { // a worker that keeps crashing must leave room for the ends of programs
			p.queue(Ended{Program: of.Name, Child: &crash})
		}
	}
}

// queue keeps an end for nextEnd, if there is room.
func (p *programs) queue(e Ended) {
	select {
	case p.ends <- e:
	default:
	}
}

// await notes how a program has ended.
func (p *programs) await(of *program, cmd *exec.Cmd) {
	_ = cmd.Wait()
	code := cmd.ProcessState.ExitCode()
	if status := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
		code = 128 + int(status.Signal())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	of.state.Running, of.state.Paused, of.state.ExitCode = false, false, code
	p.queue(Ended{Program: of.Name, Code: code})
	close(of.ended)
}

// nextEnd returns the next program that has ended, or nil when ctx ends.
func (p *programs) nextEnd(ctx context.Context) *Ended {
	select {
	case e := <-p.ends:
		return &e
	case <-ctx.Done():
		return nil
	}
}

// end returns when a program has ended, paused or not.
func (p *programs) end(ctx context.Context, e End) error {
	found, unlock, err := p.find(e.Program)
	if err != nil {
		return err
	}
	if !found.state.Running {
		unlock()
		return nil
	}
	ended := found.ended
	if e.Kill {
		err = found.process.Kill()
	} else if err = found.process.Signal(syscall.SIGTERM); err == nil {
		found.state.Paused = false
		err = found.settle()
	}
	unlock()
	if err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// pause stops or continues a program. It returns when a paused one stands still: until the thread that got the signal has a core, the
// others go on answering.
func (p *programs) pause(ctx context.Context, name string, paused bool) error {
	found, unlock, err := p.find(name)
	if err != nil {
		return err
	}
	defer unlock()
	found.state.Paused = paused && found.state.Running
	for err = found.settle(); err == nil && found.state.Paused && found.stopAwake(); err = ctx.Err() {
		p.mu.Unlock()
		time.Sleep(time.Millisecond)
		p.mu.Lock()
	}
	return err
}

// stopAwake reports whether some processes have not stopped yet, and signals these again: they may have been started meanwhile.
func (p *program) stopAwake() (some bool) {
	for _, pid := range p.processes() {
		if awake(pid) && syscall.Kill(pid, syscall.SIGSTOP) == nil {
			some = true
		}
	}
	return some
}

// awake reports whether a thread of a process runs, or sleeps so that anything wakes it.
func awake(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid))
	return slices.ContainsFunc(threads, func(path string) bool {
		status, _ := os.ReadFile(path)
		return strings.Contains(string(status), "\nState:\tR") || strings.Contains(string(status), "\nState:\tS")
	})
}

// settle stops the program if it is paused or has used up its CPU time, and lets it go on if neither holds.
func (p *program) settle() error {
	stop := p.state.Paused || p.held
	if !p.state.Running || stop == p.stopped {
		return nil
	}
	signal := syscall.SIGCONT
	if stop {
		signal = syscall.SIGSTOP
	}
	p.stopped = stop
	// A process that has no signal yet can start others, so this looks again until there are no new ones.
	for told := map[int]bool{}; ; {
		before := len(told)
		for _, pid := range p.processes() {
			if told[pid] {
				continue
			}
			if err := syscall.Kill(pid, signal); err != nil && !errors.Is(err, syscall.ESRCH) {
				return err
			}
			told[pid] = true
		}
		if len(told) == before {
			return nil
		}
	}
}

// processes returns all processes of a program: those in its pid namespace.
func (p *program) processes() []int {
	home, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/pid", p.process.Pid))
	if err != nil {
		return nil // it has ended
	}
	var all []int
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			if at, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/pid", pid)); err == nil && at == home {
				all = append(all, pid)
			}
		}
	}
	return all
}

// signal returns the state that the oldest of the processes had.
func (p *programs) signal(s Signal) (oldest Running, err error) {
	found, unlock, err := p.find(s.Program)
	if err != nil {
		return oldest, err
	}
	defer unlock()
	if !found.state.Running {
		return oldest, nil
	}
	for _, pid := range slices.Sorted(slices.Values(found.processes())) {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		_, state, named := strings.Cut(string(stat), " ("+s.Name+") ")
		if named && state[0] != 'Z' && unix.Kill(pid, unix.SignalNum("SIG"+s.Signal)) == nil && !oldest.Running {
			oldest = Running{Running: true, Paused: state[0] == 'T', PID: pid}
		}
	}
	return oldest, nil
}

func (p *programs) stateOf(name string) (Running, error) {
	found, unlock, err := p.find(name)
	if err != nil {
		return Running{}, err
	}
	defer unlock()
	return found.state, nil
}

// logPart limits both the text of an answer and what stands for skipped text. JSON makes them longer by a third.
const logPart = MaxMessage / 4

func (p *programs) read(part LogPart) (LogPart, error) {
	found, unlock, err := p.find(part.Program)
	if err != nil {
		return part, err
	}
	unlock() // the log has a lock of its own

	tail := int64(nodelog.Kept)
	if part.Summary {
		tail = nodelog.SummaryTail
	}
	read := found.log.Read(part.From, tail, logPart)
	if part.Summary {
		read.Arrivals = nil
	}
	return LogPart{Program: part.Program, From: read.From, Text: read.Text, Omitted: read.Omitted, Size: read.Size, Arrivals: read.Arrivals}, nil
}

//go:build linux && (amd64 || arm64)

package lockstep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/childcrash"
	"github.com/capsize-dev/capsize/internal/node/router"
	"github.com/capsize-dev/capsize/internal/runtimes/inimage"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// process is a program of a node, across all its starts.
type process struct {
	machine *machine
	id      string
	spec    nodes.Process
	state   nodes.State

	image *inimage.Launch // nil unless it runs in one
	// continuation replaces the description of the program at its first start, if the beginning has run as an initializer.
	continuation []byte

	running instance      // nil while the process is down
	exited  chan struct{} // closed when the running instance has exited

	// onExit replaces the report of an exit. It is set for the process of a client.
	onExit func(code int)

	log      *nodelog.Log
	logStart int64 // the offset of what the last instance wrote
}

// instance is a process from one start to its exit: a Go server, a supervised program, a router or a spawner.
// The caller of its methods holds the host's lock.
type instance interface {
	// kill ends the instance at once. It does not call [process.exit].
	kill()
	signal(s syscall.Signal)
	setPaused(paused bool)
	// flushLog copies what the instance has written to the log of its process.
	flushLog()
}

// MakeProcess creates a process. A node has either one built Go server or any number of other programs, and perhaps a router and a
// spawner of clients.
func (h *host) MakeProcess(_ context.Context, node string, spec nodes.Process) (string, error) {
	defer h.lock()()
	m := h.machine(node)
	id := node + "/" + spec.Name
	if previous := h.processes[id]; previous != nil { // each command has the same name
		h.forget(previous)
	}

	p := &process{machine: m, id: id, log: new(nodelog.Log)}
	if spec.Root != "" {
		launch, err := h.described.Complete(node, spec)
		if err != nil {
			return "", err
		}
		spec = launch.Process
		p.image = &launch
	}
	p.spec = spec

	conflicts := func(p *process) bool { return isServer(p.spec) && (p.spec.Executable != "" || spec.Executable != "") }
	switch {
	case isServer(spec) && slices.ContainsFunc(m.processes, conflicts):
		return "", errors.New("a simulated Go server must be the only program on its node")
	case isServer(spec) && (len(spec.Command) == 0 || len(spec.Wrapper) > 0 || spec.Image == nodes.Self || spec.Image == nodes.Sandbox):
		return "", fmt.Errorf("the process %s cannot be simulated", spec.Name)
	}

	m.processes = append(m.processes, p)
	h.processes[p.id] = p
	return p.id, p.prepareFiles()
}

func isServer(spec nodes.Process) bool { return !isRouter(spec) && !isSpawner(spec) }

func isRouter(spec nodes.Process) bool { return isService(spec, router.Service) }

// serviceArgs is the index of the first argument in the command of a nodes.SandboxProcess.
const serviceArgs = 3

func isService(spec nodes.Process, service string) bool {
	return spec.Image == nodes.Sandbox && len(spec.Command) > serviceArgs && spec.Command[serviceArgs-1] == service
}

// with calls do for a process, with the lock held.
func (h *host) with(id string, do func(*process) error) error {
	defer h.lock()()
	p := h.processes[id]
	if p == nil {
		return fmt.Errorf("unknown process %q", id)
	}
	return do(p)
}

// Start starts a process. A server takes its first step a moment later.
func (h *host) Start(_ context.Context, id string) error {
	return h.with(id, func(p *process) error {
		if p.running != nil {
			return nil
		}

		if p.image != nil && p == p.machine.processes[0] && len(p.image.Layout.Tmpfs) > 0 && !p.state.Started.IsZero() {
			if err := p.machine.emptyTmpfs(); err != nil {
				return err
			}
		}

		p.logStart = p.log.Restart()
		start := startServer
		switch {
		case isRouter(p.spec):
			start = startRouter
		case isSpawner(p.spec):
			start = startSpawner
		case p.spec.Executable == "":
			start = startProgram
		}
		running, err := start(p)
		if err != nil {
			return err
		}

		p.machine.starts++
		p.running = running
		p.exited = make(chan struct{})
		p.state = nodes.State{Running: true, PID: p.machine.starts, Started: time.Now()}
		return nil
	})
}

// exit records that the running instance has ended.
func (p *process) exit(code int) {
	p.running = nil
	p.state.Running = false
	p.state.Paused = false
	p.state.ExitCode = code
	close(p.exited)
	if p.onExit != nil {
		p.onExit(code)
		return
	}
	p.report(nodes.Exit{Code: code})
}

// reportChildCrash records that a descendant of the running instance has died.
func (p *process) reportChildCrash(name string, status unix.WaitStatus) {
	if crash, crashed := childcrash.Of(name, status); crashed && p.onExit == nil {
		crash.Log = p.log.ExplainCrash()
		p.report(nodes.Exit{Child: &crash})
	}
}

// report passes an exit to Watch.
func (p *process) report(exit nodes.Exit) {
	exit.Node = p.machine.name
	exit.Process = p.spec.Name
	exit.ID = p.id

	h := p.machine.host
	h.exits = append(h.exits, exit)
	signal(h.exited)
}

// exitCodeOf returns the exit code of a process that a signal has ended.
func exitCodeOf(s syscall.Signal) int { return 128 + int(s) }

func (p *process) kill() {
	if p.running != nil {
		p.running.kill()
		p.exit(exitCodeOf(syscall.SIGKILL))
	}
}

// End kills or terminates a process, and waits until it has exited.
func (h *host) End(ctx context.Context, id, signalName string) error {
	// Watch reports the exit meanwhile. After an immediate restart, nobody could tell any more that capsize had caused it.
	defer time.Sleep(time.Microsecond)

	var exited chan struct{}
	err := h.with(id, func(p *process) error {
		if p.running == nil || signalName == "KILL" {
			p.kill()
			return nil
		}

		name := "SIG" + strings.TrimPrefix(cmp.Or(p.spec.StopSignal, "TERM"), "SIG")
		stop := unix.SignalNum(name)
		if number, err := strconv.Atoi(p.spec.StopSignal); err == nil {
			stop = syscall.Signal(number)
		}
		if stop == 0 {
			return fmt.Errorf("unknown stop signal %q", name)
		}
		exited = p.exited
		p.setPaused(false)
		p.running.signal(stop)
		return nil
	})
	if exited == nil {
		return err
	}

	select {
	case <-exited:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (p *process) setPaused(paused bool) {
	if p.running != nil && p.state.Paused != paused {
		p.state.Paused = paused
		p.running.setPaused(paused)
	}
}

// Pause freezes a process. Its connections stay open, and new ones are accepted by its kernel.
func (h *host) Pause(_ context.Context, id string) error {
	return h.with(id, func(p *process) error {
		p.setPaused(true)
		return nil
	})
}

// Resume undoes Pause.
func (h *host) Resume(_ context.Context, id string) error {
	return h.with(id, func(p *process) error {
		p.setPaused(false)
		return nil
	})
}

// Limit slows down the node's processor.
func (h *host) Limit(_ context.Context, id string, s harness.Squeeze) error {
	return h.with(id, func(p *process) error {
		p.machine.cpu.limit = s.CPUs
		return nil
	})
}

// Pressure returns how much the limit has delayed the node.
func (h *host) Pressure(_ context.Context, id string) (pressure harness.Pressure, err error) {
	err = h.with(id, func(p *process) error {
		pressure = p.machine.cpu.pressure
		return nil
	})
	return pressure, err
}

// State returns the state of a process. Its PID counts the starts on its node.
func (h *host) State(_ context.Context, id string) (state nodes.State, err error) {
	err = h.with(id, func(p *process) error {
		state = p.state
		return nil
	})
	return state, err
}

// logOffset brings the log up to date, and returns the offset of what was written since a time: the start of the process, or never.
func (p *process) logOffset(since time.Time) int64 {
	if p.running != nil {
		p.running.flushLog()
	}
	if since.IsZero() {
		return 0
	}
	return p.logStart
}

// CopyLog copies what a process wrote.
func (h *host) CopyLog(_ context.Context, to io.Writer, id string, since time.Time, tail int) error {
	const partSize = 1 << 20
	return h.with(id, func(p *process) error {
		from := p.logOffset(since)
		if tail == 0 {
			return nodelog.Copy(to, from, func(from int64) (nodelog.Part, error) { return p.log.Read(from, nodelog.Kept, partSize), nil })
		}

		lines := slices.Collect(strings.Lines(string(p.log.Read(from, nodelog.SummaryTail, partSize).Text)))
		_, err := io.WriteString(to, strings.Join(lines[max(0, len(lines)-tail):], ""))
		return err
	})
}

// SummarizeLog returns the failures and the last lines of what a process wrote.
func (h *host) SummarizeLog(_ context.Context, id string, since time.Time) (summary string, err error) {
	err = h.with(id, func(p *process) error {
		summary = p.log.Summary(p.logOffset(since))
		return nil
	})
	return summary, err
}

// RemoveProcess kills and forgets a process, and empties the node's temporary directory. The changes to an image are lost too.
func (h *host) RemoveProcess(_ context.Context, id string) error {
	return h.with(id, func(p *process) error {
		h.forget(p)
		p.machine.discardImage()
		return p.machine.root.emptyTemp()
	})
}

func (h *host) forget(p *process) {
	p.kill()
	delete(h.processes, p.id)

	m := p.machine
	m.processes = slices.DeleteFunc(m.processes, func(other *process) bool { return other == p })
}

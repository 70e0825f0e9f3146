//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// supervision is the supervisor of a machine, with the programs that it runs. It exists while any of them does, so a node that is down
// has no kernel that could miss a change to its disk.
type supervision struct {
	machine  *machine
	server   *server
	programs []*program
	lastID   uint64
}

// program is an instance that runs under a supervisor.
type program struct {
	supervision *supervision
	process     *process
	id          uint64
	// replies has a channel for each wire.SignalNamed frame that has not been answered.
	replies []chan nodes.State
}

func startProgram(p *process) (instance, error) { return launch(p, p.spec.Command, nil) }

// launch starts a command on the machine of a process. If stdio is not nil, the command is a client with that connection.
func launch(p *process, command []string, stdio *simnet.Conn) (*program, error) {
	m := p.machine
	if m.supervision == nil {
		if err := m.startSupervisor(); err != nil {
			return nil, err
		}
	}

	s := m.supervision
	s.lastID++
	launched := &program{supervision: s, process: p, id: s.lastID}
	s.programs = append(s.programs, launched)

	frame := p.describe(command).Frame()
	if p.continuation != nil {
		frame.Data = p.continuation
		p.continuation = nil
	}
	frame.ID = launched.id
	if stdio != nil {
		frame.A = int64(s.server.sockets.adopt(stdio))
	}
	s.server.deliver(frame)
	return launched, nil
}

// describe returns a command with the environment of the process.
func (p *process) describe(command []string) supervisor.Program {
	variables := p.machine.host.environmentOf(p.spec)
	described := supervisor.NewProgram(command, assignments(variables))
	if p.image != nil {
		_, hasHome := variables["HOME"]
		described.NeedsHome = !hasHome
		described.Dir = p.image.Layout.WorkingDir
		described.KeepsStdinOpen = p.image.KeepsStdinOpen
	}
	return described
}

func (m *machine) startSupervisor() error {
	s := &supervision{machine: m}
	own := &process{
		machine: m, log: new(nodelog.Log), exited: make(chan struct{}),
		spec: nodes.Process{Executable: supervisor.Executable, Command: m.supervisorCommand()},
	}
	own.onExit = func(int) { s.ended(own) }

	var err error
	if s.server, err = newServer(own, s); err != nil {
		return err
	}
	own.running = s.server
	m.supervision = s
	return nil
}

// ended is called when the supervisor has exited. That is a failure of capsize, unless it has no programs left.
func (s *supervision) ended(own *process) {
	m := s.machine
	m.supervision = nil
	if len(s.programs) == 0 {
		return
	}

	m.host.Env.Lost(fmt.Errorf("the supervisor of %s has failed: %s", m.name, harness.Excerpt(own.log.Summary(0))))
	for _, p := range slices.Clone(s.programs) {
		p.process.kill()
	}
}

// stopSupervisor kills the programs that are left on a node whose server is down, such as a command that asks for the leader.
func (m *machine) stopSupervisor() {
	for m.supervision != nil {
		m.supervision.programs[0].process.kill()
	}
}

func (s *supervision) find(id uint64) *program {
	if i := slices.IndexFunc(s.programs, func(p *program) bool { return p.id == id }); i >= 0 {
		return s.programs[i]
	}
	return nil
}

// observe handles a frame about a program as soon as the step has ended.
func (s *supervision) observe(frame wire.Frame) {
	m := s.machine
	switch p := s.find(frame.ID); {
	case frame.Kind == wire.Called, frame.Kind == wire.Used:
		m.record.add(frame)
	case p == nil:
	case frame.Kind == wire.Logged:
		_, _ = p.process.log.Write(frame.Data)
	case frame.Kind == wire.Crashed:
		p.process.reportChildCrash(string(frame.Data), unix.WaitStatus(frame.A))
	case frame.Kind == wire.Threaded && slices.Index(m.processes, p.process) == 0: // the others are clients, commands and helpers
		m.host.reportOnce("threads on "+m.name, harness.Event{Kind: harness.NodeThreaded, Node: m.name})
	case frame.Kind == wire.Spun:
		reason := fmt.Sprintf("a thread computed for %s without a system call, and the simulator cannot preempt it",
			prose.HowLong(supervisor.SpinLimit))
		p.process.reportStopped(reason, frame.Data)
	}
}

// conclude handles the frames about programs that others may see only once the step has taken its time.
func (s *supervision) conclude() {
	for frame := range frames(&s.machine.shared.Output) {
		switch p := s.find(frame.ID); {
		case p == nil:
		case frame.Kind == wire.Exited:
			p.forget()
			p.process.exit(int(frame.A))
		case frame.Kind == wire.Signaled:
			p.replies[0] <- nodes.State{Running: frame.A != 0, PID: int(frame.A), Paused: frame.B == 1}
			p.replies = p.replies[1:]
		}
	}
}

// forget removes the program from its supervisor, and ends that with its last program.
func (p *program) forget() {
	s := p.supervision
	s.programs = slices.DeleteFunc(s.programs, func(other *program) bool { return other == p })
	if len(s.programs) == 0 {
		s.server.process.kill()
	}
}

func (p *program) kill() {
	p.signal(syscall.SIGKILL)
	p.forget()
}

func (p *program) signal(number syscall.Signal) {
	p.supervision.server.deliver(wire.Frame{Kind: wire.Signal, ID: p.id, A: int64(number)})
}

func (p *program) setPaused(paused bool) {
	frame := wire.Frame{Kind: wire.Freeze, ID: p.id}
	if paused {
		frame.A = 1
	}
	p.supervision.server.deliver(frame)
}

// flushLog does nothing, because each step brings its part of the log.
func (p *program) flushLog() {}

// SignalChildren signals the descendants of a supervised program that have a name. The node answers in its next step.
func (h *host) SignalChildren(ctx context.Context, id, name, signalName string) (nodes.State, error) {
	reply := make(chan nodes.State, 1)
	var exited chan struct{}
	err := h.with(id, func(p *process) error {
		parent, isSupervised := p.running.(*program)
		if !isSupervised {
			return errors.New("the process is down, or cannot have children")
		}

		exited = p.exited
		parent.replies = append(parent.replies, reply)
		number := unix.SignalNum("SIG" + signalName) // 0 for "0"
		parent.supervision.server.deliver(wire.Frame{Kind: wire.SignalNamed, ID: parent.id, A: int64(number), Data: []byte(name)})
		return nil
	})
	if err != nil {
		return nodes.State{}, err
	}

	select {
	case state := <-reply:
		return state, nil
	case <-exited:
		return nodes.State{}, nil
	case <-ctx.Done():
		return nodes.State{}, ctx.Err()
	}
}

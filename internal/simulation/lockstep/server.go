//go:build linux && (amd64 || arm64)

package lockstep

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/owntests/sdk"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// server is a real process that runs only during its steps: a Go server, a Go client, or the supervisor of other programs.
type server struct {
	process *process
	machine *machine
	child   child
	sockets sockets
	// supervision is nil unless the process is a supervisor.
	supervision *supervision

	wake    chan struct{} // signals new input, or the end of the instance
	changed *sync.Cond    // signals the end of a pause or of the instance, and room for input
	timer   *time.Timer

	paused    bool
	lastPause pause
	gone      bool
	reseeded  bool // its runtime has skipped random numbers for a future
}

// server returns the running server, or nil.
func (m *machine) server() *server {
	if m.supervision != nil {
		return m.supervision.server
	}
	for _, p := range m.processes {
		if s, ok := p.running.(*server); ok {
			return s
		}
	}
	return nil
}

// Servers seed their random numbers with the time. If all nodes started at the same instant, their elections could tie forever.
const maxStartDelay = time.Millisecond

// yieldIntervals are the average numbers of scheduling points between random yields. Each process uses one of them.
var yieldIntervals = []int64{16, 128, 1024}

func startServer(p *process) (instance, error) { return newServer(p, nil) }

func newServer(p *process, of *supervision) (*server, error) {
	m := p.machine
	log, err := newLogFile()
	if err != nil {
		return nil, err
	}

	s := &server{
		process: p, machine: m, child: child{log: log, isSupervisor: of != nil}, supervision: of,
		wake: make(chan struct{}, 1), changed: sync.NewCond(&m.host.mu), timer: time.NewTimer(time.Hour),
	}
	s.sockets = sockets{server: s, open: map[uint64]*socket{}}

	// The runtime replaces a seed that has a word of zeros with real random bytes.
	binary.LittleEndian.PutUint64(m.shared.Seed[:8], m.rng.Uint64()|1)
	binary.LittleEndian.PutUint64(m.shared.Seed[8:], m.rng.Uint64()|1)
	m.shared.YieldInterval = yieldIntervals[m.rng.IntN(len(yieldIntervals))]
	m.shared.Input.Size = 0
	clear(m.disk.syncs)

	go s.run(time.Duration(m.rng.Int64N(int64(maxStartDelay))))
	return s, nil
}

// run takes steps until the process has exited or was killed.
func (s *server) run(startDelay time.Duration) {
	defer s.machine.host.lock()()
	defer s.timer.Stop()

	s.sleep(startDelay)
	for s.awaitResume() {
		result := s.step()

		// Others see the results of a computation only once it has taken its time.
		s.sleep(result.duration)
		if !s.awaitResume() {
			return
		}
		s.sockets.transmit()
		if s.supervision != nil {
			s.supervision.conclude()
		}

		switch {
		case s.gone:
		case result.exited:
			s.release()
			s.process.exit(result.exitCode)
			return
		case len(result.stops) > 0:
			s.holdAt(result.stops)
		default:
			s.awaitWork(result.nextTimer)
		}
	}
}

// stepResult describes how a step ended.
type stepResult struct {
	duration  time.Duration
	nextTimer int64 // see wire.Control
	stops     []stop
	exited    bool
	exitCode  int
}

// step lets the node run until it is idle. It handles all of the node's output except for its network traffic.
func (s *server) step() stepResult {
	m := s.machine
	if skip := replay.Step(); skip > 0 && !s.reseeded {
		s.reseeded = true
		m.shared.SkipDraws = skip
	}

	start := time.Now().UnixNano()
	m.shared.Now = start
	m.shared.WallOffset = int64(m.host.dateOffset + m.clock.ahead())
	m.shared.DiskHung = m.disk.hangs > 0
	m.shared.DiskFails = m.disk.failing
	m.shared.Journal = m.disk.model != nil
	m.shared.Output.Size = 0

	result := s.takeTurn()
	computed := time.Duration(m.shared.Now - start)
	result.duration = computed + m.cpu.throttle(computed)
	result.nextTimer = m.shared.NextTimer

	m.shared.Input.Size = 0
	s.changed.Broadcast()
	select {
	case <-s.wake:
	default:
	}

	for frame := range frames(&m.shared.Output) {
		switch {
		case frame.Kind == wire.Stopped:
			result.stops = append(result.stops, m.stopOf(frame))
		case frame.Kind == wire.Described:
			s.sample().Describe(int(frame.A), frame.Data)
		case frame.Kind == wire.SyncFailed:
			s.failSync(frame.ID)
		case frame.Kind >= wire.Launch && s.supervision != nil:
			s.supervision.observe(frame)
		case frame.Kind >= wire.Signal:
			s.handleReport(frame)
		case frame.Kind >= wire.Created:
			m.recordChange(frame)
		}
	}

	s.flushLog() // now, so that each line gets the time of its step
	return result
}

// takeTurn blocks the coordinator while the node runs. The first turn starts the real process.
func (s *server) takeTurn() stepResult {
	m := s.machine
	if s.child.pid == 0 {
		if err := s.child.start(m, s.process.spec.Executable, s.process.spec.Command, s.environment()); err != nil {
			m.host.Env.Lost(fmt.Errorf("cannot start the server on %s: %w", m.name, err))
			return stepResult{exited: true, exitCode: 1}
		}
		s.offerToDebugger(s.child.pid)
	} else {
		giveTurn(&m.shared.Turn)
	}

	switch s.child.awaitTurn(&m.shared.Turn) {
	case turnReturned:
		return stepResult{}
	case childSpun:
		s.reportSpin()
	case childKilled:
		m.host.Env.Lost(fmt.Errorf("the server on %s was killed from outside the simulation, perhaps because the host is out of memory", m.name))
	case childExited:
	}
	return stepResult{exited: true, exitCode: s.child.exitCode}
}

// offerToDebugger tells a replay which real process is the node's server, or 0 for none.
func (s *server) offerToDebugger(pid int) {
	if !s.machine.shared.IsClient {
		replay.SetProcess(s.machine.name, pid)
	}
}

// environment returns the variables of the real process.
func (s *server) environment() []string {
	if s.supervision != nil {
		return supervisor.Environment
	}

	values := s.machine.host.environmentOf(s.process.spec)
	if _, isSet := values[sdk.LocalOutputVariable]; !isSet {
		values[sdk.LocalOutputVariable] = wire.AssertionsPath
	}
	values["PATH"] = defaultPath // the user's would make the run depend on the host, and the node has no programs
	values["GOMAXPROCS"] = "1"
	return assignments(values)
}

const defaultPath = "/usr/local/bin:/usr/bin:/bin"

// environmentOf returns the variables of a process, which inherits none.
func (h *host) environmentOf(spec nodes.Process) map[string]string {
	values := map[string]string{"HOME": wire.DataDir, "PATH": defaultPath}
	if spec.Root != "" { // the image has its own
		clear(values)
	}
	maps.Copy(values, spec.Env)
	for _, variable := range h.Env.Variables {
		name, value, _ := strings.Cut(variable, "=")
		values[name] = value
	}
	return values
}

// assignments returns variables as NAME=VALUE, in order.
func assignments(values map[string]string) []string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		all = append(all, name+"="+values[name])
	}
	return all
}

// frames iterates over a queue.
func frames(queue *wire.Queue) func(yield func(wire.Frame) bool) {
	return func(yield func(wire.Frame) bool) {
		frame, next, ok := queue.At(0)
		for ok && yield(frame) {
			frame, next, ok = queue.At(next)
		}
	}
}

// sleep lets virtual time pass, without the lock.
func (s *server) sleep(duration time.Duration) {
	s.machine.host.mu.Unlock()
	time.Sleep(duration)
	s.machine.host.mu.Lock()
}

// awaitResume waits while the process is paused or its machine is off, and reports whether it still exists.
func (s *server) awaitResume() bool {
	for (s.paused || s.machine.isOff) && !s.gone {
		s.changed.Wait()
	}
	return !s.gone
}

// inputInterval is how often a node takes input, like a network card that coalesces interrupts. Steps are most of a run's cost, and
// this lets one step handle the responses of several peers.
const inputInterval = time.Millisecond

// awaitWork waits for input, or until the node's next timer.
func (s *server) awaitWork(nextTimer int64) {
	s.machine.host.mu.Unlock()
	defer s.machine.host.mu.Lock()

	var timerDue <-chan time.Time
	if nextTimer != 0 {
		s.timer.Reset(time.Duration(nextTimer - time.Now().UnixNano()))
		timerDue = s.timer.C
	}

	select {
	case <-s.wake:
		time.Sleep(inputInterval - time.Duration(time.Now().UnixNano())%inputInterval)
	case <-timerDue:
	}
}

// deliver adds a frame to the input of the next step.
func (s *server) deliver(frame wire.Frame) {
	if s.gone {
		return
	}
	if !s.machine.shared.Input.Put(frame) {
		s.machine.host.Env.Lost(fmt.Errorf("%s has received more input at once than the simulator can hold", s.machine.name))
	}
	signal(s.wake)
}

// inputIsFull reports whether new data has to wait for the next step.
func (s *server) inputIsFull() bool { return s.machine.shared.Input.Size > wire.QueueSize/2 }

func (s *server) kill() {
	s.child.kill()
	s.release()
}

// release frees what the process has held. Its connections are closed, as Linux does when a process exits.
func (s *server) release() {
	s.flushLog()
	s.child.log.close()
	s.takeCounters()
	s.gone = true
	s.offerToDebugger(0)
	s.sockets.closeAll()
	s.changed.Broadcast()
	signal(s.wake)
}

func (s *server) signal(number syscall.Signal) {
	s.deliver(wire.Frame{Kind: wire.Signal, A: int64(number)})
}

func (s *server) setPaused(paused bool) {
	s.paused = paused
	if paused {
		s.lastPause = pause{began: time.Now()}
		return
	}

	s.lastPause.ended = time.Now()
	s.lastPause.catchUp = catchUpTimes[s.machine.rng.IntN(len(catchUpTimes))]
	s.changed.Broadcast()
}

func (s *server) flushLog() { s.child.log.moveTo(s.process.log) }

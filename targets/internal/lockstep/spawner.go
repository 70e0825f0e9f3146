//go:build linux && (amd64 || arm64)

package lockstep

import (
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
	"github.com/capsize-dev/capsize/targets/internal/simnet"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/spawner"
)

func isSpawner(spec nodes.Process) bool {
	return spec.Executable != "" && slices.Equal(spec.Wrapper, []string{spawner.Service})
}

// spawnerInstance does in simulation what package spawner does elsewhere: it starts a process of the user's client for each connection,
// with that connection as its standard input and output.
type spawnerInstance struct {
	process  *process
	listener net.Listener
	clients  []*process
	paused   bool
	gone     bool
}

func startSpawner(p *process) (instance, error) {
	listener, err := p.machine.network.Listen(spawner.Port)
	if err != nil {
		return nil, err
	}

	s := &spawnerInstance{process: p, listener: listener}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			s.serve(conn.(*simnet.Conn))
		}
	}()
	return s, nil
}

func (s *spawnerInstance) serve(conn *simnet.Conn) {
	node := s.process.machine
	defer node.host.lock()()
	if s.gone {
		conn.Reset()
		return
	}
	if err := s.startClient(conn); err != nil {
		conn.Reset()
		node.host.Env.Lost(fmt.Errorf("cannot start a client on %s: %w", node.name, err))
	}
}

func (s *spawnerInstance) startClient(conn *simnet.Conn) error {
	node := s.process.machine
	m, err := node.takeClientMachine()
	if err != nil {
		return err
	}
	p := &process{machine: m, spec: s.process.spec, log: s.process.log, exited: make(chan struct{})}
	if p.running, err = startServer(p); err != nil {
		return err
	}
	p.setPaused(s.paused)
	s.clients = append(s.clients, p)

	sockets := &p.running.(*server).sockets
	sockets.lastID = wire.StdioID
	sockets.attach(wire.StdioID, conn)

	hasInputEnded := false
	sockets.open[wire.StdioID].onEnd = func() {
		hasInputEnded = true
		time.AfterFunc(spawner.ExitGrace, func() {
			defer node.host.lock()()
			p.kill()
		})
	}
	p.onExit = func(code int) {
		if code != 0 && !hasInputEnded && !s.gone {
			_, _ = fmt.Fprintln(p.log, "a client process exited: exit status", code)
		}
		s.clients = slices.DeleteFunc(s.clients, func(other *process) bool { return other == p })
		node.clients.idle = append(node.clients.idle, m)
	}
	return nil
}

func (s *spawnerInstance) kill() {
	s.gone = true
	_ = s.listener.Close()
	for _, p := range slices.Clone(s.clients) {
		p.kill()
	}
}

func (s *spawnerInstance) signal(syscall.Signal) {
	s.kill()
	s.process.exit(0)
}

func (s *spawnerInstance) setPaused(paused bool) {
	s.paused = paused
	for _, p := range s.clients {
		p.setPaused(paused)
	}
}

func (s *spawnerInstance) flushLog() {
	for _, p := range s.clients {
		p.running.flushLog()
	}
}

// clientMachines is the hardware on which the clients of a node run. Each process needs a machine of its own, because a machine has
// one kernel. They share the node's network, but not its disk, whose model must see every write.
type clientMachines struct {
	root root // the zero value until the first client starts
	idle []*machine
}

func (m *machine) takeClientMachine() (*machine, error) {
	c := &m.clients
	if last := len(c.idle) - 1; last >= 0 {
		taken := c.idle[last]
		c.idle = c.idle[:last]
		return taken, nil
	}

	if c.root.dir == "" {
		made, err := makeRoot(m.name+".clients", m.name, m.host.Names, m.host.RoleOf(m.name).Spec.Shown)
		if err != nil {
			return nil, err
		}
		if err := made.writeAll(m.processes[0].spec.Files); err != nil {
			return nil, err
		}
		c.root = made
	}

	client := &machine{host: m.host, name: m.name, address: m.address, rng: m.rng, network: m.network, root: c.root}
	if err := client.mapMemory(); err != nil {
		return nil, err
	}
	client.shared.IsClient = true
	return client, nil
}

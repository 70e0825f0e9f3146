//go:build linux && (amd64 || arm64)

package lockstep

import (
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/spawner"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func isSpawner(spec nodes.Process) bool {
	if spec.Executable == "" {
		return isService(spec, spawner.Service)
	}
	return slices.Equal(spec.Wrapper, []string{spawner.Service})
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
	p := &process{spec: s.process.spec, log: s.process.log, exited: make(chan struct{})}
	start := s.startBuiltClient
	if p.spec.Executable == "" {
		start = s.launchClient
	}
	stdio, err := start(p, conn)
	if err != nil {
		return err
	}
	p.setPaused(s.paused)
	s.clients = append(s.clients, p)

	hasInputEnded := false
	stdio.onEnd = func() {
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
		if p.spec.Executable != "" {
			node.clients.idle = append(node.clients.idle, p.machine)
		}
	}
	return nil
}

// startBuiltClient starts a Go client on a machine of its own, and returns its standard input and output.
func (s *spawnerInstance) startBuiltClient(p *process, conn *simnet.Conn) (_ *socket, err error) {
	if p.machine, err = s.process.machine.takeClientMachine(); err != nil {
		return nil, err
	}
	client, err := newServer(p, nil)
	if err != nil {
		return nil, err
	}

	p.running = client
	return client.sockets.open[client.sockets.adopt(conn)], nil // the first ID is wire.StdioID
}

// launchClient starts any other client under the node's supervisor. Beside a Go server or an image, all such clients share another
// machine.
func (s *spawnerInstance) launchClient(p *process, conn *simnet.Conn) (_ *socket, err error) {
	node := s.process.machine
	p.machine = node
	if node.processes[0].spec.Executable != "" || node.image != nil {
		if node.clients.supervised == nil {
			if node.clients.supervised, err = node.takeClientMachine(); err != nil {
				return nil, err
			}
		}
		p.machine = node.clients.supervised
	}

	client, err := launch(p, p.spec.Command[serviceArgs:], conn)
	if err != nil {
		return nil, err
	}
	p.running = client
	sockets := &client.supervision.server.sockets
	return sockets.open[sockets.lastID], nil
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

// clientMachines is the hardware on which the clients of a node run. Each Go client needs a machine of its own, because a machine has
// one kernel. They share the node's network, but not its disk, whose model must see every write.
type clientMachines struct {
	root root // the zero value until the first client starts
	idle []*machine
	// supervised runs the clients that are not built, if the node has no supervisor of its own. It is nil until the first one starts.
	supervised *machine
}

func (m *machine) takeClientMachine() (*machine, error) {
	c := &m.clients
	if last := len(c.idle) - 1; last >= 0 {
		taken := c.idle[last]
		c.idle = c.idle[:last]
		return taken, nil
	}

	if c.root.dir == "" {
		made, err := m.makeRoot(m.name + ".clients")
		if err != nil {
			return nil, err
		}
		if err := rootfs.WriteFiles(made.dir, m.processes[0].spec.Files, 0o600); err != nil {
			return nil, err
		}
		c.root = made
	}

	client := &machine{host: m.host, name: m.name, address: m.address, rng: m.rng, network: m.network, root: c.root, record: m.record}
	if err := client.mapMemory(); err != nil {
		return nil, err
	}
	client.shared.IsClient = true
	return client, nil
}

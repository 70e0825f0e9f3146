//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/runtimes/inimage"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
	"github.com/capsize-dev/capsize/internal/simulation/coverage"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// host is the coordinator of one cluster.
type host struct {
	nodes.Job
	described *inimage.Cluster
	network   *simnet.Network
	machines  []*machine // in the order of Names
	disks     projectDisks
	// dateOffset is the date on the nodes' clocks minus the time in the bubble.
	dateOffset time.Duration
	created    time.Time // in the bubble
	// moves is nil unless nodes may move. Dials read it without the lock.
	moves atomic.Pointer[resolver.Moves]

	// mu guards all state of the host, its machines and their processes. It is held during a step, but never while virtual time
	// passes.
	mu        sync.Mutex
	processes map[string]*process         // by id
	exits     []nodes.Exit                // that Watch has not reported yet
	exited    chan struct{}               // signals a new exit
	reported  map[string]bool             // the events that are reported only once
	samples   map[string]*coverage.Sample // by executable
}

var _ injector.Simulator = (*host)(nil)

// New returns a host for one cluster. A nodes.Process with an Executable is a Go server that was built for simulation,
// and any other runs under a supervisor.
func New() nodes.Host {
	return &host{
		processes: map[string]*process{}, exited: make(chan struct{}, 1), reported: map[string]bool{}, samples: map[string]*coverage.Sample{},
	}
}

func (h *host) lock() (unlock func()) {
	h.mu.Lock()
	return h.mu.Unlock
}

// Open creates the network and the machines.
func (h *host) Open(_ context.Context, job nodes.Job) (map[string]string, error) {
	h.Job = job
	if !virtualtime.IsChild() || len(job.Env.Servers) == 0 {
		return nil, advice.Refuse("a server can be simulated only in a process that package virtualtime has started").
			Try("run the test with package harnesstest or the command line")
	}
	var err error
	if h.described, err = inimage.New(job, harness.VirtualRuntime); err != nil {
		return nil, err
	}
	for _, role := range job.Roles {
		if data := role.Spec.Data; data != "" && data != hub.Data && !h.described.RunsImage(role.Nodes[0]) {
			return nil, fmt.Errorf("the simulation runtime mounts each node's disk at %s, but the target expects the disk at %s", hub.Data, data)
		}
	}

	slowLinks, err := job.Env.Tuning.Time(harness.SlowLinks)
	if err != nil {
		return nil, err
	}
	slowDisks, err := job.Env.Tuning.Time(harness.SlowDisks)
	if err != nil {
		return nil, err
	}
	h.network = simnet.New(job.Names, job.Env.Seed, slowLinks)
	h.created = time.Now()
	h.dateOffset = time.Until(startDate(job.Env.Tuning[dateSetting], job.Shown()))

	syscall.Umask(0o022) // nodes see the modes of the files that are created for them
	if err := mountScratch(); err != nil {
		return nil, err
	}
	for index := range job.Names {
		m, err := newMachine(h, index, slowDisks)
		if err != nil {
			return nil, fmt.Errorf("cannot create %s: %w", job.Names[index], err)
		}
		h.machines = append(h.machines, m)
	}
	replay.SetDisks(h.copyDisks)
	return nil, h.locateDisks()
}

func (h *host) machine(name string) *machine { return h.machines[slices.Index(h.Names, name)] }

// Network returns the simulated network.
func (h *host) Network() injector.Network { return h.network }

// Machine returns the simulated machine of a node.
func (h *host) Machine(node string) (injector.Machine, injector.SimulatedFaults) {
	return h.machine(node), h.machine(node)
}

// MakeNode returns the place of a node, which Open has created.
func (h *host) MakeNode(_ context.Context, node string) (nodes.Place, error) {
	place := nodes.Place{Address: h.machine(node).address, Addresses: map[int]string{}}
	for _, port := range h.PortsOf(node) {
		place.Addresses[port] = netip.AddrPortFrom(place.Address, uint16(port)).String()
	}
	return place, nil
}

// Dial connects a client to a node.
func (h *host) Dial(ctx context.Context, address string) (net.Conn, error) {
	to, err := h.resolve(address)
	if err != nil {
		return nil, err
	}
	conn, err := h.network.Dial(ctx, to.Host, to.Port)
	if err != nil {
		return nil, err
	}
	return conn, nil
}

// resolve parses an address whose host is the name or the IP address of a node. It is for capsize's own connections, which also reach a
// node at its first address.
func (h *host) resolve(address string) (simnet.Addr, error) {
	name, portText, err := net.SplitHostPort(address)
	if err != nil {
		return simnet.Addr{}, err
	}
	if ip, err := netip.ParseAddr(name); err == nil {
		name = h.ownerOf(ip)
	}
	port, err := strconv.Atoi(portText)
	return simnet.Addr{Host: name, Port: port}, err
}

// nameOf returns the name of the host that has an IP address now, or "".
func (h *host) nameOf(ip netip.Addr) string {
	for _, m := range h.machines {
		if m.address == ip {
			return m.name
		}
	}
	return ""
}

func (h *host) addressOf(name string) netip.Addr {
	if name == simnet.Clients {
		return h.described.Clients
	}
	return h.machine(name).address
}

// Erase replaces the disk of a node with an empty one.
func (h *host) Erase(_ context.Context, node string) error {
	defer h.lock()()
	return h.machine(node).eraseDisk()
}

// CanPause returns nil.
func (h *host) CanPause() error { return nil }

// CanForget returns nil.
func (h *host) CanForget() error { return nil }

// CanSqueeze returns an error for a memory limit.
func (h *host) CanSqueeze(s harness.Squeeze) error {
	if s.Memory > 0 {
		return remedy.Errorf("the simulation runtime cannot limit memory; use %s", remedy.Set("runtime", "containers"))
	}
	return nil
}

// Watch reports each process that exits.
func (h *host) Watch(ctx context.Context, ended func(nodes.Exit)) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-h.exited:
		}

		h.mu.Lock()
		exits := h.exits
		h.exits = nil
		h.mu.Unlock()

		for _, exit := range exits {
			ended(exit)
		}
	}
}

// signal wakes the goroutine that waits on a channel with room for one element, now or when it next waits.
func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// Explain adds to the error of a cluster that did not start what the simulator could not do for it. An unsupported system call is
// the cause only if the server has logged its error.
func (h *host) Explain(_ context.Context, err error) error {
	defer h.lock()()
	return explain(err, h.machines)
}

func explain(err error, machines []*machine) error {
	var quoting interface{ Log() string }
	blamesCall := errors.As(err, &quoting) && strings.Contains(strings.ToLower(quoting.Log()), syscall.ENOSYS.Error())
	for _, m := range machines {
		cause := m.exceeded
		if cause == "" && blamesCall {
			cause = m.unsupported
		}
		if cause != "" {
			return advice.Error{Err: err, Why: cause}.Tryf("use %s", remedy.Set("runtime", "native"))
		}
	}
	return err
}

// Close kills all processes. The mounts and the shared memory disappear when the coordinator exits.
func (h *host) Close(context.Context) error {
	replay.Stop()
	defer h.lock()()
	var err error
	for _, m := range h.machines {
		for _, p := range m.processes {
			p.kill()
		}
		err = errors.Join(err, m.record.flush())
	}
	return errors.Join(err, h.saveCoverage())
}

//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
)

// machine is the hardware of a node. It outlives the node's processes.
type machine struct {
	host    *host
	name    string
	address netip.Addr
	rng     *rand.Rand
	network *simnet.Host
	root    root
	image   *rootfs.Layout // nil unless one is mounted

	// shared must not be touched during a step, which the host's lock ensures.
	shared   *wire.Memory
	sharedFD int

	processes     []*process
	starts        int
	isOff         bool
	hasLostWrites bool // in a power loss
	clients       clientMachines

	supervision   *supervision // nil while no supervised program runs
	record        *record
	isInitialized bool // it has had a process

	clock       clock
	cpu         cpu
	disk        disk
	stalls      [len(wire.Control{}.Stalls)]*stalling
	breakpoints [len(wire.Control{}.Breakpoints)]*breakpoint

	// exceeded describes the first limit of the simulator that the node exceeded.
	exceeded string
	// unsupported describes the node's latest unsupported system call. Many servers continue after one.
	unsupported string
}

// machineStream keeps the random numbers of machines apart from those of links.
const machineStream = 1 << 40

func newMachine(h *host, index int, slowDisks time.Duration) (*machine, error) {
	m := &machine{host: h, name: h.Names[index], address: h.described.Addresses[index]}
	m.record = &record{host: h, node: m.name}
	m.rng = replay.Rand(h.Env.Seed, machineStream+uint64(index))
	m.network = h.network.Boot(m.name, m.rng)

	var err error
	if m.root, err = m.makeRoot(m.name); err != nil {
		return nil, err
	}
	if err := m.mapMemory(); err != nil {
		return nil, err
	}
	if slowDisks > fastSync {
		m.shared.SyncLatency += m.rng.Int64N(int64(slowDisks - fastSync))
	}
	return m, nil
}

func (m *machine) mapMemory() (err error) {
	if m.shared, m.sharedFD, err = mapShared(); err != nil {
		return err
	}

	m.shared.Address = toWireIP(m.address)
	copy(m.shared.Hostname[:], m.host.described.Hostname(m.name))
	m.shared.StartDate = time.Now().Add(m.host.dateOffset).UnixNano()
	m.shared.DiskFree = m.diskSize()
	m.shared.SyncLatency = int64(fastSync)
	return nil
}

// SetPower turns the machine off or on. While it is off, its server takes no steps, and its peers get no response.
func (m *machine) SetPower(_ context.Context, isOn bool) error {
	defer m.host.lock()()
	m.isOff = !isOn
	if isOn {
		m.network.PowerOn()
	} else {
		m.network.PowerOff()
	}
	return nil
}

// clock is a node's wall clock.
type clock struct {
	shift   harness.ClockShift
	shifted time.Time
}

func (c *clock) ahead() time.Duration {
	return c.shift.Offset + time.Duration(c.shift.Drift*float64(time.Since(c.shifted)))
}

// ShiftClock skews the wall clock from the node's next step on.
func (m *machine) ShiftClock(_ context.Context, by harness.ClockShift) error {
	defer m.host.lock()()
	m.clock = clock{shift: by, shifted: time.Now()}
	m.shared.WallClockReads = 0
	return nil
}

// ClockError returns how far the clock is ahead, if the server has read it since it was shifted.
func (m *machine) ClockError(context.Context) (ahead, within time.Duration, err error) {
	defer m.host.lock()()
	if m.shared.WallClockReads == 0 {
		return 0, 0, errors.New("the server has not read the wall clock")
	}
	return m.clock.ahead(), 0, nil
}

// cpu is a node's processor.
type cpu struct {
	limit      float64 // in cores; 0 means none
	pressure   harness.Pressure
	lastPeriod time.Time
}

// schedulerPeriod is the period in which Linux counts how often it has throttled a process.
const schedulerPeriod = 100 * time.Millisecond

// throttle returns how much longer than usual a computation takes.
func (c *cpu) throttle(computed time.Duration) time.Duration {
	if c.limit <= 0 || c.limit >= 1 {
		return 0
	}

	delay := time.Duration(float64(computed) * (1/c.limit - 1))
	c.pressure.Throttled += delay
	if period := time.Now().Truncate(schedulerPeriod); period.After(c.lastPeriod) {
		c.lastPeriod = period
		c.pressure.Periods++
	}
	return delay
}

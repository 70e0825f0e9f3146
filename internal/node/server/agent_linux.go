package server

import (
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"

	"github.com/google/nftables/expr"
)

// firstQueue is the number of the first peer's packet queue. The number before it is for testing the features.
const firstQueue = 7071

type agent struct {
	port     int // of the commands
	prober   *prober
	table    *table            // nil if it could not be created; then every feature is unsupported
	features map[string]string // "" or why a feature is unsupported; does not change
	queuing  func(queue uint16) expr.Any

	disconnector *disconnector // nil if the kernel has no packet queues

	mu      sync.Mutex
	config  Config
	links   []link
	state   State
	queues  *queues            // nil before the configuration, and if the kernel has no packet queues
	shapers map[string]*shaper // of the current and former peers
	resets  map[string]int64
}

// start creates the nftables table and tests which features the kernel supports.
func start(port int) (*agent, error) {
	p, err := startProber()
	if err != nil {
		return nil, err
	}
	a := &agent{port: port, prober: p, shapers: map[string]*shaper{}, resets: map[string]int64{}}
	if a.table, err = makeTable(); err != nil {
		a.features = allUnsupported(err)
		return a, nil
	}
	a.features, a.queuing = testFeatures(a.table)
	a.features[FeatureDisconnect] = a.startDisconnector()
	if err := a.table.replace(nil); err != nil {
		p.close()
		return nil, errors.Join(err, a.table.remove())
	}
	return a, nil
}

// close heals all faults and removes the table.
func (a *agent) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.prober.close()
	if a.table == nil {
		return
	}
	if err := errors.Join(a.table.replace(nil), a.closeQueues(), a.table.remove()); err != nil {
		fmt.Fprintln(os.Stderr, "clean up:", err)
	}
	if a.disconnector != nil {
		_ = a.disconnector.queues.close()
	}
}

// closeQueues lets the queued packets pass. The rules must no longer lead to the queues.
func (a *agent) closeQueues() error {
	for _, l := range a.shapers {
		l.release()
		l.close()
	}
	if a.queues == nil {
		return nil
	}
	q := a.queues
	a.queues = nil
	return q.close()
}

// configure sets the peers and heals all faults.
func (a *agent) configure(c Config) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	c.ClientPorts = slices.DeleteFunc(slices.Clone(c.ClientPorts), func(port int) bool {
		return port == a.port // a cut of this port would keep out the command that heals it
	})
	a.config, a.state, a.links = c, State{}, c.links()
	if a.table != nil {
		if err := a.prepare(); err != nil {
			return err
		}
	}
	a.prober.configure(a.links)
	return nil
}

// links returns a link for every address of every peer.
func (c Config) links() (all []link) {
	for i, name := range slices.Sorted(maps.Keys(c.Peers)) {
		for _, address := range c.addresses(name) {
			all = append(all, link{name: name, address: address, queue: uint16(firstQueue + i)})
		}
	}
	return all
}

// addresses returns every address of a peer, each once.
func (c Config) addresses(peer string) []netip.Addr {
	var all []netip.Addr
	for _, address := range append([]netip.Addr{c.Peers[peer]}, c.Others[peer]...) {
		if address = address.Unmap().WithZone(""); !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}

// addresses returns the addresses of this node.
func addresses() ([]netip.Addr, error) {
	found, err := net.InterfaceAddrs()
	var all []netip.Addr
	for _, f := range found {
		if prefix, err := netip.ParsePrefix(f.String()); err == nil && !prefix.Addr().IsLoopback() {
			all = append(all, prefix.Addr())
		}
	}
	return all, err
}

// prepare creates the counters and queues of the links, and installs rules that only count.
func (a *agent) prepare() error {
	if err := errors.Join(a.table.replace(nil), a.closeQueues()); err != nil {
		return err
	}
	counters := []string{counterClientsPassed, counterClientsHeld}
	for _, l := range a.links {
		counters = append(counters, counterPassed+l.name, counterHeld+l.name, counterLost+l.name)
	}
	if err := a.table.addCounters(counters); err != nil {
		return err
	}
	if err := a.openQueues(); err != nil {
		return err
	}
	return a.table.replace(a.plan(State{}).rules())
}

// openQueues binds a packet queue for each link, if the kernel supports it.
func (a *agent) openQueues() error {
	if a.features[FeatureDelay] != "" {
		return nil
	}
	var numbers []uint16
	for _, l := range a.links {
		numbers = append(numbers, l.queue)
	}
	q, err := openQueues(slices.Compact(numbers), lengthsOnly)
	if err != nil {
		return err
	}
	byQueue := map[uint16]*shaper{}
	for _, l := range a.links {
		if a.shapers[l.name] == nil {
			name := fnv.New64a()
			_, _ = name.Write([]byte(l.name))
			a.shapers[l.name] = newShaper(rand.New(rand.NewPCG(a.config.Seed, name.Sum64())))
		}
		a.shapers[l.name].open(q)
		byQueue[l.queue] = a.shapers[l.name]
	}
	a.queues = q
	go q.read(func(p packet) { // returns when the queues are closed
		if l := byQueue[p.queue]; l != nil {
			l.add(p)
		}
	})
	return nil
}

func (a *agent) plan(s State) plan {
	return plan{
		links: a.links, ports: a.config.ClientPorts, state: s, queuing: a.queuing, canReject: a.features[FeatureRefuse] == "",
		disconnectedPorts: a.disconnector.activePorts(),
	}
}

// apply puts a state into effect. Shapers get their settings before the rules queue packets to them, and let their
// packets go when the rules no longer do.
func (a *agent) apply(s State) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, name := range slices.Concat(s.Drop, s.Refuse, slices.Collect(maps.Keys(s.Shape))) {
		if !a.config.Peers[name].IsValid() {
			return fmt.Errorf("unknown peer %q: configure the agent's peers first", name)
		}
	}
	if err := a.checkSupported(s); err != nil {
		return err
	}
	if a.table == nil {
		return nil // the state is without faults, and so is the network
	}
	a.setShapers(s)
	if err := a.table.replace(a.plan(s).rules()); err != nil {
		a.setShapers(a.state)
		return err
	}
	a.state = s
	for name, l := range a.shapers {
		switch {
		case s.cuts(name):
			l.discard()
		case !queued(s.Shape[name]):
			l.release()
		}
	}
	return nil
}

// setShapers passes the delays and rates of a state to the shapers.
func (a *agent) setShapers(s State) {
	for name, shape := range s.Shape {
		if queued(shape) && !s.cuts(name) {
			a.shapers[name].set(shape)
		}
	}
}

// cuts reports whether all packets of a peer are dropped or refused.
func (s State) cuts(peer string) bool {
	return slices.Contains(s.Drop, peer) || slices.Contains(s.Refuse, peer)
}

// checkSupported returns an error if the state needs a feature that the kernel does not support.
func (a *agent) checkSupported(s State) error {
	needs := []string{}
	if len(s.Drop) > 0 {
		needs = append(needs, FeatureCut)
	}
	if len(s.Refuse) > 0 {
		needs = append(needs, FeatureRefuse)
	}
	if s.ClientsCut || s.ResponsesCut {
		needs = append(needs, FeatureClients)
	}
	for _, shape := range s.Shape {
		if shape.Loss > 0 {
			needs = append(needs, FeatureLoss)
		}
		if queued(shape) {
			needs = append(needs, FeatureDelay)
		}
	}
	for _, need := range needs {
		if why := a.features[need]; why != "" {
			return errors.New(why)
		}
	}
	return nil
}

// counters adds up the counters of the table, the shapers and the resets.
func (a *agent) counters() (Counters, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.table == nil {
		return Counters{}, errors.New(a.features[FeatureCut])
	}
	counted, err := a.table.readCounters()
	if err != nil {
		return Counters{}, err
	}
	all := Counters{Peers: map[string]Traffic{}, Clients: Traffic{
		Passed: counted[counterClientsPassed], Held: counted[counterClientsHeld],
	}}
	for _, l := range a.links {
		traffic := Traffic{
			Passed: counted[counterPassed+l.name], Held: counted[counterHeld+l.name],
			Lost: counted[counterLost+l.name], Resets: a.resets[l.name],
		}
		if s := a.shapers[l.name]; s != nil {
			delayed, lost, cut := s.counted()
			traffic.Delayed = delayed
			traffic.Lost += lost
			traffic.Held += cut
		}
		all.Peers[l.name] = traffic
	}
	return all, nil
}

// reset resets the TCP connections between this node and the peers.
func (a *agent) reset(peers []string) (int, error) {
	if why := a.features[FeatureReset]; why != "" {
		return 0, errors.New(why)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	total := 0
	for _, name := range peers {
		if !a.config.Peers[name].IsValid() {
			return total, fmt.Errorf("unknown peer %q", name)
		}
		addresses := a.config.addresses(name)
		n, err := destroySockets(func(_, remote netip.AddrPort) bool {
			return slices.Contains(addresses, remote.Addr())
		})
		a.resets[name] += int64(n)
		total += n
		if err != nil {
			return total, err
		}
	}
	return total, nil
}

package server

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/resolver"
)

// mover changes the addresses of the agent's node, and follows those of the others.
//
// An address that the node has left disappears from its interface, but the node still receives its packets. The other nodes get a reset
// there, as if a stranger had taken the address. The harness still reaches the agent at the first address, and its clients are forwarded
// to the current one. So published ports keep working.
type mover struct {
	agent *agent
	// updateNames is Machine.UpdateNames. If it is nil, the node is a container.
	updateNames func(resolver.View) error

	mu    sync.Mutex
	relay *relay // nil until the first command, and outside containers
}

// relocate puts a view into effect. It can be repeated.
func (m *mover) relocate(view resolver.View) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.publishNames(view); err != nil {
		return fmt.Errorf("update the names: %w", err)
	}
	if err := m.agent.followPeers(view.Moves); err != nil {
		return err
	}
	if err := m.replaceRules(view); err != nil {
		return fmt.Errorf("create the nftables rules: %w%s", err, hint(err))
	}

	for _, own := range view.Moves {
		if own.Node != view.Node {
			continue
		}
		if err := takeAddress(own); err != nil {
			return fmt.Errorf("change the address to %s: %w", own.Current, err)
		}
	}
	return nil
}

func (m *mover) publishNames(view resolver.View) (err error) {
	if m.updateNames != nil {
		return m.updateNames(view)
	}
	if m.relay == nil {
		if m.relay, err = startRelay(); err != nil {
			return err
		}
	}
	m.relay.view.Store(&view)
	return view.UpdateFile(resolver.HostsFile) // it has the node's own name
}

// followPeers makes the faults in force, the counters and the probes apply to the current addresses of the peers. Their first addresses
// stay included.
func (a *agent) followPeers(moves resolver.Moves) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	isSpare := func(address netip.Addr) bool {
		m, found := moves.Of(address)
		return found && address != m.First()
	}
	others := map[string][]netip.Addr{}
	for name, addresses := range a.config.Others {
		others[name] = slices.DeleteFunc(slices.Clone(addresses), isSpare)
	}
	for _, m := range moves {
		others[m.Node] = append(others[m.Node], m.Current)
	}
	a.config.Others = others

	links := a.config.links()
	if a.table == nil || slices.Equal(links, a.links) {
		return nil
	}
	updated := a.plan(a.state)
	updated.links = links
	if err := a.table.replace(updated.rules()); err != nil {
		return err
	}
	a.links = links
	a.prober.follow(links)
	return nil
}

// takeAddress replaces the address of the interface in one network.
func takeAddress(own resolver.Move) error {
	all, err := netlink.AddrList(nil, netlink.FAMILY_V4)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(all, func(a netlink.Addr) bool { return slices.Contains(own.Addresses, addressOf(a)) })
	if at < 0 {
		return errors.New("no interface has one of the node's addresses")
	}
	old := all[at]
	for _, spare := range own.Addresses {
		if !old.Contains(spare.AsSlice()) {
			return fmt.Errorf("the subnet of %s is too small for the spare address %s", old.IPNet, spare)
		}
	}
	if addressOf(old) == own.Current {
		return nil
	}

	link, err := netlink.LinkByIndex(old.LinkIndex)
	if err != nil {
		return err
	}
	routes, err := netlink.RouteList(link, netlink.FAMILY_V4)
	if err != nil {
		return err
	}
	if err := keepReceiving(old.IP); err != nil {
		return err
	}
	if err := netlink.AddrDel(link, &old); err != nil {
		return err
	}
	if err := netlink.AddrAdd(link, &netlink.Addr{IPNet: &net.IPNet{IP: own.Current.AsSlice(), Mask: old.Mask}}); err != nil {
		return err
	}

	// An interface loses its routes with its last address, and gets back only that of its subnet.
	for _, route := range routes {
		if route.Protocol != unix.RTPROT_KERNEL {
			err = errors.Join(err, netlink.RouteReplace(&route))
		}
	}
	return err
}

func addressOf(a netlink.Addr) netip.Addr {
	address, _ := netip.AddrFromSlice(a.IP) // the kernel's are valid
	return address.Unmap()
}

// keepReceiving makes an address local without giving it to an interface, where servers that look for their own address would find it.
func keepReceiving(ip net.IP) error {
	loopback, err := netlink.LinkByName("lo")
	if err != nil {
		return err
	}
	err = netlink.RouteAppend(&netlink.Route{
		LinkIndex: loopback.Attrs().Index, Dst: &net.IPNet{IP: ip, Mask: net.CIDRMask(32, 32)},
		Table: unix.RT_TABLE_LOCAL, Type: unix.RTN_LOCAL, Scope: netlink.SCOPE_HOST,
	})
	if errors.Is(err, unix.EEXIST) { // the node has left this address before
		return nil
	}
	return err
}

// The chains of the table for moves.
const (
	chainForward = "forward" // translates the first address for clients
	chainQuery   = "query"   // sends DNS queries to the relay
	chainVacant  = "vacant"  // called by arrive for packets to an address that the node has left
)

// replaceRules replaces the table for moves in one transaction.
func (m *mover) replaceRules(view resolver.View) error {
	conn, err := nftables.New()
	if err != nil {
		return err
	}
	table := conn.AddTable(&nftables.Table{Name: tableName + "-move", Family: nftables.TableFamilyINet})
	conn.FlushTable(table)

	hook := func(name string, kind nftables.ChainType, at *nftables.ChainHook, priority nftables.ChainPriority) *nftables.Chain {
		return conn.AddChain(&nftables.Chain{Name: name, Table: table, Type: kind, Hooknum: at, Priority: &priority})
	}
	beforeDocker := *nftables.ChainPriorityNATDest - 1
	chains := map[string]*nftables.Chain{
		chainForward: hook(chainForward, nftables.ChainTypeNAT, nftables.ChainHookPrerouting, beforeDocker),
		chainQuery:   hook(chainQuery, nftables.ChainTypeNAT, nftables.ChainHookOutput, beforeDocker),
		chainArrive:  hook(chainArrive, nftables.ChainTypeFilter, nftables.ChainHookInput, *nftables.ChainPriorityFilter),
		chainLeave:   hook(chainLeave, nftables.ChainTypeFilter, nftables.ChainHookOutput, *nftables.ChainPriorityFilter),
		chainVacant:  conn.AddChain(&nftables.Chain{Name: chainVacant, Table: table}),
	}
	for _, r := range slices.Concat(m.relay.rules(), moveRules(view, m.agent.port)) {
		conn.AddRule(&nftables.Rule{Table: table, Chain: chains[r.chain], Exprs: r.exprs})
	}
	return conn.Flush()
}

// moveRules returns the rules for the addresses that the node has left, if there are any.
func moveRules(view resolver.View, agentPort int) []rule {
	moved := slices.DeleteFunc(slices.Clone(view.Moves), func(m resolver.Move) bool { return m.Node != view.Node || m.Current == m.First() })
	if len(moved) == 0 {
		return nil
	}

	isTCP := isProtocol(unix.IPPROTO_TCP)
	toAgent := with(isTCP, isPort(agentPort, destinationPort), accept())
	rules := []rule{
		{chainForward, toAgent},
		{chainArrive, toAgent},
		{chainLeave, with(isTCP, isPort(agentPort, sourcePort), accept())},
		{chainLeave, with(hasTCPFlag(flagRST), accept())},
		{chainLeave, with(isInterface(expr.MetaKeyOIFNAME), accept())},
		{chainVacant, with(isInterface(expr.MetaKeyIIFNAME), isTCP, resetTCP())},
	}
	for _, m := range view.Moves {
		fromNode := isAddress(m.Current, sourceV4, sourceV6)
		rules = append(rules, rule{chainForward, with(fromNode, accept())}, rule{chainVacant, with(fromNode, isTCP, resetTCP())})
	}
	rules = append(rules, rule{chainVacant, drop()})

	for _, own := range moved {
		rules = append(rules, rule{chainForward, with(isAddress(own.First(), destinationV4, destinationV6), translateTo(own.Current, 0))})
		for _, left := range own.Addresses {
			if left != own.Current {
				rules = append(rules,
					rule{chainArrive, with(isAddress(left, destinationV4, destinationV6), verdict(expr.VerdictGoto, chainVacant))},
					rule{chainLeave, with(isAddress(left, sourceV4, sourceV6), drop())},
				)
			}
		}
	}
	return rules
}

// translateTo changes the destination of a connection. Port 0 keeps its port.
func translateTo(address netip.Addr, port uint16) []expr.Any {
	const portRegister = unix.NFT_REG_2
	nat := &expr.NAT{Type: expr.NATTypeDestNAT, Family: unix.NFPROTO_IPV4, RegAddrMin: register}
	exprs := []expr.Any{&expr.Immediate{Register: register, Data: address.AsSlice()}}
	if port != 0 {
		nat.RegProtoMin = portRegister
		exprs = append(exprs, &expr.Immediate{Register: portRegister, Data: []byte{byte(port >> 8), byte(port)}})
	}
	return append(exprs, nat)
}

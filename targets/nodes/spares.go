package nodes

import (
	"net/netip"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/resolver"
)

// sparesPerNode is how many addresses a node takes in turn. It never returns to its first one, which most caches have.
const sparesPerNode = 3

// planMoves returns the first addresses of all nodes with their spares, or nil if no fault is going to move a node. The result is the same
// for every call.
func (d *deployment) planMoves() (moves resolver.Moves) {
	if !d.env.NodesMove {
		return nil
	}
	pool := addressPool{}
	if p := d.roles[0].spec.Project; p != nil {
		for _, network := range p.Networks {
			pool.subnets = append(pool.subnets, network.Subnets...)
		}
	}
	for _, n := range d.everyNode() {
		pool.taken = append(pool.taken, n.firstAddresses()...)
	}

	for _, n := range d.everyNode() {
		for _, first := range n.firstAddresses() {
			m := resolver.Move{Node: n.name, Addresses: []netip.Addr{first}, Current: first}
			if slices.Contains(d.allNodes, n) && !n.hasStaticAddress() {
				m.Addresses = append(m.Addresses, pool.take(first)...)
			}
			moves = append(moves, m)
		}
	}
	return moves
}

// firstAddresses returns the IPv4 address with which the node started in each of its networks.
func (n *Node) firstAddresses() (all []netip.Addr) {
	for _, address := range append([]netip.Addr{n.place.Address}, n.addresses...) {
		if address.Is4() && !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}

// addressPool hands out spare addresses. Every runtime assigns addresses from the beginning of a subnet, so the spares come from its end.
type addressPool struct {
	subnets []project.Subnet // that a project declares
	taken   []netip.Addr
}

// usualPrefixBits is the length of the smallest subnet that a runtime chooses by itself.
const usualPrefixBits = 24

// take returns the spares for an address, or nil if its subnet has too few.
func (p *addressPool) take(first netip.Addr) (spares []netip.Addr) {
	prefix := netip.PrefixFrom(first, usualPrefixBits).Masked()
	for _, s := range p.subnets {
		if s.Prefix.Contains(first) && s.Prefix.Bits() > prefix.Bits() {
			prefix = s.Prefix.Masked()
		}
	}

	var free []netip.Addr
	usualGateway := prefix.Addr().Next()
	for address := usualGateway.Next(); prefix.Contains(address.Next()); address = address.Next() { // the last one is for broadcasts
		isGateway := slices.ContainsFunc(p.subnets, func(s project.Subnet) bool { return s.Gateway == address })
		if !isGateway && !slices.Contains(p.taken, address) {
			free = append(free, address)
		}
	}
	if len(free) < sparesPerNode {
		return nil
	}
	spares = free[len(free)-sparesPerNode:]
	p.taken = append(p.taken, spares...)
	return spares
}

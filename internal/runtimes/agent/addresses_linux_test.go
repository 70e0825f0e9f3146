package agent

import (
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/vishvananda/netlink"
)

// With IPv6, a node has three addresses, and any of them can be the one that a datastore uses.
func TestFaultsCoverEveryAddress(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	addresses, err := two.Addresses(limited(t))
	must(t, err)
	if _, err := os.Stat("/proc/sys/net/ipv6"); err != nil {
		t.Skip("the kernel has no IPv6")
	}
	if len(addresses) != 3 {
		t.Fatalf("n2 has the addresses %v, want one of IPv4, one of IPv6 and one of the link", addresses)
	}
	for _, to := range addresses {
		from, arrived := one.datagrams(t, two, to)
		from()
		receive(t, arrived)
		two.becomes(t, State{Drop: []string{"n1"}})
		before := two.from(t, one)
		from()
		if after := two.from(t, one); after.Held <= before.Held || after.Passed != before.Passed {
			t.Errorf("a datagram to %v crossed a cut: %+v, before %+v", to, after, before)
		}
		if to.Is6() {
			one.forgets(t, to)
			from()
			eventually(t, "n1 finds "+to.String()+" in a cut network", func() bool { return one.knows(t, to) })
		}
		two.becomes(t, State{Refuse: []string{"n1"}})
		before = two.from(t, one)
		from()
		if after := two.from(t, one); after.Held <= before.Held || after.Passed != before.Passed {
			t.Errorf("a datagram to %v was not refused: %+v, before %+v", to, after, before)
		}
		two.becomes(t, State{})
		from()
		receive(t, arrived)
	}
}

// datagrams returns a function that sends a datagram to an address of another member, and where it arrives.
func (m *member) datagrams(t testing.TB, to *member, address netip.Addr) (send func(), arrived *net.UDPConn) {
	t.Helper()
	var from *net.UDPConn
	var err error
	to.inside(t, func() { arrived, err = net.ListenUDP("udp", reachable(address)) })
	must(t, err)
	t.Cleanup(func() { _ = arrived.Close() })
	var at *net.UDPAddr
	m.inside(t, func() {
		at = reachable(address)
		from, err = net.ListenUDP("udp", nil)
	})
	must(t, err)
	t.Cleanup(func() { _ = from.Close() })
	return func() {
		_, err := from.WriteTo([]byte("datagram"), at)
		must(t, err)
	}, arrived
}

// reachable returns the datastore's port at an address. That of a link gets the number of the interface in this
// namespace, because package net remembers the names of another one.
func reachable(address netip.Addr) *net.UDPAddr {
	if inner, err := net.InterfaceByName("inner"); err == nil && address.IsLinkLocalUnicast() {
		address = address.WithZone(strconv.Itoa(inner.Index))
	}
	return net.UDPAddrFromAddrPort(netip.AddrPortFrom(address, testPort))
}

// forgets removes the hardware address of another member from the kernel's table, and knows looks for it.
func (m *member) forgets(t testing.TB, address netip.Addr) {
	t.Helper()
	for _, n := range m.neighbours(t) {
		if n.IP.Equal(address.AsSlice()) {
			var err error
			m.inside(t, func() { err = netlink.NeighDel(&n) })
			must(t, err)
		}
	}
}

func (m *member) knows(t testing.TB, address netip.Addr) bool {
	t.Helper()
	return slices.ContainsFunc(m.neighbours(t), func(n netlink.Neigh) bool {
		return n.IP.Equal(address.AsSlice()) && len(n.HardwareAddr) > 0 && n.State != netlink.NUD_FAILED
	})
}

func (m *member) neighbours(t testing.TB) (all []netlink.Neigh) {
	t.Helper()
	var err error
	m.inside(t, func() { all, err = netlink.NeighList(0, netlink.FAMILY_V6) })
	must(t, err)
	return all
}

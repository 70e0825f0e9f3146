package hub

import (
	"net"
	"net/netip"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// addDefaultRoute adds a route through a gateway that does not exist, so that no packet for another network is ever sent. Many
// servers find their own address by connecting a UDP socket to a public one, which fails without a route.
func addDefaultRoute(network netip.Prefix) error {
	gateway := network.Masked().Addr().As4()
	gateway[2] = 255
	gateway[3] = 253
	if err := netlink.RouteAdd(&netlink.Route{Gw: gateway[:]}); err != nil {
		return err
	}

	// A TCP connection would wait three seconds for the gateway. These rules make it fail at once. A kernel without policy routing
	// rejects them, and then only that delay remains.
	cluster := netlink.NewRule()
	cluster.Priority = 1
	cluster.Dst = &net.IPNet{IP: network.Addr().AsSlice(), Mask: net.CIDRMask(network.Bits(), 32)}
	cluster.Table = unix.RT_TABLE_MAIN

	outside := netlink.NewRule()
	outside.Priority = 2
	outside.IPProto = unix.IPPROTO_TCP
	outside.Type = unix.FR_ACT_UNREACHABLE

	if netlink.RuleAdd(cluster) == nil {
		_ = netlink.RuleAdd(outside)
	}
	return nil
}

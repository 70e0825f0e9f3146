package server

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// fence keeps the node inside its cluster for as long as its network namespace exists. Without a default route, it can still reach its
// gateway, which is the host. So a rule also rejects every packet that is neither for a peer nor a response.
func (a *agent) fence(peers []netip.Addr) error {
	if err := removeDefaultRoutes(); err != nil {
		return fmt.Errorf("remove the default route: %w", err)
	}

	if err := startResolver(); err != nil {
		return fmt.Errorf("serve DNS: %w", err)
	}

	conn, err := nftables.New()
	if err != nil {
		return fmt.Errorf("connect to nftables: %w", err)
	}
	table := conn.AddTable(&nftables.Table{Name: tableName + "-fence", Family: nftables.TableFamilyINet})
	chain := conn.AddChain(&nftables.Chain{
		Name: chainLeave, Table: table, Type: nftables.ChainTypeFilter, Hooknum: nftables.ChainHookOutput, Priority: nftables.ChainPriorityFilter,
	})
	for _, exprs := range fenceRules(peers, a.features[FeatureRefuse] == "") {
		conn.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: exprs})
	}
	if err := conn.Flush(); err != nil {
		return fmt.Errorf("create the nftables rules: %w%s", err, hint(err))
	}
	return nil
}

func fenceRules(peers []netip.Addr, canReject bool) [][]expr.Any {
	rules := [][]expr.Any{
		with(isInterface(expr.MetaKeyOIFNAME), accept()),
		with(isHousekeeping(), accept()),
		with(isMulticast(), accept()),
		with(hasTCPFlag(flagACK|flagRST), accept()), // only the first segment of a new connection has neither
	}
	for _, peer := range peers {
		rules = append(rules, with(isAddress(peer, destinationV4, destinationV6), accept()))
	}
	for _, server := range nameservers() { // Podman resolves the names of a cluster on the host
		const dnsPort, destinationPort = 53, 2
		isServer := isAddress(server, destinationV4, destinationV6)
		rules = append(rules, with(isServer, isProtocol(unix.IPPROTO_UDP), isPort(dnsPort, destinationPort), accept()))
	}
	if canReject { // so that a server does not wait for its timeout
		rules = append(rules, with(isProtocol(unix.IPPROTO_TCP), resetTCP()))
	}
	return append(rules, drop())
}

// multicast has the IPv4 addresses by which some servers find their peers. A bridge does not route them.
var multicast = net.IPNet{IP: net.IPv4(224, 0, 0, 0).To4(), Mask: net.CIDRMask(4, 32)}

func isMulticast() []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: register}, equal([]byte{unix.NFPROTO_IPV4}),
		&expr.Payload{DestRegister: register, Base: expr.PayloadBaseNetworkHeader, Offset: destinationV4, Len: net.IPv4len},
		&expr.Bitwise{SourceRegister: register, DestRegister: register, Len: net.IPv4len, Mask: multicast.Mask, Xor: make([]byte, net.IPv4len)},
		equal(multicast.IP),
	}
}

// removeDefaultRoutes leaves a route for multicast in the place of the IPv4 one.
func removeDefaultRoutes() error {
	routes, err := netlink.RouteList(nil, netlink.FAMILY_ALL)
	for _, route := range routes {
		if route.Gw == nil {
			continue
		}
		err = errors.Join(err, netlink.RouteDel(&route))
		if route.Gw.To4() != nil {
			err = errors.Join(err, netlink.RouteReplace(&netlink.Route{LinkIndex: route.LinkIndex, Dst: &multicast, Scope: netlink.SCOPE_LINK}))
		}
	}
	return err
}

// nameservers returns the DNS servers that the engine has given to the node.
func nameservers() (servers []netip.Addr) {
	config, _ := os.ReadFile("/etc/resolv.conf") // without it, the node has none
	for line := range strings.Lines(string(config)) {
		text, isServer := strings.CutPrefix(line, "nameserver")
		if server, err := netip.ParseAddr(strings.TrimSpace(text)); isServer && err == nil && !server.IsLoopback() {
			servers = append(servers, server)
		}
	}
	return servers
}

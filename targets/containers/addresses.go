package containers

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	dockernet "github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// readAddresses reads the address of a sandbox, and those at which its ports can be reached from here.
//
// A published port is the last resort. The engine's proxy keeps the descriptors of a connection until the server closes it, even after a
// reset from the client. The clients that give up on a hanging or paused server therefore exhaust the proxy, and it exits.
func (d *docker) readAddresses(ctx context.Context, node string, n *nodes.Place) error {
	network := d.networkName(d.attachmentsOf(node)[0].Network)
	seen, err := d.conn.docker.ContainerInspect(ctx, n.Sandbox, client.ContainerInspectOptions{})
	if err != nil {
		return err
	}
	endpoint := seen.Container.NetworkSettings.Networks[network]
	if endpoint != nil {
		n.Address = cmp.Or(endpoint.IPAddress, endpoint.GlobalIPv6Address)
	}
	if !n.Address.IsValid() {
		return fmt.Errorf("the container has no address on network %s", network)
	}

	isDirect := d.conn.engine.Container != "" || !d.ignoresBridge && hasBridgeTo(endpoint)
	published := publishedAddresses(seen.Container.NetworkSettings.Ports)
	n.Addresses = map[int]string{}
	for _, port := range d.publishedPorts(node) {
		switch {
		case isDirect:
			n.Addresses[port] = netip.AddrPortFrom(n.Address, uint16(port)).String()
		case published[port] != "":
			n.Addresses[port] = published[port]
		default:
			return fmt.Errorf("port %d was not published on 127.0.0.1", port)
		}
	}
	return nil
}

func publishedAddresses(ports dockernet.PortMap) map[int]string {
	addresses := map[int]string{}
	for port, bindings := range ports {
		for _, b := range bindings {
			addresses[int(port.Num())] = "127.0.0.1:" + b.HostPort
		}
	}
	return addresses
}

// hasBridgeTo reports whether this process shares a network namespace with the bridge of an endpoint, as it does with a rootful engine on
// Linux. It sends no packet, because with any other engine the endpoint's address may belong to another machine.
func hasBridgeTo(endpoint *dockernet.EndpointSettings) bool {
	bridge, err := net.InterfaceByName(fmt.Sprintf("br-%.12s", endpoint.NetworkID))
	if err != nil {
		return false
	}
	addresses, _ := bridge.Addrs() // without them, the published ports will do
	return slices.ContainsFunc(addresses, func(address net.Addr) bool {
		subnet, err := netip.ParsePrefix(address.String())
		return err == nil && subnet.Contains(endpoint.IPAddress)
	})
}

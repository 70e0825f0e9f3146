package hub

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// nodeInput is what the first process of a node must know.
type nodeInput struct {
	Cluster Cluster
	Index   int // of this node
}

// nodeLink is the name of a node's network interface.
const nodeLink = "eth0"

// serveNode makes a machine of the namespaces that it runs in, and goes on as the agent.
func serveNode(ctx context.Context, _ []string, _ func(string)) error {
	var in nodeInput
	if err := json.NewDecoder(os.Stdin).Decode(&in); err != nil {
		return fmt.Errorf("read the node configuration: %w", err)
	}
	me := in.Cluster.Nodes[in.Index]
	own := server.Machine{Launch: launch, MountImage: imageMounter(in.Cluster, me)}
	for _, step := range []struct {
		what string
		do   func() error
	}{
		{"set the hostname", func() error { return unix.Sethostname([]byte(cmp.Or(me.Hostname, me.Name))) }},
		{"set up the network", func() error { return joinNetwork(me) }},
		{"add the default route", func() error { return addDefaultRoute(in.Cluster.network()) }},
		{"create the file system", func() error { return makeRoot(in.Cluster, me) }},
		{"write the names", func() (err error) {
			own.UpdateNames, err = writeNames(in.Cluster, me)
			return err
		}},
		{"mount the disk", func() error { return attachDisks(in.Cluster, me, &own) }},
		{"detach from the host's file system", leaveMachine},
		{"serve DNS", func() error { return serveNames(in.Cluster) }},
	} {
		if err := step.do(); err != nil {
			return fmt.Errorf("%s: %s: %w", me.Name, step.what, err)
		}
	}
	listen := net.JoinHostPort("0.0.0.0", strconv.Itoa(AgentPort))
	return server.ServeMachine(ctx, listen, in.Cluster.Token, own, func(string) { fmt.Println(Ready) })
}

// serveNames does for a service of a project what Docker's DNS server does.
func serveNames(all Cluster) error {
	if !all.IsProject {
		return nil
	}
	return resolver.Start(resolver.Docker, func() resolver.Zone {
		return resolver.ReadZone(func(name string) ([]byte, error) { return rootfs.ReadFile(ImageSite.Root(), name) })
	})
}

// joinNetwork gives the node its address.
func joinNetwork(me Node) error {
	for name, address := range map[string]*net.IPNet{
		"lo": nil, nodeLink: {IP: me.Address.AsSlice(), Mask: net.CIDRMask(Network.Bits(), 32)},
	} {
		link, err := netlink.LinkByName(name)
		if err == nil && address != nil {
			err = netlink.AddrAdd(link, &netlink.Addr{IPNet: address})
		}
		if err = errors.Join(err, netlink.LinkSetUp(link)); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	if me.RunsImage { // as in Docker, any user can listen on any port
		if err := os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0); err != nil {
			return err
		}
	}
	// As in the sandboxes of containers: an outage must not silence a connection for longer than it lasts. Kernels before
	// 6.15 lack the first setting, and then keep the second as it is.
	if os.WriteFile("/proc/sys/net/ipv4/tcp_rto_max_ms", []byte("1000"), 0) != nil {
		return nil
	}
	return os.WriteFile("/proc/sys/net/ipv4/tcp_retries2", []byte("255"), 0)
}

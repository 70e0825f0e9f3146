package containers

import (
	"context"
	"crypto/rand"
	"net/netip"

	dockernet "github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// StartWithIPv6 is Start on an engine that gives every network IPv6.
func StartWithIPv6(ctx context.Context, env harness.Env, spec nodes.Spec) (harness.Cluster, error) {
	return nodes.Start(ctx, dockerWithIPv6{&docker{}}, env, spec)
}

// StartWithoutBridge is Start on an engine whose nodes can be reached only through published ports.
func StartWithoutBridge(ctx context.Context, env harness.Env, spec nodes.Spec) (harness.Cluster, error) {
	return nodes.Start(ctx, &docker{ignoresBridge: true}, env, spec)
}

type dockerWithIPv6 struct{ *docker }

func (d dockerWithIPv6) Open(ctx context.Context, j nodes.Job) (versions map[string]string, err error) {
	if err := d.connect(ctx, j); err != nil {
		return nil, err
	}
	if versions, err = d.fetchImages(ctx); err != nil {
		return nil, err
	}
	random := make([]byte, 5)
	_, _ = rand.Read(random)
	subnet := netip.PrefixFrom(netip.AddrFrom16([16]byte(append([]byte{0xfd}, append(random, make([]byte, 10)...)...))), 64)
	_, err = d.conn.docker.NetworkCreate(ctx, d.ID, client.NetworkCreateOptions{Driver: "bridge", EnableIPv6: new(true),
		IPAM: &dockernet.IPAM{Config: []dockernet.IPAMConfig{{Subnet: subnet}}}, Labels: d.labels()})
	return versions, err
}

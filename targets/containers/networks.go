package containers

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	dockernet "github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// networks returns the cluster's own bridge networks. Only a Compose project can have several.
func (d *docker) networks() []project.Network {
	if d.Spec.Project == nil {
		return []project.Network{{}}
	}
	return d.Spec.Project.Networks
}

// attachmentsOf returns the networks of a node. The first has its address.
func (d *docker) attachmentsOf(node string) []project.Attachment {
	if c := d.Spec.Project.Container(node); c != nil {
		return c.Networks
	}
	return []project.Attachment{{Aliases: []string{node}}}
}

// networkName returns the engine's name for one of the cluster's networks.
func (d *docker) networkName(network string) string {
	if network == "" {
		return d.ID
	}
	return d.ID + "-" + network
}

func (d *docker) makeNetworks(ctx context.Context) error {
	d.Env.Progress("creating the network")
	for _, n := range d.networks() {
		if err := d.makeNetworkWhenFree(ctx, n); err != nil {
			return err
		}
		if err := d.joinNetwork(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

const (
	// subnetPollInterval is how often a run looks whether another one has released a subnet.
	subnetPollInterval = time.Second
	// reaperTimeout is how long a run waits for the subnet of a harness that has exited, whose reaper may still be removing the cluster.
	reaperTimeout = 30 * time.Second
)

// makeNetworkWhenFree creates a network. The engine refuses overlapping subnets, so runs of a project that declares one take turns.
func (d *docker) makeNetworkWhenFree(ctx context.Context, n project.Network) error {
	holderWasAlive := time.Now()
	for unexplained := 0; ; {
		err := d.makeNetwork(ctx, n)
		if err == nil || len(n.Subnets) == 0 {
			return err
		}

		holder, subnet := d.holderOf(ctx, n.Subnets)
		switch {
		case holder == nil && unexplained > 0:
			return err
		case holder == nil: // it may just have been removed
			unexplained++
		case holder.Labels[labelCluster] == "" || holder.Labels[labelCluster] == d.ID:
			return advice.Error{
				Err: fmt.Errorf("cannot create the network %s, because its subnet %s overlaps with the Docker network %s", n.Name, subnet, holder.Name),
				Do:  "remove that network, as with docker compose down, or change the subnet in the Compose file",
			}
		case leftoverOf(holder.Labels, holder.Created).Alive:
			holderWasAlive = time.Now()
			d.Env.Progress(fmt.Sprintf("waiting for another run to release the subnet %s", subnet))
		case time.Since(holderWasAlive) > reaperTimeout:
			return advice.Error{Err: fmt.Errorf("the subnet %s belongs to the Docker network %s, which a killed run has left behind", subnet, holder.Name)}.
				Tryf("remove it with %s", cmdline.New("clean"))
		default:
			d.Env.Progress(fmt.Sprintf("waiting for the network of a killed run to be removed from the subnet %s", subnet))
		}
		if !harness.Wait(ctx, subnetPollInterval) {
			return fmt.Errorf("another run still uses the subnet %s: %w", subnet, ctx.Err())
		}
	}
}

// holderOf returns a network of the engine that overlaps with one of the subnets, or nil.
func (d *docker) holderOf(ctx context.Context, subnets []project.Subnet) (*dockernet.Summary, netip.Prefix) {
	existing, _ := d.conn.docker.NetworkList(ctx, client.NetworkListOptions{}) // without it, the caller has its own error
	for _, network := range existing.Items {
		for _, s := range subnets {
			if slices.ContainsFunc(network.IPAM.Config, func(c dockernet.IPAMConfig) bool { return c.Subnet.Overlaps(s.Prefix) }) {
				return &network, s.Prefix
			}
		}
	}
	return nil, netip.Prefix{}
}

func (d *docker) makeNetwork(ctx context.Context, n project.Network) error {
	options := client.NetworkCreateOptions{Driver: "bridge", Labels: d.labels(), IPAM: &dockernet.IPAM{}}
	if n.HasIPv6 {
		options.EnableIPv6 = new(true)
	}
	for _, s := range n.Subnets {
		options.IPAM.Config = append(options.IPAM.Config, dockernet.IPAMConfig{Subnet: s.Prefix, Gateway: s.Gateway, IPRange: s.Range})
	}

	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return err
	}
	defer cancel()
	if _, err := d.conn.docker.NetworkCreate(ctx, d.networkName(n.Name), options); err != nil {
		return fmt.Errorf("cannot create the network %s: %w", d.networkName(n.Name), err)
	}
	return nil
}

// joinNetwork connects the container of this process, if it is in one, to a network of the cluster.
func (d *docker) joinNetwork(ctx context.Context, n project.Network) error {
	own := d.conn.engine.Container
	if own == "" {
		return nil
	}
	options := client.NetworkConnectOptions{Container: own, EndpointConfig: d.endpointOf(len(d.Names), project.Attachment{Network: n.Name})}
	if _, err := d.conn.docker.NetworkConnect(ctx, d.networkName(n.Name), options); err != nil {
		return fmt.Errorf("cannot connect capsize's own container to the cluster network: %w", err)
	}
	return nil
}

// endpointOf returns the settings of an attachment. index is different for each container of the cluster.
func (d *docker) endpointOf(index int, a project.Attachment) *dockernet.EndpointSettings {
	endpoint := &dockernet.EndpointSettings{Aliases: slices.Concat(a.PublicAliases(), a.QualifiedAliases()), Links: a.Links}
	addresses := dockernet.EndpointIPAMConfig{IPv4Address: d.spareAddress(a.Network, index)}
	for _, address := range a.Addresses {
		if address.Is4() {
			addresses.IPv4Address = address
		} else {
			addresses.IPv6Address = address
		}
	}
	if addresses.IPv4Address.IsValid() || addresses.IPv6Address.IsValid() {
		endpoint.IPAMConfig = &addresses
	}
	return endpoint
}

// spareAddress returns an IPv4 address for a container without a static one, if other containers of the network have those. The nodes
// start at once, so the engine could give it one of theirs. Otherwise, it returns the zero value.
func (d *docker) spareAddress(network string, index int) netip.Addr {
	var taken []netip.Addr
	dynamic := 0 // before the index
	for i, node := range d.Names {
		for _, a := range d.attachmentsOf(node) {
			if a.Network != network {
				continue
			}
			taken = append(taken, a.Addresses...)
			if i < index && !slices.ContainsFunc(a.Addresses, netip.Addr.Is4) {
				dynamic++
			}
		}
	}

	subnets := d.networks()[slices.IndexFunc(d.networks(), func(n project.Network) bool { return n.Name == network })].Subnets
	at := slices.IndexFunc(subnets, func(s project.Subnet) bool { return s.Prefix.Addr().Is4() })
	if len(taken) == 0 || at < 0 {
		return netip.Addr{}
	}
	subnet := subnets[at]
	address := subnet.FirstDynamic().Prev()
	taken = append(taken, cmp.Or(subnet.Gateway, address.Next()))
	for skipped := 0; skipped <= dynamic; {
		address = address.Next()
		if !slices.Contains(taken, address) {
			skipped++
		}
	}
	return address
}

// attachOthers connects a running sandbox to all but its first network.
func (d *docker) attachOthers(ctx context.Context, node, sandbox string) error {
	for _, a := range d.attachmentsOf(node)[1:] {
		options := client.NetworkConnectOptions{Container: sandbox, EndpointConfig: d.endpointOf(slices.Index(d.Names, node), a)}
		if _, err := d.conn.docker.NetworkConnect(ctx, d.networkName(a.Network), options); err != nil {
			return fmt.Errorf("cannot connect to the network %s: %w", a.Network, err)
		}
	}
	return nil
}

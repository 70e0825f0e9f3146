package compose

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

func (c *converter) attachmentsOf(s types.ServiceConfig, node string, replica int) ([]project.Attachment, error) {
	switch s.NetworkMode {
	case "":
	case "none": // capsize must still reach the node's agent
		return []project.Attachment{c.attachmentOf(s, node, replica, "none-"+node, nil)}, nil
	default:
		return []project.Attachment{c.attachmentOf(s, node, replica, c.networkOfMode(s.NetworkMode), nil)}, nil
	}

	var all []project.Attachment
	for _, network := range s.NetworksByPriority() {
		config := cmp.Or(s.Networks[network], &types.ServiceNetworkConfig{})
		attachment := c.attachmentOf(s, node, replica, network, config.Aliases)
		for _, text := range []string{config.Ipv4Address, config.Ipv6Address} {
			if text == "" {
				continue
			}
			address, err := netip.ParseAddr(text)
			if err != nil {
				return nil, fmt.Errorf("invalid address %q in the network %s", text, network)
			}
			attachment.Addresses = append(attachment.Addresses, address)
		}
		all = append(all, attachment)
	}
	return all, nil
}

// networkOfMode returns the network that replaces one of the engine, such as "bridge". That is separate from the project's default network,
// whose name it takes if no service uses it.
func (c *converter) networkOfMode(mode string) string {
	isDefaultUsed := false
	for _, s := range c.parsed.Services {
		for name := range s.Networks {
			if c.parsed.Networks[name].Name == mode {
				return name
			}
			isDefaultUsed = isDefaultUsed || name == "default"
		}
	}
	if isDefaultUsed {
		return "engine-bridge"
	}
	return "default"
}

// engineResolver is where Docker serves the project's names in every container.
var engineResolver = netip.AddrFrom4([4]byte{127, 0, 0, 11})

// resolverOf leaves out the DNS servers outside the project, which no node can reach.
func (c *converter) resolverOf(s types.ServiceConfig) project.Resolver {
	resolver := project.Resolver{Search: s.DNSSearch, Options: s.DNSOpts}
	for _, text := range s.DNS {
		server, err := netip.ParseAddr(text)
		if err == nil && server != engineResolver && (server.IsLoopback() || c.isStaticAddress(text)) {
			resolver.Servers = append(resolver.Servers, server)
		} else {
			c.ignore("dns", s.Name)
		}
	}
	return resolver
}

func (c *converter) isStaticAddress(text string) bool {
	for _, s := range c.parsed.Services {
		for _, config := range s.Networks {
			if config != nil && (config.Ipv4Address == text || config.Ipv6Address == text) {
				return true
			}
		}
	}
	return false
}

// attachmentOf returns the names that a container has in a network, in which the file gives it some aliases.
func (c *converter) attachmentOf(s types.ServiceConfig, node string, replica int, network string, aliases []string) project.Attachment {
	public := []string{node, s.Name, cmp.Or(s.Hostname, node)}
	if s.ContainerName != "" {
		public = append(public, s.ContainerName)
	} else { // the second is that of Compose 1
		public = append(public, fmt.Sprintf("%s-%s-%d", c.Name, s.Name, replica), fmt.Sprintf("%s_%s_%d", c.Name, s.Name, replica))
	}

	var private []string
	if s.Hostname != "" && s.DomainName != "" {
		private = append(private, s.Hostname+"."+s.DomainName)
	}
	for _, other := range c.parsed.Services {
		for _, link := range other.Links {
			if service, alias, _ := strings.Cut(link, ":"); service == s.Name && alias != "" {
				private = append(private, alias)
			}
		}
	}

	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(public, private))))
	isPublic := func(name string) bool { return slices.Contains(public, name) || slices.Contains(aliases, name) }
	hasNoAlias := func(link string) bool { return !strings.Contains(link, ":") }
	return project.Attachment{
		Network: network,
		Aliases: slices.Concat(all, aliases),
		Private: slices.DeleteFunc(private, isPublic),
		Links:   slices.DeleteFunc(slices.Clone(s.Links), hasNoAlias),
		Domain:  c.parsed.Networks[network].Name,
	}
}

// convertNetworks adds the networks that the containers use.
func (c *converter) convertNetworks() error {
	for _, container := range c.Containers {
		for _, a := range container.Networks {
			i := slices.IndexFunc(c.Networks, func(n project.Network) bool { return n.Name == a.Network })
			if i < 0 {
				network, err := c.networkOf(a.Network)
				if err != nil {
					return fmt.Errorf("network %s: %w", a.Network, err)
				}
				i = len(c.Networks)
				c.Networks = append(c.Networks, network)
			}
			for _, address := range a.Addresses {
				if !slices.ContainsFunc(c.Networks[i].Subnets, func(s project.Subnet) bool { return s.Prefix.Contains(address) }) {
					return fmt.Errorf("the address %s of %s is in no subnet that the network %s declares", address, container.Service, a.Network)
				}
			}
		}
	}
	return nil
}

func (c *converter) networkOf(name string) (project.Network, error) {
	config := c.parsed.Networks[name]
	network := project.Network{Name: name, HasIPv6: config.EnableIPv6 != nil && *config.EnableIPv6}
	if bool(config.External) || config.Driver != "" && config.Driver != "bridge" || len(config.DriverOpts) > 0 {
		c.Notes = append(c.Notes, "the network "+name+" is replaced with a private bridge")
	}

	for _, pool := range config.Ipam.Config {
		if pool.Subnet == "" {
			continue
		}
		prefix, err := netip.ParsePrefix(pool.Subnet)
		if err != nil {
			return network, fmt.Errorf("invalid subnet %q", pool.Subnet)
		}
		subnet := project.Subnet{Prefix: prefix.Masked()}
		if pool.Gateway != "" {
			if subnet.Gateway, err = netip.ParseAddr(pool.Gateway); err != nil {
				return network, fmt.Errorf("invalid gateway %q", pool.Gateway)
			}
		}
		if pool.IPRange != "" {
			dynamic, err := netip.ParsePrefix(pool.IPRange)
			if err != nil || !prefix.Contains(dynamic.Addr()) {
				c.Notes = append(c.Notes, fmt.Sprintf("the ip_range %q is ignored, because it is not a part of the subnet %s", pool.IPRange, prefix))
			} else {
				subnet.Range = dynamic.Masked()
			}
		}
		network.Subnets = append(network.Subnets, subnet)
	}
	return network, nil
}

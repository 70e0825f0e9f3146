package inimage

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/resolver"
)

// Network is the one network of a cluster. The networks of a project decide only which names a container can resolve.
type Network struct {
	Prefix    netip.Prefix // as large as hub.Network
	Addresses []netip.Addr // in the order of the job's names
	Clients   netip.Addr   // from which the nodes see clients connect
}

// networkOf uses the subnet and the static addresses of a project that [Check] has accepted, if it has any. p may be nil.
func networkOf(p *project.Project, names []string) (Network, error) {
	subnets := subnetsOf(p)
	if len(subnets) == 0 {
		n := Network{Prefix: hub.Network, Clients: hub.Gateway}
		for i := range names {
			n.Addresses = append(n.Addresses, hub.Address(i))
		}
		return n, nil
	}

	subnet := subnets[0]
	n := Network{Prefix: prefixAround(p, subnet), Clients: subnet.Gateway}
	next := subnet.FirstDynamic().Prev()
	if !n.Prefix.Contains(next.Next()) {
		next = n.Prefix.Addr()
	}
	taken := staticAddresses(p.Containers...)
	if n.Prefix.Contains(n.Clients) {
		taken = append(taken, n.Clients)
	}
	allocate := func() netip.Addr {
		for next = next.Next(); slices.Contains(taken, next); {
			next = next.Next()
		}
		return next
	}

	if !n.Prefix.Contains(n.Clients) {
		n.Clients = allocate()
	}
	for _, name := range names {
		if static := staticAddresses(p.Container(name)); len(static) > 0 {
			n.Addresses = append(n.Addresses, static[0])
		} else {
			n.Addresses = append(n.Addresses, allocate())
		}
	}
	if !subnet.Prefix.Contains(next) {
		return n, fmt.Errorf("the subnet %s has no room for all containers", subnet.Prefix)
	}
	return n, nil
}

// subnetsOf returns the IPv4 subnets that a project declares. p may be nil.
func subnetsOf(p *project.Project) (subnets []project.Subnet) {
	if p == nil {
		return nil
	}
	for _, n := range p.Networks {
		subnets = append(subnets, n.Subnets...)
	}
	return slices.DeleteFunc(subnets, func(s project.Subnet) bool { return !s.Prefix.Addr().Is4() })
}

func staticAddresses(containers ...*project.Container) (all []netip.Addr) {
	for _, c := range containers {
		for _, attachment := range c.Networks {
			all = append(all, attachment.Addresses...)
		}
	}
	return all
}

// prefixAround returns the network that has the first static address of a project, or else the start of its subnet.
func prefixAround(p *project.Project, subnet project.Subnet) netip.Prefix {
	first := append(staticAddresses(p.Containers...), subnet.Prefix.Addr())[0]
	return netip.PrefixFrom(first, hub.Network.Bits()).Masked()
}

// nameFiles returns the files in which a node that runs an image finds names, by path.
func (c *Cluster) nameFiles(node string) map[string]string {
	files := map[string]string{resolver.HostsFile: c.hostsOf(node, c.job.Names), "/etc/hostname": c.Hostname(node) + "\n", "/etc/resolv.conf": ""}
	if c.job.Spec.Project == nil {
		return files
	}

	files["/etc/resolv.conf"] = resolver.Config(c.container(node).Resolver.Options)
	if c.job.Env.NodesMove {
		files[resolver.ZoneFile] = files[resolver.HostsFile]
		files[resolver.HostsFile] = c.hostsOf(node, nil)
	}
	return files
}

// hostsOf returns a hosts file for a node that runs an image. It has the node's own entries, and the names by which Docker's resolver would
// know some nodes.
func (c *Cluster) hostsOf(node string, others []string) string {
	own := c.container(node)
	lines := []string{"127.0.0.1 localhost"}
	listed := map[string][]string{} // by node
	add := func(node string, names ...string) {
		// A repeated name would resolve to its address twice, and a server that listens on each address would fail.
		before := len(listed[node])
		for _, name := range names {
			if !slices.Contains(listed[node], name) {
				listed[node] = append(listed[node], name)
			}
		}
		if added := listed[node][before:]; len(added) > 0 {
			address := c.Addresses[slices.Index(c.job.Names, node)]
			lines = append(lines, address.String()+" "+strings.Join(added, " "))
		}
	}

	for _, extra := range own.ExtraHosts {
		name, address, _ := strings.Cut(extra, ":")
		lines = append(lines, strings.Trim(address, "[]")+" "+name)
	}
	if own.Domain != "" {
		add(node, c.Hostname(node)+"."+own.Domain, c.Hostname(node))
	} else {
		add(node, c.Hostname(node))
	}

	for _, other := range others {
		aliases, derived := c.namesOf(other, own)
		add(other, aliases...)
		for _, name := range derived { // musl reads only the beginning of a long line
			add(other, name)
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// namesOf returns the names by which a container finds a node: its aliases, and those that Docker's resolver derives from them.
func (c *Cluster) namesOf(node string, from *project.Container) (aliases, derived []string) {
	if c.job.Spec.Project == nil {
		return []string{node}, nil
	}
	for _, attachment := range c.container(node).Networks {
		if slices.ContainsFunc(from.Networks, func(own project.Attachment) bool { return own.Network == attachment.Network }) {
			aliases = append(aliases, attachment.PublicAliases()...)
			derived = append(derived, attachment.QualifiedAliases()...)
		}
	}
	for _, link := range from.Networks[0].Links {
		if service, name, _ := strings.Cut(link, ":"); slices.Contains(aliases, service) {
			derived = append(derived, name)
		}
	}
	for _, name := range slices.Concat(aliases, derived) {
		for _, domain := range from.Resolver.Search {
			if short, isInDomain := strings.CutSuffix(name, "."+strings.Trim(domain, ".")); isInDomain {
				derived = append(derived, short)
			}
		}
	}
	return aliases, derived
}

package inimage

import (
	"maps"
	"net/netip"
	"regexp"
	"runtime"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/project"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// containerKeys has a test for each key of a service that only a container engine can honour.
var containerKeys = map[string]func(*project.Container) bool{
	"cap_add":    func(c *project.Container) bool { return len(c.AddedCapabilities) > 0 },
	"cpu_shares": func(c *project.Container) bool { return c.Limits.CPUShares > 0 },
	"cpus":       func(c *project.Container) bool { return c.Limits.CPUs > 0 },
	"cpuset":     func(c *project.Container) bool { return c.Limits.CPUSet != "" },
	"dns":        func(c *project.Container) bool { return len(c.Resolver.Servers) > 0 },
	"mem_limit":  func(c *project.Container) bool { return c.Limits.Memory > 0 },
	"pids_limit": func(c *project.Container) bool { return c.Limits.Processes > 0 },
	"platform":   func(c *project.Container) bool { return !c.Platform.Accepts("linux", runtime.GOARCH) },
	"sysctls":    func(c *project.Container) bool { return len(c.Sysctls)+len(c.IPCSysctls) > 0 },
	"tty":        func(c *project.Container) bool { return c.HasTerminal },
	"ulimits":    func(c *project.Container) bool { return len(c.Limits.Ulimits) > 0 },

	"a tmpfs that has a size or is read-only": func(c *project.Container) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(c.Tmpfs)), limitedTmpfs.MatchString)
	},
}

// limitedTmpfs matches the options with which a write can fail.
var limitedTmpfs = regexp.MustCompile(`\b(size|nr_blocks|nr_inodes|ro)\b`)

// Check refuses a project that the native or the virtual runtime could not start as Compose would.
func Check(p *project.Project, runtime string) error {
	var refused []string
	for _, key := range slices.Sorted(maps.Keys(containerKeys)) {
		var services []string
		for _, c := range p.Containers {
			if containerKeys[key](c) {
				services = append(services, c.Service)
			}
		}
		if len(services) > 0 {
			refused = append(refused, key+" ("+prose.And(slices.Compact(services))+")")
		}
	}
	refused = append(refused, refusedOfNetworks(p)...)
	if len(refused) == 0 {
		return nil
	}

	return advice.Refuse("the %s runtime cannot honour %s", runtime, prose.And(refused)).
		Tryf("remove what the servers can do without, in the file or with KEY: !reset in an override file; or use %s",
			remedy.Set("runtime", harness.ContainerRuntime))
}

func refusedOfNetworks(p *project.Project) (refused []string) {
	for _, n := range p.Networks {
		if n.HasIPv6 {
			refused = append(refused, "enable_ipv6 (the network "+n.Name+")")
		}
	}

	subnets := subnetsOf(p)
	if len(subnets) > 1 {
		return append(refused, "more than one subnet")
	}
	isOutside := func(address netip.Addr) bool {
		return len(subnets) == 0 || !prefixAround(p, subnets[0]).Contains(address)
	}
	if slices.ContainsFunc(staticAddresses(p.Containers...), isOutside) {
		refused = append(refused, "static addresses that differ in their first two numbers")
	}
	return refused
}

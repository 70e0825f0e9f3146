package inimage

import (
	"maps"
	"net/netip"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// keyTests has a test for each of some keys of a service.
type keyTests map[string]func(*project.Container) bool

// ignoredKeys need a container engine. They limit or tune a server, which therefore also runs without them.
var ignoredKeys = keyTests{
	"cap_add":       func(c *project.Container) bool { return len(c.AddedCapabilities) > 0 },
	"cpus":          func(c *project.Container) bool { return c.Limits.CPUs > 0 && !c.Limits.IsCPUQuota },
	"mem_limit":     func(c *project.Container) bool { return c.Limits.Memory > 0 },
	"pids_limit":    func(c *project.Container) bool { return c.Limits.Processes > 0 },
	"sysctls":       func(c *project.Container) bool { return len(c.Sysctls) > 0 },
	"ulimits":       func(c *project.Container) bool { return len(c.Limits.Ulimits) > 0 },
	"cpu_quota":     func(c *project.Container) bool { return c.Limits.IsCPUQuota },
	"cpu_shares":    func(c *project.Container) bool { return c.Limits.CPUShares > 0 },
	"cpuset":        func(c *project.Container) bool { return c.Limits.CPUSet != "" },
	"dns":           func(c *project.Container) bool { return len(c.Resolver.Servers) > 0 },
	"memswap_limit": func(c *project.Container) bool { return c.Limits.MemoryAndSwap != 0 },
	"platform":      func(c *project.Container) bool { return !c.Platform.Accepts("linux", runtime.GOARCH) },
	"tty":           func(c *project.Container) bool { return c.HasTerminal },

	"the sysctls of the IPC namespace": func(c *project.Container) bool { return len(c.IPCSysctls) > 0 },
	"the limits of a tmpfs": func(c *project.Container) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(c.Tmpfs)), limitedTmpfs.MatchString)
	},
}

// limitedTmpfs matches the options with which a write can fail.
var limitedTmpfs = regexp.MustCompile(`\b(size|nr_blocks|nr_inodes|ro)\b`)

// usedBy returns the keys that some containers have, each with its services.
func (tests keyTests) usedBy(containers []*project.Container) (used []string) {
	for _, key := range slices.Sorted(maps.Keys(tests)) {
		var services []string
		for _, c := range containers {
			if tests[key](c) {
				services = append(services, c.Service)
			}
		}
		if len(services) > 0 {
			used = append(used, key+" ("+prose.And(slices.Compact(services))+")")
		}
	}
	return used
}

// Check refuses a project that the native or the simulation runtime cannot start. Otherwise it returns notes about the keys that the runtime
// ignores.
func Check(p *project.Project, runtime string) (notes []string, err error) {
	if refused := refusedOfNetworks(p); len(refused) > 0 {
		return nil, advice.Refuse("the %s runtime cannot honour %s", runtime, prose.And(refused)).
			Tryf("remove what the servers can do without, in the file or with KEY: !reset in an override file; or use %s",
				remedy.Set("runtime", harness.ContainerRuntime))
	}

	if ignored := ignoredKeys.usedBy(p.Containers); len(ignored) > 0 {
		notes = append(notes, "the "+runtime+" runtime ignores what only containers can honour: "+strings.Join(ignored, ", "))
	}
	return notes, nil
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

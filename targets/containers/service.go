package containers

import (
	"cmp"
	"maps"
	"slices"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/testcontainers/testcontainers-go"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// This file applies what a Compose file says about a container, beyond its networks and its mounts.

// configureSandbox adds what belongs to the network namespace of a container.
func configureSandbox(request *testcontainers.ContainerRequest, c *project.Container) {
	request.ConfigModifier = func(config *container.Config) {
		config.Hostname = cmp.Or(c.Hostname, c.Node)
		config.Domainname = c.Domain
	}

	usual := request.HostConfigModifier
	request.HostConfigModifier = func(host *container.HostConfig) {
		usual(host)
		host.ExtraHosts = c.ExtraHosts
		host.DNS = slices.Concat(c.Resolver.Servers, host.DNS)
		host.DNSOptions = c.Resolver.Options
		if len(c.Resolver.Search) > 0 {
			host.DNSSearch = c.Resolver.Search
		}
		if host.Sysctls == nil {
			host.Sysctls = map[string]string{}
		}
		maps.Copy(host.Sysctls, c.Sysctls)
	}
}

// configureService makes the container of a node's server the one that Compose would create. It gets no restart policy, because the
// engine would undo faults.
func configureService(request *testcontainers.ContainerRequest, c *project.Container) {
	usual := request.ConfigModifier
	request.ConfigModifier = func(config *container.Config) {
		usual(config)
		config.Entrypoint, config.Cmd = c.Args()
		if len(config.Entrypoint) == 0 {
			config.Entrypoint = []string{""} // the engine's way to say "none"
		}
		config.WorkingDir = c.WorkingDir
		config.OpenStdin = c.KeepsStdinOpen
		config.Tty = c.HasTerminal
		config.Healthcheck = nil
		if h := c.Health; h != nil {
			config.Healthcheck = &container.HealthConfig{
				Test: h.Test, Interval: h.Interval, Timeout: h.Timeout, StartPeriod: h.StartPeriod, StartInterval: h.StartInterval, Retries: h.Retries,
			}
		}
	}

	usualHost := request.HostConfigModifier
	request.HostConfigModifier = func(host *container.HostConfig) {
		usualHost(host)
		host.CapAdd = capabilitiesOf(c)
		if !c.NoNewPrivileges { // some entrypoints use sudo
			host.SecurityOpt = nil
		}
		host.Sysctls = c.IPCSysctls
		host.CPUShares = c.Limits.CPUShares
		host.CpusetCpus = c.Limits.CPUSet
		host.GroupAdd = c.Groups
		host.Init = &c.HasInit
		host.ReadonlyRootfs = c.ReadOnlyRoot
		host.Tmpfs = c.Tmpfs
		host.Mounts = withoutCovered(host.Mounts, c.Tmpfs)
		if c.Limits.Processes > 0 {
			host.PidsLimit = &c.Limits.Processes
		}
		for _, u := range c.Limits.Ulimits {
			host.Ulimits = append(host.Ulimits, &container.Ulimit{Name: u.Name, Soft: u.Soft, Hard: u.Hard})
		}
	}
}

func capabilitiesOf(c *project.Container) []string {
	kept := slices.DeleteFunc(slices.Clone(project.DefaultCapabilities), func(name string) bool {
		return slices.Contains(c.DroppedCapabilities, name) || slices.Contains(c.DroppedCapabilities, "ALL")
	})
	return append(kept, c.AddedCapabilities...)
}

// withoutCovered leaves out a mount whose target is taken, as that of /dev/shm may be.
func withoutCovered(mounts []mount.Mount, tmpfs map[string]string) (kept []mount.Mount) {
	for _, m := range mounts {
		_, isTmpfs := tmpfs[m.Target]
		if !isTmpfs && !slices.ContainsFunc(kept, func(other mount.Mount) bool { return other.Target == m.Target }) {
			kept = append(kept, m)
		}
	}
	return kept
}

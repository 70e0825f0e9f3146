package compose

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// converter turns a project of compose-go, which has passed [checkSafety], into a [Loaded].
type converter struct {
	*Loaded
	parsed *types.Project
	repo   repository
	stores map[storeKey]*project.Store
	builds map[string]*types.BuildConfig // see buildsByImage
	budget budget                        // of the containers, each of which has a copy of its service
}

func newConverter(parsed *types.Project, repo repository, files []string, unhonoured KeyUsers) *converter {
	return &converter{
		Loaded: &Loaded{Project: &project.Project{Name: parsed.Name}, Files: files, Ignored: map[string][]string{}, Unhonoured: unhonoured},
		parsed: parsed,
		repo:   repo,
		builds: buildsByImage(parsed),
		stores: map[storeKey]*project.Store{},
	}
}

// These limits keep an absurd scale from using up the memory. Package plans has a lower limit for the whole cluster.
const (
	maxReplicas   = 100
	maxContainers = 1000
)

func (c *converter) convert() error {
	for _, name := range c.parsed.ServiceNames() {
		if err := c.addService(name); err != nil {
			return err
		}
	}
	if len(c.Containers) == 0 {
		return errors.New("every service has 0 replicas")
	}

	c.addVolumesFrom()
	c.mountNestedStores()
	if err := c.convertNetworks(); err != nil {
		return err
	}

	c.checkKeys()
	if len(c.Unhonoured) > 0 {
		c.Notes = append(c.Notes, "these keys are ignored, although they can change how the system behaves: "+c.Unhonoured.String())
	}
	return nil
}

// addService adds the containers of a service.
func (c *converter) addService(name string) error {
	service := c.parsed.Services[name]
	if service.GetScale() > maxReplicas {
		return fmt.Errorf("the service %s has %d replicas, but the limit is %d", name, service.GetScale(), maxReplicas)
	}
	if len(c.Containers)+service.GetScale() > maxContainers {
		return fmt.Errorf("it has more than the limit of %s containers", prose.Number(maxContainers))
	}
	text, _ := json.Marshal(service) // compose-go prints projects in this way
	if err := c.budget.spend(c.Files[0], extent{bytes: len(text) * max(service.GetScale(), 1)}); err != nil {
		return err
	}

	for replica := 1; replica <= service.GetScale(); replica++ {
		container, err := c.containerOf(service, replica)
		if err != nil {
			return fmt.Errorf("service %s: %w", name, err)
		}
		if c.Container(container.Node) != nil {
			return fmt.Errorf("two containers would be named %s; rename the service %s", container.Node, name)
		}
		c.Containers = append(c.Containers, container)
	}
	return nil
}

func (c *converter) containerOf(s types.ServiceConfig, replica int) (*project.Container, error) {
	exemptions, unknownExemptions := exemption.Parse(s.Labels[exemption.Label])
	container := &project.Container{
		Node:     nodeName(s, replica),
		Service:  s.Name,
		Image:    s.Image,
		Platform: platformOf(s),

		Entrypoint:     s.Entrypoint,
		Command:        s.Command,
		Env:            s.Environment.ToMapping(),
		User:           s.User,
		Groups:         s.GroupAdd,
		WorkingDir:     s.WorkingDir,
		KeepsStdinOpen: s.StdinOpen || s.Tty,
		HasTerminal:    s.Tty,
		HasInit:        s.Init != nil && *s.Init,

		Hostname:   s.Hostname,
		Domain:     s.DomainName,
		ExtraHosts: slices.Sorted(slices.Values(s.ExtraHosts.AsList(":"))),
		Resolver:   c.resolverOf(s),
		Sysctls:    sysctlsOf(s, networkSysctl),
		IPCSysctls: sysctlsOf(s, ipcSysctl),
		Ports:      portsOf(s),
		Published:  publishedPortsOf(s),
		Sites:      sitesOf(s),

		Exemptions:        exemptions,
		UnknownExemptions: unknownExemptions,

		ReadOnlyRoot:        s.ReadOnly,
		Limits:              limitsOf(s),
		AddedCapabilities:   capabilityNames(s.CapAdd),
		DroppedCapabilities: capabilityNames(s.CapDrop),
		NoNewPrivileges:     slices.ContainsFunc(s.SecurityOpt, func(option string) bool { return !strings.HasSuffix(option, "false") }),

		DependsOn:   c.dependenciesOf(s),
		Health:      healthCheckOf(s.HealthCheck),
		StopSignal:  s.StopSignal,
		StopTimeout: durationOf(s.StopGracePeriod),

		PreStart:  c.preStartNodesOf(s),
		PostStart: hooksOf(s.PostStart),
		PreStop:   hooksOf(s.PreStop),
	}

	var err error
	if container.Build, err = c.buildOf(s); err != nil {
		return nil, err
	}
	if container.Restart, err = restartPolicyOf(s); err != nil {
		return nil, err
	}
	if container.Networks, err = c.attachmentsOf(s, container.Node, replica); err != nil {
		return nil, err
	}
	return container, c.addMounts(container, s)
}

// unfitForNodes matches what has another meaning in a fault, where a dot joins a role and a selector.
var unfitForNodes = regexp.MustCompile(`[^\w-]`)

// nodeName returns the name of a service, with the number of the replica if there are several.
func nodeName(s types.ServiceConfig, replica int) string {
	name := unfitForNodes.ReplaceAllString(s.Name, "-")
	isSelector := slices.Contains(slices.Concat(faultname.Selectors(), faultname.Shapes()), name)
	if s.GetScale() > 1 || isSelector {
		return name + "-" + strconv.Itoa(replica)
	}
	return name
}

// These match the kernel's settings that belong to a namespace of a container. Docker accepts no others.
var (
	networkSysctl = regexp.MustCompile(`^net\.`)
	ipcSysctl     = regexp.MustCompile(`^(kernel\.(msg|sem|shm)|fs\.mqueue\.)`)
)

func sysctlsOf(s types.ServiceConfig, kind *regexp.Regexp) map[string]string {
	sysctls := map[string]string{}
	for name, value := range s.Sysctls {
		if kind.MatchString(name) {
			sysctls[name] = value
		}
	}
	return sysctls
}

func portsOf(s types.ServiceConfig) []int {
	var ports []int
	for _, p := range s.Ports {
		if p.Protocol != "udp" {
			ports = append(ports, int(p.Target))
		}
	}
	for _, text := range s.Expose {
		if port, err := strconv.Atoi(strings.TrimSuffix(text, "/tcp")); err == nil {
			ports = append(ports, port)
		}
	}
	return ports
}

func limitsOf(s types.ServiceConfig) project.Limits {
	limits := project.Limits{
		Memory: int64(s.MemLimit), CPUs: float64(s.CPUS), Processes: s.PidsLimit, SharedMemory: int64(s.ShmSize),
		Ulimits: ulimitsOf(s.Ulimits), MemoryAndSwap: int64(s.MemSwapLimit), CPUShares: s.CPUShares, CPUSet: s.CPUSet,
	}
	if s.Deploy != nil && s.Deploy.Resources.Limits != nil {
		deployed := s.Deploy.Resources.Limits
		limits.Memory = cmp.Or(int64(deployed.MemoryBytes), limits.Memory)
		limits.CPUs = cmp.Or(float64(deployed.NanoCPUs), limits.CPUs)
		limits.Processes = cmp.Or(deployed.Pids, limits.Processes)
	}
	if limits.CPUs == 0 && s.CPUQuota > 0 {
		const defaultPeriod = 100_000 // microseconds
		limits.CPUs = float64(s.CPUQuota) / float64(cmp.Or(s.CPUPeriod, defaultPeriod))
		limits.IsCPUQuota = true
	}
	return limits
}

func ulimitsOf(written map[string]*types.UlimitsConfig) (all []project.Ulimit) {
	for _, name := range slices.Sorted(maps.Keys(written)) {
		u := written[name]
		all = append(all, project.Ulimit{Name: name, Soft: int64(cmp.Or(u.Single, u.Soft)), Hard: int64(cmp.Or(u.Single, u.Hard))})
	}
	return all
}

func capabilityNames(written []string) (names []string) {
	for _, capability := range written {
		names = append(names, capabilityName(capability))
	}
	return names
}

func (c *converter) dependenciesOf(s types.ServiceConfig) (all []project.Dependency) {
	for _, name := range slices.Sorted(maps.Keys(s.DependsOn)) {
		d := s.DependsOn[name]
		all = append(all, project.Dependency{Service: name, Condition: project.Condition(d.Condition), IsOptional: !d.Required})
	}
	return all
}

func healthCheckOf(h *types.HealthCheckConfig) *project.HealthCheck {
	switch {
	case h == nil:
		return nil
	case h.Disable:
		return &project.HealthCheck{Test: []string{"NONE"}}
	}

	check := &project.HealthCheck{
		Test: h.Test, Interval: durationOf(h.Interval), Timeout: durationOf(h.Timeout),
		StartPeriod: durationOf(h.StartPeriod), StartInterval: durationOf(h.StartInterval),
	}
	if h.Retries != nil {
		check.Retries = int(*h.Retries)
	}
	return check
}

func durationOf(d *types.Duration) time.Duration {
	if d == nil {
		return 0
	}
	return time.Duration(*d)
}

func restartPolicyOf(s types.ServiceConfig) (policy project.RestartPolicy, err error) {
	condition, limit, hasLimit := strings.Cut(s.Restart, ":")
	if hasLimit {
		if policy.MaxRestarts, err = strconv.Atoi(limit); err != nil {
			return policy, fmt.Errorf("invalid restart policy %q: expected a number after the colon", s.Restart)
		}
	}
	if s.Deploy != nil && s.Deploy.RestartPolicy != nil {
		condition = cmp.Or(s.Deploy.RestartPolicy.Condition, "any")
		if attempts := s.Deploy.RestartPolicy.MaxAttempts; attempts != nil {
			policy.MaxRestarts = int(*attempts)
		}
	}

	switch condition {
	case "", types.RestartPolicyNo, "none":
	case types.RestartPolicyOnFailure:
		policy.AfterFailure = true
	case types.RestartPolicyAlways, types.RestartPolicyUnlessStopped, "any":
		policy.AfterFailure = true
		policy.AfterSuccess = true
	default:
		return policy, fmt.Errorf("invalid restart policy %q: expected no, always, on-failure or unless-stopped", condition)
	}
	return policy, nil
}

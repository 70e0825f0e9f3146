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

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/faultname"
	"github.com/capsize-dev/capsize/internal/inputfile"
	"github.com/capsize-dev/capsize/internal/project"
)

// converter turns a project of compose-go, which has passed [checkSafety], into a [Loaded].
type converter struct {
	*Loaded
	parsed *types.Project
	repo   repository
	stores map[storeKey]*project.Store
	budget budget // of the containers, each of which has a copy of its service
}

func newConverter(parsed *types.Project, repo repository, files []string) *converter {
	return &converter{
		Loaded: &Loaded{Project: &project.Project{Name: parsed.Name}, Files: files, Ignored: map[string][]string{}},
		parsed: parsed,
		repo:   repo,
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
	for _, name := range slices.Sorted(maps.Keys(c.parsed.Jobs)) {
		c.ignore("jobs", name)
	}

	c.addVolumesFrom()
	c.mountNestedStores()
	return c.convertNetworks()
}

// addService adds the containers of a service.
func (c *converter) addService(name string) error {
	service := c.parsed.Services[name]
	if service.GetScale() > maxReplicas {
		return fmt.Errorf("the service %s has %d replicas, but the limit is %d", name, service.GetScale(), maxReplicas)
	}
	if len(c.Containers)+service.GetScale() > maxContainers {
		return fmt.Errorf("it has more than the limit of %s containers", harness.Number(maxContainers))
	}
	if err := checkBuildFiles(service.Build); err != nil {
		return fmt.Errorf("service %s: %w", name, err)
	}
	text, _ := json.Marshal(service) // compose-go prints projects in this way
	if err := c.budget.spend(c.Files[0], extent{bytes: len(text) * max(service.GetScale(), 1)}); err != nil {
		return err
	}
	c.noteIgnored(text, "", name)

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
	container := &project.Container{
		Node:    nodeName(s, replica),
		Service: s.Name,
		Image:   s.Image,
		Build:   c.buildOf(s),

		Entrypoint:     s.Entrypoint,
		Command:        s.Command,
		Env:            s.Environment.ToMapping(),
		User:           s.User,
		Groups:         s.GroupAdd,
		WorkingDir:     s.WorkingDir,
		KeepsStdinOpen: s.StdinOpen || s.Tty,
		HasInit:        s.Init != nil && *s.Init,

		Hostname:   s.Hostname,
		Domain:     s.DomainName,
		ExtraHosts: slices.Sorted(slices.Values(s.ExtraHosts.AsList(":"))),
		Sysctls:    c.sysctlsOf(s),
		Ports:      portsOf(s),

		ReadOnlyRoot:        s.ReadOnly,
		Limits:              limitsOf(s),
		AddedCapabilities:   capabilityNames(s.CapAdd),
		DroppedCapabilities: capabilityNames(s.CapDrop),
		NoNewPrivileges:     slices.ContainsFunc(s.SecurityOpt, func(option string) bool { return !strings.HasSuffix(option, "false") }),

		DependsOn:   c.dependenciesOf(s),
		Health:      healthCheckOf(s.HealthCheck),
		StopSignal:  s.StopSignal,
		StopTimeout: durationOf(s.StopGracePeriod),
	}

	var err error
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

// buildOf returns the build of a service, or that of another service which builds its image.
func (c *converter) buildOf(s types.ServiceConfig) *project.Build {
	b := s.Build
	for _, name := range c.parsed.ServiceNames() {
		if other := c.parsed.Services[name]; b == nil && other.Image == s.Image {
			b = other.Build
		}
	}
	if b == nil {
		return nil
	}

	build := &project.Build{
		Context: b.Context, Inline: b.DockerfileInline, Target: b.Target, Args: b.Args.ToMapping(), Contexts: b.AdditionalContexts,
	}
	if build.Inline == "" {
		build.Dockerfile = inDir(b.Context, b.Dockerfile)
	}
	return build
}

// checkBuildFiles limits the files that Docker parses for a build.
func checkBuildFiles(b *types.BuildConfig) error {
	if b == nil {
		return nil
	}
	const ignoreFile = ".dockerignore"
	for _, name := range []string{b.Dockerfile, b.Dockerfile + ignoreFile, ignoreFile} {
		file := inDir(b.Context, name)
		if err := inputfile.CheckSize(file, inputfile.MaxSize); err != nil {
			return fmt.Errorf("cannot read %s: %w", relativePath(file), err)
		}
	}
	return nil
}

// sysctlsOf returns the settings of the network namespace, which is the only one that outlasts a restart.
func (c *converter) sysctlsOf(s types.ServiceConfig) map[string]string {
	sysctls := map[string]string{}
	for name, value := range s.Sysctls {
		if strings.HasPrefix(name, "net.") {
			sysctls[name] = value
		} else {
			c.ignore("sysctls."+name, s.Name)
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
	limits := project.Limits{Memory: int64(s.MemLimit), CPUs: float64(s.CPUS), Processes: s.PidsLimit, SharedMemory: int64(s.ShmSize)}
	if s.Deploy != nil && s.Deploy.Resources.Limits != nil {
		deployed := s.Deploy.Resources.Limits
		limits.Memory = cmp.Or(int64(deployed.MemoryBytes), limits.Memory)
		limits.CPUs = cmp.Or(float64(deployed.NanoCPUs), limits.CPUs)
		limits.Processes = cmp.Or(deployed.Pids, limits.Processes)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Ulimits)) {
		u := s.Ulimits[name]
		limits.Ulimits = append(limits.Ulimits, project.Ulimit{
			Name: name, Soft: int64(cmp.Or(u.Single, u.Soft)), Hard: int64(cmp.Or(u.Single, u.Hard)),
		})
	}
	return limits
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

// honoured has the keys of a service that are converted, or refused by [checkSafety]. A key that ends with a dot is honoured in part.
// Every other key is reported, so one that a later Compose adds cannot be dropped silently.
var honoured = strings.Fields(`
	image build. build.context build.dockerfile build.dockerfile_inline build.target build.args build.additional_contexts
	entrypoint command environment env_file user group_add working_dir stdin_open init profiles extends scale
	container_name hostname domainname networks network_mode links extra_hosts sysctls expose
	volumes volumes_from tmpfs configs secrets read_only shm_size
	mem_limit cpus pids_limit ulimits cap_add cap_drop security_opt
	depends_on healthcheck restart stop_signal stop_grace_period
	deploy. deploy.replicas deploy.resources. deploy.resources.limits
	deploy.restart_policy. deploy.restart_policy.condition deploy.restart_policy.max_attempts`)

func (c *converter) noteIgnored(object json.RawMessage, prefix, service string) {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(object, &fields) // the keys that end with a dot are mappings
	for name, value := range fields {
		key := prefix + name
		switch {
		case slices.Contains(honoured, key), string(value) == "null", string(value) == "{}":
		case slices.Contains(honoured, key+"."):
			c.noteIgnored(value, key+".", service)
		default:
			c.ignore(key, service)
		}
	}
}

func (c *converter) ignore(key, service string) {
	if !slices.Contains(c.Ignored[key], service) {
		c.Ignored[key] = append(c.Ignored[key], service)
	}
}

// Package project describes a Compose project in capsize's own terms. Package compose reads one from its files, and the runtimes start it.
package project

import (
	"net/netip"
	"path"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/exemption"
)

// Project is a set of containers that start together.
type Project struct {
	Name       string
	Containers []*Container // sorted by service
	Networks   []Network
	// AwaitsSetup is set if the cluster is ready only when a container has reported setup_complete.
	AwaitsSetup bool `json:"-"`
}

// Container returns the container of a node, or nil. A nil project has none.
func (p *Project) Container(node string) *Container {
	if p == nil {
		return nil
	}
	i := slices.IndexFunc(p.Containers, func(c *Container) bool { return c.Node == node })
	if i < 0 {
		return nil
	}
	return p.Containers[i]
}

// Replicas returns the containers of a service.
func (p *Project) Replicas(service string) []*Container {
	return slices.DeleteFunc(slices.Clone(p.Containers), func(c *Container) bool { return c.Service != service })
}

// Clone returns a project whose containers can be changed. It shares the stores.
func (p *Project) Clone() *Project {
	clone := *p
	clone.Containers = nil
	for _, c := range p.Containers {
		copied := *c
		copied.Mounts = slices.Clone(c.Mounts)
		clone.Containers = append(clone.Containers, &copied)
	}
	return &clone
}

// Container is one replica of a service.
//
// The hash of its JSON is what a user trusts. A new field must not end the trust in a project that has not changed, so it is omitted if it
// is empty, or always if it grants nothing.
type Container struct {
	Node    string // its name in faults and reports
	Service string

	Image    string // as in the file; it may be empty if there is a Build
	Build    *Build
	Platform Platform `json:"-"`

	Entrypoint, Command []string // nil means the image's
	Env                 map[string]string
	User                string
	Groups              []string
	WorkingDir          string
	KeepsStdinOpen      bool
	HasTerminal         bool `json:"-"`
	HasInit             bool

	Hostname, Domain string
	Networks         []Attachment      // at least one; the first has the node's address
	ExtraHosts       []string          // as HOST:ADDRESS
	Resolver         Resolver          `json:"-"`
	Sysctls          map[string]string // of the network namespace
	IPCSysctls       map[string]string `json:"-"`
	Ports            []int             // the TCP ports that the file publishes or exposes, in that order
	// Published has the port of the host to which the file publishes some of those, or 0 if the engine chooses it.
	Published map[int]int `json:"-"`
	// Sites has the host names under which a proxy such as Traefik is to offer the service.
	Sites []string `json:"-"`
	// Exemptions are those of the service's label. They apply only to a project's own tests.
	Exemptions exemption.Set `json:"-"`
	// UnknownExemptions are the words of that label that name no class of faults.
	UnknownExemptions []string `json:"-"`

	Mounts       []Mount
	VolumesFrom  []VolumeSource    `json:"-"` // for trust, Mounts has what the files declare
	Tmpfs        map[string]string // the options, by directory
	ReadOnlyRoot bool
	Limits       Limits

	AddedCapabilities, DroppedCapabilities []string
	NoNewPrivileges                        bool

	DependsOn   []Dependency
	Health      *HealthCheck // nil means the image's
	Restart     RestartPolicy
	StopSignal  string
	StopTimeout time.Duration // 0 means the default

	// PreStart has the nodes that stand for the hooks of "pre_start", in order. They are jobs on which the container depends.
	PreStart           []string `json:",omitempty"`
	PostStart, PreStop []Hook   `json:",omitempty"`

	// The remaining fields are not from the file.

	// Resolved is the image that the container runs. It is the zero value until the image has been found or built.
	Resolved Image `json:"-"`
	// Unavailable has the keys that the container engine cannot honour for this container, each with the reason. It is set with Resolved.
	Unavailable []string `json:"-"`
	// IsMember is set if faults may hit the container. The others are left alone.
	IsMember bool `json:"-"`
	// IsJob is set if the container must have finished before the load.
	IsJob bool `json:"-"`
	// RunsTests is set if the container has commands of the project's own tests. It need not listen on any port.
	RunsTests bool `json:"-"`
	// SparedBy has the faults that hit a member only if they name it.
	SparedBy exemption.Set `json:"-"`
	// ClientPort is where the container serves the workload's clients, or 0.
	ClientPort int `json:"-"`
}

// Args returns the entrypoint and the command that the container runs. As in Docker, another entrypoint discards the image's command.
func (c *Container) Args() (entrypoint, command []string) {
	switch {
	case c.Entrypoint != nil:
		return c.Entrypoint, c.Command
	case len(c.Command) > 0:
		return c.Resolved.Entrypoint, c.Command
	}
	return c.Resolved.Entrypoint, c.Resolved.Command
}

// HasName reports whether a host name or an address from the file refers to the container.
func (c *Container) HasName(host string) bool {
	return slices.ContainsFunc(c.Networks, func(a Attachment) bool {
		isAddress := func(address netip.Addr) bool { return address.String() == host }
		return slices.Contains(a.Aliases, host) || slices.Contains(a.QualifiedAliases(), host) || slices.ContainsFunc(a.Addresses, isAddress)
	})
}

// IsWrittenToLayer reports whether a config or a secret is an ordinary file of the container instead of a mount. Compose copies those that
// have no source file, so a server can change and replace them.
func (c *Container) IsWrittenToLayer(m Mount) bool {
	if c == nil || c.ReadOnlyRoot || m.Store.Kind != File || m.Store.Source != "" || m.Store.IsSpared {
		return false
	}
	for dir := range c.Tmpfs {
		if IsWithin(m.Target, dir) {
			return false
		}
	}
	_, isInMount := c.MountOf(path.Dir(m.Target))
	return !isInMount
}

// SharesNetwork reports whether two containers can reach each other.
func (c *Container) SharesNetwork(other *Container) bool {
	return slices.ContainsFunc(c.Networks, func(a Attachment) bool {
		return slices.ContainsFunc(other.Networks, func(b Attachment) bool { return a.Network == b.Network })
	})
}

// Build says how to build an image.
type Build struct {
	Context    string // an absolute path
	Dockerfile string // an absolute path, or "" if there is Inline
	Inline     string
	Target     string
	Args       map[string]string
	Contexts   map[string]string // additional ones, by name
	// Bases has the additional contexts that are the images of other services, by name.
	Bases map[string]*Build `json:",omitempty"`
	Flags []string          `json:",omitempty"` // further ones of "docker build"
}

// Platform is what an image must be built for, in Go's notation. The zero value accepts any image.
type Platform struct{ OS, Architecture, Variant string }

func (p Platform) String() string { return path.Join(p.OS, p.Architecture, p.Variant) }

// Accepts reports whether an image for an operating system and an architecture is one for the platform.
func (p Platform) Accepts(os, architecture string) bool {
	return p == Platform{} || p.OS == os && p.Architecture == architecture
}

// Hook is a command that runs in a container beside its server.
type Hook struct {
	Command          []string
	User, WorkingDir string            // "" means the container's
	Env              map[string]string // added to the container's
}

// Resolver is how a container looks up names.
type Resolver struct {
	Servers         []netip.Addr // only those inside the project
	Search, Options []string
}

// Network is a private network of the project.
type Network struct {
	Name    string
	Subnets []Subnet // none means that the engine chooses
	HasIPv6 bool
}

// Subnet is a range of addresses that the file declares.
type Subnet struct {
	Prefix  netip.Prefix
	Gateway netip.Addr // may be the zero value
	// Range has the addresses of the containers without a static one. The zero value means all of Prefix.
	Range netip.Prefix `json:"-"`
}

// FirstDynamic returns the lowest address that a container without a static one can get, unless the gateway has it.
func (s Subnet) FirstDynamic() netip.Addr {
	if s.Prefix.Addr().Less(s.Range.Addr()) {
		return s.Range.Addr()
	}
	return s.Prefix.Addr().Next()
}

// Attachment connects a container to a network.
type Attachment struct {
	Network   string
	Aliases   []string     // every name by which a container finds it there
	Addresses []netip.Addr // static ones
	// Private has the Aliases that only some containers resolve: those of their Links, and the container's own name with its domain.
	Private []string `json:"-"`
	// Links has the container's own names for other services, as SERVICE:NAME.
	Links []string `json:"-"`
	// Domain is the name that the network has in the engine under Compose, such as shop_default, or "".
	Domain string `json:"-"`
}

// PublicAliases returns the aliases that every container in the network can resolve.
func (a Attachment) PublicAliases() []string {
	return slices.DeleteFunc(slices.Clone(a.Aliases), func(alias string) bool { return slices.Contains(a.Private, alias) })
}

// QualifiedAliases returns the public aliases as NAME.NETWORK, which Docker resolves too.
func (a Attachment) QualifiedAliases() (names []string) {
	if a.Domain == "" {
		return nil
	}
	for _, alias := range a.PublicAliases() {
		names = append(names, alias+"."+a.Domain)
	}
	return names
}

// Limits are those of a container's resources. Zero means no limit.
type Limits struct {
	Memory       int64
	CPUs         float64
	Processes    int64
	SharedMemory int64 // the size of /dev/shm; 0 means the default
	Ulimits      []Ulimit

	MemoryAndSwap int64  `json:"-"` // 0 means twice the Memory, and -1 no limit
	CPUShares     int64  `json:"-"`
	CPUSet        string `json:"-"`
	IsCPUQuota    bool   `json:"-"` // CPUs is from "cpu_quota", and not from "cpus"
}

// Ulimit is a limit of setrlimit(2).
type Ulimit struct {
	Name       string
	Soft, Hard int64
}

// Dependency delays the start of a container.
type Dependency struct {
	Service    string
	Condition  Condition
	IsOptional bool // the container starts even if the condition fails
}

// Condition is what a [Dependency] waits for.
type Condition string

// The conditions, as a Compose file spells them.
const (
	Started   Condition = "service_started"
	Healthy   Condition = "service_healthy"
	Completed Condition = "service_completed_successfully"
)

// HealthCheck has the fields of Docker's. Zero values mean those of the image.
type HealthCheck struct {
	Test                                          []string
	Interval, Timeout, StartPeriod, StartInterval time.Duration
	Retries                                       int
}

// Command returns the program and the arguments of a check whose Test begins with CMD or CMD-SHELL.
func (h HealthCheck) Command() []string {
	if h.Test[0] == "CMD-SHELL" {
		return append([]string{"/bin/sh", "-c"}, h.Test[1:]...)
	}
	return h.Test[1:]
}

// RestartPolicy says when a container that has exited by itself starts again. The zero value means never.
type RestartPolicy struct {
	AfterFailure, AfterSuccess bool
	MaxRestarts                int // 0 means no limit
}

// Applies reports whether a container starts again after an exit code, if it has been restarted that often.
func (r RestartPolicy) Applies(exitCode, restarts int) bool {
	if r.MaxRestarts > 0 && restarts >= r.MaxRestarts {
		return false
	}
	if exitCode == 0 {
		return r.AfterSuccess
	}
	return r.AfterFailure
}

// DefaultCapabilities are those that Docker gives to a container, except for NET_RAW and MKNOD. A packet socket would bypass the rules that
// keep a node inside its cluster.
var DefaultCapabilities = []string{
	"AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID",
	"SYS_CHROOT",
}

package containers

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	dockernet "github.com/moby/moby/api/types/network"
	"github.com/testcontainers/testcontainers-go"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// agentPort is where the agent of a sandbox listens.
const agentPort = 7070

// shortBackoff limits the pause between TCP retransmissions to a second. By default an established connection may
// need as long again as an outage lasted to carry data. TCP gives up after a number of retransmissions, which would
// now take only 15 s; with the maximum number a connection survives four minutes.
var shortBackoff = map[string]string{"net.ipv4.tcp_rto_max_ms": "1000", "net.ipv4.tcp_retries2": "255"}

// backoffCanBeLimited reports whether the engine's kernel has the sysctl tcp_rto_max_ms, which came with Linux 6.15.
func (d *docker) backoffCanBeLimited() bool {
	var major, minor int
	_, err := fmt.Sscanf(d.conn.engine.KernelVersion, "%d.%d", &major, &minor)
	return err == nil && (major > 6 || major == 6 && minor >= 15)
}

// logLimit limits the log of a container; the engine keeps the newest part.
const logLimit = "64m"

// makeLimit is how long the engine may take to create one object, also on a machine with far more to do than it can.
const makeLimit = 2 * time.Minute

// creationContext returns the context in which one object is created. It does not end with ctx: the engine would go
// on creating the object and finish after the cleanup.
func creationContext(ctx context.Context) (context.Context, context.CancelFunc, error) {
	if ctx.Err() != nil {
		return nil, nil, ctx.Err()
	}
	steady, cancel := context.WithTimeout(context.WithoutCancel(ctx), makeLimit)
	return steady, cancel, nil
}

// name returns the name of a node's sandbox, which is also that of its volume.
func (d *docker) name(node string) string { return d.ID + "-" + node }

// processSeparator stands between the names of a node and of its process. The services db and db-server must not get the same container.
func (d *docker) processSeparator() string {
	if d.Spec.Project != nil {
		return "."
	}
	return "-"
}

// MakeNode starts the sandbox of a node.
func (d *docker) MakeNode(ctx context.Context, node string) (made nodes.Place, err error) {
	token := newToken()
	if made.Sandbox, err = d.makeSandbox(ctx, node, token); err != nil {
		return made, fmt.Errorf("cannot start the sandbox container of %s: %w", node, err)
	}
	if err := d.readAddresses(ctx, node, &made); err != nil {
		return made, fmt.Errorf("cannot inspect the sandbox container of %s: %w", node, err)
	}
	made.Disk, made.Agent = dataFolder, agent.Dial(made.Addresses[agentPort], token)
	made.IsRouted = true
	d.agents.Store(node, made.Agent)
	if name := d.storage.SDKPlace(node); name != "" {
		made.SDKDir = path.Join(plainFolder, name)
	}

	needsNames := d.Spec.Project != nil && len(d.Names) > 1
	if needsNames && node == d.Names[0] { // all sandboxes have the same kind of resolver
		return made, d.checkResolver(ctx, made.Sandbox)
	}
	return made, nil
}

// publishedPorts returns the ports of a node to which this process connects.
func (d *docker) publishedPorts(node string) []int {
	return append([]int{agentPort}, d.PortsOf(node)...)
}

// newToken returns a secret for an agent and this harness.
func newToken() string {
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	return hex.EncodeToString(secret)
}

// makeSandbox creates and starts the container that holds the node's address, name and published ports.
func (d *docker) makeSandbox(ctx context.Context, node, token string) (id string, err error) {
	published := dockernet.PortMap{}
	exposed := []string{}
	for _, port := range d.publishedPorts(node) {
		at, _ := dockernet.PortFrom(uint16(port), dockernet.TCP)
		published[at] = []dockernet.PortBinding{{HostIP: netip.MustParseAddr("127.0.0.1")}}
		exposed = append(exposed, at.String())
	}
	attachment := d.attachmentsOf(node)[0]
	network := d.networkName(attachment.Network)
	request := testcontainers.ContainerRequest{
		Name: d.name(node), Image: images.FullName(d.sandboxImage), ExposedPorts: exposed,
		Entrypoint: []string{nodemain.ContainerPath},
		Cmd:        []string{"node", agent.Service, "-listen", "0.0.0.0:" + strconv.Itoa(agentPort)},
		Env:        map[string]string{agent.TokenVariable: token},
		Labels:     d.labels(labelNode, node, labelRole, roleSandbox),
		Networks:   []string{network},
		EndpointSettingsModifier: func(endpoints map[string]*dockernet.EndpointSettings) {
			endpoints[network] = d.endpointOf(slices.Index(d.Names, node), attachment)
		},
		ConfigModifier: func(config *container.Config) { config.Hostname = node },
		HostConfigModifier: func(host *container.HostConfig) {
			host.PortBindings = published
			confine(host, "NET_ADMIN", "NET_RAW", "NET_BIND_SERVICE")
			// The engine resolves the cluster's names itself, and would pass all others to the host's resolver.
			host.DNS = []netip.Addr{server.Resolver}
			host.DNSSearch = []string{"."} // instead of the host's domains

			if d.Env.ClocksShift { // the agent changes the memory of processes of other users, whose orphans come here
				host.CapAdd, host.Init = append(host.CapAdd, "SYS_PTRACE", "DAC_OVERRIDE"), new(true)
			}
			if d.interceptsSyncs(node) && !d.Env.ClocksShift { // the agent opens the server's files to sync them
				host.CapAdd = append(host.CapAdd, "DAC_OVERRIDE")
			}
			host.ReadonlyRootfs = !d.Env.NodesMove // the agent then rewrites /etc/hosts, which the processes share
			host.LogConfig = boundedLog()
			if d.backoffCanBeLimited() {
				host.Sysctls = maps.Clone(shortBackoff)
			}
			host.Mounts = []mount.Mount{d.sharedMemoryOf(node)}
			if d.storage.SDKPlace(node) != "" {
				host.Mounts = append(host.Mounts, d.volumeAt(project.PlainDisk, plainFolder))
			}
			if d.inMemory() { // which is gone when no container has it
				host.Mounts = append(host.Mounts, d.diskAt(node, dataFolder), d.volumeAt(node, volumeFolder))
			}
		},
	}
	d.attachSharedDisk(&request)
	if d.canForget(node) {
		request.Cmd = append(request.Cmd, "-disk", volumeFolder)
	}
	if c := d.Spec.Project.Container(node); c != nil {
		configureSandbox(&request, c)
	}
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return "", err
	}
	defer cancel()
	made, err := d.conn.provider.RunContainer(ctx, request)
	if made != nil {
		id = made.GetContainerID()
	}
	if err != nil {
		return id, err
	}
	return id, d.attachOthers(ctx, node, id)
}

// maxProcesses is how many processes and threads a container can have. Servers of every kind stay far below it, even
// with a thread for each connection.
const maxProcesses = 4096

// confine takes all privileges from a container but the capabilities that it needs.
func confine(host *container.HostConfig, capabilities ...string) {
	host.CapDrop, host.CapAdd = []string{"ALL"}, capabilities
	host.SecurityOpt = []string{"no-new-privileges"}
	host.PidsLimit = new(int64(maxProcesses))
}

// serverCapabilities are what the official images of servers need. They start as root, give the data to a user of their own, drop their
// capabilities, and continue as that user. A master that remains root, as nginx's does, must be able to signal its workers.
var serverCapabilities = []string{"CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "SETGID", "SETPCAP", "SETUID"}

// boundedLog keeps the log of a server from filling the engine's disk. The engine fills in the options that are missing here
// from its own defaults, and refuses to compress a single file, so compression has to be turned off explicitly.
func boundedLog() container.LogConfig {
	return container.LogConfig{Type: "json-file", Config: map[string]string{"max-size": logLimit, "max-file": "1", "compress": "false"}}
}

// MakeProcess creates the container of a process in the network namespace of its node's sandbox.
func (d *docker) MakeProcess(ctx context.Context, node string, p nodes.Process) (id string, err error) {
	role := d.RoleOf(node)
	image := images.FullName(d.images[d.imageOf(role, p)].Ref)
	service := d.Spec.Project.Container(node)
	isHelper := service != nil && p.Image == nodes.Sandbox
	var mounts []mount.Mount
	if isHelper {
		service = nil
	} else if mounts, err = d.mountsOf(ctx, node); err != nil {
		return "", err
	}
	resources := d.resourcesOf(role.Spec, service)

	request := testcontainers.ContainerRequest{
		Name: d.name(node) + d.processSeparator() + p.Name, Image: image, Cmd: p.Args, Env: p.Env,
		Labels: d.labels(labelNode, node, labelRole, p.Name),
		ConfigModifier: func(config *container.Config) {
			config.User = p.User
			if p.Executable != "" {
				config.WorkingDir = role.Spec.Data // as in the other runtimes
			}
			config.StopSignal = p.StopSignal // if it is empty, the engine takes the image's
			config.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}}
		},
		HostConfigModifier: func(host *container.HostConfig) {
			confine(host, serverCapabilities...)
			host.NetworkMode = container.NetworkMode("container:" + d.name(node))
			if d.Env.ClocksShift {
				host.PidMode = container.PidMode(host.NetworkMode)
			}
			host.LogConfig = boundedLog()
			host.Memory = resources.Memory
			host.MemorySwap = resources.MemorySwap
			host.NanoCPUs = resources.NanoCPUs
			host.Mounts = append(mounts, d.sharedMemoryOf(node))
		},
	}
	if service != nil {
		configureService(&request, service)
	}
	if len(p.Command) > 0 {
		request.Entrypoint, request.Cmd = p.Command[:1], p.Command[1:]
	}
	if p.Image == nodes.Sandbox && slices.Equal(request.Entrypoint, []string{nodes.Program}) {
		request.Entrypoint = []string{nodemain.ContainerPath}
	}
	if p.Executable != "" {
		addBuiltServer(&request, p.Executable)
	}
	if p.Image == "" || p.Executable != "" {
		if err := addShownFiles(&request, role.Spec.Shown); err != nil {
			return "", err
		}
	}
	if len(p.Wrapper) > 0 {
		request.Entrypoint = slices.Concat([]string{nodemain.ContainerPath, "node"}, p.Wrapper, request.Entrypoint)
	}
	if !isHelper && d.interceptsSyncs(node) {
		if err := d.interceptSyncs(ctx, &request); err != nil {
			return "", err
		}
	}
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return "", err
	}
	defer cancel()
	made, err := d.conn.provider.CreateContainer(ctx, request)
	if made != nil {
		id = made.GetContainerID()
		d.resources.Store(id, resources)
	}
	if err == nil {
		err = d.writeFiles(ctx, id, mounts, p)
	}
	if err != nil || isHelper {
		return id, err
	}
	if err := d.writeInlineFiles(ctx, node, id); err != nil {
		return id, err
	}
	return id, d.adoptDataDirs(ctx, node, id)
}

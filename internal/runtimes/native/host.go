package native

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/host/memory"
	"github.com/capsize-dev/capsize/internal/node/damage"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
	"github.com/capsize-dev/capsize/internal/runtimes/inimage"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// host is the nodes.Host whose nodes are namespaces. The id of a process is "NODE/NAME".
type host struct {
	nodes.Job
	made    *namespaces
	cluster hub.Cluster
	agents  map[string]*agent.Client

	described *inimage.Cluster
	images    mountedImages

	readMemory func() memory.Status
}

// New returns a host for one cluster.
func New() nodes.Host {
	return &host{agents: map[string]*agent.Client{}, images: mountedImages{byNode: map[string]mountedImage{}}, readMemory: memory.Read}
}

// Open finds the programs on this machine, and makes the namespaces of all nodes.
func (h *host) Open(ctx context.Context, j nodes.Job) (map[string]string, error) {
	h.Job = j
	var err error
	if h.described, err = inimage.New(j, harness.NativeRuntime); err != nil {
		return nil, err
	}
	h.cluster = hub.Cluster{
		Files: map[string]string{}, Sockets: sockets(), Token: rand.Text(),
		Network: h.described.Prefix, Gateway: h.described.Clients, IsProject: j.Spec.Project != nil,
	}
	h.cluster.DiskLimit, h.cluster.TmpLimit = diskSizes(h.readMemory().Total, len(j.Names), j.Env.DiskLimit)
	h.cluster.DisksForget = (j.Env.DisksForget || j.Env.DisksHang) && h.CanForget() == nil // or else the fault is refused
	versions := map[string]string{}
	for _, role := range j.Roles {
		server, err := h.share(role)
		if err != nil {
			return nil, err
		}
		// The path of a shell or of a built executable says nothing about the server.
		if _, isBuilt := j.Env.Servers[role.Name]; server != "" && filepath.Base(server) != "sh" && !isBuilt {
			versions[strings.TrimSpace("program "+role.Name)] = server
		}
	}
	for i, name := range j.Names {
		node := hub.Node{Name: name, Address: h.described.Addresses[i], Hostname: h.described.Hostname(name), RunsImage: h.described.RunsImage(name)}
		node.SharedMemory = h.described.SharedMemory(name)
		h.cluster.Nodes = append(h.cluster.Nodes, node)
	}
	if err := h.shareImages(); err != nil {
		return nil, err
	}
	if h.made, err = makeNamespaces(ctx, h.cluster, j.Env.Progress); err != nil {
		return nil, err
	}
	for _, n := range h.cluster.Nodes {
		h.agents[n.Name] = agent.DialBy(h.made.dial, address(n, hub.AgentPort), h.cluster.Token)
	}
	return versions, nil
}

// share lets the nodes see the programs and the shown files of a role. It returns the path of the server, or "" if that is part of capsize
// or of an image.
func (h *host) share(role nodes.Role) (server string, err error) {
	spec := role.Spec
	first := nodes.Member{Name: role.Nodes[0], Names: role.Nodes}
	isImage := spec.Processes(first)[0].Root != ""
	if spec.Data != "" && spec.Data != hub.Data && !isImage {
		return "", fmt.Errorf("the native runtime mounts each node's disk at %s, but the target expects the disk at %s", hub.Data, spec.Data)
	}
	paths, err := programs(spec, first)
	if err != nil {
		return "", err
	}
	for _, path := range slices.Concat(paths, spec.Shown) {
		if err := h.show(path); err != nil {
			return "", err
		}
	}
	if len(paths) == 0 || isImage {
		return "", nil
	}
	return paths[0], nil
}

// Installed returns nil if this machine has the programs of a Spec and allows namespaces, and otherwise why not.
func Installed(spec nodes.Spec) error {
	if _, err := programs(spec, nodes.Member{Name: "n1", Names: []string{"n1"}}); err != nil {
		return err
	}
	return Allowed()
}

// Allowed returns nil if nodes can run in namespaces here, and otherwise the cause and the remedy. It tries it once.
func Allowed() error { return allowed() }

var allowed = sync.OnceValue(func() error {
	runtimesetup.Run(context.Background(), harness.NativeRuntime, nil)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	made, err := makeNamespaces(ctx, hub.Cluster{Nodes: []hub.Node{{Name: "n1", Address: hub.Address(0)}}, Token: rand.Text()}, nil)
	if err == nil {
		made.close()
	}
	return err
})

// programs returns the paths of the programs of this machine that a node runs, the server first.
func programs(spec nodes.Spec, m nodes.Member) ([]string, error) {
	var paths []string
	for _, p := range spec.Processes(m) {
		if p.Root != "" {
			continue
		}
		for _, name := range p.Runs {
			path, err := installed(name)
			if err != nil {
				return nil, err
			}
			paths = append(paths, path)
		}
		path, err := program(p)
		if err != nil {
			return nil, err
		}
		if path != nodemain.SelfPath {
			paths = append(paths, path)
		}
	}
	return paths, nil
}

// show makes sure that the nodes will see a file or a folder, unless it is one that each node has for itself.
func (h *host) show(path string) error {
	real, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	if real == "/" || slices.Contains(hub.Hidden, real) {
		return nil
	}
	for _, at := range []string{filepath.Clean(path), real} {
		inside := func(folder string) bool { return strings.HasPrefix(at, folder+"/") }
		switch {
		case inside("/dev") || inside("/proc"):
			return nil
		case inside(hub.Data):
			return advice.Refuse("nodes cannot access %s, because each node's own disk is mounted at %s", at, hub.Data).
				Try("move the file or directory out of " + hub.Data)
		case filepath.Dir(at) == "/" || slices.ContainsFunc(hub.Hidden, inside): // the root folder is the node's own
			h.cluster.Files[at] = real
		}
	}
	return nil
}

// sockets returns the paths of this machine's Unix sockets.
func sockets() []string {
	table, _ := os.ReadFile("/proc/net/unix") // which only Linux has
	var paths []string
	for line := range strings.Lines(string(table)) {
		if _, path, named := strings.Cut(strings.TrimSuffix(line, "\n"), " /"); named {
			paths = append(paths, "/"+path)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(paths)))
}

// program returns the path of the program of a process.
func program(p nodes.Process) (string, error) {
	switch {
	case p.Executable != "":
		return p.Executable, nil
	case p.Image == nodes.Sandbox:
		return nodemain.SelfPath, nil
	case p.Image == nodes.Self || len(p.Command) == 0:
		return "", fmt.Errorf("%s runs only in containers", p.Name)
	}
	return installed(p.Command[0])
}

func installed(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return "", advice.Error{Err: fmt.Errorf("%s is not installed on this host: %w", name, err)}.
			Tryf("install %s, add its directory to PATH, or use %s", name, remedy.Set("runtime", "containers"))
	}
	return filepath.Abs(path)
}

// MakeNode returns the place of a node, which Open has made.
func (h *host) MakeNode(_ context.Context, node string) (nodes.Place, error) {
	n := h.cluster.Nodes[slices.Index(h.Names, node)]
	made := nodes.Place{Address: n.Address, Addresses: map[int]string{}, Disk: hub.Data, Agent: h.agents[node]}
	if name := h.described.SDKPlace(node); name != "" {
		made.SDKDir = hub.OnPlainDisk(name)
	}
	for _, port := range h.PortsOf(node) {
		made.Addresses[port] = address(n, port)
	}
	return made, nil
}

func address(n hub.Node, port int) string {
	return netip.AddrPortFrom(n.Address, uint16(port)).String()
}

// Dial connects to a node from the network of the nodes.
func (h *host) Dial(ctx context.Context, address string) (net.Conn, error) {
	return h.made.dial(ctx, address)
}

// Erase empties the disk of a node.
func (h *host) Erase(ctx context.Context, node string) error {
	return h.agents[node].Erase(ctx, hub.Data)
}

// DamageDisk damages a file of a node.
func (h *host) DamageDisk(ctx context.Context, node string, r damage.Request) (damage.Result, error) {
	r.Spare = h.described.ConfigFiles(node, r.Spare)
	return h.agents[node].DamageDisk(ctx, hub.Data, r)
}

// CanForget returns an error if this user cannot have disks that forget.
func (h *host) CanForget() error { return fuseRefused() }

// Watch reports the processes that end, and the disks that run out of space. The cluster is lost if the agent of one of the
// nodes ends, or if its disks are about to use up the memory.
func (h *host) Watch(ctx context.Context, ended func(nodes.Exit)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var watching sync.WaitGroup
	defer watching.Wait()
	shortage := make(chan error, 1)
	watching.Go(func() { shortage <- h.watchMemory(ctx) })
	for _, node := range h.Names {
		watching.Go(func() { h.watchDisks(ctx, node) })
		watching.Go(func() {
			for {
				e, err := h.agents[node].ProgramEnd(ctx)
				if err != nil {
					return
				}
				if e != nil {
					ended(nodes.Exit{Node: node, Process: e.Program, ID: id(node, e.Program), Code: e.Code, Child: e.Child})
				}
			}
		})
	}
	select {
	case err := <-shortage: // nil when ctx has ended
		cancel()
		return err
	case <-h.made.gone:
		cancel()
		return fmt.Errorf("the process that holds the nodes' namespaces exited during the run: %s", h.made.lastWords())
	}
}

// Explain returns the error: those of Open say all that is known.
func (h *host) Explain(_ context.Context, err error) error { return err }

// Close ends all processes of the cluster. The kernel removes the rest.
func (h *host) Close(context.Context) error {
	if h.made != nil {
		h.made.close()
	}
	return nil
}

package quirks

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/quirks/flawed"
	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/virtual"
)

// addFlawedServers adds what a plan cannot describe: the server as a target in Go, and changes of its membership.
func addFlawedServers(c *cli.Catalogue, services map[string]local.Service) {
	services[flawedService] = serveLocally
	flaws := []flawed.Flaw{flawed.None}
	for _, e := range exposers {
		flaws = append(flaws, e.flaw)
	}
	slices.Sort(flaws)
	for _, flaw := range slices.Compact(flaws) {
		c.Targets = append(c.Targets, flawedTarget{flaw})
	}

	leave := &c.Faults[slices.IndexFunc(c.Faults, func(k nemesis.Kind) bool { return k.Name == "leave" })]
	parse := leave.New
	leave.New = func(arg string) (harness.Fault, error) {
		fault, err := parse(arg)
		return withMembership{fault}, err
	}
}

const flawedService = "flawed"

// flawedTarget runs the server in the runtimes that take no command.
type flawedTarget struct{ flaw flawed.Flaw }

func (t flawedTarget) Name() string { return "flawed-" + string(t.flaw) }

func (flawedTarget) About() harness.About {
	return harness.About{Runtimes: []string{harness.VirtualRuntime, harness.LocalRuntime}, AdminCommands: inProcessNode{}.AdminCommands()}
}

func (t flawedTarget) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	if env.Runtime == harness.LocalRuntime {
		return local.Start(ctx, env, local.Spec{Service: flawedService, Args: []string{string(t.flaw)}, Dial: dialLocally})
	}
	dial := func(_ context.Context, n *virtual.Node) (harness.Client, error) {
		return inProcessNode{n}.client(), nil
	}
	cluster, err := virtual.Start(ctx, env, virtual.Spec{Serve: t.serveInProcess, Dial: dial, SyncTime: time.Millisecond})
	return inProcessCluster{cluster}, err
}

func (t flawedTarget) serveInProcess(ctx context.Context, m *virtual.Machine) error {
	journal, err := m.Disk().Open("journal")
	if err != nil {
		return err
	}
	listener, err := m.Listen("tcp", flawed.Port)
	if err != nil {
		return err
	}
	dial := func(ctx context.Context) (net.Conn, error) {
		return m.DialContext(ctx, "tcp", flawed.Primary+flawed.Port)
	}
	return flawed.Serve(ctx, flawed.Machine{Name: m.Name(), Listener: listener, DialPrimary: dial, Journal: journal, WallClock: m.WallClock}, t.flaw)
}

func serveLocally(ctx context.Context, args []string, ready func(address string)) error {
	var member local.Membership
	flags := flag.NewFlagSet(flawedService, flag.ContinueOnError)
	member.Flags(flags)
	if err := flags.Parse(args); err != nil {
		return err
	}
	m, err := flawed.Process(member.Node, member.Data, member.Listen, member.Peers[flawed.Primary], flawed.Flaw(flags.Arg(0)))
	if err != nil {
		return err
	}
	ready(m.Listener.Addr().String())
	return flawed.Serve(ctx, m, flawed.Flaw(flags.Arg(0)))
}

func dialLocally(_ context.Context, n *local.Node) (harness.Client, error) {
	return listClient{&http.Transport{DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		address, err := n.Address()
		if err != nil {
			return nil, err
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}}}, nil
}

// inProcessCluster gives its nodes the admin command.
type inProcessCluster struct{ *virtual.Cluster }

func (c inProcessCluster) Nodes() (nodes []harness.Node) {
	for _, n := range c.Members() {
		nodes = append(nodes, inProcessNode{n})
	}
	return nodes
}

type inProcessNode struct{ *virtual.Node }

func (n inProcessNode) client() listClient {
	return listClient{&http.Transport{DialContext: n.DialContext}}
}

func (inProcessNode) AdminCommands() []string { return []string{"compact"} }

func (inProcessNode) Discards(string) bool { return false }

func (n inProcessNode) Administer(ctx context.Context, command string) (string, error) {
	client := n.client()
	_, err := client.request(ctx, http.MethodPost, "/"+command, "")
	return "", errors.Join(err, client.Close())
}

type listClient struct{ transport *http.Transport }

func (c listClient) Close() error {
	c.transport.CloseIdleConnections()
	return nil
}

func (c listClient) Append(ctx context.Context, key string, element int64) (int64, error) {
	_, err := c.request(ctx, http.MethodPost, "/lists/"+key, fmt.Sprint(element))
	return 0, err
}

func (c listClient) List(ctx context.Context, key string) (elements []int64, _ int64, err error) {
	body, err := c.request(ctx, http.MethodGet, "/lists/"+key, "")
	if err != nil {
		return nil, 0, harness.NotApplied(err)
	}
	err = json.Unmarshal(body, &elements)
	return elements, 0, err
}

func (c listClient) request(ctx context.Context, method, path, body string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://node"+flawed.Port+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()

	switch response.StatusCode {
	case http.StatusOK:
		return io.ReadAll(response.Body)
	case flawed.StatusRejected:
		return nil, harness.NotApplied(errors.New(response.Status))
	}
	return nil, errors.New(response.Status)
}

// withMembership is a fault that sees its cluster as a [membership].
type withMembership struct{ harness.Fault }

func (f withMembership) Supports(c harness.Cluster) error {
	return errors.Join(nemesis.Wipe(nemesis.One).Supports(c), f.Fault.Supports(membership{c}))
}

func (f withMembership) Inject(ctx context.Context, c harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	return f.Fault.Inject(ctx, membership{c}, rng)
}

// membership implements [harness.Members] for the flawed server, of which every running node is a member.
type membership struct{ harness.Cluster }

func (m membership) node(name string) harness.Node {
	nodes := m.Nodes()
	return nodes[slices.IndexFunc(nodes, func(n harness.Node) bool { return n.Name() == name })]
}

func (m membership) RemoveMember(ctx context.Context, name string) error {
	return m.node(name).(harness.Killer).Kill(ctx)
}

func (m membership) AddMember(ctx context.Context, name string) error {
	if err := m.node(name).(harness.DiskWiper).Wipe(ctx); err != nil {
		return err
	}
	return m.node(name).(harness.Killer).Restart(ctx)
}

func (m membership) Members(ctx context.Context) (names []string, _ error) {
	for _, n := range m.Nodes() {
		now, err := n.(harness.ProcessInspector).ProcessState(ctx)
		if err != nil {
			return nil, err
		}
		if now.State == harness.Running {
			names = append(names, n.Name())
		}
	}
	return names, nil
}

package clients

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// inProcess is a host whose nodes are listeners of the test. Every port of a node leads to its listener.
type inProcess struct {
	nodes.Host // a cluster without faults needs no other methods
	injector.Simulator
	job       nodes.Job
	listeners []net.Listener
}

func (h *inProcess) Open(_ context.Context, job nodes.Job) (map[string]string, error) {
	h.job = job
	return nil, nil
}

func (h *inProcess) Network() injector.Network { return simnet.New(h.job.Names, 1, 0) }

func (h *inProcess) Machine(string) (injector.Machine, injector.SimulatedFaults) { return nil, nil }

func (h *inProcess) MakeNode(_ context.Context, node string) (nodes.Place, error) {
	place := nodes.Place{Addresses: map[int]string{}}
	for _, port := range h.job.Spec.Ports {
		place.Addresses[port] = h.listeners[slices.Index(h.job.Names, node)].Addr().String()
	}
	return place, nil
}

func (h *inProcess) Dial(ctx context.Context, address string) (net.Conn, error) {
	for _, l := range h.listeners {
		if inMemory, is := l.(memoryListener); is && l.Addr().String() == address {
			return inMemory.DialContext(ctx)
		}
	}
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

func (h *inProcess) MakeProcess(_ context.Context, node string, p nodes.Process) (string, error) {
	return node + "/" + p.Name, nil
}

func (h *inProcess) State(context.Context, string) (nodes.State, error) {
	return nodes.State{Running: true, Started: time.Now()}, nil
}

func (h *inProcess) Watch(ctx context.Context, _ func(nodes.Exit)) error {
	<-ctx.Done()
	return nil
}

func (h *inProcess) Start(context.Context, string) error                              { return nil }
func (h *inProcess) CopyLog(context.Context, io.Writer, string, time.Time, int) error { return nil }
func (h *inProcess) Explain(_ context.Context, err error) error                       { return err }
func (h *inProcess) Close(context.Context) error                                      { return nil }

// testCluster is a cluster of a plan on an inProcess host.
type testCluster struct {
	*Clients
	t     *testing.T
	nodes []*nodes.Node
}

// startInProcess sets up a cluster with a node for each listener, and does not ask whether the nodes are ready. The server's executable is
// that of the test, unless the plan has another.
func startInProcess(t *testing.T, p plans.Plan, w harness.Workload, listeners ...net.Listener) (testCluster, error) {
	t.Helper()
	if p.Run == nil {
		p.Run = plans.Command{os.Args[0]}
	}
	made, err := New(p, Config{
		First:      placeholder.Values{Member: nodes.Member{Name: "n1", Names: nodes.Names(1)}},
		Option:     func(key string, _ ...string) remedy.Text { return remedy.Plain(key) },
		Executable: func(*nodes.Node) string { return p.Run[0] },
	})
	if err != nil {
		return testCluster{}, err
	}

	env := harness.Env{Nodes: len(listeners), Workload: w}
	spec := made.Spec(Cluster{})
	spec.Processes = func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server", Command: p.Run}} }
	spec.Ready = func(context.Context, *nodes.Node) error { return nil }
	spec.Leader = nil
	spec.Leaders = nil
	spec.LeaderOptional = false
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cluster, err := nodes.Start(ctx, &inProcess{listeners: listeners}, env, spec)
	if err != nil {
		return testCluster{}, err
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	return testCluster{made, t, cluster.Nodes()[0].(*nodes.Node).Cluster().Members()}, nil
}

func mustStartInProcess(t *testing.T, plan string, listeners ...net.Listener) testCluster {
	t.Helper()
	c, err := startInProcess(t, parsePlan(t, plan), harness.Workload{}, listeners...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func parsePlan(t *testing.T, text string) plans.Plan {
	t.Helper()
	p, err := plans.Parse([]byte(strings.TrimPrefix(text, "\n")), "the plan")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// client returns a new client of the node with an index.
func (c testCluster) client(index int) *templateClient {
	client := c.newTemplateClient(c.nodes[index])
	c.t.Cleanup(func() { _ = client.Close() })
	return client
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener
}

func serveHTTP(t *testing.T, handler http.HandlerFunc) net.Listener {
	t.Helper()
	listener := listen(t)
	server := &http.Server{Handler: handler}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return listener
}

// servedBy returns a cluster whose nodes n1 and n2 are both one handler.
func servedBy(t *testing.T, p plans.Plan, w harness.Workload, handler http.HandlerFunc) testCluster {
	t.Helper()
	c, err := startInProcess(t, p, w, serveHTTP(t, handler), serveHTTP(t, handler))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

package nodes_test

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/httpcall"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const clientPort = 8080

// refusingHost is a host whose client port cannot be dialed.
type refusingHost struct {
	*fake
	address   string
	errors    []error // of the attempts to connect; the last one repeats, and without any they hang
	listening []int
}

func (h *refusingHost) MakeNode(ctx context.Context, node string) (nodes.Place, error) {
	place, err := h.fake.MakeNode(ctx, node)
	place.Address = netip.MustParseAddr("192.0.2.1")
	place.Addresses = map[int]string{clientPort: h.address}
	return place, err
}

func (h *refusingHost) Dial(ctx context.Context, _ string) (net.Conn, error) {
	if len(h.errors) == 0 {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	err := h.errors[0]
	if len(h.errors) > 1 {
		h.errors = h.errors[1:]
	}
	if err == nil {
		conn, _ := net.Pipe()
		return conn, nil
	}
	return nil, err
}

func (h *refusingHost) ListeningPorts(string) []int { return h.listening }

func (h *refusingHost) start(t *testing.T, env harness.Env) *nodes.Node {
	h.fake = newFake(t)
	env.Nodes = 1
	cluster, err := nodes.Start(t.Context(), h, env, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server"}} },
		Ports:     []int{clientPort},
		Ready:     func(context.Context, *nodes.Node) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	return cluster.(*nodes.Cluster).Node("n1")
}

func TestADetachedDialEndsWithItsRequest(t *testing.T) {
	node := (&refusingHost{address: "192.0.2.1:8080"}).start(t, harness.Env{})
	request, abandon := context.WithCancel(t.Context())
	abandon()

	detached, cancel := context.WithTimeout(context.WithoutCancel(httpcall.AttachCaller(request)), time.Minute)
	defer cancel()
	if _, err := node.DialPort(detached, clientPort); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
}

func TestOnlyCapsizesOwnFailureToConnectEndsTheRun(t *testing.T) {
	const published, direct = "127.0.0.1:32768", "192.0.2.1:8080"
	refused := os.NewSyscallError("connect", syscall.ECONNREFUSED)
	listening := []int{clientPort}

	for name, c := range map[string]struct {
		host refusingHost
		want string
	}{
		"the proxy has exited":      {refusingHost{address: published, errors: []error{refused}, listening: listening}, "no longer forwards"},
		"no descriptor":             {refusingHost{address: direct, errors: []error{syscall.EMFILE}}, "out of file descriptors"},
		"no port in another sender": {refusingHost{address: direct, errors: []error{errors.New("connect: " + syscall.EADDRNOTAVAIL.Error())}}, "out of local ports"},
		"the node does not listen":  {refusingHost{address: published, errors: []error{refused}, listening: []int{9090}}, ""},
		"the node has just started": {refusingHost{address: published, errors: []error{refused, nil}, listening: listening}, ""},
		"the node itself refuses":   {refusingHost{address: direct, errors: []error{refused}, listening: listening}, ""},
		"a timeout":                 {refusingHost{address: published, errors: []error{context.DeadlineExceeded}, listening: listening}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var failures []string
			env := harness.Env{Event: func(e harness.Event) {
				if e.Kind == harness.ClientFailed {
					failures = append(failures, e.Text)
				}
			}}
			if _, err := c.host.start(t, env).DialPort(t.Context(), clientPort); !errors.Is(err, harness.ErrNotApplied) {
				t.Errorf("the error is %v", err)
			}
			if got := strings.Join(failures, "\n"); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
				t.Errorf("the run ends with %q, want %q", got, c.want)
			}
		})
	}
}

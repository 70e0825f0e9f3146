package targets_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/capsize-dev/capsize/internal/compose/detect"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
)

func protocolOf(t *testing.T, l net.Listener) string {
	dial := func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", l.Addr().String())
	}
	return detect.Protocol(t.Context(), dial, builtin.Protocols())
}

// imitate starts a server that handles one message on each connection.
func imitate(t *testing.T, p datastoretest.Port) net.Listener {
	return containerstest.Listen(t, func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		time.Sleep(p.Delay)
		_, _ = io.WriteString(conn, string(p.Greeting))

		message := make([]byte, 4096)
		size, _ := conn.Read(message)
		reply := p.Otherwise
		for prefix, own := range p.Replies {
			if strings.HasPrefix(string(message[:size]), string(prefix)) {
				reply = own
			}
		}
		_, _ = io.WriteString(conn, string(reply))
	})
}

// Each port gets the probes of all datastores, so that a new probe cannot claim another datastore's port.
func TestDetectionTellsClientPortsFromOthers(t *testing.T) {
	t.Parallel()
	for _, d := range declarations(t) {
		for _, port := range d.suite.Ports {
			var want string
			if port.IsForClients {
				want = d.Protocol().Name
			}
			if got := protocolOf(t, imitate(t, port)); got != want {
				t.Errorf("%s, %s: got %q, want %q", d.Name, port.Name, got, want)
			}
		}
	}
}

func TestDetectionRecognizesOtherServers(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.NotFoundHandler())
	defer web.Close()
	rpcListener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	rpc := grpc.NewServer()
	go func() { _ = rpc.Serve(rpcListener) }()
	defer rpc.Stop()

	for want, l := range map[string]net.Listener{"http": web.Listener, "grpc": rpcListener, "": imitate(t, datastoretest.Port{Otherwise: "hello\n"})} {
		if got := protocolOf(t, l); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDetectionGivesUpOnASilentPort(t *testing.T) {
	t.Parallel()
	var connections atomic.Int32
	l := containerstest.Listen(t, func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		connections.Add(1)
		_, _ = io.Copy(io.Discard, conn)
	})
	if got := protocolOf(t, l); got != "" || connections.Load() > 2 {
		t.Errorf("got %q after %d connections, want nothing after two", got, connections.Load())
	}
}

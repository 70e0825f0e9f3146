package router

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"testing"
)

// startRouter runs a router for the nodes n1, n2 and n3, of which n3 is unreachable. Each server sends its address and then echoes.
// The result connects to the control port.
func startRouter(t *testing.T) func() net.Conn {
	t.Helper()
	listen := func() net.Listener {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		return listener
	}
	clients, control := listen(), listen()

	r := &Router{Log: io.Discard, Dial: func(_ context.Context, _, address string) (net.Conn, error) {
		if address == "n3:80" {
			return nil, errors.New("no route to n3")
		}
		near, far := net.Pipe()
		go func() {
			_, _ = fmt.Fprintln(far, address)
			_, _ = io.Copy(far, far)
		}()
		return near, nil
	}}
	go func() { _ = r.Run(t.Context(), clients, control, []string{"80", "n1", "n2", "n3"}) }()

	return func() net.Conn {
		conn, err := net.Dial("tcp", control.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
}

func TestATunnelOutlastsAChangeOfLeader(t *testing.T) {
	connect := startRouter(t)
	conn := connect()
	if err := Tunnel(t.Context(), conn, "n2"); err != nil {
		t.Fatal(err)
	}
	for _, leader := range []string{"n2", "n1"} {
		if err := Tell(t.Context(), connect(), leader); err != nil {
			t.Fatal(err)
		}
	}

	_, _ = fmt.Fprintln(conn, "hello")
	for _, want := range []string{"n2:80", "hello"} {
		if got, err := readLine(conn, 20); got != want || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func TestATunnelLeadsOnlyToReachableNodes(t *testing.T) {
	connect := startRouter(t)
	for node, want := range map[string]string{"n3": "no route to n3", "n4": "EOF", "n1:22": "EOF", "": "EOF"} {
		if err := Tunnel(t.Context(), connect(), node); err == nil || err.Error() != want {
			t.Errorf("a tunnel to %q: got %v, want %s", node, err, want)
		}
	}
}

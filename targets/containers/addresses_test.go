package containers_test

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/targets/containers"
)

// A proxy would keep the descriptors of these connections for as long as the server is paused.
func TestAbandonedConnectionsPassNoProxy(t *testing.T) {
	t.Parallel()
	node := startSpec(t, 1, serving(visitor), containers.Start).Node("n1")
	if !hasRouteTo(t, node.IP().AsSlice()) {
		t.Skip("the engine's bridges are not in this network namespace")
	}
	serves := func() bool { return visits(t.Context(), node, "tcp n1") == "ok\n" }
	until(t, "the server serves", serves)
	if err := node.Pause(t.Context()); err != nil {
		t.Fatal(err)
	}

	want := net.JoinHostPort(node.IP().String(), fmt.Sprint(visitPort))
	for range 100 {
		conn, err := node.DialPort(t.Context(), visitPort)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
		if got := conn.RemoteAddr().String(); got != want {
			t.Fatalf("the client has connected to %s, want %s", got, want)
		}
	}

	if err := node.Resume(t.Context()); err != nil {
		t.Fatal(err)
	}
	until(t, "the server serves again", serves)
}

// hasRouteTo reports whether an address is in the subnet of one of this machine's interfaces.
func hasRouteTo(t *testing.T, ip net.IP) bool {
	t.Helper()
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, address := range addresses {
		if subnet, ok := address.(*net.IPNet); ok && subnet.Contains(ip) {
			return true
		}
	}
	return false
}

func TestWithoutABridgeClientsUseThePublishedPort(t *testing.T) {
	t.Parallel()
	node := startSpec(t, 1, serving(visitor), containers.StartWithoutBridge).Node("n1")
	if docker(t).Container != "" {
		t.Skip("published ports cannot be reached from a container")
	}
	if address := node.Address(visitPort); !strings.HasPrefix(address, "127.0.0.1:") {
		t.Errorf("clients connect to %s", address)
	}
	until(t, "the server serves", func() bool { return visits(t.Context(), node, "tcp n1") == "ok\n" })
}

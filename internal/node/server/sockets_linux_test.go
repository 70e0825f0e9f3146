package server

import (
	"net"
	"net/netip"
	"slices"
	"testing"
)

func TestBothSourcesOfSocketsAgree(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	conn, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()

	server := netip.MustParseAddrPort(listener.Addr().String())
	client := netip.MustParseAddrPort(conn.LocalAddr().String())
	wanted := []tcpSocket{
		{connection{server, netip.AddrPortFrom(netip.IPv4Unspecified(), 0)}, tcpListening},
		{connection{client, server}, tcpEstablished},
	}
	for name, list := range map[string]func() ([]tcpSocket, error){"proc": readSocketTables, "netlink": querySockets} {
		t.Run(name, func(t *testing.T) {
			all, err := list()
			if err != nil && name == "netlink" {
				t.Skipf("the kernel has no inet_diag: %v", err)
			}
			for _, want := range wanted {
				if !slices.Contains(all, want) {
					t.Errorf("%v is missing (error: %v)", want, err)
				}
			}
		})
	}
}

func TestOnlyOwnConnectionsCountAsContacts(t *testing.T) {
	socket := func(local, remote string, state tcpState) tcpSocket {
		return tcpSocket{connection{netip.MustParseAddrPort(local), netip.MustParseAddrPort(remote)}, state}
	}
	const closeWait = 8
	found := summarizeSockets([]tcpSocket{
		socket("10.0.0.1:80", "10.0.0.2:40000", tcpEstablished),
		socket("10.0.0.1:40001", "10.0.0.3:6379", tcpEstablished),
		socket("10.0.0.1:40002", "10.0.0.3:6379", tcpEstablished),
		socket("10.0.0.1:40003", "10.0.0.4:6379", closeWait),
		socket("[::]:80", "[::]:0", tcpListening),
	})
	if want := []netip.AddrPort{netip.MustParseAddrPort("0.0.0.0:80")}; !slices.Equal(found.Listeners, want) {
		t.Errorf("the listeners are %v, want %v", found.Listeners, want)
	}
	if want := []netip.Addr{netip.MustParseAddr("10.0.0.3")}; !slices.Equal(found.Contacted, want) {
		t.Errorf("the contacts are %v, want %v", found.Contacted, want)
	}
}

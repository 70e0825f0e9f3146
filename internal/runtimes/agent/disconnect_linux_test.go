package agent

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/disconnect"
)

func TestAConnectionEndsDuringItsResponse(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	addresses, err := two.Addresses(limited(t))
	must(t, err)

	for ending, want := range map[disconnect.Ending]struct {
		response string
		err      error
	}{
		disconnect.Reset: {"", unix.ECONNRESET},
		disconnect.Close: {"resp", nil},
	} {
		for _, address := range addresses {
			if address.IsLinkLocalUnicast() {
				continue
			}
			client, server := pairAt(t, one, two, address)
			must(t, two.Disconnect(limited(t), disconnect.Plan{Endings: []disconnect.Ending{ending}}))

			_, err := io.WriteString(server, "response")
			must(t, err)
			response, err := io.ReadAll(client)
			if string(response) != want.response || !errors.Is(err, want.err) {
				t.Errorf("%s at %s: the client got %q and %v", ending, address, response, err)
			}
			if _, err := server.Read(make([]byte, 1)); !errors.Is(err, unix.ECONNABORTED) {
				t.Errorf("%s at %s: the server got %v", ending, address, err)
			}
			if counts, err := two.StopDisconnecting(limited(t)); err != nil || counts[ending] != 1 {
				t.Errorf("%s at %s: counted %v, error %v", ending, address, counts, err)
			}
		}
	}

	go serveEcho(two.listen(t))
	conn, err := one.dial(t, two, testTimeout)
	must(t, err)
	echo(t, conn)
}

func TestADisconnectSparesClients(t *testing.T) {
	two := world(t, 2)[1]
	listener := two.listen(t)
	go serveEcho(listener)
	must(t, two.Disconnect(limited(t), disconnect.Plan{Endings: []disconnect.Ending{disconnect.Reset}}))

	client, err := net.DialTimeout("tcp4", listener.Addr().String(), testTimeout)
	must(t, err)
	defer func() { _ = client.Close() }()
	echo(t, client)
}

// pairAt returns both ends of a connection to one address of a member, which keeps listening.
func pairAt(t *testing.T, from, to *member, address netip.Addr) (client, server net.Conn) {
	t.Helper()
	var listener net.Listener
	var err error
	to.inside(t, func() { listener, err = net.Listen("tcp", netip.AddrPortFrom(address, 0).String()) })
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	from.inside(t, func() { client, err = net.DialTimeout("tcp", listener.Addr().String(), testTimeout) })
	must(t, err)
	server, err = listener.Accept()
	must(t, err)

	for _, conn := range []net.Conn{client, server} {
		t.Cleanup(func() { _ = conn.Close() })
		must(t, conn.SetDeadline(time.Now().Add(testTimeout)))
	}
	return client, server
}

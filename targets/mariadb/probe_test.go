package mariadb

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/compose/detect"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestTheProbeFinishesTheHandshake(t *testing.T) {
	t.Parallel()
	received := make(chan string, 2)
	l := containerstest.Listen(t, func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		for _, packet := range []string{
			framed(0, []byte("\x0a11.8.3-MariaDB\x00\x05\x00\x00\x00abcdefgh\x00")), framed(2, []byte("\xfecaching_sha2_password\x00")),
		} {
			_, _ = io.WriteString(conn, packet)
			response := make([]byte, 4096)
			size, _ := conn.Read(response)
			received <- string(response[:size])
		}
	})

	dial := func(context.Context) (net.Conn, error) { return net.Dial("tcp", l.Addr().String()) }
	if got := detect.Protocol(t.Context(), dial, []nodes.Protocol{Protocol()}); got != "mysql" {
		t.Fatalf("got %q", got)
	}
	if login, password := <-received, <-received; !strings.Contains(login, "capsize-probe") || password != framed(3, nil) {
		t.Errorf("the server received %q and %q, want a login and an empty password", login, password)
	}
}

package postgres

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// ready is the message that ends a response.
const ready = "Z\x00\x00\x00\x05I"

// respondingWith returns a connection to a server that sends some bytes for the first statement. It hangs up unless they are complete.
func respondingWith(t *testing.T, response string) conn {
	listener := containerstest.Listen(t, func(client net.Conn) {
		defer func() { _ = client.Close() }()
		server := pgproto3.NewBackend(client, client)
		_, _ = server.ReceiveStartupMessage()
		server.Send(&pgproto3.AuthenticationOk{})
		server.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
		_ = server.Flush()
		_, _ = server.Receive()
		_, _ = io.WriteString(client, response)
		if strings.HasSuffix(response, ready) {
			_, _ = io.Copy(io.Discard, client)
		}
	})
	dial := func(context.Context) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }
	c, err := connect(t.Context(), dial, nodes.Access{User: "node"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestWhatTheResponseToACommitMeans(t *testing.T) {
	for response, want := range map[string]error{
		"C\x00\x00\x00\x0bCOMMIT\x00" + ready:   nil,
		"C\x00\x00\x00\x0dROLLBACK\x00" + ready: harness.ErrAborted,
		"C\x00\x00\x00\x0aCOMMIT" + ready:       harness.ErrMalformed,
		"C\x00\x00\x00\x0bCOM":                  io.ErrUnexpectedEOF,
	} {
		_, err := respondingWith(t, response).Query(t.Context(), "COMMIT")
		if !errors.Is(err, want) || errors.Is(err, harness.ErrMalformed) != (want == harness.ErrMalformed) {
			t.Errorf("%q: got %v, want %v", response, err, want)
		}
	}
}

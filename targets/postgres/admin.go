package postgres

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// adminCommands returns the commands that need only a connection to the database.
func (s server) adminCommands() []nodes.AdminCommand {
	onPrimary := func(statement string) func(context.Context, *nodes.Node) (string, error) {
		return func(ctx context.Context, n *nodes.Node) (string, error) {
			return "ran " + statement + " on the primary", s.execute(ctx, n, n.DialLeader, statement)
		}
	}
	return []nodes.AdminCommand{
		{Name: "checkpoint", Doc: "run CHECKPOINT; on a standby, that forces a restartpoint",
			Run: func(ctx context.Context, n *nodes.Node) (string, error) {
				return "ran CHECKPOINT", s.execute(ctx, n, n.Port(s.Port), "CHECKPOINT")
			}},
		{Name: "vacuum", Doc: "remove dead rows and freeze the others, on the primary", Run: onPrimary("VACUUM FREEZE")},
		{Name: "vacuum-full", Doc: "rewrite every table and index, on the primary", Run: onPrimary("VACUUM FULL")},
	}
}

// execute runs a statement on a new connection.
func (s server) execute(ctx context.Context, n *nodes.Node, dial nodes.Dialer, statement string) error {
	c, err := connect(ctx, dial, s.Access, n.TLS())
	if err != nil {
		return harness.NotApplied(err)
	}
	defer func() { _ = c.Close() }()
	_, err = c.Query(ctx, statement)
	return err
}

// maxResponse is how many bytes of a response from Patroni are read.
const maxResponse = 4 << 10

// switchover asks a node's Patroni to replace the primary by a standby of its choice.
func (s server) switchover(ctx context.Context, n *nodes.Node) (string, error) {
	primary, err := s.leader(ctx, n)
	if err != nil {
		return "", harness.NotApplied(err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://localhost/switchover",
		strings.NewReader(fmt.Sprintf(`{"leader": %q}`, primary)))
	if err != nil {
		return "", harness.NotApplied(err)
	}

	transport := http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		conn, err := n.DialPort(ctx, patroniPort)
		return conn, harness.NotApplied(err)
	}}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxResponse)) // the status says what happened

	switch response.StatusCode {
	case http.StatusOK:
		return "switched over from " + primary, nil
	case http.StatusBadRequest, http.StatusPreconditionFailed: // such as when no standby is a candidate
		return "", harness.NotApplied(fmt.Errorf("%s: %s", response.Status, body))
	}
	return "", fmt.Errorf("%s: %s", response.Status, body)
}

package mariadb

import (
	"context"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// route returns the dialer for the server that a node's statements go to.
type route func(*nodes.Node) nodes.Dialer

func (s server) ownPort(n *nodes.Node) nodes.Dialer { return n.Port(s.Port) }

func toPrimary(n *nodes.Node) nodes.Dialer { return n.DialLeader }

// adminCommands returns the operator's commands. Those that write take the given route, because a replica must not be written to.
func (s server) adminCommands(writes route) []nodes.AdminCommand {
	return []nodes.AdminCommand{
		{
			Name: "optimize", Doc: "rebuild the tables on every node, as a schema change does",
			Run: s.execute(writes, "rebuilt the tables", "OPTIMIZE TABLE capsize_objects, capsize_queues, capsize_accounts"),
		},
		{
			// The lock ends with the connection, so a command that is abandoned does not leave the node desynced.
			Name: "backup-lock", Doc: "hold the global read lock for a second, as a backup does; the node stops applying transactions",
			Run: s.execute(s.ownPort, "held the global read lock for 1 s", "FLUSH TABLES WITH READ LOCK", "DO SLEEP(1)", "UNLOCK TABLES"),
		},
	}
}

// execute returns a command that sends statements over one connection.
func (s server) execute(to route, did string, statements ...string) func(context.Context, *nodes.Node) (string, error) {
	return func(ctx context.Context, n *nodes.Node) (string, error) {
		c, err := connect(ctx, to(n), s.Access, n.TLS())
		if err != nil {
			return "", harness.NotApplied(err)
		}
		defer func() { _ = c.Close() }()

		for _, statement := range statements {
			if _, err := c.Query(ctx, statement); err != nil {
				return "", err
			}
		}
		return did, nil
	}
}

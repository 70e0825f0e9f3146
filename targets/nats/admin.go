package nats

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// operator is the name and the password of the user of the system account, which alone may manage servers.
const operator = "operator"

// adminCommands returns the commands of an ordinary user. No request makes a replica compact its Raft log, but an orderly stop does.
func (d *deployment) adminCommands() []nodes.AdminCommand {
	return []nodes.AdminCommand{
		{
			Name: "transfer-leadership", Doc: "make the node the stream's leader, or make it step down if it is",
			Run: d.transferLeadership, NeedsPeers: true,
		},
		{Name: "backup", Doc: "download a snapshot of the stream's files", Run: d.backup},
		{Name: "churn", Doc: "create, use, scale, mirror and delete other streams, as other applications do", Run: d.churn},
	}
}

// withOperatorCommands adds the commands that need the system account or the monitoring port. A seed chooses a command by its position.
func withOperatorCommands(commands []nodes.AdminCommand) []nodes.AdminCommand {
	commands = slices.Insert(commands, 1, nodes.AdminCommand{
		Name: "transfer-meta-leadership", Doc: "transfer the leadership of the metadata, which the new leader snapshots",
		Run: transferMetaLeadership, NeedsPeers: true,
	})
	return append(commands,
		nodes.AdminCommand{Name: "inspect", Doc: "list the node's connections, streams and consumers, as monitoring does", Run: inspect},
		nodes.AdminCommand{Name: "reload", Doc: "make the node read its configuration again", Run: reload},
	)
}

// asUser makes requests over a new connection to a node, in the account that has the stream.
func asUser(ctx context.Context, n *nodes.Node, do func(context.Context, *Client) error) error {
	return with(ctx, askLimit, &Client{dial: n.Port(clientPort)}, do)
}

// asOperator makes requests over a new connection to a node, in the system account.
func asOperator(ctx context.Context, n *nodes.Node, do func(context.Context, *Client) error) error {
	return with(ctx, askLimit, &Client{dial: n.Port(clientPort), options: []nats.Option{nats.UserInfo(operator, operator)}}, do)
}

func with(ctx context.Context, limit time.Duration, c *Client, do func(context.Context, *Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit) // a cluster without a leader does not respond
	defer cancel()
	defer func() { _ = c.Close() }()
	return do(ctx, c)
}

func (d *deployment) transferLeadership(ctx context.Context, n *nodes.Node) (did string, err error) {
	err = with(ctx, askLimit, d.client(n), func(ctx context.Context, c *Client) (err error) {
		did, err = c.stepDown(ctx, "STREAM.LEADER.STEPDOWN."+stream, "stream leader")
		return err
	})
	return did, err
}

func transferMetaLeadership(ctx context.Context, n *nodes.Node) (did string, err error) {
	err = asOperator(ctx, n, func(ctx context.Context, c *Client) (err error) {
		did, err = c.stepDown(ctx, "META.LEADER.STEPDOWN", "metadata leader")
		return err
	})
	return did, err
}

// stepDown asks a leader to step down in favor of the client's server. The leader rejects that if it is that server, or if it is older
// than NATS 2.11. It then chooses its successor itself.
func (c *Client) stepDown(ctx context.Context, api, role string) (did string, err error) {
	conn, err := c.connected(ctx)
	if err != nil {
		return "", err
	}
	successor := conn.ConnectedServerName()
	did = fmt.Sprintf("made the %s step down in favor of %s", role, nodeName(successor))
	err = c.request(ctx, api, map[string]any{"placement": map[string]string{"preferred": successor}}, nil)

	if errors.As(err, new(*jetstream.APIError)) {
		did = fmt.Sprintf("made the %s step down", role)
		err = c.request(ctx, api, nil, nil)
	}
	if err != nil {
		return "", err
	}
	return did, nil
}

// backup downloads a snapshot of the stream and discards it, as "nats stream backup" would.
func (d *deployment) backup(ctx context.Context, n *nodes.Node) (did string, err error) {
	err = with(ctx, askLimit, d.client(n), func(ctx context.Context, c *Client) error {
		size, err := c.download(ctx)
		if err == nil {
			did = fmt.Sprintf("downloaded a backup of %d bytes", size)
		}
		return err
	})
	return did, err
}

// download returns the size of a snapshot of the stream. The server sends it in chunks, and then an empty message.
func (c *Client) download(ctx context.Context) (size int, err error) {
	conn, err := c.connected(ctx)
	if err != nil {
		return 0, err
	}
	chunks, err := conn.SubscribeSync(conn.NewInbox())
	if err != nil {
		return 0, err
	}
	if err := c.request(ctx, "STREAM.SNAPSHOT."+stream, map[string]any{"deliver_subject": chunks.Subject, "no_consumers": true}, nil); err != nil {
		return 0, err
	}

	for {
		chunk, err := chunks.NextMsgWithContext(ctx)
		if err != nil {
			return 0, err
		}
		if len(chunk.Data) == 0 {
			if status := chunk.Header.Get("Status"); status != "" && status != "204" {
				return 0, fmt.Errorf("the backup ended with status %s: %s", status, chunk.Header.Get("Description"))
			}
			return size, nil
		}
		size += len(chunk.Data)
		if chunk.Reply != "" {
			_ = chunk.Respond(nil) // flow control; without it, the next chunk times out
		}
	}
}

// inspect discards what it reads. The server takes the locks of everything that it describes, beside the load.
func inspect(ctx context.Context, n *nodes.Node) (did string, err error) {
	for _, page := range []string{
		"/varz", "/connz?subs=detail&state=all&auth=true", "/routez?subs=detail", "/subsz?subs=true", "/accountz?acc=$G", "/accstatz",
		"/jsz?consumers=true&config=true&raft=true",
	} {
		if err := monitor(ctx, n, page, new(struct{})); err != nil {
			return "", err
		}
	}

	return "", asUser(ctx, n, func(ctx context.Context, c *Client) error {
		for _, api := range []string{"INFO", "STREAM.NAMES", "STREAM.LIST", "CONSUMER.NAMES." + stream, "CONSUMER.LIST." + stream} {
			if err := c.request(ctx, api, nil, nil); err != nil {
				return fmt.Errorf("%s: %w", api, err)
			}
		}
		return c.request(ctx, "STREAM.INFO."+stream, map[string]any{"subjects_filter": ">", "deleted_details": true}, nil)
	})
}

// reload has the effect of SIGHUP.
func reload(ctx context.Context, n *nodes.Node) (did string, err error) {
	return "", asOperator(ctx, n, func(ctx context.Context, c *Client) error {
		conn, err := c.connected(ctx)
		if err != nil {
			return err
		}
		return c.requestAt(ctx, "$SYS.REQ.SERVER."+conn.ConnectedServerId()+".RELOAD", nil, nil)
	})
}

package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any ZooKeeper server. The login uses the digest scheme, and its database is the path under which clients
// create their znodes. Clients call sync before each read. Only the leader and the version need a four-letter word, which is srvr.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "zookeeper", Port: clientPort, Client: (*Client)(nil), Family: family(), Spec: protocolSpec}
}

func protocolSpec(a nodes.Access) nodes.Spec {
	e := ensemble(a)
	return nodes.Spec{
		Ready: e.acceptsWrites, Leader: e.leader, LeaderOptional: true, Current: e.catchUpAll,
		Dial: func(ctx context.Context, n *nodes.Node) (harness.Client, error) {
			client, err := e.client(ctx, n, true)
			if err != nil {
				return nil, err
			}
			return client, nil
		},
		Version: func(ctx context.Context, n *nodes.Node) (string, string, error) {
			name, number, _ := e.version(ctx, n) // srvr may be disabled
			return name, number, nil
		},
	}
}

func (e ensemble) client(ctx context.Context, n *nodes.Node, syncReads bool) (*Client, error) {
	connect := func(ctx context.Context, timeout time.Duration) (*session, error) { return e.open(ctx, n, timeout) }
	c, err := newClient(ctx, connect, syncReads)
	if err != nil {
		return nil, err
	}
	c.root = strings.TrimSuffix(path.Join("/", e.Database), "/")
	c.prefix = e.Prefix
	return c, nil
}

// acceptsWrites returns nil if the login can create a znode through the node. It also creates the clients' root. Only a write can show
// that a login is wrong, because the digest scheme accepts any password and leaves the decision to the ACLs.
func (e ensemble) acceptsWrites(ctx context.Context, n *nodes.Node) error {
	c, err := e.client(ctx, n, true)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()

	probe := c.root + "/capsize-ready"
	err = c.createWithParents(ctx, probe)
	if errors.Is(err, zk.ErrNoAuth) || errors.Is(err, zk.ErrInvalidPath) {
		return advice.Refuse("cannot create the znode %s on %s: %v", probe, n.Name(), err).
			Try("set the login to USER:PASSWORD/PATH, with a path under which that user may create znodes")
	}
	if err != nil {
		return fmt.Errorf("cannot create the znode %s: %w", probe, err)
	}
	return nil
}

// createWithParents creates a znode and its missing ancestors, unless it exists. It does not touch the ancestors that exist, for which
// the login may have no permission.
func (c *Client) createWithParents(ctx context.Context, znode string) error {
	err := c.create(ctx, znode, nil)
	if parent := path.Dir(znode); errors.Is(err, zk.ErrNoNode) && parent != "/" {
		if err := c.createWithParents(ctx, parent); err != nil {
			return err
		}
		err = c.create(ctx, znode, nil)
	}
	if errors.Is(err, zk.ErrNodeExists) {
		return nil
	}
	return err
}

package nats

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any NATS server with JetStream. A password without a user is a token. It creates one stream, with a replica
// on each server up to a maximum of five. The stream's leader serves reads.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "nats", Port: clientPort, Client: fullClient{}, Family: family(), Spec: func(a nodes.Access) nodes.Spec {
		d := &deployment{access: a, identities: map[string]identity{}}
		return nodes.Spec{
			Form: d.form, Ready: d.ready, Leader: d.leader, LeaderOptional: true, Current: d.current, Dial: d.dial, Version: d.version,
			Admin: d.adminCommands(),
		}
	}}
}

// fullClient has the operations of a bucket, of queues and of logs.
type fullClient struct {
	watchClient
	queues
}

// AppendRecord publishes a record that can be deleted. Like [QueueClient.AppendRecord], it gives the message an ID.
func (f fullClient) AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	name := key + "." + decimal(value)
	return f.put(ctx, name, decimal(value), jetstream.WithMsgID(name))
}

// settingFor returns the kind of stream that a workload needs. A bucket keeps only the last message of each subject.
func settingFor(w harness.Workload) setting {
	return setting{queues: w.Datatype == "queue" || w.Datatype == "log"}
}

// loginOptions returns the options of a connection that log in.
func loginOptions(user, password string) []nats.Option {
	if user == "" {
		return []nats.Option{nats.Token(password)}
	}
	return []nats.Option{nats.UserInfo(user, password)}
}

// identity is what a server says about itself when a client connects.
type identity struct {
	name, version string
	cluster       string // "" if the server is not clustered
	hasJetStream  bool
}

func (c *Client) identify(ctx context.Context) (identity, error) {
	conn, err := c.connected(ctx)
	if err != nil {
		return identity{}, err
	}
	hasJetStream, _ := conn.ConnectedServerJetStream()
	return identity{
		name: conn.ConnectedServerName(), version: conn.ConnectedServerVersion(),
		cluster: conn.ConnectedClusterName(), hasJetStream: hasJetStream,
	}, nil
}

// deployment is a set of NATS servers that capsize has not configured. Only their client port is known.
type deployment struct {
	access nodes.Access

	mu         sync.Mutex
	identities map[string]identity // by node; remembered because a node that is down cannot be asked
}

func (d *deployment) client(n *nodes.Node) *Client {
	c := &Client{dial: n.Port(d.access.Port), options: loginOptions(d.access.User, d.access.Password)}
	if config := n.TLS(); config != nil {
		c.secure(config)
	}
	return c
}

func (d *deployment) dial(_ context.Context, n *nodes.Node) (harness.Client, error) {
	c := d.client(n)
	c.hasReplica = d.identityOf(n).hasJetStream && d.storageServers(n) <= maxReplicas
	return fullClient{watchClient{c}, &QueueClient{client: c, consumers: map[string]bool{}}}, nil
}

func (d *deployment) identityOf(n *nodes.Node) identity {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.identities[n.Name()]
}

// storageServers returns how many servers of the node's cluster have JetStream.
func (d *deployment) storageServers(n *nodes.Node) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	cluster := d.identities[n.Name()].cluster
	count := 0
	for node, other := range d.identities {
		isPeer := node == n.Name() || cluster != "" && other.cluster == cluster
		if isPeer && other.hasJetStream {
			count++
		}
	}
	return count
}

// nodeOf returns the node that runs the server with this name in the cluster of n, or "".
func (d *deployment) nodeOf(n *nodes.Node, server string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	cluster := d.identities[n.Name()].cluster
	for node, other := range d.identities {
		if other.name == server && other.cluster == cluster {
			return node
		}
	}
	return ""
}

// form creates the stream through every member, because the members may belong to separate clusters.
func (d *deployment) form(ctx context.Context, c *nodes.Cluster) error {
	for _, step := range []func(context.Context, *nodes.Node) error{d.identify, d.createStream} {
		for _, n := range c.Members() {
			if err := n.Until(ctx, step); err != nil {
				return err
			}
		}
	}
	return nil
}

// identify remembers what the node's server says about itself.
func (d *deployment) identify(ctx context.Context, n *nodes.Node) error {
	c := d.client(n)
	defer func() { _ = c.Close() }()
	found, err := c.identify(ctx)
	if errors.Is(err, nats.ErrAuthorization) {
		return advice.Refuse("%s rejected the login: %v", n.Name(), nats.ErrAuthorization).
			Try("set the login to USER:PASSWORD, or to :TOKEN")
	}
	if err != nil {
		return err
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	d.identities[n.Name()] = found
	return nil
}

func (d *deployment) createStream(ctx context.Context, n *nodes.Node) error {
	count := d.storageServers(n)
	if count == 0 {
		return advice.Refuse("JetStream is not enabled on %s, so the server stores no messages that capsize could check", n.Name()).
			Try("add --jetstream and --store_dir DIRECTORY to the server's command, or a jetstream block to its configuration file")
	}
	config, err := settingFor(n.Cluster().Workload()).streamConfig(nodes.Member{})
	if err != nil {
		return err
	}
	config.Replicas = min(count, maxReplicas)

	c := d.client(n)
	defer func() { _ = c.Close() }()
	js, err := c.jetStream(ctx)
	if err != nil {
		return err
	}
	_, err = js.CreateStream(ctx, config)
	switch {
	case err == nil || errors.Is(err, jetstream.ErrStreamNameAlreadyInUse): // through another cluster of a supercluster
		return nil
	case errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount):
		return advice.Refuse("%s cannot create a stream: %v", n.Name(), err).
			Try(`add "jetstream: enabled" to the account in the server's configuration file, or log in to another account`)
	}
	return fmt.Errorf("cannot create the stream %s with %s: %w", stream, prose.Counted(config.Replicas, "replica"), err)
}

// ready returns nil if the stream's leader responds to a read through the node.
func (d *deployment) ready(ctx context.Context, n *nodes.Node) error {
	c := d.client(n)
	defer func() { _ = c.Close() }()
	_, err := c.get(ctx, "ready")
	return err
}

// streamInfo returns the state of the stream, according to the leader that the node reaches.
func (d *deployment) streamInfo(ctx context.Context, n *nodes.Node) (info jetstream.StreamInfo, err error) {
	c := d.client(n)
	defer func() { _ = c.Close() }()
	err = c.request(ctx, "STREAM.INFO."+stream, nil, &info)
	return info, err
}

func (d *deployment) leader(ctx context.Context, n *nodes.Node) (string, error) {
	info, err := d.streamInfo(ctx, n)
	if err != nil {
		return "", err
	}
	if info.Cluster == nil || d.identityOf(n).cluster == "" {
		return n.Name(), nil
	}
	return d.nodeOf(n, info.Cluster.Leader), nil
}

// current returns nil if the members of each cluster agree on the stream's leader, and all replicas have caught up with it.
func (d *deployment) current(ctx context.Context, c *nodes.Cluster) error {
	leaders := map[string]string{} // by cluster
	for _, n := range c.Members() {
		if d.identityOf(n).cluster == "" {
			continue
		}
		info, err := d.streamInfo(ctx, n)
		if err == nil {
			err = checkReplicas(info, len(n.Member().Names)-len(c.Members()))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}

		cluster, leader := info.Cluster.Name, info.Cluster.Leader
		if other, isKnown := leaders[cluster]; isKnown && other != leader {
			return fmt.Errorf("both %s and %s claim to lead the stream", other, leader)
		}
		leaders[cluster] = leader
	}
	return nil
}

// checkReplicas returns nil if a clustered stream has a leader, and its replicas have caught up. Those on damaged nodes need not.
func checkReplicas(info jetstream.StreamInfo, damaged int) error {
	if info.Cluster == nil || info.Cluster.Leader == "" {
		return errors.New("the stream has no leader")
	}
	caughtUp := 1 // the leader is not listed
	for _, peer := range info.Cluster.Replicas {
		if peer.Current && !peer.Offline && peer.Lag == 0 {
			caughtUp++
		}
	}
	if caughtUp < info.Config.Replicas-damaged {
		return fmt.Errorf("only %d of the stream's %d replicas have caught up", caughtUp, info.Config.Replicas)
	}
	return nil
}

func (d *deployment) version(_ context.Context, n *nodes.Node) (name, number string, err error) {
	return "nats-server", d.identityOf(n).version, nil
}

package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any server that speaks the protocol of Redis. The clients of a replica are taken to its primary, and
// clients follow the redirects of a Redis Cluster.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "redis", Port: redisPort, Client: (*Client)(nil), Family: family(), Spec: func(a nodes.Access) nodes.Spec {
		s := newServer(a)
		return nodes.Spec{
			Routed: a.Port, Leader: s.leader, Leaders: s.leaders, LeaderOptional: true,
			Ready: s.ready, Current: s.current, Dial: s.dial, Version: s.version, Clock: s.clock, Admin: s.adminCommands(),
		}
	}}
}

// server is a server of which only the protocol is known.
type server struct {
	*resp.Server
	links  *sync.Map // has a key for each [link]
	prefix string    // of every key
}

func newServer(a nodes.Access) server { return server{resp.NewServer(a), new(sync.Map), a.Prefix} }

// leaders returns the primaries that this node knows. Outside Redis Cluster, only replicas name one: nodes that do not replicate
// would each name themselves.
func (s server) leaders(ctx context.Context, n *nodes.Node) ([]string, error) {
	traits, err := s.Traits(ctx, n)
	if err != nil {
		return nil, err
	}
	if traits.Clustered {
		return s.Primaries(ctx, n)
	}

	name, err := s.leader(ctx, n)
	alone := len(n.Cluster().Members()) == 1
	if err != nil || name == "" || name == n.Name() && !alone {
		return nil, err
	}
	return []string{name}, nil
}

// ready returns nil if the node's clients can read. A server that lacks GET is ready as soon as it says so.
func (s server) ready(ctx context.Context, n *nodes.Node) error {
	conn := s.Client(n)
	defer func() { _ = conn.Close() }()
	if _, err := conn.Do(ctx, "GET", s.prefix+"register:ready"); err != nil && !errors.Is(err, harness.ErrUnsupported) {
		var reply resp.Error
		if errors.As(err, &reply) {
			return reply // whether a read was applied says nothing here
		}
		return err
	}

	traits, err := s.Traits(ctx, n)
	if err != nil || !traits.Clustered {
		return err
	}
	if err := s.knowsAllSlots(ctx, n); err != nil {
		return err
	}
	return s.readyInCluster(ctx, n)
}

// knowsAllSlots returns an error while the cluster is being created. Without cluster-require-full-coverage, a node serves before that.
func (s server) knowsAllSlots(ctx context.Context, n *nodes.Node) error {
	state, err := s.ClusterInfo(ctx, n)
	if assigned, isReported := state["cluster_slots_assigned"]; isReported && assigned != strconv.Itoa(hashSlots) {
		return fmt.Errorf("only %.10s of %d hash slots are assigned to a node", assigned, hashSlots)
	}
	return err
}

// readyInCluster returns nil if the node reaches every primary and, if it is a replica, could take over from its own.
func (s server) readyInCluster(ctx context.Context, n *nodes.Node) error {
	primaries, err := s.Primaries(ctx, n)
	if err != nil {
		return err
	}
	for _, name := range primaries {
		conn, err := n.DialPeer(ctx, name)
		if err != nil {
			return err
		}
		_ = conn.Close()
	}

	said, err := s.Info(ctx, n, "replication")
	if said["master_link_status"] == "down" {
		return errLinkDown
	}
	return err
}

func (s server) dial(ctx context.Context, n *nodes.Node) (harness.Client, error) {
	traits, err := s.Traits(ctx, n)
	if err != nil {
		return nil, err
	}
	return connect(ctx, &Client{conn: s.Client(n), prefix: s.prefix, plain: !traits.HasRole, offsets: offsetsOf(n.Cluster())})
}

func (s server) version(ctx context.Context, n *nodes.Node) (name, number string, err error) {
	said, err := s.Info(ctx, n, "server")
	if number := said["valkey_version"]; number != "" {
		return "valkey", number, err
	}
	return "redis", said["redis_version"], err
}

func (s server) clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	conn := s.Direct(n)
	defer func() { _ = conn.Close() }()
	told, err := driver.Values(conn.Do(ctx, "TIME"))
	var seconds, micros int64
	_, malformed := driver.Scan(told, &seconds, &micros)
	return time.Unix(seconds, micros*1000), cmp.Or(err, malformed)
}

package redis

import (
	"context"
	"fmt"
	"slices"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/internal/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	shards    = 3 // the fewest with which a majority of the primaries survives a failure
	hashSlots = 16384

	// clusterOpTimeout is well below the node timeout. Otherwise the clients of an isolated primary would wait for another shard until
	// their own has stopped serving.
	clusterOpTimeout = 500 * time.Millisecond
)

// clusterTarget returns the target that runs the product in cluster mode.
func (p product) clusterTarget() containers.Target {
	doc := about("Cluster; 3 shards with replicas", "register-once", p.clusterPage)
	doc.Overrides = slices.Concat(clusterOverrides, serverOverrides)
	doc.Recommended.OpTimeout = clusterOpTimeout
	doc.Recommended.Duration = clusterFailover(nil)
	return containers.Target{
		Title: p.name + "/cluster", Doc: doc, Spec: p.clusterSpec(), Native: true, Virtual: true, Failover: clusterFailover, Syntax: setting{}.syntax,
	}
}

func (p product) clusterSpec() nodes.Spec {
	s := newServer(nodes.Access{Port: redisPort})
	return nodes.Spec{
		Image: p.image,
		Processes: func(m nodes.Member) []nodes.Process {
			return []nodes.Process{p.serverProcess(serverConfig(m, []string{"cluster-enabled yes"}, clusterOverrides))}
		},
		Ports:       []int{redisPort},
		Routed:      redisPort,
		Data:        "/data",
		CannotWipe:  "a cluster node with an empty disk has a new ID, and cannot rejoin until an operator adds it",
		Nodes:       2 * shards,
		MinNodes:    2 * shards,
		Memory:      memoryLimit,
		Form:        formCluster,
		Ready:       s.ready,
		Leader:      s.leader,
		Leaders:     s.Primaries,
		Current:     clusterCurrent,
		Admin:       adminCommands("promote a replica of the node's shard (CLUSTER FAILOVER)", clusterSwitchover),
		CheckOption: checkClusterOption,
		Dial:        s.dial,
		Version:     s.version,
		Clock:       s.clock,
	}
}

// layout returns the nodes of each shard, the primary first. Each third of the nodes has one primary, followed by replicas of the other
// shards. So if the thirds are regions, the cluster survives the loss of any region.
func layout[T any](all []T) (byShard [shards][]T) {
	thirds := make([][]T, shards)
	for i, n := range all {
		third := i * shards / len(all)
		thirds[third] = append(thirds[third], n)
	}

	for shard, third := range thirds {
		byShard[shard] = []T{third[0]}
	}
	for own, third := range thirds {
		for i, replica := range third[1:] {
			shard := (own + shards - 1 - i%(shards-1)) % shards
			byShard[shard] = append(byShard[shard], replica)
		}
	}
	return byShard
}

// formCluster does the work of "redis-cli --cluster create", which may not be installed and would place the replicas at random.
func formCluster(ctx context.Context, c *nodes.Cluster) error {
	if err := awaitAll(ctx, c, sending("PING")); err != nil {
		return err
	}
	byShard := layout(c.Members())
	for shard, members := range byShard {
		if _, err := send(ctx, members[0], "CLUSTER", driver.Args{"ADDSLOTS"}.AddFlat(slotsOf(shard))...); err != nil {
			return err
		}
	}
	if err := introduce(ctx, c.Members()); err != nil {
		return err
	}

	for _, members := range byShard {
		id, err := send(ctx, members[0], "CLUSTER", "MYID")
		if err != nil {
			return err
		}
		for _, replica := range members[1:] {
			// The command fails until the two nodes have completed their handshake.
			if err := replica.Until(ctx, sending("CLUSTER", "REPLICATE", id)); err != nil {
				return err
			}
		}
	}
	return awaitAll(ctx, c, settled)
}

func slotsOf(shard int) (slots []int) {
	for slot := shard * hashSlots / shards; slot < (shard+1)*hashSlots/shards; slot++ {
		slots = append(slots, slot)
	}
	return slots
}

// introduce gives each node its own epoch and connects it to the nodes before it. Gossip would take seconds to achieve either.
func introduce(ctx context.Context, all []*nodes.Node) error {
	for i, n := range all {
		if _, err := send(ctx, n, "CLUSTER", "SET-CONFIG-EPOCH", i+1); err != nil {
			return err
		}
		for _, peer := range all[:i] {
			if _, err := send(ctx, n, "CLUSTER", "MEET", peer.IP().String(), redisPort); err != nil {
				return err
			}
		}
	}
	return nil
}

// clusterCurrent returns nil if every node has settled.
func clusterCurrent(ctx context.Context, c *nodes.Cluster) error {
	for _, n := range c.Members() {
		if err := settled(ctx, n); err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
	}
	return nil
}

// settled returns nil if the node agrees with the first node about every node's role and, if it is a replica, has caught up.
func settled(ctx context.Context, n *nodes.Node) error {
	first := n.Cluster().Members()[0]
	expected, err := topologyOf(ctx, first)
	if err != nil {
		return err
	}
	topology, err := topologyOf(ctx, n)
	if err != nil {
		return err
	}
	if len(topology) != len(n.Cluster().Members()) || !slices.Equal(topology, expected) {
		return fmt.Errorf("the node does not know all nodes, or disagrees with %s about their roles", first.Name())
	}
	return caughtUp(ctx, n)
}

func topologyOf(ctx context.Context, n *nodes.Node) ([]string, error) {
	text, err := send(ctx, n, "CLUSTER", "NODES")
	if err != nil {
		return nil, err
	}
	return resp.Topology(text)
}

// caughtUp returns nil if the node is a primary, or has everything that its primary had at the time of the call.
func caughtUp(ctx context.Context, n *nodes.Node) error {
	before, err := replicationOf(ctx, n)
	if err != nil || before["role"] == "master" {
		return err
	}
	host := before["master_host"]
	primary := n.Cluster().Node(n.Cluster().NameOf(host))
	if primary == nil {
		return fmt.Errorf("the node replicates from %q, which is not in this cluster", host)
	}

	source, err := replicationOf(ctx, primary)
	if err != nil {
		return err
	}
	now, err := replicationOf(ctx, n)
	if err != nil {
		return err
	}
	return behind(now, host, source.number("master_repl_offset"))
}

// send sends a command to the node's own server, and returns the reply as text.
func send(ctx context.Context, n *nodes.Node, command string, args ...any) (reply string, err error) {
	err = resp.Ask(ctx, n.Port(redisPort), func(l *resp.Line) error {
		reply, err = driver.String(l.Do(command, args...))
		return err
	})
	if err != nil {
		return "", fmt.Errorf("%s on %s: %w", command, n.Name(), err)
	}
	return reply, nil
}

// sending returns [send] as a request for nodes.Node.Until.
func sending(command string, args ...any) func(context.Context, *nodes.Node) error {
	return func(ctx context.Context, n *nodes.Node) error {
		_, err := send(ctx, n, command, args...)
		return err
	}
}

package redis

import (
	"context"
	"fmt"
	"slices"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	shards    = 3 // the fewest with which a majority of the primaries survives a failure
	hashSlots = 16384

	// clusterOpTimeout is well below the node timeout. Otherwise the clients of an isolated primary would wait for another shard until
	// their own has stopped serving.
	clusterOpTimeout = 500 * time.Millisecond
)

// clusterLayout runs the product in cluster mode.
// Slots are never migrated, so the runs do not test resharding.
func (p product) clusterLayout() datastore.Layout {
	l := p.layout(setting{suffix: "/cluster", summary: "Cluster; 3 shards with replicas", workload: "register-once"}, p.clusterPage)
	l.About.Overrides = slices.Concat(clusterOverrides, serverOverrides)
	l.About.Recommended.OpTimeout = clusterOpTimeout
	l.About.Recommended.Duration = clusterFailover(nil)
	l.Nodes = 2 * shards
	l.CheckOption = checkClusterOption
	l.Failover = clusterFailover
	l.Processes = func(m nodes.Member) []nodes.Process {
		return []nodes.Process{p.serverProcess(serverConfig(m, []string{"cluster-enabled yes"}, clusterOverrides))}
	}
	l.Adjust = func(spec *nodes.Spec) {
		spec.MinNodes = 2 * shards
		spec.CannotWipe = "a cluster node with an empty disk has a new ID, and cannot rejoin until an operator adds it"
		spec.CannotMove = identifiedByAddress
		spec.Form = formCluster
		spec.Current = clusterCurrent // every node must know all the others
		spec.CurrentUnderLoad = true
		spec.Admin = append(spec.Admin, switchoverCommand("promote a replica of the node's shard (CLUSTER FAILOVER)", clusterSwitchover))
	}
	return l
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
	return behind(n.Name(), now, host, source)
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

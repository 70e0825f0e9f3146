package redis

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// upstreamTimeout limits the requests to the nodes that a replica follows, so that a paused primary is still named in time.
const upstreamTimeout = 300 * time.Millisecond

// link says that a node has been seen as a replica of another.
type link struct{ replica, source string }

// sourceOf returns the node that this one replicates, itself if it is no replica, or "" if its source is not in the cluster.
func sourceOf(n *nodes.Node, r replication) string {
	if r["role"] == "slave" {
		return n.Cluster().NameOf(r["master_host"])
	}
	return n.Name()
}

// leader returns the primary whose data this node has, which may be the node itself.
func (s server) leader(ctx context.Context, n *nodes.Node) (string, error) {
	r, err := s.Info(ctx, n, "replication")
	source := sourceOf(n, r)
	if err != nil || source == "" || source == n.Name() {
		return source, err
	}
	if traits, err := s.Traits(ctx, n); err != nil || traits.Clustered {
		return source, err
	}

	s.links.Store(link{n.Name(), source}, nil)
	return s.endOfChain(ctx, n.Cluster(), source), nil
}

// endOfChain follows replicas of replicas as far as they respond. A replica that missed a failover follows the demoted primary until
// Sentinel's failover-timeout has passed, which takes minutes by default.
func (s server) endOfChain(ctx context.Context, c *nodes.Cluster, name string) string {
	ctx, cancel := context.WithTimeout(ctx, upstreamTimeout)
	defer cancel()
	for range c.Members() {
		n := c.Node(name)
		if n == nil {
			break
		}
		r, err := s.Info(ctx, n, "replication")
		source := sourceOf(n, r)
		if err != nil || source == "" || source == name {
			break
		}
		name = source
	}
	return name
}

// current returns nil if the nodes that replicate each other have one primary, and have caught up with it.
func (s server) current(ctx context.Context, c *nodes.Cluster) error {
	if err := s.agreeOnShards(ctx, c); err != nil {
		return err
	}
	before, err := s.replicationOfAll(ctx, c)
	if err != nil {
		return err
	}
	sources := map[string]string{}
	for _, n := range c.Members() {
		sources[n.Name()] = sourceOf(n, before[n.Name()])
	}
	if err := s.checkLinks(sources); err != nil {
		return err
	}

	for _, n := range c.Members() {
		primary, err := primaryIn(sources, n.Name())
		if err != nil {
			return err
		}
		if primary == "" || primary == n.Name() {
			continue
		}
		// Ask again, because the first reply may be older than the primary's offset.
		now, err := s.Info(ctx, n, "replication")
		if err == nil {
			err = behind(n.Name(), now, before[n.Name()]["master_host"], before[primary])
		}
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
	}
	return nil
}

func (s server) replicationOfAll(ctx context.Context, c *nodes.Cluster) (map[string]replication, error) {
	all := map[string]replication{}
	for _, n := range c.Members() {
		r, err := s.Info(ctx, n, "replication")
		if err != nil {
			return nil, fmt.Errorf("%s: %w", n.Name(), err)
		}
		all[n.Name()] = r
	}
	return all, nil
}

// checkLinks returns an error if two nodes that were once linked now have different primaries, as between a failover and the demotion of
// the old primary. Their present state alone does not tell them from servers that never replicated.
func (s server) checkLinks(sources map[string]string) error {
	names := slices.Sorted(maps.Keys(sources))
	for _, replica := range names {
		for _, source := range names {
			if _, wasLinked := s.links.Load(link{replica, source}); !wasLinked {
				continue
			}
			one, _ := primaryIn(sources, source) // the caller reports a cycle
			other, _ := primaryIn(sources, replica)
			if one != other && one != "" && other != "" {
				return fmt.Errorf("%s and %s both claim to be the primary", one, other)
			}
		}
	}
	return nil
}

// primaryIn follows the sources of the nodes to a node that is its own, or to "".
func primaryIn(sources map[string]string, name string) (string, error) {
	for range len(sources) {
		if sources[name] == name || sources[name] == "" {
			return sources[name], nil
		}
		name = sources[name]
	}
	return "", fmt.Errorf("no node claims to be the primary: %s and %s are replicas in a cycle", name, sources[name])
}

// agreeOnShards returns nil if the nodes of each Redis Cluster agree about all roles and slots, or if they are not in cluster mode.
func (s server) agreeOnShards(ctx context.Context, c *nodes.Cluster) error {
	if traits, err := s.Traits(ctx, c.Members()[0]); err != nil || !traits.Clustered {
		return err
	}

	views := map[string][]string{} // by the lowest node ID, which differs between unrelated clusters
	for _, n := range c.Members() {
		topology, err := s.TopologyOf(ctx, n)
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name(), err)
		}
		if len(topology) == 0 {
			continue
		}
		lowestID, _, _ := strings.Cut(topology[0], " ")
		if view, found := views[lowestID]; found && !slices.Equal(view, topology) {
			return fmt.Errorf("%s disagrees with another node about the roles of the nodes", n.Name())
		}
		views[lowestID] = topology
	}
	return nil
}

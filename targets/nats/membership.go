package nats

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	joinTimeout   = 8 * time.Second
	retryInterval = 100 * time.Millisecond
)

// rejoined separates the name of a node from the number of times that it has joined again. Host names have no underscores.
const rejoined = "_rejoined"

// serverName returns the name under which a node runs. The NATS manual forbids a server that was removed and wiped to return under
// its old name.
func serverName(m nodes.Member) string {
	if m.Joined == 0 {
		return m.Name
	}
	return fmt.Sprint(m.Name, rejoined, m.Joined)
}

// nodeName is the inverse of serverName.
func nodeName(server string) string {
	name, _, _ := strings.Cut(server, rejoined)
	return name
}

// metaGroup is one server's view of the Raft group that holds the cluster's metadata.
type metaGroup struct {
	Leader   string
	Size     int                     `json:"cluster_size"`
	Replicas []struct{ Name string } // the other servers; only the leader lists them
}

func metaGroupOf(ctx context.Context, n *nodes.Node) (metaGroup, error) {
	var response struct {
		Group metaGroup `json:"meta_cluster"`
	}
	err := monitor(ctx, n, "/jsz", &response)
	return response.Group, err
}

// servers waits until the cluster has a metadata leader that a majority names. It returns that node, and the names of all
// servers in its group.
func servers(ctx context.Context, c *nodes.Cluster) (*nodes.Node, []string, error) {
	members := c.Members()
	for {
		views := make([]metaGroup, len(members))
		_ = harness.AtOnce(len(members), func(i int) (err error) { // nodes that are down have no view
			views[i], err = metaGroupOf(ctx, members[i])
			return err
		})

		for i, view := range views {
			if nodeName(view.Leader) == members[i].Name() && isConfirmed(view, views) {
				names := []string{view.Leader}
				for _, other := range view.Replicas {
					names = append(names, other.Name)
				}
				return members[i], names, nil
			}
		}
		if !harness.Wait(ctx, retryInterval) {
			return nil, nil, fmt.Errorf("the cluster has no metadata leader: %w", ctx.Err())
		}
	}
}

// isConfirmed reports whether a leader's view can be trusted. A majority of its group must name it, because an isolated leader takes
// seconds to step down.
func isConfirmed(leader metaGroup, views []metaGroup) bool {
	if len(leader.Replicas) == 0 && leader.Size > 1 {
		return false // a server that was just elected names itself, but lists nobody yet
	}
	votes := 0
	for _, view := range views {
		if view.Leader == leader.Leader {
			votes++
		}
	}
	return votes > (len(leader.Replicas)+1)/2
}

// listed returns the nodes that are members of the cluster. A server joins by itself some time after its start, so listed waits briefly
// if a running node is missing.
func listed(ctx context.Context, c *nodes.Cluster) ([]string, error) {
	for deadline := time.Now().Add(joinTimeout); ; {
		_, names, err := servers(ctx, c)
		if err != nil {
			return nil, err
		}
		for i, name := range names {
			names[i] = nodeName(name)
		}
		slices.Sort(names)

		joining := slices.ContainsFunc(c.Members(), func(n *nodes.Node) bool {
			if slices.Contains(names, n.Name()) {
				return false
			}
			now, err := n.ProcessState(ctx)
			return err == nil && now.State == harness.Running
		})
		if !joining || time.Now().After(deadline) || !harness.Wait(ctx, retryInterval) {
			return names, nil
		}
	}
}

// remove evicts the server of a node that is down, as "nats server cluster peer-remove" does, and waits until it is no longer listed.
func remove(ctx context.Context, c *nodes.Cluster, node string) error {
	var refusal error
	for {
		leader, names, err := servers(ctx, c)
		if err != nil {
			return errors.Join(refusal, err)
		}
		i := slices.IndexFunc(names, func(name string) bool { return nodeName(name) == node })
		if i < 0 {
			return nil
		}

		refusal = asOperator(ctx, leader, func(ctx context.Context, c *Client) error {
			return c.request(ctx, "SERVER.REMOVE", map[string]string{"peer": names[i]}, nil)
		})
		if !harness.Wait(ctx, retryInterval) {
			return errors.Join(refusal, ctx.Err())
		}
	}
}

// add has nothing to request: a server with a new name joins when it connects, and the metadata leader then gives it a replica of each
// stream that lacks one.
func add(context.Context, *nodes.Cluster, string) error { return nil }

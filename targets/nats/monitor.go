package nats

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// monitor sends a request to the monitoring port of a node and decodes the response.
func monitor(ctx context.Context, n *nodes.Node, path string, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	_, body, err := nodes.Get(ctx, n.Port(monitorPort), path)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, answer)
}

// healthy returns nil if the node has caught up with all streams of which it has a replica.
func healthy(ctx context.Context, n *nodes.Node) error {
	return monitor(ctx, n, "/healthz", new(struct{}))
}

// lagOfUnhealthy returns a [catchup.Lag] if the node fails its health check and reports a position, which versions before 2.10.17 do not.
// The position is the sum over the node's Raft groups and its stream, so it also changes while the node truncates a log or copies messages.
func lagOfUnhealthy(ctx context.Context, n *nodes.Node) error {
	unhealthy := healthy(ctx, n)
	if unhealthy == nil {
		return nil
	}
	lag := catchup.Lag{Node: n.Name(), Detail: "it fails its health check: " + unhealthy.Error()}

	accounts := []string{"$SYS"} // has the group of the metadata
	here, err := replicaOf(ctx, n)
	if err != nil {
		return nil
	}
	if here != nil {
		lag.Position.Applied = here.State.LastSeq
		accounts = append(accounts, "$G")
	}

	for _, account := range accounts {
		var groups map[string]map[string]struct{ PIndex, Committed, Applied uint64 }
		if monitor(ctx, n, "/raftz?acc="+account, &groups) != nil {
			return nil
		}
		for _, group := range groups[account] {
			lag.Position.Stored += group.PIndex
			lag.Position.Committed += group.Committed
			lag.Position.Applied += group.Applied
		}
	}
	return lag
}

// replica is the state of one replica of the bucket.
type replica struct {
	node    string
	Name    string
	Cluster struct{ Leader string }
	State   struct {
		Messages  uint64
		FirstSeq  uint64 `json:"first_seq"`
		LastSeq   uint64 `json:"last_seq"`
		Bytes     uint64
		NumDelete int `json:"num_deleted"`
	}
}

func replicaOf(ctx context.Context, n *nodes.Node) (*replica, error) {
	var answer struct {
		Accounts []struct {
			Streams []*replica `json:"stream_detail"`
		} `json:"account_details"`
	}
	if err := monitor(ctx, n, "/jsz?accounts=true&streams=true", &answer); err != nil {
		return nil, err
	}
	for _, account := range answer.Accounts {
		for _, s := range account.Streams {
			if s.Name == stream {
				s.node = n.Name()
				return s, nil
			}
		}
	}
	return nil, nil
}

// leader returns the leader of the bucket's stream that the node knows. A node without a replica knows none.
func leader(ctx context.Context, n *nodes.Node) (string, error) {
	replica, err := replicaOf(ctx, n)
	if err != nil || replica == nil {
		return "", err
	}
	return nodeName(replica.Cluster.Leader), nil
}

// mismatch returns the error for two replicas with different states. Both have passed their health checks, so neither is repairing its
// Raft log, which would not change its position.
func mismatch(a, b *replica) error {
	if a.State.LastSeq > b.State.LastSeq {
		return mismatch(b, a)
	}
	if a.State.LastSeq == b.State.LastSeq { // either may be wrong
		return fmt.Errorf("%s has the stream state %+v, but %s has %+v", a.node, a.State, b.node, b.State)
	}
	return catchup.Lag{
		Node:     a.node,
		Position: catchup.Position{Applied: a.State.LastSeq},
		Detail:   fmt.Sprintf("the stream ends at sequence %d on %s, but at %d on %s", a.State.LastSeq, a.node, b.State.LastSeq, b.node),
	}
}

// current returns nil if all replicas contain the same messages.
func current(ctx context.Context, c *nodes.Cluster) error {
	var first *replica
	var errs []error
	found := 0
	for _, n := range c.Members() {
		here, err := replicaOf(ctx, n)
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s: %w", n.Name(), err))
			continue
		case here == nil:
			continue
		case first == nil:
			first = here
		case here.State != first.State:
			errs = append(errs, mismatch(here, first))
		}
		found++
	}

	// Damaged nodes are not among the members, and each of them may have had a replica.
	member := c.Members()[0].Member()
	damaged := len(member.Names) - len(c.Members())
	if want := replicas(member) - damaged; found < want && len(errs) == 0 {
		errs = append(errs, fmt.Errorf("only %d of the stream's %d replicas exist", found, want))
	}
	return errors.Join(errs...)
}

func version(ctx context.Context, n *nodes.Node) (name, version string, err error) {
	var answer struct{ Version string }
	err = monitor(ctx, n, "/varz", &answer)
	return "nats-server", answer.Version, err
}

func clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	var answer struct{ Now time.Time }
	err := monitor(ctx, n, "/varz", &answer)
	return answer.Now, err
}

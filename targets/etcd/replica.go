package etcd

import (
	"errors"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/capsize-dev/capsize/internal/datastore/catchup"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// replicaState is how far a member has got.
type replicaState struct {
	node     string
	position catchup.Position
	revision int64
}

func replicaStateOf(n *nodes.Node, status *pb.StatusResponse) replicaState {
	return replicaState{
		node:     n.Name(),
		position: catchup.Position{Committed: status.RaftIndex, Applied: status.RaftAppliedIndex},
		revision: status.Header.Revision,
	}
}

// mismatch returns the error for two members with different revisions.
func mismatch(a, b replicaState) error {
	if a.revision > b.revision {
		return mismatch(b, a)
	}
	detail := fmt.Sprintf("%s has applied index %d (revision %d), but %s has index %d (revision %d)",
		a.node, a.position.Applied, a.revision, b.node, b.position.Applied, b.revision)
	if a.position.Applied >= b.position.Applied { // it lacks no entry, so either member may be wrong
		return errors.New("the nodes have not converged: " + detail)
	}
	return catchup.Lag{Node: a.node, Position: a.position, Detail: detail}
}

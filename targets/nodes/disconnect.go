package nodes

import (
	"context"
	"errors"
	"fmt"

	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// CanDisconnect returns an error if the kernel does not let the agents end a connection during a response.
func (w *network) CanDisconnect() error {
	if why := w.features[server.FeatureDisconnect]; why != "" {
		return errors.New(why)
	}
	return nil
}

// Disconnect ends connections that other nodes have opened to a node while it responds on them, until the returned function is called.
func (w *network) Disconnect(ctx context.Context, node string, plan disconnect.Plan) (func(context.Context) (disconnect.Counts, error), error) {
	member := w.members[node]
	if member == nil {
		return nil, fmt.Errorf("unknown node %q", node)
	}
	if _, isBusy := w.disconnected.LoadOrStore(node, true); isBusy {
		return nil, disconnect.ErrBusy
	}

	stop := func(ctx context.Context) (disconnect.Counts, error) {
		defer w.disconnected.Delete(node)
		return member.place.Agent.StopDisconnecting(ctx)
	}
	if err := member.place.Agent.Disconnect(ctx, plan); err != nil {
		undo, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoLimit) // the agent may have begun all the same
		defer cancel()
		_, undoErr := stop(undo)
		return nil, errors.Join(err, undoErr)
	}
	return stop, nil
}

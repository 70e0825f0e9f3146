package clients

import (
	"context"
	"errors"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// admit returns the Spec.Admit of a cluster that forms by joining. spec must be complete, except that its Form is the protocol's.
func (cl *Clients) admit(spec nodes.Spec) func(context.Context, *nodes.Node) error {
	switch {
	case cl.ready.isSet(), spec.Dial == nil: // a role without clients has no Dial
		return spec.Ready
	case cl.plan.Formed != "": // the cluster cannot accept a write yet
		return Listens
	case spec.Form != nil && spec.Leader == nil:
		return spec.Ready
	case spec.Form != nil: // nor can one without its tables, but it responds to queries
		return func(ctx context.Context, n *nodes.Node) error {
			_, err := spec.Leader(ctx, n)
			return err
		}
	}

	// A Raft server responds to reads before it has elected itself, but cannot add a member until it can commit.
	return func(ctx context.Context, n *nodes.Node) error {
		if err := Listens(ctx, n); err != nil {
			return err
		}
		err := cl.writeToAny(ctx, n)
		if errors.Is(err, harness.ErrUnsupported) { // the check of the contract explains that better
			return spec.Ready(ctx, n)
		}
		return err
	}
}

// NoWriteError means that the nodes that have started so far do not accept a write.
type NoWriteError struct{ error }

func (e NoWriteError) Unwrap() error { return e.error }

// writeToAny writes to the nodes up to last, until one accepts. That is usually the founder, but the leader may have changed.
func (cl *Clients) writeToAny(ctx context.Context, last *nodes.Node) error {
	var started []harness.Node
	members := last.Cluster().Members()
	for _, n := range members[:slices.Index(members, last)+1] {
		started = append(started, n)
	}
	test := harness.Test{Workload: cl.probeWorkload(last), OpTimeout: harness.DefaultOpTimeout}
	if _, err := harness.FirstWritable(ctx, test.Workload, started, test.OpTimeout); err != nil {
		if !cl.plan.NoContract {
			cl.TestRedirects(ctx, test, started) // for the next attempt, if the server acknowledges writes with a redirect
		}
		return NoWriteError{err}
	}
	return nil
}

package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
)

var aboutJoining = regexp.MustCompile(`(^|[^$])\{(joiners|founder):`)

// joins reports whether the first node founds the cluster, and the others join it.
func (t *target) joins() bool { return slices.ContainsFunc(t.serverTexts(), aboutJoining.MatchString) }

// checkJoining refuses a program that differs between the founder and the joiners, because it is looked up only once.
func (t *target) checkJoining() error {
	if len(t.plan.Run) > 0 && aboutJoining.MatchString(t.plan.Run[0]) {
		return advice.Refuse("the server's program cannot be chosen with {founder:TEXT} or {joiners:TEXT}").
			Try("start the command with sh -c, as in: sh -c 'exec {founder:{here}/first}{joiners:{here}/other}'")
	}
	return nil
}

// admit returns the Spec.Admit of a cluster that forms by joining. spec must be complete, except that its Form is the protocol's.
func (t *target) admit(spec nodes.Spec) func(context.Context, *nodes.Node) error {
	switch {
	case t.ready.isSet(), spec.Dial == nil: // a role without clients has no Dial
		return spec.Ready
	case t.plan.Formed != "": // the cluster cannot accept a write yet
		return listens
	case spec.Form != nil: // nor can one without its tables, but it responds to queries
		return func(ctx context.Context, n *nodes.Node) error {
			_, err := spec.Leader(ctx, n)
			return err
		}
	}

	// A Raft server responds to reads before it has elected itself, but cannot add a member until it can commit.
	return func(ctx context.Context, n *nodes.Node) error {
		if err := listens(ctx, n); err != nil {
			return err
		}
		err := t.writeToAny(ctx, n)
		if errors.Is(err, harness.ErrUnsupported) { // the check of the contract explains that better
			return spec.Ready(ctx, n)
		}
		return err
	}
}

// replicationTime is how long followers get to apply a write that the cluster has acknowledged.
const replicationTime = 500 * time.Millisecond

// commits is the Spec.Current of a server that has no way to report its progress. A restarted Raft node may serve reads from an empty
// state until a leader has committed an entry, and final reads before that would make every write look lost.
func (t *target) commits(ctx context.Context, c *nodes.Cluster) error {
	members := c.Members()
	if err := t.writeToAny(ctx, members[len(members)-1]); err != nil && !errors.Is(err, harness.ErrUnsupported) {
		return err
	}
	harness.Wait(context.WithoutCancel(ctx), replicationTime)
	return nil
}

// noWriteError means that the nodes that have started so far do not accept a write.
type noWriteError struct{ error }

func (e noWriteError) Unwrap() error { return e.error }

// writeToAny writes to the nodes up to last, until one accepts. That is usually the founder, but the leader may have changed.
func (t *target) writeToAny(ctx context.Context, last *nodes.Node) error {
	members := last.Cluster().Members()
	var first error
	for _, n := range members[:slices.Index(members, last)+1] {
		err := t.writeTo(ctx, n)
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return noWriteError{fmt.Errorf("a write to %s failed: %w", members[0].Name(), first)}
}

// joinKey is the key that is written while the cluster forms or recovers. No workload uses it.
const joinKey = "capsize-join"

// writeTo makes a call with an effect. It is one of the plan's workload, because a user's client may know no others.
func (t *target) writeTo(ctx context.Context, n *nodes.Node) error {
	client, err := n.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()

	switch cmp.Or(t.plan.Workload, t.About().Recommended.Workload) {
	case "append":
		return writeWith(ctx, client, appender.Append)
	case "set":
		return writeWith(ctx, client, setAdder.AddMember)
	case "counter":
		return writeWith(ctx, client, incrementer.Increment)
	case "queue", "unordered-queue":
		return writeWith(ctx, client, enqueuer.Enqueue)
	case "member-set":
		return callAs(client, func(c elementAdder) error {
			_, _, err := c.AddElement(ctx, joinKey, 1)
			return err
		})
	case "lock", "fenced-lock":
		return callAs(client, func(c locker) error {
			_, _, _, err := c.Acquire(ctx, joinKey)
			return err
		})
	case "list-append":
		return transact(ctx, client, "append")
	case "rw-register", "long-fork":
		return transact(ctx, client, "w")
	}
	return writeWith(ctx, client, registerWriter.Write)
}

// The methods of the workloads' clients that have an effect. A target does not import the workloads.
type (
	registerWriter interface {
		Write(context.Context, string, int64) (int64, error)
	}
	appender interface {
		Append(context.Context, string, int64) (int64, error)
	}
	setAdder interface {
		AddMember(context.Context, string, int64) (int64, error)
	}
	incrementer interface {
		Increment(context.Context, string, int64) (int64, error)
	}
	enqueuer interface {
		Enqueue(context.Context, string, int64) (int64, error)
	}
	elementAdder interface {
		AddElement(context.Context, string, int64) (bool, int64, error)
	}
	locker interface {
		Acquire(context.Context, string) (int64, bool, int64, error)
	}
	transactor interface {
		Transact(context.Context, []any) ([]any, error)
	}
)

// callAs calls do if the client implements C, and otherwise returns harness.ErrUnsupported.
func callAs[C any](client harness.Client, do func(C) error) error {
	if c, ok := client.(C); ok {
		return do(c)
	}
	return harness.ErrUnsupported
}

func writeWith[C any](ctx context.Context, client harness.Client, method func(C, context.Context, string, int64) (int64, error)) error {
	return callAs(client, func(c C) error {
		_, err := method(c, ctx, joinKey, 1)
		return err
	})
}

func transact(ctx context.Context, client harness.Client, f string) error {
	return callAs(client, func(c transactor) error {
		_, err := c.Transact(ctx, []any{[]any{f, joinKey, int64(1)}})
		return err
	})
}

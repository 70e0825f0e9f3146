package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/workloads"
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

// joinKey is the key that is written while the cluster forms. No workload uses it.
const joinKey = "capsize-join"

// writeTo makes a call with an effect. It is one of the plan's workload, because a user's client may know no others.
func (t *target) writeTo(ctx context.Context, n *nodes.Node) error {
	client, err := n.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()

	workload := cmp.Or(t.plan.Workload, t.About().Recommended.Workload)
	is := func(names ...string) bool { return slices.Contains(names, workload) }
	err = harness.ErrUnsupported
	if c, ok := client.(workloads.ListClient); ok && is("append") {
		_, err = c.Append(ctx, joinKey, 1)
	} else if c, ok := client.(workloads.SetClient); ok && is("set") {
		_, err = c.AddMember(ctx, joinKey, 1)
	} else if c, ok := client.(workloads.MemberSetClient); ok && is("member-set") {
		_, _, err = c.AddElement(ctx, joinKey, 1)
	} else if c, ok := client.(workloads.CounterClient); ok && is("counter") {
		_, err = c.Increment(ctx, joinKey, 1)
	} else if c, ok := client.(workloads.QueueClient); ok && is("queue", "unordered-queue") {
		_, err = c.Enqueue(ctx, joinKey, 1)
	} else if c, ok := client.(workloads.LockClient); ok && is("lock", "fenced-lock") {
		_, _, _, err = c.Acquire(ctx, joinKey)
	} else if c, ok := client.(workloads.TxnClient); ok && is("list-append") {
		_, err = c.Transact(ctx, []any{[]any{"append", joinKey, int64(1)}})
	} else if c, ok := client.(workloads.TxnClient); ok && is("rw-register", "long-fork") {
		_, err = c.Transact(ctx, []any{[]any{"w", joinKey, int64(1)}})
	} else if c, ok := client.(workloads.RegisterClient); ok {
		_, err = c.Write(ctx, joinKey, 1)
	}
	return err
}

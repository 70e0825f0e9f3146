package program

import (
	"context"
	"errors"
	"regexp"
	"slices"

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

// noWriteError means that the nodes that have started so far do not accept a write.
type noWriteError struct{ error }

func (e noWriteError) Unwrap() error { return e.error }

// writeToAny writes to the nodes up to last, until one accepts. That is usually the founder, but the leader may have changed.
func (t *target) writeToAny(ctx context.Context, last *nodes.Node) error {
	var started []harness.Node
	members := last.Cluster().Members()
	for _, n := range members[:slices.Index(members, last)+1] {
		started = append(started, n)
	}
	test := harness.Test{Target: t, Workload: t.probeWorkload(last), OpTimeout: harness.DefaultOpTimeout}
	if _, err := harness.FirstWritable(ctx, test.Workload, started, test.OpTimeout); err != nil {
		if !t.plan.NoContract {
			t.TestRedirects(ctx, test, started) // for the next attempt, if the server acknowledges writes with a redirect
		}
		return noWriteError{err}
	}
	return nil
}

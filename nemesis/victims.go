package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// processState returns the state of a node's process. A node without harness.ProcessInspector counts as running, but
// not as known.
func processState(ctx context.Context, node harness.Node) (s harness.ProcessState, known bool, err error) {
	inspector, ok := node.(harness.ProcessInspector)
	if !ok {
		return harness.ProcessState{State: harness.Running}, false, nil
	}
	s, err = inspector.ProcessState(ctx)
	if err != nil {
		return s, false, fmt.Errorf("cannot read the process state of %s: %w", node.Name(), err)
	}
	return s, true, nil
}

// running returns the nodes that run, in the order of the cluster.
func running(ctx context.Context, cluster harness.Cluster) ([]harness.Node, error) {
	var up []harness.Node
	for _, n := range cluster.Nodes() {
		v, _, err := processState(ctx, n)
		if err != nil {
			return nil, err
		}
		if v.State == harness.Running {
			up = append(up, n)
		}
	}
	return up, nil
}

// victim is a node that a fault affects, with the state of its process before the fault.
type victim struct {
	harness.Node
	before harness.ProcessState
	known  bool // the node implements harness.ProcessInspector
}

// names returns the names of nodes or victims.
func names[N interface{ Name() string }](nodes []N) []string {
	all := make([]string, len(nodes))
	for i, n := range nodes {
		all[i] = n.Name()
	}
	return all
}

// allKnown reports whether the states of all victims are known. Otherwise there is no evidence.
func allKnown(victims []victim) bool {
	return !slices.ContainsFunc(victims, func(v victim) bool { return !v.known })
}

// each calls do for all victims at once, and continues after an error. verb is for the errors: "kill".
func each(victims []victim, verb string, do func(harness.Node) error) error {
	return harness.AtOnce(len(victims), func(i int) error {
		if err := do(victims[i].Node); err != nil {
			return fmt.Errorf("%s %s: %w", verb, victims[i].Name(), err)
		}
		return nil
	})
}

// heal calls do for all victims that still are in the state that the fault has caused, and for those whose state is not
// known.
func heal(ctx context.Context, victims []victim, caused harness.RunState, verb string,
	do func(harness.Node) error,
) error {
	return each(victims, verb, func(n harness.Node) error {
		if now, known, err := processState(ctx, n); err == nil && known && now.State != caused {
			return nil
		}
		return do(n)
	})
}

// affect calls do for all nodes concurrently. If that fails for one of them, it calls undo for all. If it cannot get
// the state of a node first, it does nothing. verb is for the error: "kill".
func affect(ctx context.Context, nodes []harness.Node, verb string, do func(harness.Node) error,
	undo func(context.Context, []victim) error,
) ([]victim, error) {
	victims := make([]victim, len(nodes))
	err := harness.AtOnce(len(nodes), func(i int) error {
		v, known, err := processState(ctx, nodes[i])
		victims[i] = victim{nodes[i], v, known}
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := each(victims, verb, do); err != nil {
		return nil, undone(ctx, err, func(ctx context.Context) error { return undo(ctx, victims) })
	}
	return victims, nil
}

// restartExited restarts the victims that exited by themselves during the fault. No other fault will restart them.
func restartExited(ctx context.Context, victims []victim) error {
	return each(victims, "restart", func(n harness.Node) error {
		killer, ok := n.(harness.Killer)
		if now, _, err := processState(ctx, n); err != nil || !ok || now.State != harness.Dead || !now.ByItself {
			return err
		}
		return killer.Restart(ctx)
	})
}

// deathOf describes how a victim died, or returns "" if it has not.
func deathOf(ctx context.Context, v victim) string {
	now, _, err := processState(ctx, v.Node)
	switch {
	case err != nil || now.State != harness.Dead:
		return ""
	case now.How == "":
		return "Node " + v.Name() + " exited."
	}
	return fmt.Sprintf("Node %s exited with the status %q.", v.Name(), now.How)
}

// inState returns the evidence that all victims are in the given state. Victims that another fault has killed since are
// ignored, unless none is left.
func inState(ctx context.Context, victims []victim, want harness.RunState) (harness.Evidence, error) {
	proof, whole := harness.Evidence{}, true
	var states []string
	nodesIn := map[string][]string{}
	for _, victim := range victims {
		v, _, err := processState(ctx, victim.Node)
		if err != nil {
			return harness.Evidence{}, err
		}
		switch v.State {
		case want:
			proof.TookEffect = true
		case harness.Dead:
		default:
			whole = false
		}

		state := fmt.Sprint(v.State)
		if v.State == want {
			state = "confirmed to be " + state
		}
		if v.State == harness.Dead && v.How != "" {
			state += fmt.Sprintf(", with the exit status %q", v.How)
		}
		if nodesIn[state] == nil {
			states = append(states, state)
		}
		nodesIn[state] = append(nodesIn[state], fmt.Sprintf("%s (pid %d)", victim.Name(), victim.before.PID))
	}

	var sentences []string
	for _, state := range states {
		format := "Nodes %s were %s."
		if len(nodesIn[state]) == 1 {
			format = "Node %s was %s."
		}
		sentences = append(sentences, fmt.Sprintf(format, prose.And(nodesIn[state]), state))
	}
	proof.TookEffect = proof.TookEffect && whole
	proof.Text = strings.Join(sentences, " ")
	return proof, nil
}

// undoLimit is the time limit for a failed Inject to undo what it has done.
const undoLimit = 10 * time.Second

// uninterrupted returns a context for a step that destroys data, which nothing can undo. If the end of the load canceled such a step, the
// fault would go unrecorded, and the system would be blamed for the loss. The step has at least undoLimit, or until ctx's deadline.
func uninterrupted(ctx context.Context) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) > undoLimit {
		return context.WithDeadline(context.WithoutCancel(ctx), deadline)
	}
	return context.WithTimeout(context.WithoutCancel(ctx), undoLimit)
}

// undone undoes what a failed Inject has done, even after an interrupt. It returns the cause, with the error of undoing if any.
func undone(ctx context.Context, cause error, undo func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoLimit)
	defer cancel()
	err := undo(ctx)
	switch {
	case err == nil:
		return cause
	case errors.Is(cause, harness.ErrNoCandidate): // the cluster has changed, so the strike must not count as skipped
		return fmt.Errorf("%s; undoing the fault failed: %w", cause.Error(), err)
	}
	return fmt.Errorf("%w; undoing the fault also failed: %w", cause, err)
}

// asked asks all nodes for a figure at once. what is for the error: "free space".
func asked[T any](nodes []harness.Node, what string, ask func(harness.Node) (T, error)) ([]T, error) {
	all := make([]T, len(nodes))
	err := harness.AtOnce(len(nodes), func(i int) (err error) {
		if all[i], err = ask(nodes[i]); err != nil {
			return fmt.Errorf("cannot read the %s of %s: %w", what, nodes[i].Name(), err)
		}
		return nil
	})
	return all, err
}

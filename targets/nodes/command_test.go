package nodes_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The fake host ignores contexts, as a simulated one does.
func TestACommandIsKilledWhenItsContextEnds(t *testing.T) {
	host := newFake(t)
	cluster, err := host.start(harness.Env{})
	if err != nil {
		t.Fatal(err)
	}
	isRunning := func() bool {
		state, _ := host.State(t.Context(), "n1/command")
		return state.Running
	}

	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		for !isRunning() && harness.Wait(ctx, time.Millisecond) {
		}
	}()
	err = cluster.Node("n1").Run(ctx, nodes.Process{Command: []string{"sleep", "1000"}})

	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the context's error", err)
	}
	if isRunning() {
		t.Error("the command is still running")
	}
}

package nodes

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/exemption"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
)

// Exemptions returns the faults that hit the node only if they name it. Its type is not part of the API.
func (n *Node) Exemptions() exemption.Set {
	if c := n.container(); c != nil {
		return c.SparedBy
	}
	return 0
}

// TestRunner returns what runs a project's own tests. Its type is not part of the API.
func (d *deployment) TestRunner() testcommand.Runner { return testRunner{d} }

type testRunner struct{ *deployment }

func (r testRunner) IsUp(ctx context.Context, node string) bool {
	n := named(r.everyNode(), node)
	return !n.down.Load() && !n.hasExited(ctx)
}

func (r testRunner) Run(ctx context.Context, c testcommand.Command) (exit testcommand.Exit, err error) {
	n := named(r.everyNode(), c.Node)
	if c.Args == nil {
		exit, err = n.awaitOwnExit(ctx)
	} else {
		exit.Output, exit.Code, err = n.Exec(ctx, c.Args...)
		ending := fmt.Sprintf("exited with code %d", exit.Code)
		if err != nil {
			ending = "did not finish"
		}
		if failed := n.lifecycle.appendToLog("tests", fmt.Sprintf("[capsize: %s %s]\n%s", c.Name, ending, exit.Output)); failed != nil {
			r.env.Log.Warn("cannot save the output of a test", "node", n.name, "error", failed)
		}
	}

	// An assertion says more than the exit code that it has caused, so it must come first.
	if exit.Code != 0 {
		r.ReadAssertions(ctx, false)
	}
	return exit, err
}

// awaitOwnExit waits for a container whose own program is the test.
func (n *Node) awaitOwnExit(ctx context.Context) (testcommand.Exit, error) {
	for ctx.Err() == nil {
		if now, hasEnded := n.lifecycle.finalState(ctx); hasEnded {
			log, err := n.cluster.summarizeLog(ctx, n.made()[0].id, now.Started)
			return testcommand.Exit{Code: now.ExitCode, Output: log}, err
		}
		harness.Wait(ctx, containerPollInterval)
	}
	return testcommand.Exit{}, ctx.Err()
}

// KillAll has nothing to do outside containers, where a command ends with its context.
func (r testRunner) KillAll(ctx context.Context, node string) error {
	n := named(r.everyNode(), node)
	if engine, inContainer := r.host.(executor); inContainer && !n.hasExited(ctx) {
		return engine.KillCommands(ctx, node, n.made()[0].id)
	}
	return nil
}

package nodes

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file brings the assertions of a Compose project from the agents to the reader. A simulator does that by itself.

// takeTimeout is how long an agent may take to pass on what it has collected.
const takeTimeout = 30 * time.Second

// spoolAssertions is called when the containers have been created, and before any has started.
func (d *deployment) spoolAssertions(ctx context.Context) error {
	return inParallel(d.everyNode(), func(n *Node) error {
		if n.place.SDKDir == "" {
			return nil
		}
		if err := n.place.Agent.SpoolAssertions(ctx, n.place.SDKDir); err != nil {
			return fmt.Errorf("cannot collect the assertions of %s: %w", n.name, err)
		}
		n.assertions.isSpooled.Store(true)
		d.watching.Go(func() { n.assertions.follow(d.watched) })
		return nil
	})
}

// assertionFeed takes a node's assertions from its agent.
type assertionFeed struct {
	node      *Node
	isSpooled atomic.Bool // its agent collects assertions
	taking    actionLock  // held while assertions are taken from the agent, so that they stay in order
}

func (a *assertionFeed) follow(ctx context.Context) {
	for ctx.Err() == nil {
		if a.node.place.Agent.AwaitAssertions(ctx) == nil {
			a.take(ctx, false)
		} else {
			harness.Wait(ctx, time.Second) // the agent keeps them meanwhile
		}
	}
}

// take finishes even if ctx ends, because the agent does not repeat what it has sent.
func (a *assertionFeed) take(ctx context.Context, isLast bool) {
	n := a.node
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), takeTimeout)
	defer cancel()
	a.taking.Lock()
	defer a.taking.Unlock()

	// A node that keeps writing would keep this loop busy for ever.
	reader := n.cluster.assertions
	for isEnough := time.Now().Add(takeTimeout / 2); ; {
		taken, err := n.place.Agent.TakeAssertions(ctx, isLast)
		if err != nil {
			taken.Lost = err.Error()
		}
		if taken.Lost != "" {
			reader.Lose(n.name, taken.Lost)
		}
		reader.Read(n.name, taken.Text, "")
		if !taken.HasMore {
			return
		}
		if time.Now().After(isEnough) {
			reader.Lose(n.name, "it wrote them faster than capsize could read them")
			return
		}
	}
}

// ReadAssertions reports the assertions that the nodes have written so far. After a call with isLast, those of later writes may be missed.
func (d *deployment) ReadAssertions(ctx context.Context, isLast bool) {
	for _, n := range d.everyNode() {
		if n.assertions.isSpooled.Load() {
			n.assertions.take(ctx, isLast)
		}
	}
	if isLast {
		d.assertions.Finish()
	}
}

// awaitSetup waits for setup_complete, if the project has promised it. It gives up when a container has failed for good.
func (d *deployment) awaitSetup(ctx context.Context) error {
	for d.roles[0].spec.Project.AwaitsSetup && !d.assertions.IsSetUp() {
		for _, n := range d.everyNode() {
			if now, hasEnded := n.lifecycle.finalState(ctx); hasEnded && now.ExitCode != 0 {
				err := withLog{fmt.Errorf("%s has failed with %s before setup_complete", n.name, now.exitReason(true)), n.logs.tails(ctx)}
				return advice.Error{Err: err}.Tryf("correct the service, or leave it out with %s", remedy.Set("omit", n.container().Service))
			}
		}

		d.env.Progress("waiting for setup_complete")
		if !harness.Wait(ctx, containerPollInterval) {
			return d.noSetupError(ctx)
		}
	}
	return nil
}

// noSetupError quotes the log of a container with tests, which is the usual one to report setup_complete.
func (d *deployment) noSetupError(ctx context.Context) error {
	err := errors.New("no service reported setup_complete in time")
	for _, n := range d.everyNode() {
		if n.container().RunsTests {
			err = withLog{err, n.logs.tails(ctx)}
			break
		}
	}
	return advice.Error{Err: err}.Tryf(`let a service write {"antithesis_setup": {"status": "complete"}} to $ANTITHESIS_OUTPUT_DIR/sdk.jsonl; `+
		"if it is only slow, raise %s", remedy.Set("start-timeout"))
}

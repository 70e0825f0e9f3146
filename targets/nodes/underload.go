package nodes

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// rejoinTimeout is about twice as long as Redis Sentinel needs to demote a former primary and copy the data to it.
const rejoinTimeout = 30 * time.Second

// AwaitReady is Recovered during the load. It compares the replicas only if their Spec allows that.
func (d *deployment) AwaitReady(ctx context.Context) error {
	for _, c := range d.roles {
		var err error
		if c.spec.CurrentUnderLoad {
			err = c.Recovered(ctx)
		} else {
			err = c.ready(ctx, c.checkReady)
		}
		if err != nil {
			return err
		}
	}

	for _, c := range d.roles {
		if !c.spec.CurrentUnderLoad { // or else Recovered has compared the replicas
			c.awaitRejoined(ctx)
		}
	}
	return nil
}

// awaitRejoined waits for Spec.Rejoined. Some clusters need an operator for that, so it gives up for good after the first timeout.
func (c *Cluster) awaitRejoined(ctx context.Context) {
	if _, hasTimedOut := c.unjoinedRoles.Load(c.role); hasTimedOut || c.spec.Rejoined == nil {
		return
	}

	waiting, cancel := context.WithTimeout(ctx, rejoinTimeout)
	defer cancel()
	progress, ok := c.retry(waiting, func(ctx context.Context) error { return c.spec.Rejoined(ctx, c) })
	if ok || ctx.Err() != nil {
		return
	}
	c.unjoinedRoles.Store(c.role, nil)
	c.nodes[0].note("%s was not replicating after a wait of %s: %v", c.role, prose.HowLong(rejoinTimeout), progress.Latest())
}

// unreadyError is the error of a node that kept running, or kept being restarted, without becoming ready.
type unreadyError struct {
	node  string
	cause error
}

func (e unreadyError) Error() string {
	return e.node + " did not become ready in time: " + e.cause.Error()
}
func (e unreadyError) Unwrap() error { return e.cause }

// UnreadyNode lets the harness tell a member that has not come back from a failure to find that out.
func (e unreadyError) UnreadyNode() string { return e.node }

package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// inspectLimit is how long finding out how a process has ended may take.
const inspectLimit = 5 * time.Second

// watch reports every process that ends, and when the cluster is lost.
func (c *Cluster) watch() {
	ctx := c.running
	c.watching.Go(func() {
		gone := c.host.Watch(ctx, func(e Exit) {
			if e.Process != commandName {
				c.reporting.RLock()
				defer c.reporting.RUnlock()
				c.Node(e.Node).reportExit(ctx, e, c.ending(ctx, e))
			}
		})
		if ctx.Err() == nil && gone != nil {
			c.env.Lost(gone)
		}
	})
}

// ending describes how a process of a node has ended.
func (c *Cluster) ending(ctx context.Context, e Exit) harness.Event {
	n := c.Node(e.Node)
	end := harness.Event{Kind: harness.NodeCrashed, Node: n.name, Text: fmt.Sprint("exit code ", e.Code)}
	if n.wasEnded(e.Process) {
		end.Kind = harness.NodeStopped
		return end
	}
	ctx, cancel := context.WithTimeout(ctx, inspectLimit)
	defer cancel()
	now, err := c.host.State(ctx, e.ID)
	if err == nil {
		end.Text = now.exitReason(true)
	}
	if len(n.made()) > 1 {
		end.Text = e.Process + ": " + end.Text
	}
	if e.Code == 137 {
		end.Kind = harness.NodeKilled
		return end
	}
	log, err := c.summarizeLog(ctx, e.ID, now.Started)
	if err != nil {
		c.env.Log.Warn("cannot read the log of an exited process", "node", n.name, "error", err)
	}
	end.Log = harness.Excerpt(log)
	return end
}

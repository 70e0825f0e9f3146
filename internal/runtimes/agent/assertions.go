package agent

import (
	"context"

	"github.com/capsize-dev/capsize/internal/node/server"
)

// SpoolAssertions makes the agent collect what the node's programs write for an SDK. dir is where the agent has their directory.
func (c *Client) SpoolAssertions(ctx context.Context, dir string) error {
	return c.call(ctx, server.SpoolAssertions, dir, nil)
}

// AwaitAssertions returns when [Client.TakeAssertions] may have something new, or after a few minutes.
func (c *Client) AwaitAssertions(ctx context.Context) error {
	return c.call(ctx, server.AwaitAssertions, nil, nil)
}

// TakeAssertions returns the next lines that the programs have written, or none. With isLast, it also returns unfinished lines.
func (c *Client) TakeAssertions(ctx context.Context, isLast bool) (taken server.Assertions, err error) {
	err = c.call(ctx, server.TakeAssertions, isLast, &taken)
	return taken, err
}

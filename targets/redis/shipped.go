package redis

import (
	"context"
	"errors"
	"strconv"
	"sync"

	shipped "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// quiet keeps go-redis from writing to the terminal.
var quiet = sync.OnceFunc(logging.Disable)

// asShipped returns a client that leaves it to go-redis to ask the sentinels for the primary, and to send a command
// again that got no answer.
func asShipped(_ context.Context, n *nodes.Node) (harness.Client, error) {
	quiet()
	return &Client{offsets: offsetsOf(n.Cluster()), failover: shipped.NewFailoverClient(&shipped.FailoverOptions{
		MasterName: group, SentinelAddrs: n.AndOthers("%s:" + strconv.Itoa(sentinelPort)), Dialer: n.DialContext,
		ContextTimeoutEnabled: true,
	})}, nil
}

// retried sends a command with go-redis. No error is a definite one, because it is only that of the last attempt.
func (c *Client) retried(ctx context.Context, command string, args []any) (any, error) {
	reply, err := c.failover.Do(ctx, append([]any{command}, args...)...).Result()
	if err != nil && !errors.Is(err, shipped.Nil) {
		return nil, errors.New(err.Error())
	}
	return withBytes(reply), nil
}

// withBytes returns a reply as the other driver has it.
func withBytes(reply any) any {
	switch reply := reply.(type) {
	case string:
		return []byte(reply)
	case []any:
		for i := range reply {
			reply[i] = withBytes(reply[i])
		}
	}
	return reply
}

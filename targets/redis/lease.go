package redis

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
)

// The lock of Redis' documentation for one instance, with a counter for the tokens.
const (
	takeLock    = `return redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and redis.call('incr', KEYS[2])`
	releaseLock = `return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])`
)

// lockKey returns the key of a lock. Its braces are a hash tag, so that Redis Cluster keeps the lock and its counter in one slot.
func (c *Client) lockKey(key string) string { return c.prefix + "lock:{" + key + "}" }

// Lease sets the key with a time to live, unless it exists.
func (c *Client) Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) {
	c.holder = rand.Text()
	lock := c.lockKey(key)
	token, acquired, _, err = number(c.write(ctx, "EVAL", takeLock, 2, lock, lock+":token", c.holder, length.Milliseconds()))
	return token, acquired, err
}

// EndLease deletes the key if this client has set it.
func (c *Client) EndLease(ctx context.Context, key string) error {
	reply, err := c.write(ctx, "EVAL", releaseLock, 1, c.lockKey(key), c.holder)
	switch {
	case err != nil:
		return err
	case reply == nil:
		return harness.ErrConditionFailed
	case resp.Format(reply) != "1":
		return parse.Malformed("1 or nil", resp.Format(reply))
	}
	return nil
}

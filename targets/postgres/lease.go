package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/sqlclient"
)

// client adds advisory locks to the calls of every datastore that speaks SQL.
type client struct {
	*sqlclient.Client
	holds time.Duration // the length of the lease that its session holds; 0 if none
}

// Lease takes an advisory lock of the session, which the server ends when it is idle for that long. The token is a
// counter in a table. This recipe is capsize's own: PostgreSQL has no leases, and promises nothing about it.
func (c *client) Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) {
	c.fallSilent()
	tokens, err := c.Numbers(ctx, `SET idle_session_timeout = %v;
		INSERT INTO capsize_objects (k, n) SELECT %v, 1 WHERE pg_try_advisory_lock(hashtext(%[2]v))
		ON CONFLICT (k) DO UPDATE SET n = capsize_objects.n + 1 RETURNING n`, length.Milliseconds(), key)
	if err != nil {
		_ = c.Close() // a rollback would leave the lock taken
	}
	if err != nil || len(tokens) == 0 {
		return 0, false, err
	}
	c.holds = length
	return tokens[0], true, nil
}

// EndLease gives the lock back.
func (c *client) EndLease(ctx context.Context, key string) error {
	released, err := c.Numbers(ctx, "SELECT 1 WHERE %v AND pg_advisory_unlock(hashtext(%v))", c.holds > 0, key)
	c.holds = 0
	switch {
	case errors.Is(err, harness.ErrMalformed):
		return fmt.Errorf("%w: %v", harness.ErrMalformed, err) // %v: as below
	case err != nil:
		return errors.New(err.Error()) // it takes effect without a commit
	case len(released) == 0:
		return harness.ErrConditionFailed
	}
	return nil
}

// longestSilence is for how many leases the session of a holder that has died stays open, unless the server ends it.
const longestSilence = 10

// fallSilent goes on with a new session if this one holds a lock. To close it would release that.
func (c *client) fallSilent() {
	if old := c.Client; c.holds > 0 {
		time.AfterFunc(longestSilence*c.holds, func() { _ = old.Close() })
		c.Client, c.holds = &sqlclient.Client{Dialect: old.Dialect, Connect: old.Connect}, 0
	}
}

func (c *client) Close() error {
	c.fallSilent()
	return c.Client.Close()
}

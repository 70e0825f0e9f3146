package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
)

// Lease creates an ephemeral znode, unless it exists. The token is its zxid, and the lease is the session, on which a
// client relies for two thirds of its timeout.
func (c *Client) Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) {
	timeout := length * 3 / 2
	if err := c.prepareLease(ctx, timeout); err != nil {
		return 0, false, harness.NotApplied(err)
	}
	_, err = try(ctx, c, "create ephemeral "+c.lockPath(key), func(conn *zk.Conn) (string, error) {
		return conn.Create(c.lockPath(key), nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	})
	if errors.Is(err, zk.ErrNodeExists) {
		return 0, false, nil
	} else if err != nil {
		return 0, false, outcome(err)
	}
	c.session.holds = true
	holder := c.session.conn.SessionID()
	made, err := c.get(ctx, c.lockPath(key))
	if err != nil || made.stat.EphemeralOwner != holder {
		return 0, false, fmt.Errorf("the lock was acquired, but its fencing token could not be read: %v", err) // %v: it had an effect
	}
	return made.stat.Czxid, true, nil
}

// prepareLease leaves the client with a session that holds no lock and has exactly this timeout.
func (c *Client) prepareLease(ctx context.Context, timeout time.Duration) error {
	if c.checkTimeout != nil {
		if err := c.checkTimeout(timeout); err != nil {
			return err
		}
	}
	if c.timeout != timeout || c.session != nil && c.session.holds {
		_ = c.Close()
		c.timeout = timeout
	}
	if err := c.connected(ctx); err != nil {
		return err
	}
	if granted := c.session.timeout(); granted != timeout.Truncate(time.Millisecond) {
		return fmt.Errorf("a lease needs a session timeout of %s, but the server grants %s: "+
			"change its minSessionTimeout or maxSessionTimeout", timeout, granted)
	}
	return nil
}

// checkSessionTimeout returns an error if the server would silently change the timeout. Its locks would then seem split or stuck.
// A lease of 3 s needs a timeout of 4,500 ms, which the default limits allow only with a tickTime from 225 to 2250.
func checkSessionTimeout(timeout time.Duration, options record.Options) error {
	bound := func(name string, defaultTicks time.Duration) time.Duration {
		if set := presets.Duration(name, options, time.Millisecond); set > 0 {
			return set
		}
		return defaultTicks * presets.Duration("tickTime", options, time.Millisecond)
	}
	if timeout < bound("minSessionTimeout", 2) {
		return fmt.Errorf("a lease needs a session timeout of %s: set the option minSessionTimeout=%d", timeout, timeout.Milliseconds())
	}
	if timeout > bound("maxSessionTimeout", 20) {
		return fmt.Errorf("a lease needs a session timeout of %s: set the option maxSessionTimeout=%d", timeout, timeout.Milliseconds())
	}
	return nil
}

// EndLease deletes the znode. That is the client's own as long as the session lasts.
func (c *Client) EndLease(ctx context.Context, key string) error {
	if err := c.connected(ctx); err != nil {
		return err
	}
	if !c.session.holds {
		_, err := tapped(ctx, c.session, "sync /", func(conn *zk.Conn) (string, error) { return conn.Sync("/") })
		return cmp.Or(harness.NotApplied(err), harness.ErrConditionFailed)
	}
	_, err := tapped(ctx, c.session, "delete "+c.lockPath(key), func(conn *zk.Conn) (string, error) {
		return "ok", conn.Delete(c.lockPath(key), -1)
	})
	c.session.holds = err != nil
	return outcome(err)
}

func (c *Client) lockPath(key string) string { return c.root + "/" + c.prefix + "lock-" + key }

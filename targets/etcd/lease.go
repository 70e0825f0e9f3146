package etcd

import (
	"context"
	"errors"
	"math"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
)

// Lease creates the key with a lease, unless it exists. As with concurrency.Mutex, the token is the revision.
func (c *Client) Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) {
	c.lease = clientv3.NoLease
	granted, err := c.etcd.Grant(ctx, int64(math.Ceil(length.Seconds())))
	if err != nil {
		return 0, false, harness.NotApplied(err)
	}
	c.lease = granted.ID
	token, err = c.doIf(ctx, clientv3.Compare(clientv3.CreateRevision(key), "=", 0),
		clientv3.OpPut(key, decimal(int64(c.lease)), clientv3.WithLease(c.lease)))
	if errors.Is(err, harness.ErrConditionFailed) {
		return 0, false, nil
	}
	return token, err == nil, err
}

// EndLease deletes the key if it has the lease of this client.
func (c *Client) EndLease(ctx context.Context, key string) error {
	_, err := c.doIf(ctx, clientv3.Compare(clientv3.Value(key), "=", decimal(int64(c.lease))), clientv3.OpDelete(key))
	return err
}

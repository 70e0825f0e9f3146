package etcd

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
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

// RenewLease sends one keep-alive for the lease of the last lock that the client has asked for. The library's KeepAliveOnce would retry.
func (c *Client) RenewLease(ctx context.Context, _ string, _ time.Duration) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	stream, err := pb.NewLeaseClient(c.etcd.ActiveConnection()).LeaseKeepAlive(ctx)
	if err != nil {
		return harness.NotApplied(err)
	}
	if err := stream.Send(&pb.LeaseKeepAliveRequest{ID: int64(c.lease)}); err != nil {
		return err
	}

	response, err := stream.Recv()
	if err == nil && response.TTL <= 0 {
		return fmt.Errorf("%w: the lease has expired", harness.ErrConditionFailed)
	}
	return err
}

package nats

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
)

// The values of a lock.
const held, free = "held", "free"

// markerTTL is how long the bucket keeps the marker of an expired key.
const markerTTL = time.Minute

// Lease writes the key with a time to live if it is free, as Create of the key-value API does. The token is the revision.
// It needs NATS 2.11.
func (c *Client) Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) {
	c.token = 0
	was, err := c.get(ctx, key)
	if err != nil || string(was.data) == held {
		return 0, false, harness.NotApplied(err)
	}
	c.token, err = c.put(ctx, key, held, jetstream.WithExpectLastSequencePerSubject(was.revision), jetstream.WithMsgTTL(length))
	if errors.Is(err, harness.ErrConditionFailed) {
		return 0, false, nil
	}
	var refusal *jetstream.APIError
	if errors.As(err, &refusal) && refusal.ErrorCode == codeTTLDisabled {
		return 0, false, harness.NotApplied(cmp.Or(c.enableKeyTTL(ctx), err))
	}
	return c.token, err == nil, err
}

// enableKeyTTL allows a time to live per key, as the option LimitMarkerTTL of the key-value API does. That also makes
// expiry go through Raft, so it waits for the first lease: other workloads test a bucket with the default settings.
func (c *Client) enableKeyTTL(ctx context.Context) error {
	js, err := c.jetStream(ctx)
	if err != nil {
		return err
	}
	current, err := js.Stream(ctx, stream)
	if err != nil {
		return err
	}

	config := current.CachedInfo().Config
	config.AllowMsgTTL = true
	config.SubjectDeleteMarkerTTL = markerTTL
	_, err = js.UpdateStream(ctx, config)
	return err
}

// RenewLease writes the key again, with a new time to live, if it still has the revision that this client wrote.
func (c *Client) RenewLease(ctx context.Context, key string, length time.Duration) (err error) {
	if c.token == 0 {
		return harness.ErrConditionFailed
	}
	c.token, err = c.put(ctx, key, held, jetstream.WithExpectLastSequencePerSubject(uint64(c.token)), jetstream.WithMsgTTL(length))
	return err
}

// EndLease frees the key if it still has the revision that this client wrote.
func (c *Client) EndLease(ctx context.Context, key string) error {
	if c.token == 0 {
		_, err := c.get(ctx, key)
		return cmp.Or(harness.NotApplied(err), harness.ErrConditionFailed)
	}
	_, err := c.putIfUnchanged(ctx, key, free, entry{revision: uint64(c.token)})
	return err
}

package clients

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// logType is the type of the calls of the workloads log and watch.
const logType = "log"

// maxOffset is the highest offset that every reader of a JSON history represents exactly.
const maxOffset = 1<<53 - 1

// fetchRange is the value of a fetch.
type fetchRange struct {
	from  int64
	limit int
	// subscribes means that the fetch starts a subscription. Its records are discarded.
	subscribes bool
}

// holdsSubscription reports whether the carrier takes the calls subscribe and poll. All others fetch by offset, and the client keeps
// the position.
func (c *client) holdsSubscription() bool {
	_, isProcess := c.carrier.(*process)
	return isProcess
}

func (c *client) AppendRecord(ctx context.Context, key string, value int64) (int64, error) {
	return c.askOffset(ctx, call{logType, "append", key, value})
}

func (c *client) DeleteRecord(ctx context.Context, key string, value int64) (int64, error) {
	return c.askOffset(ctx, call{logType, "delete", key, value})
}

// Subscribe returns the offset at which the subscription starts. That is the requested one, unless a user's client names a later offset, as
// it may after a compaction.
func (c *client) Subscribe(ctx context.Context, key string, from int64) (int64, error) {
	if c.holdsSubscription() {
		c.subscribed = key
		return c.askOffset(ctx, call{logType, "subscribe", key, from})
	}

	// Without a request, a subscription to a dead server would succeed.
	_, err := c.askRecords(ctx, call{logType, "fetch", key, fetchRange{from: from, limit: 1, subscribes: true}})
	c.cursor.Seek(key, from)
	return from, err
}

func (c *client) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	if c.holdsSubscription() {
		return c.askRecords(ctx, call{logType, "poll", c.subscribed, int64(limit)})
	}
	return c.cursor.Poll(ctx, limit, c.fetch)
}

// fetch implements feed.Fetch.
func (c *client) fetch(ctx context.Context, key string, from int64, limit int) ([][2]int64, error) {
	return c.askRecords(ctx, call{logType, "fetch", key, fetchRange{from: from, limit: limit}})
}

func (c *client) askOffset(ctx context.Context, what call) (int64, error) {
	offset, _, err := ask[*int64](ctx, c, what)
	if err != nil {
		return 0, err
	}
	if !isOffset(offset) {
		return 0, fmt.Errorf("%w to a log %s: expected an offset from 0 to 2^53-1", harness.ErrMalformed, what.F)
	}
	return *offset, nil
}

func (c *client) askRecords(ctx context.Context, what call) ([][2]int64, error) {
	pairs, _, err := ask[[][]*int64](ctx, c, what)
	if err != nil {
		return nil, err
	}
	records := make([][2]int64, len(pairs))
	for i, pair := range pairs {
		if len(pair) != 2 || !isOffset(pair[0]) || pair[1] == nil {
			return nil, fmt.Errorf("%w to a log %s: expected a list of [offset, value], with offsets from 0 to 2^53-1", harness.ErrMalformed, what.F)
		}
		records[i] = [2]int64{*pair[0], *pair[1]}
	}
	return records, nil
}

func isOffset(n *int64) bool { return n != nil && *n >= 0 && *n <= maxOffset }

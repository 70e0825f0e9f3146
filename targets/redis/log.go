package redis

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/datastore/feed"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// AppendRecord adds an entry to a stream, and returns the offset of the ID that the server chose.
func (c *Client) AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	reply, err := c.write(ctx, "XADD", c.streamKey(key), "*", "value", padding.Number(ctx, value))
	if err != nil {
		return 0, err
	}
	return c.offsets.parse(reply)
}

// Subscribe sets the offset from which [Client.Poll] reads. Streams are never trimmed, so the start is always from.
func (c *Client) Subscribe(ctx context.Context, key string, from int64) (start int64, err error) {
	c.cursor = feed.Cursor{}
	if _, err := c.read(ctx, "XLEN", c.streamKey(key)); err != nil { // so that a node without a primary does not count as available
		return 0, err
	}
	c.cursor.Seek(key, from)
	return from, nil
}

// Poll returns the next entries as pairs of offset and value. An error ends the subscription.
func (c *Client) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	return c.cursor.Poll(ctx, limit, c.fetch)
}

// fetch implements feed.Fetch.
func (c *Client) fetch(ctx context.Context, key string, from int64, limit int) ([][2]int64, error) {
	reply, err := c.read(ctx, "XRANGE", c.streamKey(key), c.offsets.id(from), "+", "COUNT", limit)
	if err != nil {
		return nil, err
	}
	return c.records(ctx, reply)
}

// records decodes the reply of XRANGE.
func (c *Client) records(ctx context.Context, reply any) (records [][2]int64, err error) {
	entries, isList := withBytes(reply).([]any)
	if !isList && reply != nil {
		return nil, fmt.Errorf("%w: expected a list of stream entries", harness.ErrMalformed)
	}
	for _, entry := range entries {
		var id, field, text string
		var fields []any
		parts, _ := entry.([]any)
		_, err := driver.Scan(parts, &id, &fields)
		if err == nil {
			_, err = driver.Scan(fields, &field, &text)
		}
		if err != nil {
			return nil, fmt.Errorf("%w: expected a stream entry with an ID and a value: %w", harness.ErrMalformed, err)
		}

		offset, err := c.offsets.parse(id)
		if err != nil {
			return nil, err
		}
		text = padding.Remove(ctx, text)
		value, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			value = padding.Substitute(ctx, text, 0)
		}
		records = append(records, [2]int64{offset, value})
	}
	return records, nil
}

// An entry's ID is a time in milliseconds and a sequence number, each of 64 bits, whereas an offset must be below 2^53. Offsets therefore
// count from an origin that is maxSkew before the first ID that a client sees. The host's clock would not do, because a simulated server
// has another date.
const (
	// idsPerMillisecond is large because after a clock was set back, all entries have the same time until the clock has caught up.
	idsPerMillisecond = 100_000
	maxSkew           = 500 * 24 * time.Hour
)

// offsets maps the IDs of stream entries to offsets, one to one and in the same order.
type offsets struct {
	origin atomic.Int64 // in milliseconds since 1970; 0 until the first ID
}

// Close does nothing. It lets a node keep the value.
func (*offsets) Close() error { return nil }

// offsetsOf returns the mapping that all clients of a cluster share.
func offsetsOf(c *nodes.Cluster) *offsets {
	kept, _ := c.Members()[0].Keep("stream offsets", func() (io.Closer, error) { return new(offsets), nil })
	return kept.(*offsets)
}

// parse returns the offset of an ID such as 1526919030474-55.
func (o *offsets) parse(reply any) (int64, error) {
	id, _ := driver.String(reply, nil)
	before, after, _ := strings.Cut(id, "-")
	millis, badTime := strconv.ParseInt(before, 10, 64)
	sequence, badSequence := strconv.ParseInt(after, 10, 64)
	if badTime != nil || badSequence != nil || sequence < 0 {
		return 0, fmt.Errorf("%w: expected the ID of a stream entry, not %.40q", harness.ErrMalformed, id)
	}

	o.origin.CompareAndSwap(0, max(millis-maxSkew.Milliseconds(), 0))
	elapsed := millis - o.origin.Load()
	if elapsed <= 0 || elapsed >= 2*maxSkew.Milliseconds() || sequence >= idsPerMillisecond {
		return 0, fmt.Errorf("%w: the entry ID %s has no offset: its time must be within %.0f days of the first entry's, "+
			"and its sequence number below %d", harness.ErrMalformed, id, maxSkew.Hours()/24, idsPerMillisecond)
	}
	return elapsed*idsPerMillisecond + sequence, nil
}

// id is the inverse of parse.
func (o *offsets) id(offset int64) string {
	return fmt.Sprintf("%d-%d", o.origin.Load()+offset/idsPerMillisecond, offset%idsPerMillisecond)
}

func (c *Client) streamKey(key string) string { return c.prefix + "stream:" + key }

package kafka

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

const (
	fetchWait     = 50 * time.Millisecond
	fetchBytes    = 256 << 10
	readCommitted = 1 // the isolation level in a Fetch request
)

// position is where a consumer continues in the log of a key.
type position struct {
	key     string
	next    int64
	isInLog bool // a leader has accepted the offset
}

// Subscribe finds the partition's leader. Kafka has no subscriptions outside consumer groups, so each poll is a Fetch request.
func (c *Client) Subscribe(ctx context.Context, key string, from int64) (start int64, err error) {
	c.subscription = nil
	delete(c.leaders, topicOf(key))
	if _, err := c.locate(ctx, topicOf(key)); err != nil {
		return 0, err
	}
	c.subscription = &position{key: key, next: from}
	return from, nil
}

// Poll fetches the next records. Any error ends the subscription.
func (c *Client) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	if c.subscription == nil {
		return nil, errors.New("the client has no subscription")
	}
	records, err := c.fetch(ctx, c.subscription, limit)
	if err != nil {
		c.subscription = nil
	}
	return records, err
}

// fetch returns up to limit records, and advances the position past them.
func (c *Client) fetch(ctx context.Context, at *position, limit int) ([][2]int64, error) {
	fetched, next, err := c.requestRecords(ctx, topicOf(at.key), at.next)
	if errors.Is(err, kerr.OffsetOutOfRange) && !at.isInLog {
		return nil, nil // a subscription may start at an offset that does not exist yet
	}
	if err != nil {
		delete(c.leaders, topicOf(at.key))
		return nil, err
	}

	at.isInLog = true
	at.next = next
	if len(fetched) > limit {
		at.next = fetched[limit].Offset
		fetched = fetched[:limit]
	}
	records := make([][2]int64, len(fetched))
	for i, record := range fetched {
		text := padding.Remove(ctx, record.Value)
		value, err := strconv.ParseInt(text, 10, 53) // no client writes 0 or the limits, so they are reported as phantoms
		if err != nil {
			value = padding.Substitute(ctx, text, value)
		}
		records[i] = [2]int64{record.Offset, value}
	}
	return records, nil
}

// requestRecords sends one Fetch request. next is also past the markers of transactions, and past aborted records.
func (c *Client) requestRecords(ctx context.Context, name topic, from int64) (records []*kgo.Record, next int64, err error) {
	p, err := c.locate(ctx, name)
	if err != nil {
		return nil, 0, err
	}
	wanted := kmsg.NewFetchRequestTopicPartition()
	wanted.FetchOffset = from
	wanted.PartitionMaxBytes = fetchBytes
	request := kmsg.NewPtrFetchRequest()
	request.MaxWaitMillis = int32(fetchWait.Milliseconds())
	request.MinBytes = 1
	request.IsolationLevel = readCommitted
	request.Topics = []kmsg.FetchRequestTopic{{Topic: string(name), TopicID: p.topicID, Partitions: []kmsg.FetchRequestTopicPartition{wanted}}}

	response, err := request.RequestWith(ctx, c.connection(p.leader))
	if err != nil {
		return nil, 0, err
	}
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return nil, 0, err
	}
	if len(response.Topics) == 0 || len(response.Topics[0].Partitions) == 0 {
		return nil, from, nil
	}

	options := kgo.ProcessFetchPartitionOpts{Offset: from, IsolationLevel: kgo.ReadCommitted(), Topic: string(name)}
	fetched, next := kgo.ProcessFetchPartition(options, &response.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
	return fetched.Records, next, fetched.Err
}

package nats

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

// AppendRecord publishes the value, and returns its sequence number in the stream. The message has an ID, which is what NATS requires
// for storing a message exactly once.
func (q *QueueClient) AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	return q.client.put(ctx, key, decimal(value), jetstream.WithMsgID(key+"/"+decimal(value)))
}

// Subscribe replaces the client's subscription with one that reads the replica of the client's node. The start is earlier than from if
// the server does not wait for a future offset, as in NATS 2.10.
func (q *QueueClient) Subscribe(ctx context.Context, key string, from int64) (start int64, err error) {
	return q.client.subscribe(ctx, subject+key, from)
}

// Poll returns the next records of the subscription as pairs of offset and value. An error ends the subscription.
func (q *QueueClient) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	return q.client.poll(ctx, limit)
}

// The key-value API marks a deletion with a message that has this header.
const operationHeader, deleteOperation = "KV-Operation", "DEL"

// watchClient also watches a bucket. A log is a prefix, and each of its values has a key. The bucket must keep several revisions of a
// key, because a deletion would otherwise replace the put before a watcher has seen it.
type watchClient struct{ *Client }

// AppendRecord puts a new key, and returns its revision.
func (w watchClient) AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	return w.put(ctx, key+"."+decimal(value), decimal(value))
}

// DeleteRecord deletes the key of a value, and returns the revision of the deletion.
func (w watchClient) DeleteRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	marker := nats.NewMsg(subject + key + "." + decimal(value))
	marker.Header.Set(operationHeader, deleteOperation)
	return w.publish(ctx, marker)
}

// Subscribe watches the keys of a log from a revision. See [QueueClient.Subscribe].
func (w watchClient) Subscribe(ctx context.Context, key string, from int64) (start int64, err error) {
	return w.subscribe(ctx, subject+key+".*", from)
}

// Poll returns the next changes. A deletion has the negative value.
func (w watchClient) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	return w.poll(ctx, limit)
}

// recordValue returns the value of a delivered message. If the message has no number, the result is 0, which no client writes.
func recordValue(ctx context.Context, message *nats.Msg) int64 {
	text := padding.Remove(ctx, message.Data)
	if message.Header.Get(operationHeader) == deleteOperation {
		text = fmt.Sprint("-", message.Subject[strings.LastIndex(message.Subject, ".")+1:])
	}
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return padding.Substitute(ctx, text, 0)
	}
	return value
}

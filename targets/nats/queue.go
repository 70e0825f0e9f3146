package nats

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

// ackWait is how long after a delivery without an acknowledgement a message is delivered again.
const ackWait = 2 * time.Second

// QueueClient uses a stream as queues: each has a subject, and a durable consumer that all clients share. It also uses
// the stream as logs: each has a subject, and each subscription has a consumer of its own.
type QueueClient struct {
	padding.Queues
	padding.Logs

	client    *Client
	consumers map[string]bool // that are known to exist
}

// workQueueClient has only those methods of a [QueueClient] that are about queues.
type workQueueClient struct{ queues }

type queues interface {
	harness.Client
	padding.QueueClient
	CreateQueue(ctx context.Context, key string) error
	Enqueue(ctx context.Context, key string, value int64) (revision int64, err error)
	Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error)
}

// Close closes the connection.
func (q *QueueClient) Close() error { return q.client.Close() }

// CreateQueue creates the consumer of a queue, unless it exists.
func (q *QueueClient) CreateQueue(ctx context.Context, key string) error {
	js, err := q.client.jetStream(ctx)
	if err != nil {
		return err
	}
	_, err = js.CreateConsumer(ctx, stream, jetstream.ConsumerConfig{Durable: key, FilterSubject: subject + key, AckWait: ackWait})
	q.consumers[key] = err == nil
	return err
}

// Enqueue publishes the value.
func (q *QueueClient) Enqueue(ctx context.Context, key string, value int64) (revision int64, err error) {
	_, err = q.client.put(ctx, key, decimal(value))
	return 0, err
}

// Dequeue asks for a message, and succeeds when the server has confirmed its acknowledgement.
func (q *QueueClient) Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	js, err := q.client.jetStream(ctx)
	if err == nil && !q.consumers[key] {
		err = q.CreateQueue(ctx, key)
	}
	if err != nil {
		return 0, false, 0, harness.NotApplied(err)
	}
	message, err := next(ctx, js.Conn(), stream, key)
	if err != nil || message == nil {
		return 0, false, 0, err
	}
	if err := message.AckSync(nats.Context(ctx)); err != nil {
		return 0, false, 0, fmt.Errorf("acknowledge %s: %w", padding.Remove(ctx, message.Data), err)
	}
	value, err = parse.PaddedInteger(ctx, message.Data)
	return value, true, 0, err
}

// next returns a message of a consumer, or nil if that says that it has none. The library's FetchNoWait would also
// return none if nobody answers.
func next(ctx context.Context, conn *nats.Conn, stream, consumer string) (*nats.Msg, error) {
	inbox, err := conn.SubscribeSync(conn.NewInbox())
	if err != nil {
		return nil, harness.NotApplied(err)
	}
	defer func() { _ = inbox.Unsubscribe() }()
	if err := conn.PublishRequest("$JS.API.CONSUMER.MSG.NEXT."+stream+"."+consumer, inbox.Subject, []byte(`{"batch":1,"no_wait":true}`)); err != nil {
		return nil, err
	}
	message, err := inbox.NextMsgWithContext(ctx)
	switch {
	case errors.Is(err, nats.ErrNoResponders):
		return nil, harness.NotApplied(err)
	case err != nil || message.Header.Get("Status") == "":
		return message, err
	case message.Header.Get("Status") == "404":
		return nil, nil
	case message.Header.Get("Status") == "408": // other requests wait for the messages that there are
		return nil, fmt.Errorf("%w: %s", harness.ErrAborted, message.Header.Get("Description"))
	}
	return nil, errors.New(message.Header.Get("Status") + " " + message.Header.Get("Description"))
}

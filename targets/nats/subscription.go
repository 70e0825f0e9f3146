package nats

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/internal/datastore/feed"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

const (
	// pullExpiry is how long the server collects messages for one poll. The client buffers nothing, so it needs no [feed.Feed].
	pullExpiry = 50 * time.Millisecond
	// consumerLifetime is how long the server keeps a consumer that nobody polls.
	consumerLifetime = 10 * time.Second
	// maxPlacements is how many consumers one subscription creates before it gives up. With five replicas, about one subscription
	// in a thousand needs more.
	maxPlacements = 30
)

// subscription is a pull consumer with the configuration of the library's ordered consumer. Unlike that, it is not replaced when it
// fails, so the history shows what one consumer delivered.
type subscription struct {
	consumer  string
	inbox     *nats.Subscription
	conn      *nats.Conn
	delivered uint64 // the consumer's own number of its last message
}

// subscribe replaces the client's subscription.
//
// The cluster places each consumer on a random replica, and a request cannot choose one. subscribe therefore creates consumers until one
// is on the client's node. Otherwise no reader might ever see a diverged replica, and a wrong record would be blamed on the wrong node.
func (c *Client) subscribe(ctx context.Context, filter string, from int64) (start int64, err error) {
	c.unsubscribe()
	conn, err := c.connected(ctx)
	if err != nil {
		return 0, err
	}

	for range maxPlacements {
		info, err := c.createConsumer(ctx, filter, from)
		if err != nil {
			return 0, fmt.Errorf("create a consumer: %w", err)
		}

		// NATS 2.10 moves a future start back to the end of the replica, and would move it elsewhere after a restart. The next
		// consumer asks for the offset that the server chose. A later start is not passed on: the stream has no limits, so the
		// messages before it are lost, not expired.
		chosen := int64(info.Delivered.Stream) + 1
		elsewhere := c.hasReplica && info.Cluster != nil && info.Cluster.Leader != conn.ConnectedServerName()
		if elsewhere || chosen < from {
			deleteConsumer(conn, info.Name)
			from = min(from, chosen)
			continue
		}

		inbox, err := conn.SubscribeSync(conn.NewInbox())
		if err != nil {
			return 0, err
		}
		c.subscription = &subscription{consumer: info.Name, inbox: inbox, conn: conn}
		return from, nil
	}
	return 0, fmt.Errorf("none of %d consumers was placed on %s", maxPlacements, conn.ConnectedServerName())
}

func (c *Client) createConsumer(ctx context.Context, filter string, from int64) (*jetstream.ConsumerInfo, error) {
	config := jetstream.ConsumerConfig{
		FilterSubject:     filter,
		DeliverPolicy:     jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:       uint64(from),
		AckPolicy:         jetstream.AckNonePolicy,
		Replicas:          1,
		MemoryStorage:     true,
		InactiveThreshold: consumerLifetime,
	}
	var info jetstream.ConsumerInfo
	err := c.request(ctx, "CONSUMER.CREATE."+stream, map[string]any{"stream_name": stream, "config": config}, &info)
	return &info, err
}

// deleteConsumer does not wait for the response, because an unused consumer expires anyway.
func deleteConsumer(conn *nats.Conn, name string) {
	_ = conn.PublishRequest("$JS.API.CONSUMER.DELETE."+stream+"."+name, conn.NewInbox(), nil)
}

func (c *Client) unsubscribe() {
	if s := c.subscription; s != nil {
		_ = s.inbox.Unsubscribe()
		deleteConsumer(s.conn, s.consumer)
		c.subscription = nil
	}
}

// poll returns the next records of the subscription, which an error ends.
func (c *Client) poll(ctx context.Context, limit int) ([][2]int64, error) {
	if c.subscription == nil {
		return nil, feed.ErrNoSubscription
	}
	records, err := c.subscription.pull(ctx, limit)
	if err != nil {
		c.unsubscribe()
		return nil, err
	}
	return records, nil
}

// pull requests a batch, and reads until it is complete or the server says that the request has expired.
func (s *subscription) pull(ctx context.Context, limit int) (records [][2]int64, err error) {
	request := fmt.Appendf(nil, `{"batch":%d,"expires":%d}`, limit, pullExpiry.Nanoseconds())
	if err := s.conn.PublishRequest("$JS.API.CONSUMER.MSG.NEXT."+stream+"."+s.consumer, s.inbox.Subject, request); err != nil {
		return nil, err
	}

	for len(records) < limit {
		message, err := s.inbox.NextMsgWithContext(ctx)
		if err != nil {
			return nil, err
		}
		if status := message.Header.Get("Status"); status == "408" {
			break
		} else if status != "" {
			return nil, fmt.Errorf("the consumer responded with status %s: %s", status, message.Header.Get("Description"))
		}

		position, err := message.Metadata()
		if err != nil {
			return nil, parse.Malformed("the position of a delivered message", message.Reply)
		}
		// NATS may drop a delivery in transit, and a restarted consumer begins again. Neither says anything about the stream.
		s.delivered++
		if position.Sequence.Consumer != s.delivered {
			return nil, fmt.Errorf("the consumer sent its delivery %d instead of %d", position.Sequence.Consumer, s.delivered)
		}
		records = append(records, [2]int64{int64(position.Sequence.Stream), recordValue(ctx, message)})
	}
	return records, nil
}

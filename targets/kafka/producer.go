package kafka

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
)

// producerKind says how records are sent.
type producerKind int

const (
	singleRequests producerKind = iota // one Produce request, without franz-go's producer
	retrying                           // retries without idempotence
	idempotent                         // retries with sequence numbers, which is the default of Kafka's clients
	transactional                      // is idempotent, and sends every record in a transaction
)

const (
	// abortEvery is how often a transaction is aborted on purpose, so that the checker can find aborted reads.
	abortEvery         = 5
	transactionTimeout = 5 * time.Second // an abandoned transaction blocks the consumers for this long
	// The producer's own intervals are too long for a retry to happen before an operation times out.
	retryInterval  = 100 * time.Millisecond
	requestTimeout = time.Second
)

// producer returns franz-go's producer, and starts it if necessary.
func (c *Client) producer(kind producerKind) *kgo.Client {
	if c.producers[kind] != nil {
		return c.producers[kind]
	}
	options := []kgo.Opt{
		kgo.SeedBrokers(c.route.addresses[c.route.home]), kgo.Dialer(c.dialForProducer),
		kgo.ProducerLinger(0), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.RetryBackoffFn(func(int) time.Duration { return retryInterval }), kgo.MetadataMinAge(retryInterval),
		kgo.ProduceRequestTimeout(requestTimeout), kgo.RequestTimeoutOverhead(requestTimeout),
	}
	switch kind {
	case retrying:
		options = append(options, kgo.DisableIdempotentWrite())
	case transactional:
		options = append(options, kgo.TransactionalID(topicPrefix+rand.Text()), kgo.TransactionTimeout(transactionTimeout))
	}
	c.producers[kind] = newDriver(c.route.mechanism, options...)
	return c.producers[kind]
}

func (c *Client) stopProducers() {
	for _, kind := range slices.Sorted(maps.Keys(c.producers)) {
		c.producers[kind].Close()
	}
	clear(c.producers)
	c.late.drop()
}

func (c *Client) dialForProducer(ctx context.Context, _, address string) (net.Conn, error) {
	conn, err := c.route.dialAddress(ctx, address)
	if err != nil || !c.style.endsLate {
		return conn, err
	}
	return &lateConn{Conn: conn, late: &c.late}, nil
}

// produce treats every error as indeterminate, because the last error says nothing about earlier attempts.
func produce(ctx context.Context, producer *kgo.Client, name topic, value int64) (offset int64, err error) {
	record := &kgo.Record{Topic: string(name), Value: encode(ctx, value)}
	done := make(chan error, 1)
	tape := wiretap.Of(ctx)
	tape.Sent("Produce to %s, with the driver's retries: %.*q", name, wiretap.MaxText, record.Value)
	producer.Produce(ctx, record, func(_ *kgo.Record, err error) { done <- err })

	// ProduceSync would ignore the deadline while an idempotent request is in flight.
	select {
	case <-ctx.Done():
		return 0, ctx.Err()
	case err = <-done:
	}
	tape.Result(err, "offset %d", record.Offset)
	switch {
	case err != nil:
		return 0, indeterminate(err)
	case record.Offset < 0:
		return 0, errors.New("the broker acknowledged a duplicate without its offset")
	}
	return record.Offset, nil
}

// indeterminate keeps only the text of an error. A producer that has sent a request and then fails to reconnect returns the dialer's
// harness.ErrNotApplied, which would turn a write that took effect into a definite failure.
func indeterminate(err error) error {
	if !errors.Is(err, harness.ErrNotApplied) {
		return err
	}
	return errors.New(strings.ReplaceAll(err.Error(), harness.ErrNotApplied.Error()+": ", ""))
}

// AppendAll produces a record for each key in one transaction. It aborts some transactions on purpose.
func (c *Client) AppendAll(ctx context.Context, keys []string, values []int64) (offsets []int64, err error) {
	for _, key := range keys {
		if _, err := c.locate(ctx, topicOf(key)); err != nil {
			return nil, harness.NotApplied(err)
		}
	}

	producer := c.producer(transactional)
	offsets, err = c.transact(ctx, producer, keys, values)
	switch {
	case err != nil: // no commit was requested, so the coordinator aborts the transaction when it expires
		c.stopProducers()
		return nil, harness.NotApplied(err)
	case values[0]%abortEvery != 0:
		return offsets, indeterminate(producer.EndTransaction(ctx, kgo.TryCommit))
	}

	if err := producer.EndTransaction(ctx, kgo.TryAbort); err != nil {
		c.stopProducers()
		return nil, harness.NotApplied(fmt.Errorf("cannot abort: %w", err))
	}
	return nil, harness.ErrAbandoned
}

// transact begins a transaction and produces its records, each after the previous one has been acknowledged.
func (c *Client) transact(ctx context.Context, producer *kgo.Client, keys []string, values []int64) (offsets []int64, err error) {
	if _, _, err := producer.ProducerID(ctx); err != nil { // BeginTransaction would wait for it without a deadline
		return nil, err
	}
	if err := producer.BeginTransaction(); err != nil {
		return nil, err
	}

	for i, key := range keys {
		offset, err := produce(ctx, producer, topicOf(key), values[i])
		if err != nil {
			return nil, err
		}
		offsets = append(offsets, offset)
		c.late.deliver(ctx)
	}
	return offsets, nil
}

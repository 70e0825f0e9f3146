package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/padding"
)

const (
	replicationTimeout = 5 * time.Second // how long a leader may wait for its followers
	topicPollInterval  = 50 * time.Millisecond
)

// style says how a client appends. The zero value sends single requests with acks=all.
type style struct {
	leaderAcks bool // acks=1
	producer   producerKind
	endsLate   bool // see lateEnds
}

// Client implements workloads.LogClient, workloads.LogTransactionClient and workloads.GroupClient. Like a consumer with
// isolation.level=read_committed, it delivers only the records of committed transactions.
type Client struct {
	padding.Logs

	style style
	route route

	connections map[brokerID]*connection
	leaders     map[topic]partition
	producers   map[producerKind]*kgo.Client
	late        lateEnds

	subscription *position // nil if there is none
	member       *member   // nil unless the client has joined the consumer group
}

func newClient(s style, r route) *Client {
	return &Client{
		style: s, route: r,
		connections: map[brokerID]*connection{}, leaders: map[topic]partition{}, producers: map[producerKind]*kgo.Client{},
	}
}

// Close leaves the consumer group, and closes all connections.
func (c *Client) Close() error {
	c.leaveGroup(context.Background())
	for _, id := range slices.Sorted(maps.Keys(c.connections)) {
		_ = c.connections[id].Close()
	}
	c.stopProducers()
	return nil
}

func (c *Client) connection(id brokerID) *connection {
	if c.connections[id] != nil {
		return c.connections[id]
	}
	acks := kgo.AllISRAcks()
	if c.style.leaderAcks {
		acks = kgo.LeaderAck()
	}
	dial := func(ctx context.Context) (net.Conn, error) { return c.route.dial(ctx, id) }
	c.connections[id] = connect(dial, c.route.mechanism, kgo.RequiredAcks(acks), kgo.ProduceRequestTimeout(replicationTimeout))
	return c.connections[id]
}

// locate returns a topic's partition as the client's own broker knows it, and creates the topic if it does not exist.
func (c *Client) locate(ctx context.Context, name topic) (partition, error) {
	if p, isKnown := c.leaders[name]; isKnown {
		return p, nil
	}
	home := c.connection(c.route.home)
	v, err := home.describe(ctx, name)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		v, err = c.create(ctx, name, v.controller)
	}
	if err != nil {
		return partition{}, err
	}

	p, err := v.led(name)
	if err == nil {
		c.leaders[name] = p
	}
	return p, err
}

// create returns when the client's own broker knows the new topic, which is later than the controller responds.
func (c *Client) create(ctx context.Context, name topic, controller brokerID) (view, error) {
	home := c.connection(c.route.home)
	err := home.create(ctx, name, c.route.replicas)
	if errors.Is(err, kerr.NotController) { // with ZooKeeper, brokers do not forward the request
		err = c.connection(controller).create(ctx, name, c.route.replicas)
	}
	if err != nil {
		return view{}, err
	}

	for {
		v, err := home.describe(ctx, name)
		if err == nil || !harness.Wait(ctx, topicPollInterval) {
			return v, err
		}
	}
}

// AppendRecord produces one record.
func (c *Client) AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	if c.style.producer == transactional {
		offsets, err := c.AppendAll(ctx, []string{key}, []int64{value})
		if err != nil {
			return 0, err
		}
		return offsets[0], nil
	}

	p, err := c.locate(ctx, topicOf(key))
	if err != nil {
		return 0, harness.NotApplied(err)
	}
	if c.style.producer != singleRequests {
		return produce(ctx, c.producer(c.style.producer), p.topic, value)
	}

	request := kmsg.NewPtrProduceRequest() // the connection sets the acks and the timeout
	request.Topics = []kmsg.ProduceRequestTopic{{
		Topic: string(p.topic), TopicID: p.topicID, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batchOf(encode(ctx, value))}},
	}}
	offset, err = offsetOf(request.RequestWith(ctx, c.connection(p.leader)))
	if err != nil {
		delete(c.leaders, p.topic)
	}
	return offset, err
}

// offsetOf classifies the result of a Produce request that was sent at most once.
func offsetOf(response *kmsg.ProduceResponse, err error) (int64, error) {
	if err != nil {
		return 0, err // it wraps harness.ErrNotApplied if the dialer has failed
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return 0, errors.New("the response to a produce request does not have exactly one partition")
	}

	result := response.Topics[0].Partitions[0]
	switch err := kerr.ErrorForCode(result.ErrorCode); {
	case err == nil:
		return result.BaseOffset, nil
	case errors.Is(err, kerr.NotEnoughReplicas), errors.Is(err, kerr.TopicAuthorizationFailed):
		return 0, harness.NotApplied(err)
	default:
		// A leader that has appended the record and is waiting for its followers can still respond with NOT_LEADER_OR_FOLLOWER
		// (KAFKA-13574), NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT or a storage error.
		return 0, err
	}
}

func encode(ctx context.Context, value int64) []byte { return []byte(padding.Number(ctx, value)) }

// batchOf encodes a record batch with one record and no producer ID.
func batchOf(value []byte) []byte {
	const (
		lengthAt, lengthEnd     = 8, 12
		checksumAt, checksumEnd = 17, 21
	)
	record := kmsg.Record{Value: value}
	record.Length = int32(len(record.AppendTo(nil)) - 1) // a length of 0 takes one byte

	now := time.Now().UnixMilli()
	batch := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, FirstTimestamp: now, MaxTimestamp: now,
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: 1, Records: record.AppendTo(nil),
	}
	encoded := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(encoded[lengthAt:], uint32(len(encoded)-lengthEnd))
	binary.BigEndian.PutUint32(encoded[checksumAt:], crc32.Checksum(encoded[checksumEnd:], crc32.MakeTable(crc32.Castagnoli)))
	return encoded
}

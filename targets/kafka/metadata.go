package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/harness/record"
)

// brokerID is the node.id of a broker.
type brokerID int32

// topic is the name of a topic.
type topic string

const topicPrefix = "capsize-"

func topicOf(key string) topic { return topic(topicPrefix + key) }

// leadingTopic is that of the workloads' first key. Its leader is the cluster's leader for faults.
var leadingTopic = topicOf("k0")

// view is what one broker knows about its cluster.
type view struct {
	clusterID  string
	controller brokerID            // accepts the requests that change the metadata
	addresses  map[brokerID]string // of the brokers that are alive, as they advertise them
	partitions []partition
}

type partition struct {
	topic            topic
	topicID          [16]byte
	isInternal       bool // it has committed offsets or the states of transactions
	hasLeader        bool
	leader           brokerID
	replicas, inSync []brokerID
}

// isTested reports whether the clients depend on the partition.
func (p partition) isTested() bool {
	return p.isInternal || strings.HasPrefix(string(p.topic), topicPrefix)
}

// describe returns the broker's view of some topics, or of all if none is named.
func (c *connection) describe(ctx context.Context, topics ...topic) (view, error) {
	request := kmsg.NewPtrMetadataRequest()
	for _, name := range topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: new(string(name))})
	}
	response, err := request.RequestWith(ctx, c)
	if err != nil {
		return view{}, err
	}

	v := view{controller: brokerID(response.ControllerID), addresses: map[brokerID]string{}}
	if response.ClusterID != nil {
		v.clusterID = *response.ClusterID
	}
	for _, b := range response.Brokers {
		v.addresses[brokerID(b.NodeID)] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	for _, t := range response.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil && len(topics) > 0 {
			return v, err
		}
		for _, p := range t.Partitions {
			v.add(t, p)
		}
	}
	return v, nil
}

func (v *view) add(t kmsg.MetadataResponseTopic, p kmsg.MetadataResponseTopicPartition) {
	if t.Topic == nil {
		return
	}
	_, isAlive := v.addresses[brokerID(p.Leader)]
	v.partitions = append(v.partitions, partition{
		topic: topic(*t.Topic), topicID: t.TopicID, isInternal: t.IsInternal,
		hasLeader: isAlive, leader: brokerID(p.Leader), replicas: brokerIDs(p.Replicas), inSync: brokerIDs(p.ISR),
	})
}

func brokerIDs(numbers []int32) []brokerID {
	ids := make([]brokerID, len(numbers))
	for i, number := range numbers {
		ids[i] = brokerID(number)
	}
	return ids
}

// led returns the partition of one of capsize's topics, if it has a leader.
func (v view) led(name topic) (partition, error) {
	i := slices.IndexFunc(v.partitions, func(p partition) bool { return p.topic == name })
	switch {
	case i < 0:
		return partition{}, kerr.UnknownTopicOrPartition
	case !v.partitions[i].hasLeader:
		return partition{}, kerr.LeaderNotAvailable
	}
	return v.partitions[i], nil
}

// create creates a topic with one partition, unless it exists. It sets no configuration, so that the broker's defaults are tested.
func (c *connection) create(ctx context.Context, name topic, replicas []brokerID) error {
	var assignment kmsg.CreateTopicsRequestTopicReplicaAssignment
	for _, id := range replicas {
		assignment.Replicas = append(assignment.Replicas, int32(id))
	}
	wanted := kmsg.CreateTopicsRequestTopic{Topic: string(name), NumPartitions: -1, ReplicationFactor: -1}
	wanted.ReplicaAssignment = append(wanted.ReplicaAssignment, assignment)
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, wanted)

	response, err := request.RequestWith(ctx, c)
	if err != nil {
		return err
	}
	for _, result := range response.Topics {
		if err := kerr.ErrorForCode(result.ErrorCode); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("cannot create the topic %s: %w", name, err)
		}
	}
	return nil
}

// configuration returns the settings that are in effect on a broker. A broker describes only its own, and otherwise returns
// kerr.InvalidRequest.
func (c *connection) configuration(ctx context.Context, id brokerID) (record.Options, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: fmt.Sprint(id)}}
	response, err := request.RequestWith(ctx, c)
	if err != nil {
		return nil, err
	}

	config := record.Options{}
	for _, resource := range response.Resources {
		if err := kerr.ErrorForCode(resource.ErrorCode); err != nil {
			return nil, err
		}
		for _, entry := range resource.Configs {
			if entry.Value != nil {
				config[entry.Name] = *entry.Value
			}
		}
	}
	return config, nil
}

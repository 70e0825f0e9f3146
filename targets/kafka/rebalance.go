package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// generation is the result of a rebalance. The coordinator accepts commits only from the members of its current generation.
type generation struct {
	coordinator *connection
	memberID    string
	number      int32
	isCurrent   bool        // as far as the member knows
	positions   []*position // in the partitions that it was assigned
}

// rebalance runs in the background, because it can take longer than an operation may.
type rebalance struct {
	cancel context.CancelFunc
	done   chan struct{}
	result generation // it has the member's ID even after an error
	err    error
}

func startRebalance(g generation, keys []string) *rebalance {
	ctx, cancel := context.WithTimeout(context.Background(), sessionTimeout+requestTimeout)
	r := &rebalance{cancel: cancel, done: make(chan struct{}), result: g}
	go func() {
		defer close(r.done)
		defer cancel()
		r.err = r.result.enter(ctx, keys)
	}()
	return r
}

// enter joins the group's next generation, and starts each assigned partition at its committed offset.
func (g *generation) enter(ctx context.Context, keys []string) error {
	members, err := g.join(ctx, keys)
	if errors.Is(err, kerr.MemberIDRequired) {
		members, err = g.join(ctx, keys)
	}
	if err != nil {
		return err
	}

	assigned, err := g.sync(ctx, assign(keys, members, g.number))
	if err != nil {
		return err
	}
	committed, err := g.committedOffsets(ctx, keys)
	if err != nil {
		return err
	}

	for _, key := range keys {
		if slices.Contains(assigned, topicOf(key)) {
			g.positions = append(g.positions, &position{key: key, next: committed[topicOf(key)]})
		}
	}
	g.isCurrent = true
	return nil
}

// join returns the IDs of all members if this one is to assign the partitions.
func (g *generation) join(ctx context.Context, keys []string) (members []string, err error) {
	var subscription kmsg.ConsumerMemberMetadata
	for _, key := range keys {
		subscription.Topics = append(subscription.Topics, string(topicOf(key)))
	}
	request := kmsg.NewPtrJoinGroupRequest()
	request.Group = groupName
	request.MemberID = g.memberID
	request.SessionTimeoutMillis = int32(sessionTimeout.Milliseconds())
	request.RebalanceTimeoutMillis = request.SessionTimeoutMillis
	request.ProtocolType = consumerProtocol
	request.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: assignor, Metadata: subscription.AppendTo(nil)}}
	response, err := request.RequestWith(ctx, g.coordinator)
	if err != nil {
		return nil, err
	}

	switch err = kerr.ErrorForCode(response.ErrorCode); {
	case errors.Is(err, kerr.UnknownMemberID):
		g.memberID = ""
	case err == nil, errors.Is(err, kerr.MemberIDRequired):
		g.memberID = response.MemberID
		g.number = response.Generation
	}
	for _, m := range response.Members {
		members = append(members, m.MemberID)
	}
	return members, err
}

const (
	consumerProtocol = "consumer"
	assignor         = "rotating"
)

// assign deals out the partitions. Each generation begins with another member, so that rebalances move partitions.
func assign(keys, members []string, generation int32) (assignments []kmsg.SyncGroupRequestGroupAssignment) {
	for i, id := range slices.Sorted(slices.Values(members)) {
		var own kmsg.ConsumerMemberAssignment
		for j, key := range keys {
			if (j+int(generation))%len(members) == i {
				own.Topics = append(own.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: string(topicOf(key)), Partitions: []int32{0}})
			}
		}
		assignments = append(assignments, kmsg.SyncGroupRequestGroupAssignment{MemberID: id, MemberAssignment: own.AppendTo(nil)})
	}
	return assignments
}

// sync returns the topics that the member was assigned.
func (g *generation) sync(ctx context.Context, assignments []kmsg.SyncGroupRequestGroupAssignment) (assigned []topic, err error) {
	request := kmsg.NewPtrSyncGroupRequest()
	request.Group = groupName
	request.MemberID = g.memberID
	request.Generation = g.number
	request.ProtocolType = new(consumerProtocol)
	request.Protocol = new(assignor)
	request.GroupAssignment = assignments
	response, err := request.RequestWith(ctx, g.coordinator)
	if err != nil {
		return nil, err
	}
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return nil, err
	}

	var own kmsg.ConsumerMemberAssignment
	if err := own.ReadFrom(response.MemberAssignment); err != nil {
		return nil, fmt.Errorf("cannot read the assignment: %w", err)
	}
	for _, t := range own.Topics {
		assigned = append(assigned, topic(t.Topic))
	}
	return assigned, nil
}

// committedOffsets returns 0 for a partition without a commit, like auto.offset.reset=earliest.
func (g *generation) committedOffsets(ctx context.Context, keys []string) (map[topic]int64, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = groupName
	request.RequireStable = true
	for _, key := range keys {
		request.Topics = append(request.Topics, kmsg.OffsetFetchRequestTopic{Topic: string(topicOf(key)), Partitions: []int32{0}})
	}
	response, err := request.RequestWith(ctx, g.coordinator)
	if err != nil {
		return nil, err
	}
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return nil, err
	}

	offsets := map[topic]int64{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, err
			}
			offsets[topic(t.Topic)] = max(p.Offset, 0)
		}
	}
	return offsets, nil
}

func (g *generation) heartbeat(ctx context.Context) error {
	request := kmsg.NewPtrHeartbeatRequest()
	request.Group = groupName
	request.MemberID = g.memberID
	request.Generation = g.number
	response, err := request.RequestWith(ctx, g.coordinator)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}

	g.isCurrent = err == nil
	if isSuperseded(err) {
		return nil
	}
	return err
}

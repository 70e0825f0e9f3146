package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/harness"
)

const (
	groupName = "capsize"
	// sessionTimeout is the shortest that a broker allows by default. It also limits how long a rebalance waits for a member.
	sessionTimeout = 6 * time.Second
	rebalanceWait  = 200 * time.Millisecond // for one poll, which then returns errRebalancing
	leaveTimeout   = 500 * time.Millisecond
)

// errRebalancing tells a poll that had to wait from one that found no records. An isolated member would otherwise seem to be served.
var errRebalancing = fmt.Errorf("%w: the group is rebalancing", harness.ErrAborted)

// member is a client's membership in the consumer group, with the classic protocol, which every release supports.
type member struct {
	keys []string
	generation
	rebalancing *rebalance // nil unless one is in progress
	polls       int        // with which the member takes its partitions in turn
}

// JoinGroup leaves the group, if the client is a member. The next poll joins it again.
func (c *Client) JoinGroup(ctx context.Context, keys []string) error {
	c.leaveGroup(ctx)
	for _, key := range keys {
		if _, err := c.locate(ctx, topicOf(key)); err != nil {
			return err
		}
	}
	c.member = &member{keys: keys}
	return nil
}

func (c *Client) leaveGroup(ctx context.Context) {
	m := c.member
	if m == nil {
		return
	}
	c.member = nil
	if r := m.rebalancing; r != nil {
		r.cancel()
		<-r.done
		m.generation = r.result
	}
	if m.memberID == "" {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	request := kmsg.NewPtrLeaveGroupRequest()
	request.Group = groupName
	request.MemberID = m.memberID
	request.Members = []kmsg.LeaveGroupRequestMember{{MemberID: m.memberID}}
	_, _ = request.RequestWith(ctx, m.coordinator) // otherwise the session expires
}

// PollGroup sends a heartbeat, and fetches from one of the member's partitions.
func (c *Client) PollGroup(ctx context.Context, limit int) (key string, records [][2]int64, err error) {
	m := c.member
	if m == nil {
		return "", nil, errors.New("the client has not joined the group")
	}
	if m.isCurrent {
		err = m.heartbeat(ctx)
	} else {
		err = c.rejoin(ctx, m)
	}
	if err != nil || !m.isCurrent || len(m.positions) == 0 {
		return "", nil, err
	}

	m.polls++
	at := m.positions[m.polls%len(m.positions)]
	records, err = c.fetch(ctx, at, limit)
	return at.key, records, err
}

// Commit commits an offset in the generation in which the member has fetched the records before it. After an error, the member rejoins
// the group, and continues at the offsets that the group has.
func (c *Client) Commit(ctx context.Context, key string, next int64) error {
	m := c.member
	if m == nil || !m.isCurrent {
		return harness.NotApplied(errors.New("the client has no partitions"))
	}
	committed := kmsg.NewOffsetCommitRequestTopicPartition()
	committed.Offset = next
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = groupName
	request.MemberID = m.memberID
	request.Generation = m.number
	request.Topics = []kmsg.OffsetCommitRequestTopic{{
		Topic: string(topicOf(key)), Partitions: []kmsg.OffsetCommitRequestTopicPartition{committed},
	}}

	err := commitError(request.RequestWith(ctx, m.coordinator))
	m.isCurrent = err == nil
	return err
}

func commitError(response *kmsg.OffsetCommitResponse, err error) error {
	if err != nil {
		return err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return errors.New("the response to a commit does not have exactly one partition")
	}
	err = kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
	if isSuperseded(err) {
		return fmt.Errorf("%w: %w", harness.ErrAborted, err)
	}
	return err
}

// isSuperseded reports whether the coordinator has rejected a request because the member's generation has ended.
func isSuperseded(err error) bool {
	return errors.Is(err, kerr.RebalanceInProgress) || errors.Is(err, kerr.IllegalGeneration) || errors.Is(err, kerr.UnknownMemberID)
}

// rejoin begins a rebalance unless one is in progress, and waits briefly for its end.
func (c *Client) rejoin(ctx context.Context, m *member) error {
	if m.rebalancing == nil {
		coordinator, err := c.findCoordinator(ctx, kmsg.FindCoordinatorRequest{CoordinatorKey: groupName})
		if err != nil {
			return err
		}
		m.rebalancing = startRebalance(generation{coordinator: coordinator, memberID: m.memberID}, m.keys)
	}

	r := m.rebalancing
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(rebalanceWait):
		return errRebalancing
	case <-r.done:
	}
	m.rebalancing = nil
	m.generation = r.result
	if isSuperseded(r.err) {
		return nil
	}
	return r.err
}

func (c *Client) findCoordinator(ctx context.Context, request kmsg.FindCoordinatorRequest) (*connection, error) {
	response, err := request.RequestWith(ctx, c.connection(c.route.home))
	if err != nil {
		return nil, err
	}
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return nil, err
	}
	return c.connection(brokerID(response.NodeID)), nil
}

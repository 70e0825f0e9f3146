package kafka

import (
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/harness"
)

func mustJoin(t *testing.T, c *Client) {
	t.Helper()
	if err := c.JoinGroup(t.Context(), []string{firstKey}); err != nil {
		t.Fatal(err)
	}
}

// wantPolled polls until the rebalance has ended, and checks the values of the first two records.
func wantPolled(t *testing.T, c *Client, want ...int64) {
	t.Helper()
	var got []int64
	for len(got) == 0 {
		_, records, err := c.PollGroup(t.Context(), 2)
		if err != nil && !errors.Is(err, errRebalancing) {
			t.Fatal(err)
		}
		for _, record := range records {
			got = append(got, record[1])
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("polled %v, want %v", got, want)
	}
}

func TestANewMemberStartsAtTheCommittedOffset(t *testing.T) {
	n := newNetwork(t)
	first, second := n.client(t, style{}), n.client(t, style{})
	for value := range int64(5) {
		mustAppend(t, first, 10+value)
	}

	mustJoin(t, first)
	wantPolled(t, first, 10, 11)
	if err := first.Commit(t.Context(), firstKey, 2); err != nil {
		t.Fatal(err)
	}
	wantPolled(t, first, 12, 13)
	first.leaveGroup(t.Context())

	mustJoin(t, second)
	wantPolled(t, second, 12, 13)
}

func TestAMemberRepeatsTheRecordsOfAFailedCommit(t *testing.T) {
	for code, isDefinite := range map[*kerr.Error]bool{kerr.IllegalGeneration: true, kerr.NotCoordinator: false} {
		n := newNetwork(t)
		c := n.client(t, style{})
		mustAppend(t, c, 7)
		mustJoin(t, c)
		wantPolled(t, c, 7)

		n.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}, Err: code})
		if err := c.Commit(t.Context(), firstKey, 1); !errors.Is(err, code) || errors.Is(err, harness.ErrAborted) != isDefinite {
			t.Errorf("%s: got %v", code.Message, err)
		}
		wantPolled(t, c, 7)
	}
}

func TestEachPartitionIsAssignedToOneMemberAndMoves(t *testing.T) {
	ownersIn := func(generation int32) map[string][]string {
		owners := map[string][]string{}
		for _, a := range assign([]string{"k0", "k1", "k2"}, []string{"b", "a"}, generation) {
			var own kmsg.ConsumerMemberAssignment
			if err := own.ReadFrom(a.MemberAssignment); err != nil {
				t.Fatal(err)
			}
			for _, assigned := range own.Topics {
				owners[assigned.Topic] = append(owners[assigned.Topic], a.MemberID)
			}
		}
		return owners
	}

	before, after := ownersIn(1), ownersIn(2)
	for _, name := range []string{"capsize-k0", "capsize-k1", "capsize-k2"} {
		if len(before[name]) != 1 || len(after[name]) != 1 || slices.Equal(before[name], after[name]) {
			t.Errorf("%s belongs to %q, and then to %q", name, before[name], after[name])
		}
	}
}

func TestAPollThatWaitsForARebalanceIsNotServed(t *testing.T) {
	c := &Client{member: &member{rebalancing: &rebalance{done: make(chan struct{})}}}
	if _, _, err := c.PollGroup(t.Context(), 1); !errors.Is(err, harness.ErrAborted) {
		t.Errorf("got %v, want an aborted poll", err)
	}
}

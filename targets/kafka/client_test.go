package kafka

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/capsize-dev/capsize/harness"
)

const firstKey = "k0"

func mustAppend(t *testing.T, c *Client, value int64) int64 {
	t.Helper()
	offset, err := c.AppendRecord(t.Context(), firstKey, value)
	if err != nil {
		t.Fatal(err)
	}
	return offset
}

func mustSubscribe(t *testing.T, c *Client, from int64) {
	t.Helper()
	if _, err := c.Subscribe(t.Context(), firstKey, from); err != nil {
		t.Fatal(err)
	}
}

// drain polls two records at a time until there are none.
func drain(t *testing.T, c *Client) (all [][2]int64) {
	t.Helper()
	for {
		records, err := c.Poll(t.Context(), 2)
		if err != nil {
			t.Fatal(err)
		}
		if len(records) == 0 {
			return all
		}
		all = append(all, records...)
	}
}

func TestASubscriptionDeliversTheAcknowledgedRecords(t *testing.T) {
	for name, s := range map[string]style{
		"single requests": {}, "acks=1": {leaderAcks: true}, "retries": {producer: retrying}, "idempotence": {producer: idempotent},
		"transactions": {producer: transactional},
	} {
		t.Run(name, func(t *testing.T) {
			c := newNetwork(t).client(t, s)
			var want [][2]int64
			for value := int64(1); value <= 9; value++ {
				offset, err := c.AppendRecord(t.Context(), firstKey, value)
				switch shouldAbort := s.producer == transactional && value%abortEvery == 0; {
				case shouldAbort && errors.Is(err, harness.ErrAbandoned):
				case shouldAbort || err != nil:
					t.Fatalf("append %d: %v", value, err)
				default:
					want = append(want, [2]int64{offset, value})
				}
			}
			mustSubscribe(t, c, 0)
			if got := drain(t, c); !slices.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}

func TestASubscriptionWaitsAtAFutureOffset(t *testing.T) {
	c := newNetwork(t).client(t, style{})
	mustSubscribe(t, c, 2)
	if got := drain(t, c); got != nil {
		t.Fatalf("an empty log delivered %v", got)
	}
	for value := range int64(3) {
		mustAppend(t, c, value+7)
	}
	if got, want := drain(t, c), [][2]int64{{2, 9}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOnlyErrorsBeforeTheAppendAreDefinite(t *testing.T) {
	n := newNetwork(t)
	c := n.client(t, style{})
	mustAppend(t, c, 1)
	for code, isDefinite := range map[*kerr.Error]bool{
		kerr.NotEnoughReplicas: true, kerr.NotEnoughReplicasAfterAppend: false, kerr.NotLeaderForPartition: false, kerr.RequestTimedOut: false,
	} {
		n.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: code})
		_, err := c.AppendRecord(t.Context(), firstKey, 2) // a hidden retry would succeed
		if !errors.Is(err, code) || errors.Is(err, harness.ErrNotApplied) != isDefinite {
			t.Errorf("%s: got %v", code.Message, err)
		}
	}
}

func TestAnUnreachableLeaderIsADefiniteFailure(t *testing.T) {
	n := newNetwork(t)
	c := n.client(t, style{})
	mustSubscribe(t, c, 0)
	n.isDown.Store(true)
	if _, err := c.AppendRecord(t.Context(), firstKey, 1); !errors.Is(err, harness.ErrNotApplied) {
		t.Errorf("got %v", err)
	}
}

func TestALostResponse(t *testing.T) {
	for name, test := range map[string]struct {
		producer             producerKind
		staysDown, succeeded bool
		copies               int
	}{
		"is not retried by default":               {producer: singleRequests, copies: 1},
		"causes a duplicate without idempotence":  {producer: retrying, succeeded: true, copies: 2},
		"causes no duplicate with idempotence":    {producer: idempotent, succeeded: true, copies: 1},
		"stays indeterminate if dialing fails":    {producer: retrying, staysDown: true, copies: 1},
		"does not make a producer miss deadlines": {producer: idempotent, staysDown: true, copies: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNetwork(t)
			c := n.client(t, style{producer: test.producer})
			next := mustAppend(t, c, 1) + 1

			n.loseResponse.Store(true)
			n.failAfter.Store(test.staysDown)
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			if _, err := c.AppendRecord(ctx, firstKey, 2); (err == nil) != test.succeeded || errors.Is(err, harness.ErrNotApplied) {
				t.Fatalf("got %v", err)
			}

			c.stopProducers()
			n.isDown.Store(false)
			reader := n.client(t, style{})
			mustSubscribe(t, reader, next)
			if got := drain(t, reader); len(got) != test.copies {
				t.Errorf("got %v, want %d copies", got, test.copies)
			}
		})
	}
}

func TestATransactionIsDeliveredWholeOrNotAtAll(t *testing.T) {
	c := newNetwork(t).client(t, style{})
	keys := []string{firstKey, "k1", firstKey}
	if _, err := c.AppendAll(t.Context(), keys, []int64{abortEvery, 6, 7}); !errors.Is(err, harness.ErrAbandoned) {
		t.Fatalf("got %v, want an abort", err)
	}
	offsets, err := c.AppendAll(t.Context(), keys, []int64{1, 2, 3})
	if err != nil {
		t.Fatal(err)
	}

	for key, want := range map[string][][2]int64{firstKey: {{offsets[0], 1}, {offsets[2], 3}}, "k1": {{offsets[1], 2}}} {
		if _, err := c.Subscribe(t.Context(), key, 0); err != nil {
			t.Fatal(err)
		}
		if got := drain(t, c); !slices.Equal(got, want) {
			t.Errorf("%s has %v, want %v", key, got, want)
		}
	}
}

func TestOnlyTheErrorOfACommitLeavesATransactionIndeterminate(t *testing.T) {
	for key, isDefinite := range map[kmsg.Key]bool{kmsg.Produce: true, kmsg.EndTxn: false} {
		n := newNetwork(t)
		n.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: kerr.InvalidTxnState})
		_, err := n.client(t, style{}).AppendAll(t.Context(), []string{firstKey}, []int64{1})
		if err == nil || errors.Is(err, harness.ErrNotApplied) != isDefinite {
			t.Errorf("after an error of %s: %v", key.Name(), err)
		}
	}
}

package etcd

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/logrecord"
	"github.com/capsize-dev/capsize/internal/datastore/feed"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

func appendRecords(ctx context.Context, t *testing.T, c *Client, key string, values ...int64) {
	t.Helper()
	for _, value := range values {
		if _, err := c.AppendRecord(ctx, key, value); err != nil {
			t.Fatal(err)
		}
	}
}

func wantRecords(ctx context.Context, t *testing.T, c *Client, want ...[2]int64) {
	t.Helper()
	var got [][2]int64
	for len(got) < len(want) && ctx.Err() == nil {
		records, err := c.Poll(ctx, 100)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, slices.DeleteFunc(records, func(r [2]int64) bool { return r[1] == logrecord.Progress })...)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the records %v, want %v", got, want)
	}
}

// withEachWatch runs a test with a raw stream and with the library's watch.
func withEachWatch(t *testing.T, test func(context.Context, *testing.T, *Client)) {
	for name, resumes := range map[string]bool{"raw": false, "library": true} {
		t.Run(name, func(t *testing.T) {
			c := clientOf(t, dialTo(serve(t).address))
			c.resumesWatches = resumes
			test(containerstest.Within(t, 10*time.Second), t, c)
		})
	}
}

func TestAWatchOutlivesTheCallThatCreatedIt(t *testing.T) {
	withEachWatch(t, func(ctx context.Context, t *testing.T, c *Client) {
		appendRecords(ctx, t, c, "k1", 7, 8)
		call, cancel := context.WithCancel(ctx)
		if start, err := c.Subscribe(call, "k1", 3); start != 3 || err != nil {
			t.Fatalf("subscribe: %d, %v", start, err)
		}
		cancel()

		appendRecords(ctx, t, c, "k10", 9) // another log, whose key has the same prefix
		if offset, err := c.DeleteRecord(ctx, "k1", 7); offset != 5 || err != nil {
			t.Errorf("delete: %d, %v", offset, err)
		}
		if _, err := c.DeleteRecord(ctx, "k1", 7); !errors.Is(err, harness.ErrConditionFailed) {
			t.Errorf("a second delete: %v", err)
		}
		wantRecords(ctx, t, c, [2]int64{3, 8}, [2]int64{5, -7})
	})
}

func TestAPollAsksForTheProgressOfAnIdleWatch(t *testing.T) {
	c := clientOf(t, dialTo(serve(t).address))
	ctx := containerstest.Within(t, 10*time.Second)
	appendRecords(ctx, t, c, "other", 7, 8)
	if _, err := c.Subscribe(ctx, "k1", 1); err != nil {
		t.Fatal(err)
	}

	var records [][2]int64
	var err error
	for len(records) == 0 && err == nil && ctx.Err() == nil {
		records, err = c.Poll(ctx, 1)
	}
	if want := [][2]int64{{3, logrecord.Progress}}; err != nil || !slices.Equal(records, want) {
		t.Errorf("got %v and %v, want %v", records, err, want)
	}
}

// The library closes a watch asynchronously, so the next subscription may share its gRPC stream.
func TestSubscribeWhileAnotherWatchIsOpen(t *testing.T) {
	withEachWatch(t, func(ctx context.Context, t *testing.T, c *Client) {
		appendRecords(ctx, t, c, "k", 7)
		if _, err := c.watch(ctx, "other", 1); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Subscribe(ctx, "k", 1); err != nil {
			t.Fatal(err)
		}
		wantRecords(ctx, t, c, [2]int64{2, 7})
	})
}

func TestOnlyACompactionMovesTheStart(t *testing.T) {
	withEachWatch(t, func(ctx context.Context, t *testing.T, c *Client) {
		appendRecords(ctx, t, c, "k", 1, 2, 3, 4) // at the revisions 2 to 5
		if _, err := c.etcd.Compact(ctx, 4); err != nil {
			t.Fatal(err)
		}
		for from, want := range map[int64]int64{1: 4, 3: 4, 4: 4, 5: 5, 6: 6, 99: 99} {
			if start, err := c.Subscribe(ctx, "k", from); start != want || err != nil {
				t.Fatalf("a subscription from %d starts at %d, want %d: %v", from, start, want, err)
			}
			wantRecords(ctx, t, c, [][2]int64{{4, 3}, {5, 4}}[min(want-4, 2):]...)
		}
	})
}

// The client hides nothing: duplicates and nonsense reach the history, and a cancellation is an error instead of a gap.
func TestForward(t *testing.T) {
	put := func(revision int64, key, value string) *mvccpb.Event {
		return &mvccpb.Event{Kv: &mvccpb.KeyValue{ModRevision: revision, Key: []byte(key), Value: []byte(value)}}
	}
	responses := []*pb.WatchResponse{
		{Events: []*mvccpb.Event{put(5, "k/1", "1"), put(4, "k/2", "2"), put(4, "k/2", "2")}},
		{Events: []*mvccpb.Event{put(6, "k/3", "9"), put(7, "4", "4"), put(8, "k/x", "x"), {}}},
		{Canceled: true, CompactRevision: 20},
	}
	records := feed.New(func() {})
	forward(t.Context(), func() (next *pb.WatchResponse, _ error) {
		next = responses[0]
		responses = responses[1:]
		return next, nil
	}, "k", records)

	want := [][2]int64{{5, 1}, {4, 2}, {4, 2}, {6, 0}, {7, 0}, {8, 0}, {0, 0}}
	if got, err := records.Poll(t.Context(), 100); !slices.Equal(got, want) || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := records.Poll(t.Context(), 100); err == nil || !strings.Contains(err.Error(), "compaction at revision 20") {
		t.Errorf("after the cancellation: %v", err)
	}
}

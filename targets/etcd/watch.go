package etcd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/logrecord"
	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/datastore/feed"
)

// AppendRecord creates the record's key. The offset is the revision of that change.
func (c *Client) AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	return c.put(ctx, key+"/"+decimal(value), padding.Number(ctx, value))
}

// DeleteRecord deletes the record's key. If the key does not exist, the error wraps harness.ErrConditionFailed.
func (c *Client) DeleteRecord(ctx context.Context, key string, value int64) (offset int64, err error) {
	var response *clientv3.DeleteResponse
	err = attempt(ctx, func(ctx context.Context) (err error) {
		response, err = c.etcd.Delete(ctx, key+"/"+decimal(value))
		return err
	})
	switch {
	case err != nil:
		return 0, err
	case response.Deleted == 0:
		return 0, fmt.Errorf("%w: no such key", harness.ErrConditionFailed)
	}
	return response.Header.Revision, nil
}

// Subscribe replaces the client's watch with one on the log's prefix. If the revision has been compacted, etcd cancels the watch and
// names the oldest revision that can still be watched. The subscription then starts there.
func (c *Client) Subscribe(ctx context.Context, key string, from int64) (start int64, err error) {
	c.feed.Close()
	c.feed = nil
	c.requestProgress = nil

	for {
		compacted, err := c.isCompacted(ctx, key, from)
		if err != nil {
			return 0, err
		}
		if !compacted {
			break
		}
		if from, err = c.oldestRevision(ctx, key, from); err != nil {
			return 0, err
		}
	}

	// The watch outlives this call, so ctx limits only its creation.
	watchCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, stop)()
	w, err := c.watch(watchCtx, key, from)
	if err != nil {
		stop()
		return 0, err
	}
	c.feed = feed.New(stop)
	c.requestProgress = w.requestProgress
	go forward(watchCtx, w.next, c.prefix+key, c.feed)
	return from, nil
}

// pollsPerProgress is how many polls there are for each request of a progress notification.
const pollsPerProgress = 5

// Poll returns the next events of the watch as [revision, value]. The value of a deletion is negative. Some polls also ask for the
// watch's progress, which a later poll may return.
func (c *Client) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	c.polls++
	if c.requestProgress != nil && c.polls%pollsPerProgress == 0 {
		_ = c.requestProgress() // the feed reports a broken stream
	}
	return c.feed.Poll(ctx, limit)
}

// isCompacted asks with a range request, because a watch is confirmed even if its revision has been compacted, and is canceled later.
func (c *Client) isCompacted(ctx context.Context, key string, revision int64) (bool, error) {
	_, err := c.get(ctx, key, clientv3.WithRev(revision), clientv3.WithSerializable())
	switch {
	case errors.Is(err, rpctypes.ErrCompacted):
		return true, nil
	case errors.Is(err, rpctypes.ErrFutureRev):
		return false, nil
	}
	return false, err
}

// oldestRevision returns the revision of the last compaction. Only the cancellation of a watch on a compacted revision reveals it.
func (c *Client) oldestRevision(ctx context.Context, key string, compacted int64) (int64, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	w, err := c.watch(ctx, key, compacted)
	if err != nil {
		return 0, err
	}
	response, err := w.next()
	if err != nil {
		return 0, err
	}
	if response.CompactRevision <= compacted {
		return 0, fmt.Errorf("revision %d has been compacted, but a watch on it was not canceled", compacted)
	}
	return response.CompactRevision, nil
}

// watchResponses blocks until the next response of a watch arrives.
type watchResponses func() (*pb.WatchResponse, error)

type openWatch struct {
	next            watchResponses
	requestProgress func() error // nil for the library's watch, which may move to a node that lags
}

// watch creates a watch on a log that lasts until ctx ends, and waits for the server to confirm it.
func (c *Client) watch(ctx context.Context, key string, from int64) (openWatch, error) {
	open := rawWatch
	if c.resumesWatches {
		open = resumingWatch
	}
	w, err := open(ctx, c.etcd, c.prefix+key+"/", from)
	if err != nil {
		return w, err
	}

	response, err := w.next()
	if err == nil && (!response.Created || response.Canceled) {
		err = fmt.Errorf("the watch was refused: %s", response.CancelReason)
	}
	return w, err
}

// rawWatch uses a gRPC stream directly, so that the history shows what one server sent on one stream.
func rawWatch(ctx context.Context, etcd *clientv3.Client, prefix string, from int64) (openWatch, error) {
	stream, err := pb.NewWatchClient(etcd.ActiveConnection()).Watch(ctx)
	if err != nil {
		return openWatch{}, err
	}
	w := openWatch{next: stream.Recv, requestProgress: func() error {
		return stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
	}}
	create := &pb.WatchCreateRequest{Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix)), StartRevision: from}
	return w, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
}

// resumingWatch uses the library's watch, which resumes on any node if its stream breaks.
func resumingWatch(ctx context.Context, etcd *clientv3.Client, prefix string, from int64) (openWatch, error) {
	responses := etcd.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(from), clientv3.WithCreatedNotify())
	return openWatch{next: func() (*pb.WatchResponse, error) {
		r, isOpen := <-responses
		if !isOpen {
			return nil, errors.New("the watch was closed")
		}
		if err := r.Err(); err != nil && r.CompactRevision == 0 {
			return nil, err
		}
		return &pb.WatchResponse{Created: r.Created, Canceled: r.Canceled, CompactRevision: r.CompactRevision, Events: r.Events}, nil
	}}, nil
}

// forward adds the events of a watch to the feed, until either ends.
func forward(ctx context.Context, next watchResponses, key string, records *feed.Feed) {
	for {
		response, err := next()
		switch {
		case err != nil:
			records.End(err)
			return
		case response.CompactRevision != 0:
			records.End(fmt.Errorf("the watch fell behind a compaction at revision %d", response.CompactRevision))
			return
		case response.Canceled:
			records.End(fmt.Errorf("the server canceled the watch: %s", response.CancelReason))
			return
		case len(response.Events) == 0 && response.Header != nil:
			records.Add(response.Header.Revision, logrecord.Progress)
		}

		for _, event := range response.Events {
			if !records.Add(event.GetKv().GetModRevision(), recordValue(ctx, key, event)) {
				return
			}
		}
	}
}

// recordValue returns the value of an event's record. For an event that no client can have caused, it returns 0, which is never
// appended, so that the checker reports the record.
func recordValue(ctx context.Context, key string, event *mvccpb.Event) int64 {
	name, inLog := strings.CutPrefix(string(event.GetKv().GetKey()), key+"/")
	value, err := strconv.ParseInt(name, 10, 64)
	stored := padding.Remove(ctx, event.GetKv().GetValue())
	switch {
	case !inLog || err != nil:
		return padding.Substitute(ctx, name, 0)
	case event.Type == mvccpb.Event_DELETE:
		return -value
	case stored != name:
		return padding.Substitute(ctx, stored, 0)
	}
	return value
}

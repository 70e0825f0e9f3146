package etcd

import (
	"bytes"
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
)

// fakeServer is a store of keys with revisions. It has only as much of etcd as a client needs.
type fakeServer struct {
	pb.UnimplementedKVServer
	pb.UnimplementedWatchServer
	address string

	mu        sync.Mutex
	revision  int64
	events    []*mvccpb.Event // every change, even before the compacted revision
	compacted int64
	changed   chan struct{} // closed and replaced after each change
	calls     int
	last      *pb.RangeRequest
	fail      func(call int) error // may be nil
}

// serve starts a server, which stops when the test ends.
func serve(t *testing.T) *fakeServer {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &fakeServer{address: listener.Addr().String(), revision: 1, changed: make(chan struct{})}
	server := grpc.NewServer()
	pb.RegisterKVServer(server, s)
	pb.RegisterWatchServer(server, s)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	return s
}

// dialTo returns a dialer for a test server.
func dialTo(address string) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) { return (&net.Dialer{}).DialContext(ctx, "tcp", address) }
}

// begin counts a call and returns the error with which it must fail, if any.
func (s *fakeServer) begin() error {
	s.calls++
	if s.fail == nil {
		return nil
	}
	return s.fail(s.calls)
}

func (s *fakeServer) came() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.calls
}

func (s *fakeServer) header() *pb.ResponseHeader { return &pb.ResponseHeader{Revision: s.revision} }

func inRange(key, start, end []byte) bool {
	if len(end) == 0 {
		return bytes.Equal(key, start)
	}
	return bytes.Compare(key, start) >= 0 && bytes.Compare(key, end) < 0
}

// checkRevision returns the error for a read at a revision that is not available.
func (s *fakeServer) checkRevision(revision int64) error {
	switch {
	case revision > s.revision:
		return rpctypes.ErrGRPCFutureRev
	case revision != 0 && revision < s.compacted:
		return rpctypes.ErrGRPCCompacted
	}
	return nil
}

func (s *fakeServer) read(r *pb.RangeRequest) *pb.RangeResponse {
	keys := map[string]*mvccpb.KeyValue{}
	for _, e := range s.events {
		switch {
		case !inRange(e.Kv.Key, r.Key, r.RangeEnd) || r.Revision != 0 && e.Kv.ModRevision > r.Revision:
		case e.Type == mvccpb.Event_DELETE:
			delete(keys, string(e.Kv.Key))
		default:
			keys[string(e.Kv.Key)] = e.Kv
		}
	}
	byKey := func(a, b *mvccpb.KeyValue) int { return bytes.Compare(a.Key, b.Key) }
	return &pb.RangeResponse{Header: s.header(), Kvs: slices.SortedFunc(maps.Values(keys), byKey)}
}

func (s *fakeServer) Range(_ context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = r
	if err := s.checkRevision(r.Revision); err != nil {
		return nil, err
	}
	answer := s.read(r)
	return answer, s.begin()
}

func (s *fakeServer) Put(_ context.Context, r *pb.PutRequest) (*pb.PutResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.begin(); err != nil {
		return nil, err
	}
	s.put(r)
	return &pb.PutResponse{Header: s.header()}, nil
}

func (s *fakeServer) put(r *pb.PutRequest) {
	s.change(s.revision+1, mvccpb.Event_PUT, r.Key, r.Value)
}

func (s *fakeServer) change(revision int64, kind mvccpb.Event_EventType, key, value []byte) {
	s.revision = revision
	s.events = append(s.events, &mvccpb.Event{Type: kind, Kv: &mvccpb.KeyValue{Key: key, Value: value, ModRevision: revision}})
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *fakeServer) DeleteRange(_ context.Context, r *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.read(&pb.RangeRequest{Key: r.Key}).Kvs) == 0 {
		return &pb.DeleteRangeResponse{Header: s.header()}, nil
	}
	s.change(s.revision+1, mvccpb.Event_DELETE, r.Key, nil)
	return &pb.DeleteRangeResponse{Header: s.header(), Deleted: 1}, nil
}

func (s *fakeServer) Compact(_ context.Context, r *pb.CompactionRequest) (*pb.CompactionResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.compacted = r.Revision
	return &pb.CompactionResponse{Header: s.header()}, nil
}

func (s *fakeServer) holds(compare *pb.Compare) bool {
	kv := first(s.read(&pb.RangeRequest{Key: compare.Key}).Kvs)
	if compare.Target == pb.Compare_VALUE {
		return kv != nil && bytes.Equal(kv.Value, compare.GetValue())
	}
	return compare.GetModRevision() == kv.GetModRevision()
}

// checkRequests rejects what etcd rejects before it executes a transaction.
func (s *fakeServer) checkRequests(requests []*pb.RequestOp) error {
	written := map[string]bool{}
	for _, request := range requests {
		if err := s.checkRevision(request.GetRequestRange().GetRevision()); err != nil {
			return err
		}
		if put := request.GetRequestPut(); put != nil {
			if written[string(put.Key)] {
				return rpctypes.ErrGRPCDuplicateKey
			}
			written[string(put.Key)] = true
		}
	}
	return nil
}

// Txn supports tests for equality, and ranges and puts if they succeed, which is all that the client uses.
func (s *fakeServer) Txn(_ context.Context, r *pb.TxnRequest) (*pb.TxnResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.begin(); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(r.Compare, func(c *pb.Compare) bool { return !s.holds(c) }) {
		return &pb.TxnResponse{Header: s.header()}, nil
	}
	if err := s.checkRequests(r.Success); err != nil {
		return nil, err
	}

	var responses []*pb.ResponseOp
	revision := s.revision + 1
	for _, request := range r.Success {
		response := &pb.ResponseOp{}
		if put := request.GetRequestPut(); put != nil {
			s.change(revision, mvccpb.Event_PUT, put.Key, put.Value)
		} else {
			s.last = request.GetRequestRange()
			response.Response = &pb.ResponseOp_ResponseRange{ResponseRange: s.read(s.last)}
		}
		responses = append(responses, response)
	}
	return &pb.TxnResponse{Header: s.header(), Succeeded: true, Responses: responses}, nil
}

// Watch serves any number of watches on a stream. Like etcd, it confirms a watch on a compacted revision before it cancels it. It ignores
// cancel requests, because the library discards the events of a watch that it has closed.
func (s *fakeServer) Watch(stream pb.Watch_WatchServer) error {
	var watches sync.WaitGroup
	defer watches.Wait()

	var sending sync.Mutex
	for id := int64(0); ; id++ {
		request, err := stream.Recv()
		if err != nil {
			return err
		}
		send := func(response *pb.WatchResponse) error {
			sending.Lock()
			defer sending.Unlock()
			response.WatchId = id
			return stream.Send(response)
		}
		if watch := request.GetCreateRequest(); watch != nil {
			watches.Go(func() { _ = s.serveWatch(stream.Context(), watch, send) }) // Recv reports a broken stream
		}
		if request.GetProgressRequest() != nil {
			s.mu.Lock()
			header := s.header()
			s.mu.Unlock()
			_ = send(&pb.WatchResponse{Header: header})
		}
	}
}

func (s *fakeServer) serveWatch(ctx context.Context, watch *pb.WatchCreateRequest, send func(*pb.WatchResponse) error) error {
	if err := send(&pb.WatchResponse{Header: &pb.ResponseHeader{}, Created: true}); err != nil {
		return err
	}

	for next := watch.StartRevision; ; {
		s.mu.Lock()
		response := &pb.WatchResponse{Header: s.header()}
		for _, e := range s.events {
			if e.Kv.ModRevision >= next && inRange(e.Kv.Key, watch.Key, watch.RangeEnd) {
				response.Events = append(response.Events, e)
			}
		}
		if next < s.compacted {
			response = &pb.WatchResponse{Header: s.header(), Canceled: true, CompactRevision: s.compacted}
		}
		next = max(next, s.revision+1)
		changed := s.changed
		s.mu.Unlock()

		if len(response.Events) > 0 || response.Canceled {
			if err := send(response); err != nil {
				return err
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

package clients

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

// grpcServer has a part of etcd's API, whose generated code the project has anyway.
type grpcServer struct {
	etcdserverpb.UnimplementedKVServer
	etcdserverpb.UnimplementedWatchServer

	onPut   func(context.Context, *etcdserverpb.PutRequest) error
	onWatch func(from int64, send func(revisions ...int64)) error
}

func (s *grpcServer) Range(_ context.Context, r *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	if string(r.Key) != "k1" {
		return &etcdserverpb.RangeResponse{}, nil
	}
	return &etcdserverpb.RangeResponse{Kvs: []*mvccpb.KeyValue{{Value: []byte("7"), ModRevision: 3}}}, nil
}

func (s *grpcServer) Put(ctx context.Context, r *etcdserverpb.PutRequest) (*etcdserverpb.PutResponse, error) {
	return &etcdserverpb.PutResponse{}, s.onPut(ctx, r)
}

func (s *grpcServer) Watch(stream etcdserverpb.Watch_WatchServer) error {
	request, err := stream.Recv()
	if err != nil {
		return err
	}
	return s.onWatch(request.GetCreateRequest().StartRevision, func(revisions ...int64) {
		response := &etcdserverpb.WatchResponse{}
		for _, revision := range revisions {
			response.Events = append(response.Events, &mvccpb.Event{Kv: &mvccpb.KeyValue{ModRevision: revision, Value: fmt.Append(nil, 10*revision)}})
		}
		_ = stream.Send(response)
	})
}

func (s *grpcServer) serve(t *testing.T, reflects bool, options ...grpc.ServerOption) net.Listener {
	listener := listen(t)
	server := grpc.NewServer(options...)
	etcdserverpb.RegisterKVServer(server, s)
	etcdserverpb.RegisterWatchServer(server, s)
	if reflects {
		reflection.Register(server)
	}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	return listener
}

const grpcPlan = `
calls:
  read: 'GRPC /etcdserverpb.KV/Range {"key": "{key|base64}"} -> .kvs[0]?.value|base64'
  write: 'GRPC /etcdserverpb.KV/Put {"key": "{key|base64}", "value": "{value|base64}"}'
  cas: 'GRPC /etcdserverpb.KV/Put {"key": "{key|base64}", "value": "{new|base64}", "lease": {read:.kvs[0].modRevision}}'
  log.append: 'GRPC /etcdserverpb.KV/Put {"key": "{key|base64}", "value": "{value|base64}"} -> .header.revision'
  fetch: >
    GRPC /etcdserverpb.Watch/Watch {"createRequest": {"key": "{key|base64}", "start_revision": {offset}}}
    -> [].events[].kv.mod_revision, [].events[].kv.value|base64
mismatch_if: ^FailedPrecondition.*version
elsewhere_if: not leader
`

// withoutDescriptors is a server program that is not written in Go.
const withoutDescriptors = "run: /bin/sh\n"

func TestEachSourceOfDescriptors(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"api/kv.proto": `syntax = "proto3"; package etcdserverpb; import "types/pair.proto";
			service KV { rpc Range(Key) returns (Found); rpc Put(Change) returns (Key); }
			message Key { bytes key = 1; } message Found { repeated Pair kvs = 2; } message Change { bytes key = 1; bytes value = 2; }`,
		"types/pair.proto": `syntax = "proto3"; package etcdserverpb; message Pair { bytes value = 5; }`,
	} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}

	registers, _, _ := strings.Cut(grpcPlan, "  cas:")
	for source, plan := range map[string]string{
		"executable": registers,
		"reflection": registers + withoutDescriptors,
		"file":       registers + withoutDescriptors + "protos: " + filepath.Join(dir, "api/kv.proto"),
	} {
		c := mustStartInProcess(t, plan, new(grpcServer).serve(t, source == "reflection")).client(0)
		if value, found, _, err := c.Read(t.Context(), "k1"); value != 7 || !found || err != nil {
			t.Errorf("%s: got %d, %v, %v", source, value, found, err)
		}
		if _, found, _, err := c.Read(t.Context(), "k2"); found || err != nil {
			t.Errorf("%s: a missing key gives %v, %v", source, found, err)
		}
	}

	_, err := startInProcess(t, parsePlan(t, registers+withoutDescriptors), harness.Workload{}, new(grpcServer).serve(t, false))
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "--proto FILE") {
		t.Errorf("without any source: %v", err)
	}
}

func TestTemplatesThatDoNotFitTheAPIAreRefused(t *testing.T) {
	listener := new(grpcServer).serve(t, true)
	for _, c := range []struct{ right, wrong, want string }{
		{"KV/Range", "KV/Rang", `has no method Rang (did you mean "Range"?)`},
		{"etcdserverpb.KV/Range", "etcdserver.KV/Range", `(did you mean "etcdserverpb.KV"?)`},
		{"etcdserverpb.KV/Range", "KV/Range", `(did you mean "etcdserverpb.KV"?)`},
		{`"start_revision"`, `"start_revison"`, `WatchCreateRequest has no field "start_revison" (did you mean "start_revision"?)`},
		{"?.value|", "?.vale|", `KeyValue has no field "vale" (did you mean "value"?)`},
		{"modRevision}", "mod_revison}", `{read:.kvs[0].mod_revison}: mvccpb.KeyValue has no field "mod_revison"`},
		{`Range {"key": "{key|base64}"`, `Range {"key": "{key}"`, "encode the placeholder"},
		{`Range {"key"`, `Range {"limit": "many", "key"`, "invalid etcdserverpb.RangeRequest"},
		{"?.value|base64", "?.value", "end the path with |base64"},
		{".kvs[0]?.value", ".kvs.value", "the field kvs is a list"},
		{".header.revision", ".header[0].revision", "the field header is not a list"},
		{"-> [].events", "-> .events", "the stream of Watch is a list"},
	} {
		plan := parsePlan(t, strings.Replace(grpcPlan, c.right, c.wrong, 1)+withoutDescriptors)
		_, err := startInProcess(t, plan, harness.Workload{}, listener)
		if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.wrong, err, c.want)
		}
	}
}

func TestOnlyFourStatusCodesAreDefinite(t *testing.T) {
	server := &grpcServer{onPut: func(_ context.Context, r *etcdserverpb.PutRequest) error {
		var code codes.Code
		_, _ = fmt.Sscan(string(r.Value), &code)
		return status.Error(code, "no")
	}}
	c := mustStartInProcess(t, grpcPlan+withoutDescriptors, server.serve(t, true)).client(0)

	definite := []codes.Code{codes.InvalidArgument, codes.PermissionDenied, codes.Unimplemented, codes.Unauthenticated}
	for code := codes.OK; code <= codes.Unauthenticated+1; code++ {
		_, err := c.Write(t.Context(), "k", int64(code))
		if (err == nil) != (code == codes.OK) || errors.Is(err, harness.ErrNotApplied) != slices.Contains(definite, code) ||
			errors.Is(err, harness.ErrUnsupported) != (code == codes.Unimplemented) {
			t.Errorf("%s: got %v", code, err)
		}
	}
}

// brittleListener lets a test break the connections that it has accepted.
type brittleListener struct {
	net.Listener
	last atomic.Pointer[net.Conn]
}

func (l *brittleListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	l.last.Store(&conn)
	return conn, err
}

// The library reports a broken connection as Unavailable, which must not pass for a response of the server.
func TestABrokenConnectionIsIndeterminateWhateverTheRules(t *testing.T) {
	listener := &brittleListener{Listener: listen(t)}
	var puts atomic.Int32
	server := grpc.NewServer()
	etcdserverpb.RegisterKVServer(server, &grpcServer{onPut: func(_ context.Context, r *etcdserverpb.PutRequest) error {
		puts.Add(1)
		if string(r.Value) == "1" {
			_ = (*listener.last.Load()).Close()
		}
		return status.Error(codes.Unavailable, "busy")
	}})
	go func() { _ = server.Serve(listener) }()
	c := mustStartInProcess(t, grpcPlan+"failed_if: Unavailable", listener).client(0)

	_, err := c.Write(t.Context(), "k", 1)
	containerstest.Outcome(t, err, containerstest.ErrAny)
	_, err = c.Write(t.Context(), "k", 2)
	containerstest.Outcome(t, err, harness.ErrNotApplied)
	if puts.Load() != 2 {
		t.Errorf("the server got %d writes", puts.Load())
	}

	server.Stop()
	_ = c.Close()
	_, err = c.Write(t.Context(), "k", 3)
	containerstest.Outcome(t, err, harness.ErrNotApplied)
}

func TestGRPCRequestsHaveHeadersAndVersions(t *testing.T) {
	var seen string
	server := &grpcServer{onPut: func(ctx context.Context, r *etcdserverpb.PutRequest) error {
		md, _ := metadata.FromIncomingContext(ctx)
		seen = fmt.Sprint(string(r.Value), " ", r.Lease, md["token"], md["id-bin"], md[":authority"])
		return status.Error(codes.FailedPrecondition, "wrong version")
	}}
	c := mustStartInProcess(t, grpcPlan+withoutDescriptors+"headers: {Token: abc, id-bin: aGk=}", server.serve(t, true)).client(0)

	_, err := c.CompareAndSet(t.Context(), "k1", 7, 8)
	if !errors.Is(err, harness.ErrAborted) || seen != "8 3 [abc] [hi] [n1:8080]" {
		t.Errorf("got %v, and the server saw %q", err, seen)
	}
}

// pollAll polls until it has a number of records, or an error.
func pollAll(t *testing.T, c *templateClient, count int) (all [][2]int64, err error) {
	for len(all) < count && err == nil && t.Context().Err() == nil {
		var records [][2]int64
		records, err = c.Poll(t.Context(), 1)
		all = append(all, records...)
	}
	return all, err
}

func TestAStreamIsOneSubscription(t *testing.T) {
	var streams atomic.Int32
	end := make(chan error)
	leader := &grpcServer{onWatch: func(from int64, send func(...int64)) error {
		streams.Add(1)
		send() // a confirmation
		send(from, from+1)
		send(from) // a duplicate, which the checker must see
		return <-end
	}}
	follower := &grpcServer{onWatch: func(int64, func(...int64)) error { return status.Error(codes.Aborted, "not leader") }}
	c := mustStartInProcess(t, grpcPlan+withoutDescriptors, follower.serve(t, true), leader.serve(t, true)).client(0)

	if _, err := c.Subscribe(t.Context(), "k", 4); err != nil {
		t.Fatal(err)
	}
	records, err := pollAll(t, c, 3)
	if want := [][2]int64{{4, 40}, {5, 50}, {4, 40}}; !slices.Equal(records, want) || err != nil || streams.Load() != 1 {
		t.Errorf("got %v, %v in %d streams", records, err, streams.Load())
	}

	end <- status.Error(codes.Internal, "broken")
	if _, err := pollAll(t, c, 1); err == nil || !strings.Contains(err.Error(), "Internal: broken") {
		t.Errorf("after the stream has failed: %v", err)
	}
}

func TestAStreamThatEndsIsOpenedAgain(t *testing.T) {
	server := &grpcServer{onWatch: func(from int64, send func(...int64)) error {
		send(from)
		return nil
	}}
	c := mustStartInProcess(t, grpcPlan+withoutDescriptors, server.serve(t, true)).client(0)

	if _, err := c.Subscribe(t.Context(), "k", 1); err != nil {
		t.Fatal(err)
	}
	if records, err := pollAll(t, c, 3); !slices.Equal(records, [][2]int64{{1, 10}, {2, 20}, {3, 30}}) || err != nil {
		t.Errorf("got %v, %v", records, err)
	}
}

func TestAProbeReadsOnlyTheMessageThatItNeeds(t *testing.T) {
	server := &grpcServer{onWatch: func(_ int64, send func(...int64)) error {
		send(1)
		send(2)
		<-t.Context().Done()
		return io.EOF
	}}
	const leader = `leader: 'GRPC /etcdserverpb.Watch/Watch {"create_request": {}} -> [1].events[0].kv.mod_revision'`
	cluster := mustStartInProcess(t, grpcPlan+withoutDescriptors+leader, server.serve(t, true), server.serve(t, true))
	if names, err := cluster.askLeaders(t.Context(), cluster.nodes[0], nil); !slices.Equal(names, []string{"n2"}) || err != nil {
		t.Errorf("got %v, %v", names, err)
	}
}

// A paused node accepts connections, but never completes gRPC's handshake.
func TestAPausedNodeDoesNotHideTheLeader(t *testing.T) {
	follower := &grpcServer{onPut: func(context.Context, *etcdserverpb.PutRequest) error {
		return status.Error(codes.Aborted, "not leader")
	}}
	leader := &grpcServer{onPut: func(context.Context, *etcdserverpb.PutRequest) error { return nil }}
	paused := listen(t)
	cluster := mustStartInProcess(t, grpcPlan+withoutDescriptors, follower.serve(t, true), paused, leader.serve(t, true))

	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	go func() {
		if conn, err := paused.Accept(); err == nil {
			giveUp()
			_, _ = io.Copy(io.Discard, conn)
		}
	}()
	_, err := cluster.client(0).Write(ctx, "k", 1)
	containerstest.Outcome(t, err, harness.ErrNotApplied)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err = cluster.client(0).Write(ctx, "k", 2)
	containerstest.Outcome(t, err, nil)
}

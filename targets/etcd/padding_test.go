package etcd

import (
	"net"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"

	"github.com/capsize-dev/capsize/internal/contract/padding"
)

// holding returns the client of a server on which every key has one value.
func holding(t *testing.T, stored string) *Client {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		return stream.SendMsg(&pb.RangeResponse{Header: &pb.ResponseHeader{Revision: 2}, Kvs: []*mvccpb.KeyValue{{Value: []byte(stored)}}})
	}))
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	return clientOf(t, dialTo(listener.Addr().String()))
}

func TestAValueWithDamagedPaddingIsCorrupt(t *testing.T) {
	ctx := padding.WithSize(t.Context(), 8192)
	register, list := padding.Number(ctx, 7), padding.Add(ctx, "[7]")

	for cut, want := range map[int]int64{0: 7, 1: corrupt} {
		stored := register[:len(register)-cut]
		if got, _, _, err := holding(t, stored).Read(ctx, "k"); got != want || err != nil {
			t.Errorf("without %d bytes, a read returns %d: %v", cut, got, err)
		}
		if got, _, err := holding(t, list[:len(list)-cut]).List(ctx, "k"); !slices.Equal(got, []int64{want}) || err != nil {
			t.Errorf("without %d bytes, the list is %v: %v", cut, got, err)
		}

		event := &mvccpb.Event{Kv: &mvccpb.KeyValue{Key: []byte("k/7"), Value: []byte(stored)}}
		if got := recordValue(ctx, "k", event); got != max(want, 0) { // a negative record would be a delete
			t.Errorf("without %d bytes, a watch delivers %d", cut, got)
		}
	}
}

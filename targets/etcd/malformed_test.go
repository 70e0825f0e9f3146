package etcd

import (
	"errors"
	"net"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/capsize-dev/capsize/harness"
)

func TestResponsesThatCannotBeDecodedAreMalformed(t *testing.T) {
	for name, response := range map[string]any{
		"no message": nil, "no header": &pb.PutResponse{}, "a garbled header": wrapperspb.Bytes([]byte{0xff}),
	} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
			if response == nil {
				return nil
			}
			return stream.SendMsg(response)
		}))
		go func() { _ = server.Serve(listener) }()
		t.Cleanup(server.Stop)

		c := clientOf(t, dialTo(listener.Addr().String()))
		_, writeErr := c.Write(t.Context(), "k", 1)
		_, _, _, readErr := c.Read(t.Context(), "k")
		for _, err := range []error{writeErr, readErr} {
			if !errors.Is(err, harness.ErrMalformed) || errors.Is(err, harness.ErrNotApplied) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

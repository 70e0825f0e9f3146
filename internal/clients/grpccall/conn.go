package grpccall

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/strictgrpc"
)

// Conn is a connection to one server. It connects on its first call, and again after a failure. It is for one goroutine.
type Conn struct {
	authority string
	dial      func(context.Context) (net.Conn, error)

	client    *grpc.ClientConn // nil until it is needed
	dialError atomic.Pointer[error]
}

// NewConn returns a connection to the server that dial reaches. The authority is the HOST:PORT that requests name.
func NewConn(authority string, dial func(context.Context) (net.Conn, error)) *Conn {
	return &Conn{authority: authority, dial: dial}
}

// Close ends the connection and its calls. The next call connects again.
func (c *Conn) Close() error {
	if c.client != nil {
		_ = c.client.Close() // it fails only if it is closed already
		c.client = nil
	}
	return nil
}

func (c *Conn) connect() (err error) {
	dial := func(ctx context.Context, _ string) (net.Conn, error) {
		conn, err := c.dial(ctx)
		if err != nil {
			c.dialError.Store(&err)
		}
		return conn, err
	}
	c.client, err = grpc.NewClient("passthrough:///"+c.authority,
		grpc.WithContextDialer(dial),
		grpc.WithTransportCredentials(insecure.NewCredentials()), // TLS is the dialer's job
		grpc.WithNoProxy(),
		grpc.WithStatsHandler(trailerWatcher{}),
		strictgrpc.Streams(),
		grpc.WithDisableRetry(),
		// WithDisableRetry leaves transparent retries on. Without a buffer, there is nothing that they could resend.
		grpc.WithDefaultCallOptions(grpc.MaxRetryRPCBufferSize(0)),
	)
	return err
}

// Request is a call of a method.
type Request struct {
	Method   protoreflect.MethodDescriptor
	Message  proto.Message
	Metadata metadata.MD
}

// Result is what a server has sent.
type Result struct {
	Messages []proto.Message
	Status   *status.Status // nil unless the server has ended the call with an error
}

// Call makes a call. It waits until the server ends it or, if limit is positive, until a stream has that many messages.
//
// An error wraps harness.ErrMalformed if the response cannot be decoded. Any other error means that the server has sent no status, and
// wraps harness.ErrNotApplied if the request was not sent.
func (c *Conn) Call(ctx context.Context, r Request, limit int) (Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	call, err := c.start(ctx, r)
	if err != nil {
		return Result{}, err
	}
	_ = call.stream.CloseSend() // receive reports a broken stream

	var result Result
	for limit <= 0 || len(result.Messages) < limit {
		message, err := call.receive()
		if err != nil {
			result.Status, err = call.outcome(err)
			return result, err
		}
		result.Messages = append(result.Messages, message)
	}
	return result, nil
}

// activeCall is a call whose request has been sent.
type activeCall struct {
	stream     grpc.ClientStream
	output     protoreflect.MessageDescriptor
	hasTrailer atomic.Bool
}

func (c *Conn) start(ctx context.Context, r Request) (*activeCall, error) {
	if c.client == nil {
		if err := c.connect(); err != nil {
			return nil, harness.NotApplied(err)
		}
	}

	call := &activeCall{output: r.Method.Output()}
	ctx = context.WithValue(metadata.NewOutgoingContext(ctx, r.Metadata), callKey{}, call)
	kind := &grpc.StreamDesc{ClientStreams: r.Method.IsStreamingClient(), ServerStreams: r.Method.IsStreamingServer()}
	stream, err := c.client.NewStream(ctx, kind, pathOf(r.Method))
	if err != nil {
		_ = c.Close() // otherwise the library would back off
		if cause := c.dialError.Swap(nil); cause != nil {
			err = *cause
		}
		return nil, harness.NotApplied(err)
	}

	call.stream = stream
	if err := stream.SendMsg(r.Message); err != nil && !errors.Is(err, io.EOF) { // after EOF, receive returns the cause
		return nil, err
	}
	return call, nil
}

func pathOf(method protoreflect.MethodDescriptor) string {
	return fmt.Sprintf("/%s/%s", method.Parent().FullName(), method.Name())
}

func (c *activeCall) receive() (proto.Message, error) {
	message := dynamicpb.NewMessage(c.output)
	return message, c.stream.RecvMsg(message)
}

// outcome separates the server's status from those that the library makes up for a timeout or a broken connection.
func (c *activeCall) outcome(end error) (*status.Status, error) {
	switch {
	case errors.Is(end, io.EOF):
		return nil, nil
	case errors.Is(end, harness.ErrMalformed):
		return nil, end
	case c.hasTrailer.Load():
		return status.Convert(end), nil
	}
	return nil, errors.New(status.Convert(end).Message())
}

type callKey struct{}

// trailerWatcher notes that the trailer of a call has arrived, which holds the server's status.
type trailerWatcher struct{}

func (trailerWatcher) HandleRPC(ctx context.Context, event stats.RPCStats) {
	call, isOurs := ctx.Value(callKey{}).(*activeCall)
	if _, isTrailer := event.(*stats.InTrailer); isTrailer && isOurs {
		call.hasTrailer.Store(true)
	}
}

func (trailerWatcher) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (trailerWatcher) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (trailerWatcher) HandleConn(context.Context, stats.ConnStats)                       {}

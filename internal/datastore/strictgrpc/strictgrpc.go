// Package strictgrpc makes a gRPC client report responses that it cannot decode as [harness.ErrMalformed]. The library gives them the
// code Internal, which cannot be told from an error of the server.
package strictgrpc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/prototext"
	protobuf "google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/parse"
)

// Streams returns the option that makes the streams of a connection strict.
func Streams() grpc.DialOption { return grpc.WithChainStreamInterceptor(open) }

// Invoke makes a unary call as a stream, so that it is strict on a connection with [Streams].
func Invoke(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, options ...grpc.CallOption) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{}, method, options...)
	if err != nil {
		return err
	}
	if err := stream.SendMsg(request); err != nil {
		return err
	}
	return stream.RecvMsg(reply)
}

func open(ctx context.Context, kind *grpc.StreamDesc, conn *grpc.ClientConn, method string, next grpc.Streamer, options ...grpc.CallOption) (
	grpc.ClientStream, error,
) {
	s := &stream{codec: codec{CodecV2: encoding.GetCodecV2(proto.Name)}, isUnary: !kind.ServerStreams}
	s.method, s.tape = method, wiretap.Of(ctx)

	// The library must not judge the number or the size of the messages, because it would hide the server's status.
	unchecked := *kind
	unchecked.ServerStreams = true
	options = append([]grpc.CallOption{grpc.ForceCodecV2(&s.codec), grpc.MaxCallRecvMsgSize(math.MaxInt)}, options...)

	var err error
	if s.ClientStream, err = next(ctx, &unchecked, conn, method, options...); err != nil {
		return nil, err
	}
	return s, nil
}

type stream struct {
	grpc.ClientStream
	codec   codec
	isUnary bool // the server must send exactly one message
	isDone  bool // that message has been received
	method  string
	tape    *wiretap.Tape
}

// SendMsg implements [grpc.ClientStream].
func (s *stream) SendMsg(message any) error {
	if s.tape.IsOn() {
		s.tape.Sent("%s %s", s.method, describe(message))
	}
	return s.ClientStream.SendMsg(message)
}

// describe does not format a large message, which would take longer than the call.
func describe(message any) string {
	m, ok := message.(protobuf.Message)
	if !ok {
		return fmt.Sprint(message)
	}
	if size := protobuf.Size(m); size > wiretap.MaxText {
		return fmt.Sprintf("(a message of %d bytes)", size)
	}
	return "{" + prototext.MarshalOptions{}.Format(m) + "}"
}

// RecvMsg implements [grpc.ClientStream].
func (s *stream) RecvMsg(message any) error {
	if s.isDone {
		return io.EOF
	}
	err := s.receive(message)
	if s.tape.IsOn() && !errors.Is(err, io.EOF) {
		s.tape.Result(err, "%s", describe(message))
	}
	switch {
	case !s.isUnary:
		return err
	case errors.Is(err, io.EOF):
		return fmt.Errorf("%w: the status is OK, but there is no message", harness.ErrMalformed)
	case err != nil:
		return err
	}

	s.isDone = true
	switch err := s.receive(new(emptypb.Empty)); {
	case err == nil:
		return fmt.Errorf("%w: expected one message, but got several", harness.ErrMalformed)
	case !errors.Is(err, io.EOF):
		return err
	}
	return nil
}

func (s *stream) receive(message any) error {
	err := s.ClientStream.RecvMsg(message)
	if s.codec.failure != nil {
		return s.codec.failure
	}

	// A stream repeats the server's status. If that is OK, the error was the library's own, as for a message that is cut off.
	if status.Code(err) == codes.Internal && errors.Is(s.ClientStream.RecvMsg(new(emptypb.Empty)), io.EOF) {
		return fmt.Errorf("%w: the status is OK, but a message cannot be read: %s", harness.ErrMalformed, status.Convert(err).Message())
	}
	return err
}

// codec is the codec of protobuf for one stream.
type codec struct {
	encoding.CodecV2
	failure error // of the message that it could not decode
}

// Name is empty to keep the content type at application/grpc, which every server accepts.
func (*codec) Name() string { return "" }

// Unmarshal implements [encoding.CodecV2].
func (c *codec) Unmarshal(data mem.BufferSlice, message any) error {
	if c.CodecV2.Unmarshal(data, message) != nil {
		c.failure = parse.Malformed("a valid protobuf message", data.Materialize())
	}
	return c.failure
}

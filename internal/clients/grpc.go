package clients

import (
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/grpccall"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// grpcSender sends gRPC templates to one node.
type grpcSender struct {
	*grpccall.Conn
	owner  *requester
	server *nodes.Node
	access nodes.Access

	lastRequest  template.Request
	lastResponse *template.Response // nil if none arrived
}

func (r *requester) newGRPCSender(server *nodes.Node, a nodes.Access) *grpcSender {
	address := net.JoinHostPort(server.Name(), strconv.Itoa(a.Port))
	conn := grpccall.NewConn(address, dialer(r.node, server.Name(), a.Port, "h2"))
	return &grpcSender{Conn: conn, owner: r, server: server, access: a}
}

func (s *grpcSender) metadata() metadata.MD {
	md := metadata.MD{}
	if s.access.User+s.access.Password != "" {
		request := http.Request{Header: http.Header{}}
		request.SetBasicAuth(s.access.User, s.access.Password)
		md.Set("authorization", request.Header.Get("Authorization"))
	}
	for name, values := range s.owner.headerFor(s.server) {
		md.Set(name, values...)
	}

	// As with grpcurl, the user writes a binary value in base64. The library encodes it again.
	for name, values := range md {
		for i, value := range values {
			if decoded, err := base64.StdEncoding.DecodeString(value); err == nil && strings.HasSuffix(name, "-bin") {
				values[i] = string(decoded)
			}
		}
	}
	return md
}

func (s *grpcSender) method(ctx context.Context, t *template.Template) (protoreflect.MethodDescriptor, error) {
	return s.owner.schema.Method(ctx, t.Path(), s.Conn, s.metadata())
}

func (s *grpcSender) send(ctx context.Context, t *template.Template, values template.Values, how intent) (template.Response, error) {
	s.lastRequest = t.Request(values)
	s.lastResponse = nil
	method, err := s.method(ctx, t)
	if err != nil {
		return template.Response{}, harness.NotApplied(err)
	}
	types := s.owner.schema.Types()
	message, err := t.Message(method, types, values)
	if err != nil {
		return template.Response{}, harness.NotApplied(fmt.Errorf("%w: %s", harness.ErrMalformed, s.owner.quote([]byte(err.Error()))))
	}

	request := grpccall.Request{Method: method, Message: message, Metadata: s.metadata()}
	var result grpccall.Result
	if how == fetches && method.IsStreamingServer() {
		result, err = s.owner.subscription.fetch(ctx, s, request)
	} else {
		result, err = s.Call(ctx, request, messagesNeeded(t, method))
	}
	if err != nil {
		return template.Response{}, err
	}

	response, err := template.GRPCResponse(method, types, result)
	if err == nil {
		s.lastResponse = &response
	}
	return response, err
}

func messagesNeeded(t *template.Template, method protoreflect.MethodDescriptor) int {
	if !method.IsStreamingServer() {
		return 0 // the status may still be an error
	}
	return t.MessagesNeeded()
}

// LastExchange implements [harness.Transcriber].
func (s *grpcSender) LastExchange() (request, response string) {
	if s.lastResponse != nil {
		response = s.lastResponse.Describe(s.owner.quote)
	}
	return s.lastRequest.String(), response
}

// subscription is the server stream from which a client takes the records of a log. The zero value is none.
type subscription struct {
	stream *grpccall.Stream
	server *nodes.Node
	// isProbing means that the result of the next fetch is discarded, so the stream must keep its messages.
	isProbing bool
}

const (
	// streamStartWait is how long a new stream is watched for a rejection.
	streamStartWait = 100 * time.Millisecond
	// streamPollWait is how long a poll waits for a message. It is short because it counts as latency.
	streamPollWait = 5 * time.Millisecond
)

// continueAt prepares the requester for a fetch, and returns the node that gets it first.
func (r *requester) continueAt(wanted fetchRange) *nodes.Node {
	if wanted.subscribes {
		r.subscription.close()
	}
	r.subscription.isProbing = wanted.subscribes
	if r.subscription.stream != nil {
		return r.subscription.server
	}
	return r.node
}

// fetch returns the messages that have arrived since the last fetch. If the server has ended the stream without an error, as one does that
// sends only what it has, the request opens a new one.
func (sub *subscription) fetch(ctx context.Context, from *grpcSender, request grpccall.Request) (grpccall.Result, error) {
	if sub.server != from.server {
		sub.close()
	}
	if sub.stream != nil && !sub.stream.Await(ctx, streamPollWait) && sub.stream.HasEnded() {
		if result, err := sub.finish(); err != nil || result.Status != nil {
			return result, err
		}
	}

	if sub.stream == nil {
		stream, err := from.Open(ctx, request)
		if err != nil {
			return grpccall.Result{}, err
		}
		sub.stream = stream
		sub.server = from.server
		if !stream.Await(ctx, streamStartWait) && stream.HasEnded() {
			return sub.finish()
		}
	}

	if sub.isProbing {
		return grpccall.Result{}, nil
	}
	isEmpty := func(m proto.Message) bool { return proto.Size(m) == 0 } // such as a confirmation or a heartbeat
	return grpccall.Result{Messages: slices.DeleteFunc(sub.stream.Take(), isEmpty)}, nil
}

// finish closes a stream that has ended, and returns how it did.
func (sub *subscription) finish() (grpccall.Result, error) {
	defer sub.close()
	return sub.stream.Outcome()
}

func (sub *subscription) close() {
	if sub.stream != nil {
		sub.stream.Close()
		sub.stream = nil
	}
}

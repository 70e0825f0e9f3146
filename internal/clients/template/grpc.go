package template

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/capsize-dev/capsize/internal/clients/grpccall"
)

var grpcPath = regexp.MustCompile(`^/[A-Za-z_][\w.]*/[A-Za-z_]\w*$`)

// checkGRPC checks what a gRPC template needs beyond the syntax of HTTP.
func (p *parser) checkGRPC(t *Template, targetStart, targetEnd int) error {
	if !grpcPath.MatchString(p.source[targetStart:targetEnd]) {
		return p.errorAt(targetStart, "invalid gRPC method").Try("write it as /PACKAGE.SERVICE/METHOD")
	}
	if len(t.body) > 0 && t.contentType != "application/json" {
		return p.errorAt(t.body[0].offset, "the message is not JSON").Try(`write it as you would for grpcurl, such as {"key": "{key}"}`)
	}
	return nil
}

// Path returns the method of a gRPC template, as /PACKAGE.SERVICE/METHOD.
func (t *Template) Path() string { return t.target.fill(nil) }

// Message fills in a gRPC template.
func (t *Template) Message(method protoreflect.MethodDescriptor, types grpccall.Types, values Values) (proto.Message, error) {
	message := dynamicpb.NewMessage(method.Input())
	if len(t.body) == 0 {
		return message, nil
	}
	if err := (protojson.UnmarshalOptions{Resolver: types}).Unmarshal([]byte(t.body.fill(values)), message); err != nil {
		return nil, fmt.Errorf("invalid %s: %s", method.Input().FullName(), protoErrorPrefix.ReplaceAllString(err.Error(), ""))
	}
	return message, nil
}

// protoErrorPrefix matches the library's name and a position in the filled-in message. The library varies the space on purpose.
var protoErrorPrefix = regexp.MustCompile(`^proto:[\s\x{a0}]*(\(line \d+:\d+\): )?`)

// MessagesNeeded returns how many messages of a stream the template's path needs, or 0 for all.
func (t *Template) MessagesNeeded() int {
	if t.pick == nil || len(t.pick.steps) == 0 || t.pick.steps[0].kind != indexStep {
		return 0
	}
	return max(t.pick.steps[0].index+1, 0)
}

// GRPCResponse converts what a server has sent to JSON. The messages of a stream become an array. Fields have the names of the .proto file,
// and scalars appear even with their default value. A path therefore needs "?" only after a message or an optional field that may be unset.
func GRPCResponse(method protoreflect.MethodDescriptor, types grpccall.Types, result grpccall.Result) (Response, error) {
	if result.Status != nil {
		text := strings.TrimSpace(result.Status.Message())
		return Response{protocol: GRPC, code: result.Status.Code(), body: text, value: text, isError: true}, nil
	}

	options := protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true, Resolver: types}
	texts := make([]string, len(result.Messages))
	for i, message := range result.Messages {
		encoded, err := options.Marshal(message)
		if err != nil {
			return Response{}, malformed{fmt.Errorf("cannot convert the response to JSON: %s", protoErrorPrefix.ReplaceAllString(err.Error(), ""))}
		}
		var compact bytes.Buffer
		_ = json.Compact(&compact, encoded) // the library adds white space at random, which a rule could not match
		texts[i] = compact.String()
	}

	body := strings.Join(texts, ",")
	if method.IsStreamingServer() {
		body = "[" + body + "]"
	}
	return Response{protocol: GRPC, body: body, value: decode(body)}, nil
}

var capital = regexp.MustCompile(`[A-Z]`)

// snakeCase turns the JSON name of a field into the name that it usually has in its .proto file.
func snakeCase(name string) string { return strings.ToLower(capital.ReplaceAllString(name, "_$0")) }

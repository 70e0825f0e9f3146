package grpccall

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/reflection/grpc_reflection_v1alpha"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The messages of reflection. Both of its versions have the same encoding.
type (
	reflectionRequest  = grpc_reflection_v1.ServerReflectionRequest
	reflectionResponse = grpc_reflection_v1.ServerReflectionResponse
)

// reflection is the reflection service of a server.
type reflection struct {
	server *Conn
	header metadata.MD
}

// ask returns nil if the server has no reflection service.
func (r reflection) ask(ctx context.Context, request *reflectionRequest) (*reflectionResponse, error) {
	versions := []protoreflect.FileDescriptor{
		grpc_reflection_v1.File_grpc_reflection_v1_reflection_proto,
		grpc_reflection_v1alpha.File_grpc_reflection_v1alpha_reflection_proto,
	}
	for _, version := range versions {
		method := version.Services().Get(0).Methods().Get(0)
		result, err := r.server.Call(ctx, Request{Method: method, Message: request, Metadata: r.header}, 1)
		switch {
		case err != nil:
			return nil, err
		case result.Status.Code() == codes.Unimplemented:
			continue
		case len(result.Messages) == 0:
			return nil, fmt.Errorf("the reflection service responded with %s: %s", result.Status.Code(), result.Status.Message())
		}

		encoded, err := proto.Marshal(result.Messages[0])
		if err != nil {
			return nil, err
		}
		response := new(reflectionResponse)
		return response, proto.Unmarshal(encoded, response)
	}
	return nil, nil
}

// filesOf returns the file that defines a symbol, and those that define the types that it uses. A server sends the imports by itself, except
// for files that its generated code has registered under another path.
func (r reflection) filesOf(ctx context.Context, symbol string) (files []*descriptorpb.FileDescriptorProto, err error) {
	isHandled := map[string]bool{}
	for wanted := []string{symbol}; len(wanted) > 0; wanted = wanted[1:] {
		if isHandled[wanted[0]] {
			continue
		}
		isHandled[wanted[0]] = true
		response, err := r.ask(ctx, &reflectionRequest{
			MessageRequest: &grpc_reflection_v1.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: wanted[0]},
		})
		if err != nil {
			return nil, err
		}

		for _, encoded := range response.GetFileDescriptorResponse().GetFileDescriptorProto() {
			f := new(descriptorpb.FileDescriptorProto)
			if proto.Unmarshal(encoded, f) != nil {
				continue
			}
			files = append(files, f)
			wanted = append(wanted, typesUsedBy(f)...)
			for _, name := range definitionsOf(f) {
				isHandled[name] = true
			}
		}
	}
	return files, nil
}

// reflect adds the files of a service that the server describes, and returns the service.
func (s *Schema) reflect(ctx context.Context, service string, r reflection) (protoreflect.Descriptor, error) {
	files, err := r.filesOf(ctx, service)
	if err != nil {
		return nil, harness.NotApplied(err)
	}
	s.mu.Lock()
	for _, f := range files {
		s.add(f)
	}
	known := slices.Clone(s.services)
	s.mu.Unlock()
	if found, err := s.find(service); found != nil || err != nil {
		return found, err
	}

	response, _ := r.ask(ctx, &reflectionRequest{MessageRequest: &grpc_reflection_v1.ServerReflectionRequest_ListServices{}})
	for _, listed := range response.GetListServicesResponse().GetService() {
		known = append(known, listed.GetName())
	}
	return nil, unknownService(service, known)
}

func unknownService(name string, known []string) error {
	known = slices.Compact(slices.Sorted(slices.Values(known)))
	if len(known) == 0 {
		return advice.Refuse("cannot find a description of the gRPC service %s: the server has no reflection service, "+
			"and its executable contains no descriptors", name).Tryf("%s", nameFilesAdvice)
	}

	suggestion := prose.DidYouMean(name, known)
	if i := slices.IndexFunc(known, func(full string) bool { return strings.HasSuffix(full, "."+name) }); i >= 0 {
		suggestion = fmt.Sprintf(" (did you mean %q?)", known[i]) // the package was left out
	}
	return advice.Refuse("unknown gRPC service %s%s", name, suggestion).
		Tryf("use one of: %s; or %s", prose.Listed(known, maxListed), nameFilesAdvice)
}

package grpccall

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Schema holds the descriptors of a server's methods and messages. It is safe for concurrent use.
//
// It links files by the names of their types, and ignores their imports. Generated code often registers a file under another path than the
// one by which it is imported.
type Schema struct {
	mu         sync.Mutex
	executable string           // the path of a program that has not been searched yet, or ""
	definedIn  map[string]*file // by the full name of a service, a message or an enum
	services   []string
	linked     protoregistry.Files
}

type file struct {
	*descriptorpb.FileDescriptorProto
	isLinked bool
}

// NewSchema returns a schema that prefers the given files to the descriptors in an executable. The path of that may be "".
func NewSchema(files []*descriptorpb.FileDescriptorProto, executable string) *Schema {
	s := &Schema{executable: executable, definedIn: map[string]*file{}}
	for _, f := range files {
		s.add(proto.CloneOf(f))
	}
	return s
}

// add indexes a file, which then belongs to the schema. The first definition of a name counts.
func (s *Schema) add(descriptor *descriptorpb.FileDescriptorProto) {
	f := &file{FileDescriptorProto: descriptor}
	names := definitionsOf(descriptor)
	if len(names) == 0 || s.definedIn[names[0]] != nil {
		return
	}

	f.Name = new(fmt.Sprint(len(s.definedIn), "/", f.GetName())) // different packages use names such as rpc.proto
	for _, name := range names {
		if s.definedIn[name] == nil {
			s.definedIn[name] = f
		}
	}
	for _, service := range f.Service {
		s.services = append(s.services, qualified(f.GetPackage(), service.GetName()))
	}
}

// Method returns the method with a path of the form /PACKAGE.SERVICE/METHOD. If its service is in neither the files nor the executable,
// Method asks the server's reflection service. The error wraps harness.ErrRefused if trying again cannot help.
func (s *Schema) Method(ctx context.Context, path string, server *Conn, header metadata.MD) (protoreflect.MethodDescriptor, error) {
	serviceName, methodName, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	found, err := s.find(serviceName)
	if err == nil && found == nil {
		found, err = s.reflect(ctx, serviceName, reflection{server, header})
	}
	if err != nil {
		return nil, err
	}

	service, isService := found.(protoreflect.ServiceDescriptor)
	if !isService {
		return nil, advice.Refuse("%s is not a gRPC service", serviceName).Try("write the method as /PACKAGE.SERVICE/METHOD")
	}
	if method := service.Methods().ByName(protoreflect.Name(methodName)); method != nil {
		return method, nil
	}

	var names []string
	for i := range service.Methods().Len() {
		names = append(names, string(service.Methods().Get(i).Name()))
	}
	return nil, advice.Refuse("the gRPC service %s has no method %s%s", serviceName, methodName, prose.DidYouMean(methodName, names)).
		Try("use one of: " + prose.Listed(names, maxListed))
}

// maxListed is how many names an error lists.
const maxListed = 20

// find returns the descriptor with a full name, or nil.
func (s *Schema) find(name string) (protoreflect.Descriptor, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.fileOf(name)
	if f == nil {
		return nil, nil
	}
	if err := s.link(f); err != nil {
		return nil, advice.Refuse("invalid protobuf descriptor of %s: %v", name, err).Tryf("%s", nameFilesAdvice)
	}
	return s.linked.FindDescriptorByName(protoreflect.FullName(name))
}

var nameFilesAdvice = remedy.Textf("name the server's .proto files or a descriptor set with %s", remedy.Set("proto", "FILE"))

// fileOf searches the executable when a name is first missed.
func (s *Schema) fileOf(name string) *file {
	if s.definedIn[name] == nil && s.executable != "" {
		for _, descriptor := range filesInExecutable(s.executable) {
			s.add(descriptor)
		}
		s.executable = ""
	}
	return s.definedIn[name]
}

// link registers a file after those whose types it uses. A type that no file defines stays opaque.
func (s *Schema) link(f *file) error {
	if f.isLinked {
		return nil
	}
	f.isLinked = true

	f.Dependency = nil
	f.PublicDependency = nil
	f.WeakDependency = nil
	for _, name := range typesUsedBy(f.FileDescriptorProto) {
		other := s.fileOf(name)
		if other == nil || other == f || slices.Contains(f.Dependency, other.GetName()) {
			continue
		}
		if err := s.link(other); err != nil {
			return err
		}
		f.Dependency = append(f.Dependency, other.GetName())
	}

	linked, err := protodesc.FileOptions{AllowUnresolvable: true}.New(f.FileDescriptorProto, &s.linked)
	if err == nil {
		err = s.linked.RegisterFile(linked)
	}
	f.isLinked = err == nil
	return err
}

// Types returns the resolver with which protojson converts a google.protobuf.Any.
func (s *Schema) Types() Types { return Types{schema: s} }

// Types finds the message types of a schema. It knows no extensions.
type Types struct {
	*protoregistry.Types
	schema *Schema
}

// FindMessageByName implements protoregistry.MessageTypeResolver.
func (t Types) FindMessageByName(name protoreflect.FullName) (protoreflect.MessageType, error) {
	found, _ := t.schema.find(string(name))
	if message, isMessage := found.(protoreflect.MessageDescriptor); isMessage {
		return dynamicpb.NewMessageType(message), nil
	}
	return nil, protoregistry.NotFound
}

// FindMessageByURL implements protoregistry.MessageTypeResolver.
func (t Types) FindMessageByURL(url string) (protoreflect.MessageType, error) {
	return t.FindMessageByName(protoreflect.FullName(url[strings.LastIndexByte(url, '/')+1:]))
}

func qualified(scope, name string) string { return strings.TrimPrefix(scope+"."+name, ".") }

// eachMessage visits messages and those nested in them, with their full names.
func eachMessage(scope string, messages []*descriptorpb.DescriptorProto, visit func(string, *descriptorpb.DescriptorProto)) {
	for _, message := range messages {
		name := qualified(scope, message.GetName())
		visit(name, message)
		eachMessage(name, message.NestedType, visit)
	}
}

func definitionsOf(f *descriptorpb.FileDescriptorProto) (names []string) {
	for _, service := range f.Service {
		names = append(names, qualified(f.GetPackage(), service.GetName()))
	}
	for _, enum := range f.EnumType {
		names = append(names, qualified(f.GetPackage(), enum.GetName()))
	}
	eachMessage(f.GetPackage(), f.MessageType, func(name string, message *descriptorpb.DescriptorProto) {
		names = append(names, name)
		for _, enum := range message.EnumType {
			names = append(names, qualified(name, enum.GetName()))
		}
	})
	return names
}

func typesUsedBy(f *descriptorpb.FileDescriptorProto) (names []string) {
	use := func(name string) {
		if name != "" {
			names = append(names, strings.TrimPrefix(name, "."))
		}
	}
	useFields := func(fields []*descriptorpb.FieldDescriptorProto) {
		for _, field := range fields {
			use(field.GetTypeName())
			use(field.GetExtendee())
		}
	}

	for _, service := range f.Service {
		for _, method := range service.Method {
			use(method.GetInputType())
			use(method.GetOutputType())
		}
	}
	useFields(f.Extension)
	eachMessage("", f.MessageType, func(_ string, message *descriptorpb.DescriptorProto) {
		useFields(message.Field)
		useFields(message.Extension)
	})
	return names
}

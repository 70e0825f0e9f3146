package clients

import (
	"context"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func isGRPC(t *template.Template) bool { return t.Protocol == template.GRPC }

// methods holds the method of each gRPC template.
type methods map[*template.Template]protoreflect.MethodDescriptor

// checkMethods refuses the gRPC templates that do not fit the server's API. It may have to ask the node for the descriptors.
func (cl *Clients) checkMethods(ctx context.Context, n *nodes.Node) error {
	r := cl.newDirectRequester(n)
	defer func() { _ = r.Close() }()

	known := methods{}
	for _, parsed := range cl.allTemplates() {
		if !isGRPC(parsed) {
			continue
		}
		method, err := r.senderFor(n, parsed).(*grpcSender).method(ctx, parsed)
		if err != nil {
			return err
		}
		if err := parsed.CheckMethod(method, r.schema.Types()); err != nil {
			return err
		}
		known[parsed] = method
	}

	var setup []*template.Template
	for _, request := range cl.setup {
		setup = append(setup, request.Template)
	}
	if err := known.checkReferences(cl.setupReferences(), setup); err != nil || cl.calls == nil {
		return err
	}
	for _, call := range cl.calls.All() {
		if err := known.checkCall(call, cl.calls); err != nil {
			return err
		}
	}
	return nil
}

func (known methods) checkCall(call template.Call, calls *template.Calls) error {
	if isGRPC(call.Template) {
		if err := call.CheckResult(known[call.Template]); err != nil {
			return err
		}
	}

	var reads []*template.Template
	if call.Uses(template.FromRead) {
		read, _ := calls.Find(call.Datatype, template.FromRead)
		reads = read.Requests()
	}
	for i, parsed := range call.Requests() {
		if err := known.checkReferences(referencesTo(parsed, template.FromRead), reads); err != nil {
			return err
		}
		if err := known.checkReferences(referencesTo(parsed, template.FromPrevious), slices.Concat(reads, call.Before[:i])); err != nil {
			return err
		}
	}
	return nil
}

// checkReferences checks references to the responses of some templates. Nothing is known about an HTTP response.
func (known methods) checkReferences(references []template.Reference, sources []*template.Template) error {
	var described []protoreflect.MethodDescriptor
	for _, source := range sources {
		if !isGRPC(source) {
			return nil
		}
		described = append(described, known[source])
	}

	for _, reference := range references {
		if err := reference.CheckMethods(described); err != nil {
			return err
		}
	}
	return nil
}

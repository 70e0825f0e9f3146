package template

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/capsize-dev/capsize/internal/clients/grpccall"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// CheckMethod refuses a gRPC template whose message or path does not fit its method.
func (t *Template) CheckMethod(method protoreflect.MethodDescriptor, types grpccall.Types) error {
	err := t.checkMessage(method, types)
	for p := t.pick; p != nil && err == nil; p = p.second {
		_, err = p.shapeIn(method)
	}
	return t.refuse(err)
}

// CheckResult refuses a path to bytes where an operation needs numbers. Their base64 could be taken for other numbers.
func (c Call) CheckResult(method protoreflect.MethodDescriptor) error {
	if c.Result != Number && c.Result != List && c.Result != Records {
		return nil
	}
	for p := c.pick; p != nil; p = p.second {
		if end, _ := p.shapeIn(method); end.isBytes() {
			return c.refuse(advice.Refuse("%s has the type bytes, which JSON holds as base64", end.field.Name()).
				Try("end the path with " + base64Filter))
		}
	}
	return nil
}

// CheckMethods refuses a reference whose path fits the response of none of the methods. It has the error of the last one.
func (r Reference) CheckMethods(methods []protoreflect.MethodDescriptor) (err error) {
	for _, method := range methods {
		if _, err = r.pick.shapeIn(method); err == nil {
			return nil
		}
	}
	return describe("placeholder {"+r.Name+"}", err)
}

func (t *Template) refuse(err error) error { return describe(t.name, err) }

// describe says what an error is about, and keeps its advice.
func describe(name string, err error) error {
	if err == nil {
		return nil
	}
	return advice.Refuse("invalid %s: %v", name, err)
}

// placeholderMark stands for a placeholder without a filter while the fields of a message are checked.
const placeholderMark = "\x00"

func (t *Template) checkMessage(method protoreflect.MethodDescriptor, types grpccall.Types) error {
	marked := *t
	marked.body = slices.Clone(t.body)
	values := Values{}
	for i, p := range t.body {
		if p.placeholder == "" || p.isBase64 {
			continue
		}
		values[p.placeholder] = placeholderMark
		if strings.Contains(p.placeholder, ":") { // a secret or a reference, which may be base64 already
			marked.body[i].placeholder = "opaque"
		}
	}
	if err := checkFields(shape{message: method.Input()}, decode(marked.body.fill(values))); err != nil {
		return err
	}

	// The library checks the types. It can do that only where they do not depend on a later response.
	if len(t.references) > 0 {
		return nil
	}
	for _, name := range t.uses {
		values[name] = "1"
	}
	values["key"] = "k1"
	_, err := t.Message(method, types, values)
	return err
}

// shape is the type of a part of a message in JSON. The zero value is that of a part whose structure is unknown.
type shape struct {
	message protoreflect.MessageDescriptor // nil for a scalar
	field   protoreflect.FieldDescriptor   // nil for a whole message
	isList  bool
}

func shapeOf(field protoreflect.FieldDescriptor) shape {
	return shape{message: field.Message(), field: field, isList: field.IsList()}
}

func (s shape) isBytes() bool { return s.field != nil && s.field.Kind() == protoreflect.BytesKind }

// isOpaque reports whether the descriptors do not say which fields the JSON has. A string may contain JSON, and protobuf's own types
// have special forms.
func (s shape) isOpaque() bool {
	return s.message == nil || s.message.IsPlaceholder() || s.message.FullName().Parent() == "google.protobuf" && s.message.Name() != "Empty"
}

func (s shape) child(name string) (shape, error) {
	switch {
	case s.isOpaque():
		return shape{}, nil
	case s.message.IsMapEntry():
		return shapeOf(s.field.MapValue()), nil
	}

	var names []string
	for i := range s.message.Fields().Len() {
		field := s.message.Fields().Get(i)
		if name == string(field.Name()) || name == field.JSONName() {
			return shapeOf(field), nil
		}
		names = append(names, string(field.Name()))
	}

	refusal := advice.Refuse("%s has no field %q%s", s.message.FullName(), name, prose.DidYouMean(name, names))
	if len(names) == 0 {
		return shape{}, refusal.Try("remove it, because the message is empty")
	}
	return shape{}, refusal.Try("use " + or(names))
}

// checkFields checks the names in a decoded request.
func checkFields(s shape, value any) error {
	switch value := value.(type) {
	case string:
		if s.isBytes() && strings.Contains(value, placeholderMark) {
			// Base64 ignores the last bits of a short text, so different keys would become the same bytes.
			return advice.Refuse("%s has the type bytes, which JSON holds as base64", s.field.Name()).
				Try(`encode the placeholder, as in "{key` + base64Filter + `}"`)
		}
	case []any:
		for _, element := range value {
			if err := checkFields(s, element); err != nil {
				return err
			}
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			child, err := s.child(name)
			if err == nil {
				err = checkFields(child, value[name])
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// shapeIn returns the type at the end of a path in the response of a method.
func (p *pick) shapeIn(method protoreflect.MethodDescriptor) (at shape, err error) {
	at = shape{message: method.Output(), isList: method.IsStreamingServer()}
	for _, s := range p.steps {
		switch {
		case s.kind == base64Step:
			at = shape{}
		case s.kind == fieldStep && at.isList:
			return at, advice.Refuse("%s is a list, so it has no %s", at.describe(method), s.path).
				Try("pick an element with [0], or all of them with []")
		case s.kind == fieldStep:
			if at, err = at.child(s.field.fill(nil)); err != nil {
				return at, err
			}
		case at.isList:
			at.isList = false
		case at.isOpaque():
			at = shape{}
		default:
			return at, advice.Refuse("%s is not a list, so it has no %s", at.describe(method), s.path).Try("remove the brackets")
		}
	}
	return at, nil
}

func (s shape) describe(method protoreflect.MethodDescriptor) string {
	switch {
	case s.field != nil:
		return fmt.Sprintf("the field %s", s.field.Name())
	case s.isList:
		return fmt.Sprintf("the stream of %s", method.Name())
	}
	return string(s.message.FullName())
}

package clients

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/template"
)

// templateCarrier is the carrier that sends the templates of each call.
type templateCarrier struct {
	*requester
	wantsTokens bool // an acquire must return a fencing token
}

func (c *templateCarrier) carry(ctx context.Context, what call) (result []byte, err error) {
	datatype := what.Type
	if datatype == memberSet {
		datatype = "set"
	}
	described, exists := c.calls.Find(datatype, what.F)
	if !exists {
		return nil, harness.NotApplied(fmt.Errorf("%w: there is no template for %s.%s", harness.ErrUnsupported, datatype, what.F))
	}
	switch {
	case what.Type == memberSet && what.F == "add":
		described.Result = template.Boolean
	case c.wantsTokens && what.F == "acquire":
		described.Result = template.Token
	}

	if err := c.setUpKey(ctx, what.Key); err != nil {
		return nil, harness.NotApplied(err)
	}
	first := c.node
	if wanted, isFetch := what.Value.(fetchRange); isFetch {
		first = c.continueAt(wanted)
	}
	err = c.anywhere(ctx, first, func(n *nodes.Node) (err error) {
		o := operation{requester: c.requester, at: n, values: what.placeholders()}
		result, err = o.perform(ctx, described)
		return err
	})
	return result, err
}

// operation is the requests of one call to one node.
type operation struct {
	*requester
	at       *nodes.Node
	values   template.Values
	previous []template.Response
}

func (o *operation) perform(ctx context.Context, call template.Call) ([]byte, error) {
	if call.Uses(template.FromRead) {
		if err := o.readFirst(ctx, call); err != nil {
			return nil, err
		}
	}
	result, err := o.sendAll(ctx, call)

	// A request without {old} has found another version, which need not have another value.
	if call.F == "cas" && !call.Uses("old") && errors.Is(err, harness.ErrConditionFailed) {
		return nil, fmt.Errorf("%w: the key was written after it was read", harness.ErrAborted)
	}
	return result, err
}

// sendAll sends the requests of a call, and returns the outcome of the last.
func (o *operation) sendAll(ctx context.Context, call template.Call) ([]byte, error) {
	hasSentValue := false
	for _, t := range call.Before {
		hasSentValue = hasSentValue || slices.ContainsFunc([]string{"value", "new", "holder"}, t.Uses)
		_, err := o.request(ctx, t, template.Ack, call.Operation)
		if err != nil && !hasSentValue { // otherwise the plan may be wrong about which request has the effect
			return nil, harness.NotApplied(err)
		}
		if err != nil {
			return nil, err
		}
	}
	return o.request(ctx, call.Template, call.Result, call.Operation)
}

func (o *operation) request(ctx context.Context, t *template.Template, kind template.Result, of template.Operation) ([]byte, error) {
	if err := resolve(t, template.FromPrevious, o.previous, o.values); err != nil {
		return nil, harness.NotApplied(fmt.Errorf("%w: %w", harness.ErrMalformed, err))
	}

	how := hasEffect
	switch {
	case kind == template.Records:
		how = fetches
	case of.IsReadOnly():
		how = readOnly
	}
	response, err := o.sendOrReject(ctx, o.at, t, o.values, how)
	if err != nil {
		return nil, err
	}
	o.previous = append(o.previous, response)
	return t.Outcome(kind, o.rules, response, o.values, o.quote)
}

// readFirst sends the read of the call's datatype, and fills in the call's references to its response.
func (o *operation) readFirst(ctx context.Context, call template.Call) error {
	read, _ := o.calls.Find(call.Datatype, template.FromRead) // ParseCalls has made sure that it exists
	current, err := o.sendAll(ctx, read)
	if err != nil {
		return harness.NotApplied(err)
	}
	if call.F == "cas" && string(current) != o.values["old"] {
		return harness.ErrConditionFailed
	}

	for _, t := range call.Requests() {
		for _, reference := range referencesTo(t, template.FromRead) {
			value, err := reference.In(o.previous, o.values)
			if err != nil && current != nil {
				return harness.NotApplied(fmt.Errorf("%w: %w", harness.ErrMalformed, err))
			}
			if err != nil {
				value = "0" // the usual version of a key that does not exist
			}
			o.values[reference.Name] = value
		}
	}
	return nil
}

func referencesTo(t *template.Template, source string) []template.Reference {
	return slices.DeleteFunc(slices.Clone(t.References()), func(r template.Reference) bool { return r.Source != source })
}

// resolve adds the values of a template's references to a source.
func resolve(t *template.Template, source string, responses []template.Response, values template.Values) (err error) {
	for _, reference := range referencesTo(t, source) {
		if values[reference.Name], err = reference.In(responses, values); err != nil {
			return err
		}
	}
	return nil
}

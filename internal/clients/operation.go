package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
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

	c.callOptions = callOptions{}
	if c.needsID(described) && c.ids.of(what.Key) == "" {
		return nil, c.withoutID(ctx, what)
	}
	if err := c.prepare(ctx, described, what.Key); err != nil {
		return nil, harness.NotApplied(err)
	}

	first := c.node
	if wanted, isFetch := what.Value.(fetchRange); isFetch {
		first = c.continueAt(wanted)
	}
	err = c.anywhere(ctx, first, func(n *nodes.Node) (err error) {
		o := operation{requester: c.requester, at: n, what: what, values: what.placeholders()}
		if c.key != nil {
			o.values["key"] = c.key.name
		}
		if c.needsID(described) {
			c.addID(o.values, what.Key)
		}
		result, err = o.perform(ctx, described)
		o.reportResponses(ctx, described, err)
		return err
	})
	return result, err
}

// prepare sets up the key of a call, and sets the options for its requests.
func (c *templateCarrier) prepare(ctx context.Context, call template.Call, key string) error {
	logsIn := slices.ContainsFunc(call.Requests(), (*template.Template).LogsIn)
	if !call.IsNamed() || call.Uses("key") || call.Uses(template.FromFormed) || c.keysLogIn() {
		if err := c.setUpKey(ctx, key); err != nil {
			return err
		}
	}

	c.browses = call.IsNamed() || call.IDSource != nil || call.Waits() || c.IsApplication && (logsIn || call.PicksPattern())
	c.expectsLogin = logsIn
	c.references = c.referencesWithin(call)
	// A user who is logged in would not be shown the form. But a token from "formed" is valid only with its cookies.
	c.isVisitor = logsIn && !call.Uses(template.FromFormed)
	if c.isVisitor {
		c.cookies = nil
	}
	return c.checkOwnObject(call)
}

// indeterminate is the error of an operation that may have had an effect, although its last request had none.
type indeterminate struct{ cause error }

func (e indeterminate) Error() string { return withoutOutcome(e.cause) }

// Is keeps the reason of the failure, but not that the operation was not applied.
func (e indeterminate) Is(target error) bool {
	reasons := []error{harness.ErrRateLimited, harness.ErrPending, harness.ErrMalformed, harness.ErrUnsupported, remedy.ErrLacksRule}
	return slices.Contains(reasons, target) && errors.Is(e.cause, target)
}

// withoutOutcome returns the text of an error without the claim that nothing was applied.
func withoutOutcome(err error) string {
	return strings.ReplaceAll(err.Error(), harness.ErrNotApplied.Error()+": ", "")
}

// operation is the requests of one call to one node.
type operation struct {
	*requester
	at       *nodes.Node
	what     call
	values   template.Values
	previous []template.Response

	idempotentWrites int    // so far
	isDeferred       bool   // a write got 202, and no request has waited for it
	hasWaited        bool   // a poll has shown that the work was not done yet
	isOutdated       bool   // its condition is that of a version which a read has shown to be replaced
	id               string // that the server has assigned
}

func (o *operation) perform(ctx context.Context, call template.Call) ([]byte, error) {
	o.chooseCallValue(call)
	if call.Uses(template.FromRead) {
		if err := o.readFirst(ctx, call); err != nil {
			return nil, err
		}
	}
	result, err := o.sendAll(ctx, call)
	if err == nil && call.F == template.FromRead {
		o.remember(call.Datatype, result)
	}
	if err == nil && o.id != "" {
		o.ids.set(o.what.Key, o.id)
	}
	if err == nil && o.isDeferred && o.IsApplication && !call.IsNamed() && o.event != nil && !o.hasDeferred.Swap(true) {
		o.event(harness.Event{Kind: harness.WritesDeferred, Node: o.at.Name(), Text: "202 Accepted"})
	}

	// A request without {old} has found another version, which need not have another value.
	if call.F == "cas" && !call.Uses("old") && !o.isOutdated && errors.Is(err, harness.ErrConditionFailed) {
		return nil, fmt.Errorf("%w: the key was written after it was read", harness.ErrAborted)
	}
	return result, err
}

// sendAll sends the requests of a call, and returns the outcome of the last. A failure is definite as long as no request that can have an
// effect has been sent. In an application, a failure after such a request has succeeded is indeterminate, even if it is a 429.
func (o *operation) sendAll(ctx context.Context, call template.Call) ([]byte, error) {
	// In a datastore's call, the last request has the effect, as a commit does. An application may act on each request.
	mayActEarly := o.IsApplication || call.Waits() || call.IDSource != nil
	var result []byte
	var hasActed bool
	for _, t := range call.Requests() {
		isLast := t == call.Template
		acts := t.SendsValue() || isLast
		if call.IsNamed() || call.Waits() {
			acts = call.MayChange(t)
		}

		var err error
		switch result, err = o.request(ctx, call, t); {
		case err == nil:
			hasActed = hasActed || acts
		case !hasActed && !acts:
			return nil, harness.NotApplied(err)
		case hasActed && mayActEarly && !errors.Is(err, harness.ErrConditionFailed):
			return nil, indeterminate{err}
		default:
			return nil, err
		}
	}
	return result, nil
}

// request sends one request of a call, as often as its template asks for.
func (o *operation) request(ctx context.Context, call template.Call, t *template.Template) (result []byte, err error) {
	if err := resolve(t, template.FromPrevious, o.previous, o.values); err != nil {
		return nil, harness.NotApplied(fmt.Errorf("%w: %w", harness.ErrMalformed, err))
	}
	kind := call.ResultOf(t)
	interpret := func(response template.Response) (err error) {
		result, err = t.Outcome(kind, o.rules, response, o.values, o.quote)
		if err != nil && response.Visit.AfterEffect {
			return indeterminate{err}
		}
		return err
	}

	var response template.Response
	switch {
	case t.Polls:
		response, err = o.poll(ctx, t)
	case o.isIdempotent(call, t):
		o.idempotencyKey = o.nextIdempotencyKey()
		response, err = o.resend(ctx, t, interpret)
		o.idempotencyKey = ""
	default:
		response, err = o.sendOrReject(ctx, o.at, t, o.values, intentOf(call, t))
	}
	if err != nil {
		return nil, err
	}

	o.previous = append(o.previous, response)
	o.isDeferred = !t.Polls && (o.isDeferred || response.IsDeferred() && call.MayChange(t))
	if err := interpret(response); err != nil {
		return nil, err
	}
	if kind == template.Identifier {
		return nil, json.Unmarshal(result, &o.id)
	}
	return result, nil
}

func intentOf(call template.Call, t *template.Template) intent {
	switch {
	case call.ResultOf(t) == template.Records:
		return fetches
	case call.IsReadOnly(), call.IsNamed() && t.IsSafe():
		return readOnly
	}
	return hasEffect
}

// readFirst sends the read of the call's datatype, and fills in the call's references to its response.
func (o *operation) readFirst(ctx context.Context, call template.Call) error {
	read, _ := o.calls.Find(call.Datatype, template.FromRead) // ParseCalls has made sure that it exists
	current, err := o.sendAll(ctx, read)
	if err != nil {
		return harness.NotApplied(err)
	}
	o.remember(call.Datatype, current)
	if call.F == "cas" && string(current) != o.values["old"] {
		// Only the server can show that it checks the condition, so it gets the version that had the old value, if
		// possible.
		earlier, wasRead := o.versions.find(o.what.Key, o.values["old"])
		if !wasRead {
			return harness.ErrConditionFailed
		}
		o.previous, o.isOutdated = slices.Clone(earlier), true
	}

	for _, t := range call.Requests() {
		for _, reference := range referencesTo(t, template.FromRead) {
			value, err := reference.In(o.previous, o.values)
			if err != nil && current != nil {
				return harness.NotApplied(fmt.Errorf("%w: %w", harness.ErrMalformed, err))
			}
			if err != nil && !reference.IsHeader() { // an If-Match without a value is left out
				value = "0" // the usual version of a key that does not exist
			}
			o.values[reference.Name] = value
		}
	}
	return nil
}

// remember keeps the responses of a read, if a compare-and-set takes its condition from those.
func (o *operation) remember(datatype string, value []byte) {
	if cas, exists := o.calls.Find(datatype, "cas"); exists && cas.Uses(template.FromRead) && value != nil {
		o.versions.add(version{o.what.Key, string(value), slices.Clone(o.previous)})
	}
}

// version is a value of a key, with the responses of the read that returned it.
type version struct {
	key, value string
	responses  []template.Response
}

// versions has the latest reads of a client, the oldest first.
type versions []version

func (all *versions) add(v version) {
	const kept = 64
	*all = append((*all)[max(len(*all)-kept+1, 0):], v)
}

func (all versions) find(key, value string) ([]template.Response, bool) {
	for _, v := range slices.Backward(all) {
		if v.key == key && v.value == value {
			return v.responses, true
		}
	}
	return nil, false
}

func referencesTo(t *template.Template, source string) []template.Reference {
	return slices.DeleteFunc(slices.Clone(t.References()), func(r template.Reference) bool { return r.Source != source })
}

// unresolvedError means that no response has the value of a reference.
type unresolvedError struct{ error }

// resolve adds the values of a template's references to a source.
func resolve(t *template.Template, source string, responses []template.Response, values template.Values) (err error) {
	for _, reference := range referencesTo(t, source) {
		if values[reference.Name], err = reference.In(responses, values); err != nil {
			return unresolvedError{err}
		}
	}
	return nil
}

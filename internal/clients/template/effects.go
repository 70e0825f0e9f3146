package template

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// IsSafe reports whether the request's method promises that it changes nothing.
func (t *Template) IsSafe() bool { return t.method == http.MethodGet || t.method == http.MethodHead }

// SendsValue reports whether the request has the argument of its operation.
func (t *Template) SendsValue() bool {
	return slices.ContainsFunc([]string{"value", "new", "holder"}, t.Uses)
}

// MayChange reports whether a request of the call may change data. The write of a datatype may do so even with GET.
func (c Call) MayChange(t *Template) bool {
	if t.Polls || c.IsReadOnly() {
		return false
	}
	return !t.IsSafe() || !c.IsNamed() && (t.SendsValue() || t == c.Template)
}

// Writes reports whether any request of the call may change data.
func (c Call) Writes() bool { return slices.ContainsFunc(c.Requests(), c.MayChange) }

// Waits reports whether any request of the call begins with "until".
func (c Call) Waits() bool {
	return slices.ContainsFunc(c.Requests(), func(t *Template) bool { return t.Polls })
}

// ResultOf returns the kind of result that a request of the call has.
func (c Call) ResultOf(t *Template) Result {
	switch {
	case t == c.IDSource:
		return Identifier
	case c.IsNamed(), t.Polls && (t != c.Template || c.Result == Ack || c.Result == Condition):
		return Success
	case t == c.Template:
		return c.Result
	}

	// The polls at the end only wait, so the request before them shows whether a condition held.
	requests := c.Requests()
	later := requests[slices.Index(requests, t)+1:]
	if c.Result == Condition && !slices.ContainsFunc(later, func(t *Template) bool { return !t.Polls }) {
		return Condition
	}
	return Ack
}

// checkPolls refuses a call whose write would be repeated by "until".
func (c Call) checkPolls() error {
	for _, t := range c.Requests() {
		if c.IsReadOnly() || c.MayChange(t) {
			break
		}
		if t.Polls && (!t.IsSafe() || !c.IsNamed() && t == c.Template) {
			return advice.Refuse("the template for %s would repeat its write: until %s", c.F, t.summary).
				Try("send the write without until, and add a line that waits for its effect, such as: until GET /jobs/{previous:.id} -> /done/")
		}
	}
	return nil
}

// checkSuccess is the outcome of a request without a result. Any body will do, unless the template picks a part of it.
func (t *Template) checkSuccess(rules Rules, r Response, values Values, quote Quote) error {
	switch {
	case r.matches(rules.failed):
		return fmt.Errorf("%w: %s", harness.ErrNotApplied, r.Describe(quote))
	case r.isError, t.Polls && t.pick == nil && r.IsDeferred():
		return errors.New(r.Describe(quote))
	case t.pick == nil:
		return nil
	}

	value, err := t.pick.from(r, values)
	if err != nil {
		return fmt.Errorf("unexpected response %s: %w", r.Describe(quote), err)
	}
	// An empty list is a good response to a search, but not what a poll waits for.
	text := textOf(value)
	if text == "" || text == "false" || t.Polls && (text == "0" || text == "[]") {
		return fmt.Errorf("unexpected response %s: %s does not show success", r.Describe(quote), t.pick.source)
	}
	return nil
}

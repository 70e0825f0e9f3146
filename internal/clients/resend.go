package clients

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file resends the writes that an idempotency key declares idempotent, as the application's real clients would.

const (
	resendTimeout = time.Second            // without a response
	resendDelay   = 250 * time.Millisecond // after an error, for each attempt so far
	maxAttempts   = 4
)

// isIdempotent reports whether a request of a call may be resent.
func (cl *Clients) isIdempotent(call template.Call, t *template.Template) bool {
	hasKey := len(cl.headers.IdempotencyKeys())+len(t.Headers.IdempotencyKeys()) > 0
	return hasKey && t.Protocol != template.Redis && call.MayChange(t)
}

// reportResends adds the [Clients.resendNotes] to the run's report. The function may be nil.
func (cl *Clients) reportResends(event func(harness.Event)) {
	if event == nil {
		return
	}
	for _, note := range cl.resendNotes() {
		event(harness.Event{Kind: harness.Noticed, Text: note})
	}
}

// resendNotes say which headers make the clients resend writes, and which do not although the plan may expect it.
func (cl *Clients) resendNotes() (notes []string) {
	if cl.calls == nil {
		return nil
	}
	var keys, others []string
	for _, call := range cl.calls.All() {
		for _, t := range call.Requests() {
			headers := slices.Concat(cl.headers, t.Headers)
			switch {
			case cl.isIdempotent(call, t):
				keys = append(keys, headers.IdempotencyKeys()...)
			case t.Protocol != template.Redis && call.MayChange(t):
				others = append(others, headers.PossibleIdempotencyKeys()...)
			}
		}
	}

	for _, name := range slices.Compact(slices.Sorted(slices.Values(keys))) {
		notes = append(notes, "writes with the header "+name+" are resent after a timeout or a server error")
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(others))) {
		notes = append(notes, "writes with the header "+name+` are not resent; if it prevents duplicates, add "Idempotency-Key: {value}"`)
	}
	return notes
}

// chooseCallValue sets what {value} stands for in the headers that are not idempotency keys, such as a cookie. All requests of a call
// come from one caller, on whichever node it is tried.
func (o *operation) chooseCallValue(call template.Call) {
	isNeeded := func(t *template.Template) bool { return o.headers.UsesCallValue() || t.Headers.UsesCallValue() }
	if o.callValue == "" && slices.ContainsFunc(call.Requests(), isNeeded) {
		o.callValue = o.uniqueValue(o.what)
	}
}

// uniqueValue returns what {value} stands for in the headers of a call. A server would rightly drop a write whose header it has seen
// before, so an operation gets a new number if its own value can recur.
func (s *clusterState) uniqueValue(what call) string {
	value, hasValue := what.Value.(int64)
	recurs := slices.Contains([]string{"counter", memberSet}, what.Type) || what.Type == logType && what.F == "delete" ||
		strings.HasPrefix(what.Key, ReservedKey) && !s.IsApplication
	if !hasValue || recurs {
		value = s.probeValue()
	}
	return fmt.Sprint(value)
}

// nextIdempotencyKey gives each write of an operation its own key, because the server would take the second for a retry of the first.
func (o *operation) nextIdempotencyKey() string {
	o.idempotentWrites++
	if o.idempotentWrites > 1 {
		return fmt.Sprint(o.probeValue())
	}
	return o.uniqueValue(o.what)
}

// attempt is the result of sending a write once.
type attempt struct {
	by       *requester
	response template.Response
	err      error
}

// resend sends a write until an attempt succeeds. interpret returns the error of a response.
//
// The write has certainly failed only if every attempt has, and a response to a later attempt may be about an earlier one, as "409 in
// progress" is. So after a second attempt, every failure is indeterminate.
func (o *operation) resend(ctx context.Context, t *template.Template, interpret func(template.Response) error) (template.Response, error) {
	results := make(chan attempt)
	ended := make(chan struct{})
	defer close(ended)
	timer := time.NewTimer(0)
	defer timer.Stop()

	o.last = Exchange{Node: o.at.Name(), Request: t.Request(o.values).String()}
	for sent, open := 0, 0; ; {
		select {
		case <-ctx.Done():
			return template.Response{}, fmt.Errorf("no success after %s: %w", prose.Counted(sent, "attempt"), ctx.Err())
		case <-timer.C:
			o.startAttempt(ctx, t, results, ended)
			sent++
			open++
			if sent < maxAttempts {
				timer.Reset(resendTimeout)
			}
		case a := <-results:
			open--
			o.adopt(a.by)
			mayPass := a.err != nil || a.response.BlamesServer()
			if a.err == nil {
				a.err = interpret(a.response)
			}

			switch {
			case a.err == nil, sent == 1 && (!mayPass || errors.Is(a.err, harness.ErrNotApplied)):
				return a.response, a.err
			case open == 0 && sent == maxAttempts:
				return a.response, indeterminate{a.err}
			case open == 0:
				timer.Reset(time.Duration(sent) * resendDelay)
			}
		}
	}
}

// startAttempt sends a write on a connection of its own. The attempt outlasts the success of another, because a server that saw its
// connection close might abandon the very duplicate that the test is looking for.
func (o *operation) startAttempt(ctx context.Context, t *template.Template, results chan<- attempt, ended <-chan struct{}) {
	a := attempt{by: o.spare}
	o.spare = nil
	if a.by == nil {
		a.by = o.newRequester(o.node)
	}
	a.by.identity = o.identity

	deadline, hasDeadline := ctx.Deadline()
	if !hasDeadline {
		deadline = time.Now().Add(harness.DefaultOpTimeout)
	}
	at, values := o.at, maps.Clone(o.values)
	go func() {
		ctx, cancel := context.WithDeadline(context.WithoutCancel(ctx), deadline)
		defer cancel()
		a.response, a.err = a.by.sendOrReject(ctx, at, t, values, hasEffect)
		select {
		case results <- a:
		case <-ended:
			_ = a.by.Close()
		}
	}()
}

// adopt takes over the cookies of an attempt that has ended, and keeps its connection for the next.
func (r *requester) adopt(other *requester) {
	r.identity = other.identity
	r.last = other.last
	r.lastResponse = other.lastResponse
	if r.spare != nil {
		_ = r.spare.Close()
	}
	r.spare = other
}

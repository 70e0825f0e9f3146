package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Application marks a target whose clients reach a service with dependencies, rather than a datastore. Its requests keep arriving while
// earlier ones hang, its recovery from each fault is checked under that load, and its results have a [FailureSpread].
type Application struct {
	// Requests are sent beside the workload's calls, by a [RequestClient].
	Requests []Request `json:"requests,omitempty"`
	// Dependencies names the roles that other roles use. The remaining roles serve clients or do background work.
	Dependencies []string `json:"dependencies,omitempty"`
}

// Request is an operation that belongs to no datatype, so only its success is checked. In the history, it has its name as F, and no key.
type Request struct {
	Name   string `json:"name"`
	Writes bool   `json:"writes,omitempty"` // it may change data
}

// RequestClient is the [Client] of an [Application] with requests.
type RequestClient interface {
	// Request sends the request with a name. The value is unique to the run.
	Request(ctx context.Context, name string, value int64) error
}

// ErrRateLimited is wrapped by the error of a client if the system rejected the call because of a rate limit. It includes [ErrNotApplied],
// and counts neither as a success nor as an outage.
var ErrRateLimited = fmt.Errorf("%w: rate limited", ErrNotApplied)

// ErrPending is wrapped by the error of a client if the system accepted the call and kept responding, but did not finish the work in time.
var ErrPending = errors.New("the work was still pending")

// hasRequest reports whether an operation is one of the Requests. The application may be nil.
func (a *Application) hasRequest(f string) bool {
	return a != nil && slices.ContainsFunc(a.Requests, func(r Request) bool { return r.Name == f })
}

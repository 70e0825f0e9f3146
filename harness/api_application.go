package harness

import (
	"context"
	"errors"
	"fmt"
)

// RequestClient is the [Client] of an [Application] with requests.
type RequestClient interface {
	// Request sends the request with a name. The value is unique to the run.
	Request(ctx context.Context, name string, value int64) error
}

// ErrRateLimited is wrapped by the error of a client if the system rejected the call because of a rate limit. It includes [ErrNotApplied],
// and counts neither as a success nor as an outage while a fault is active.
var ErrRateLimited = fmt.Errorf("%w: rate limited", ErrNotApplied)

// ErrPending is wrapped by the error of a client if the system accepted the call and kept responding, but did not finish the work in time.
var ErrPending = errors.New("the work was still pending")

package clients

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
)

// The pause between polls grows, so that a stalled worker does not multiply the load.
const (
	firstPollInterval = 100 * time.Millisecond
	maxPollInterval   = time.Second
)

func nextPollInterval(last time.Duration) time.Duration { return min(last*3/2, maxPollInterval) }

// poll repeats a request until it succeeds, matches failed_if, or the operation times out. failed_if does not end the wait after a 5xx. At
// the timeout, the work counts as pending only if no poll hung, broke, was denied access or got a 5xx.
func (o *operation) poll(ctx context.Context, t *template.Template) (template.Response, error) {
	var (
		unfinished error // of the latest poll that the application has served
		outage     error // of the latest poll that it has not
		slowest    time.Duration
	)
	for interval := firstPollInterval; ; interval = nextPollInterval(interval) {
		began := time.Now()
		earlier := o.last
		response, err := o.sendOrReject(ctx, o.at, t, o.values, readOnly)
		hasResponded := err == nil
		if hasResponded {
			slowest = max(slowest, time.Since(began))
			_, err = t.Outcome(template.Success, o.rules, response, o.values, o.quote)
		}

		switch {
		case err == nil, hasResponded && errors.Is(err, harness.ErrNotApplied) && !response.BlamesServer():
			return response, err
		case errors.Is(err, harness.ErrRateLimited):
			unfinished = err
			interval = maxPollInterval
		case hasResponded && !response.BlamesServer() && !response.DeniesAccess():
			unfinished = fmt.Errorf("%w: %w", harness.ErrPending, err)
			o.hasWaited = true
		case !hasResponded && ctx.Err() != nil && unfinished != nil && time.Since(began) < max(maxPollInterval, 2*slowest):
			o.last = earlier // the timeout has only interrupted this poll
		default:
			outage = err
		}

		if ctx.Err() != nil || !harness.Wait(ctx, beforeDeadline(ctx, interval, slowest)) {
			if outage != nil {
				return response, outage
			}
			return response, unfinished
		}
	}
}

// beforeDeadline shortens the last pause, so that work which finishes shortly before the timeout is still seen.
func beforeDeadline(ctx context.Context, interval, latency time.Duration) time.Duration {
	deadline, hasDeadline := ctx.Deadline()
	if left := time.Until(deadline) - firstPollInterval - latency; hasDeadline && left > firstPollInterval {
		return min(interval, left)
	}
	return interval
}

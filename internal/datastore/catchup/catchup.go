// Package catchup observes the progress of a replica while a target waits for its cluster to recover, so that the verdict can tell a
// slow replica from one that is stuck.
package catchup

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// Position is how far a replica has got in the replicated log. A counter that the datastore does not report is 0.
type Position struct{ Stored, Committed, Applied uint64 }

// Lag is the error of a check that found a replica behind. A check returns it only if catching up would change the position. Otherwise
// a slow replica would seem to be stuck.
type Lag struct {
	Node     string
	Position Position
	Detail   string // a clause that compares the replica with the others
	// Fatal is the error with which the replication has stopped, if the replica says that it will not try again.
	Fatal string
	// Complaint matches the errors of the replication in the replica's log, if no request returns them. It may be nil.
	Complaint *regexp.Regexp
}

func (l Lag) Error() string { return l.Detail }

// Await polls a replica until it has reached a goal, a request fails, or ctx ends. In the last case, it returns the [Lag] that
// describe reported after the first poll, if any.
func Await(ctx context.Context, hasReached func() (bool, error), describe func() (Lag, bool)) error {
	const pollInterval = 50 * time.Millisecond
	var behind error
	for isFirst := true; ; isFirst = false {
		reached, err := hasReached()
		if err != nil && hasEnded(ctx) {
			return cmp.Or(behind, err)
		}
		if err != nil || reached {
			return err
		}
		if isFirst {
			if lag, ok := describe(); ok {
				behind = lag
			}
		}
		if !harness.Wait(ctx, pollInterval) {
			return cmp.Or(behind, ctx.Err())
		}
	}
}

// Progress follows the failed checks of one wait. The zero value is ready to use.
type Progress struct{ checks []failedCheck }

type failedCheck struct {
	err error
	at  time.Time
}

// Observe records the error of a check. ctx is the context of the whole wait.
//
// It does not inspect the error. A type assertion can draw from the Go runtime's random numbers, which would change the history of
// every simulated seed.
func (p *Progress) Observe(ctx context.Context, err error) {
	if len(p.checks) == 0 || !hasEnded(ctx) { // a check that was cut short says nothing
		p.checks = append(p.checks, failedCheck{err, time.Now()})
	}
}

// Latest returns the error of the latest check, so there must have been one.
func (p *Progress) Latest() error { return p.checks[len(p.checks)-1].err }

// GiveUp returns [Progress.Latest]. If a replica is behind, it also records an event.
func (p *Progress) GiveUp(record func(harness.Event)) error {
	latest := p.checks[len(p.checks)-1]
	var lag Lag
	if record != nil && errors.As(latest.err, &lag) {
		stall := latest.at.Sub(p.unchangedSince(lag))
		record(harness.Event{Kind: harness.NodeLags, Node: lag.Node, Text: lag.Detail, Log: lag.Fatal, For: stall})
	}
	return latest.err
}

// unchangedSince returns the time from which all checks found a replica at its latest position.
func (p *Progress) unchangedSince(latest Lag) time.Time {
	var since time.Time
	for _, check := range slices.Backward(p.checks) {
		var lag Lag
		if !errors.As(check.err, &lag) || lag.Node != latest.Node || lag.Position != latest.Position {
			break
		}
		since = check.at
	}
	return since
}

// hasEnded also reads the clock, because a connection with the same deadline can time out before the context does.
func hasEnded(ctx context.Context) bool {
	deadline, hasDeadline := ctx.Deadline()
	return ctx.Err() != nil || hasDeadline && !time.Now().Before(deadline)
}

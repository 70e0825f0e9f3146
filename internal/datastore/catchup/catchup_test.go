package catchup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestTheTimeWithoutProgressIsRecorded(t *testing.T) {
	at := func(node string, applied uint64) error {
		return fmt.Errorf("wrapped: %w", Lag{Node: node, Position: Position{Applied: applied}, Detail: "behind"})
	}
	unchangedFor := func(d time.Duration) []harness.Event {
		return []harness.Event{{Kind: harness.NodeLags, Node: "n3", Text: "behind", For: d}}
	}
	noLeader := errors.New("no leader")

	for name, c := range map[string]struct {
		checks []error // one per second
		want   []harness.Event
	}{
		"stuck":                     {[]error{at("n3", 1), at("n3", 1), at("n3", 1)}, unchangedFor(2 * time.Second)},
		"slow":                      {[]error{at("n3", 1), at("n3", 2), at("n3", 3)}, unchangedFor(0)},
		"stuck after some progress": {[]error{at("n3", 1), at("n3", 2), at("n3", 2)}, unchangedFor(time.Second)},
		"another replica":           {[]error{at("n2", 1), at("n2", 1), at("n3", 1)}, unchangedFor(0)},
		"an election in between":    {[]error{at("n3", 1), noLeader, at("n3", 1)}, unchangedFor(0)},
		"another cause at the end":  {[]error{at("n3", 1), at("n3", 1), noLeader}, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			var progress Progress
			for _, err := range c.checks {
				progress.Observe(ctx, err)
				time.Sleep(time.Second)
			}
			progress.Observe(ctx, context.DeadlineExceeded)

			var events []harness.Event
			err := progress.GiveUp(func(e harness.Event) { events = append(events, e) })
			if !errors.Is(err, c.checks[2]) || !slices.Equal(events, c.want) {
				t.Errorf("%s: error %v, events %+v", name, err, events)
			}
		})
	}
}

func TestAwaitReportsALagOnlyIfTheTimeRanOut(t *testing.T) {
	lag := Lag{Node: "n3"}
	broken := errors.New("connection reset")
	for name, c := range map[string]struct {
		secondPoll  func(context.Context) (bool, error)
		hasPosition bool
		want        error
	}{
		"caught up":        {func(context.Context) (bool, error) { return true, nil }, true, nil},
		"behind":           {func(context.Context) (bool, error) { return false, nil }, true, lag},
		"without position": {func(context.Context) (bool, error) { return false, nil }, false, context.DeadlineExceeded},
		"unreachable":      {func(context.Context) (bool, error) { return false, broken }, true, broken},
		"cut short":        {func(ctx context.Context) (bool, error) { return harness.Wait(ctx, time.Hour), broken }, true, lag},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			began := time.Now()
			hasReached := func() (bool, error) {
				if time.Since(began) == 0 {
					return false, nil
				}
				return c.secondPoll(ctx)
			}
			if err := Await(ctx, hasReached, func() (Lag, bool) { return lag, c.hasPosition }); !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", name, err, c.want)
			}
		})
	}
}

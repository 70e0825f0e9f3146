package harness

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/contain"
)

// firstTimes remembers keys. The zero value is empty, and it is safe for concurrent use.
type firstTimes struct{ seen sync.Map }

func (o *firstTimes) isFirst(key string) bool {
	_, wasSeen := o.seen.LoadOrStore(key, true)
	return !wasSeen
}

// observeAssertions reacts to the events that come from an SDK. It returns false for one that is not worth recording.
func (r *run) observeAssertions(e Event) (isNews bool) {
	switch e.Kind {
	case record.AssertionHeld:
		return r.held.isFirst(fmt.Sprint(r.loading.Load() != nil, e.Text))
	case record.QuietRequested:
		r.quiet.request(e.For)
	case record.FaultsPaused:
		r.quiet.pause(e.Node)
	case record.FaultsResumed:
		r.quiet.resume(e.Node)
	}
	return true
}

// readAssertions has the cluster report the assertions that its nodes have written so far.
func (r *run) readAssertions(ctx context.Context, isLast bool) {
	cluster, hasAssertions := r.cluster.(interface {
		ReadAssertions(ctx context.Context, isLast bool)
	})
	if !hasAssertions || r.lost.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	err := contain.Do(ctx, callGrace, func(ctx context.Context) error {
		cluster.ReadAssertions(ctx, isLast)
		return nil
	})
	if err != nil {
		r.event(Event{Kind: StepOmitted, Text: "the nodes' assertions could not be read: " + err.Error()})
	}
}

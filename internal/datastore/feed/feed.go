// Package feed helps a target's client to implement Subscribe and Poll of the workloads log and watch. A [Feed] serves a server that
// pushes records, and a [Cursor] one that is read by offset. Neither resumes, sorts or filters a subscription.
package feed

import (
	"context"
	"errors"
	"sync"
	"time"
)

// capacity is how many records a Feed buffers.
const capacity = 10_000

// pollWait is how long a poll of an empty Feed waits for a record. It is short because it counts as latency.
const pollWait = 5 * time.Millisecond

// ErrNoSubscription is the error of a poll before the first subscription, or after it was closed.
var ErrNoSubscription = errors.New("the client has no subscription")

// Feed turns a subscription that a server pushes into one that is polled. One goroutine calls Add for each record and then End, while
// the client calls Poll and Close. A nil Feed is a client without a subscription. It blocks only on channels and timers, so it works
// in virtual time.
type Feed struct {
	records chan [2]int64
	stop    func()

	ending sync.Once
	ended  chan struct{}
	err    error // valid once ended is closed
}

// New returns an empty Feed. Close calls stop once, which must end the subscription and unblock the goroutine that receives from it.
func New(stop func()) *Feed {
	return &Feed{records: make(chan [2]int64, capacity), stop: sync.OnceFunc(stop), ended: make(chan struct{})}
}

// Add buffers a record. While the buffer is full it blocks, so that the server sees a slow subscriber. It returns false if the Feed
// has ended.
func (f *Feed) Add(offset, value int64) bool {
	if f.hasEnded() {
		return false
	}
	select {
	case f.records <- [2]int64{offset, value}:
		return true
	case <-f.ended:
		return false
	}
}

// End records why no more records will arrive. Only the first call counts.
func (f *Feed) End(err error) {
	if err == nil {
		err = errors.New("the server ended the subscription")
	}
	f.ending.Do(func() {
		f.err = err
		close(f.ended)
	})
}

// Close ends the subscription, if there is one.
func (f *Feed) Close() {
	if f != nil {
		f.End(ErrNoSubscription)
		f.stop()
	}
}

// Poll returns up to limit buffered records as [offset, value]. If there are none, it waits briefly for one. It returns the error of
// End only after the last record.
func (f *Feed) Poll(ctx context.Context, limit int) ([][2]int64, error) {
	if f == nil {
		return nil, ErrNoSubscription
	}
	var records [][2]int64
	if len(f.records) == 0 && limit > 0 {
		records = f.awaitRecord(ctx)
	}

	// The order matters: every record that was added before the end is in the buffer by then.
	ended := f.hasEnded()
	for len(records) < limit && len(f.records) > 0 {
		records = append(records, <-f.records)
	}
	if ended && len(records) == 0 {
		return nil, f.err
	}
	return records, nil
}

func (f *Feed) awaitRecord(ctx context.Context) [][2]int64 {
	timer := time.NewTimer(pollWait)
	defer timer.Stop()
	select {
	case record := <-f.records:
		return [][2]int64{record}
	case <-f.ended:
	case <-timer.C:
	case <-ctx.Done():
	}
	return nil
}

func (f *Feed) hasEnded() bool {
	select {
	case <-f.ended:
		return true
	default:
		return false
	}
}

package harness

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

func TestADrainedQueueCountsAsReadOnlyIfItsFinalDequeueWasNotRetried(t *testing.T) {
	for dequeued, wantUnread := range map[int64]int{1: 1, 2: 0} {
		var h history.History
		add := func(f string, outcome history.Type) *history.Pair {
			at := time.Duration(len(h.Pairs)) * sec
			p := call(&h, f, "n1", at, at+ms, outcome)
			p.Key = "q"
			return p
		}
		add("enqueue", history.OK).Input = int64(1)
		add("enqueue", history.OK).Input = int64(2)
		for element := range dequeued {
			add("dequeue", history.OK).Output = element + 1
		}
		add("dequeue", history.Fail).Final = true

		if unread := saidBy(t, "unread-without-retry", Recorded{Info: RunInfo{Schema: record.RunSchema}, History: h}); len(unread) != wantUnread {
			t.Errorf("after %d of 2 elements, %d keys are unread without retries", dequeued, len(unread))
		}
		if unread := facts.Of(facts.Record{History: h}).Unread(); len(unread) != 1 {
			t.Errorf("after %d of 2 elements, %d keys are unread", dequeued, len(unread))
		}
	}
}

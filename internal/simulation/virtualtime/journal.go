package virtualtime

import (
	"context"
	"os"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// replayJournal repeats a run with an ordered journal, and says what became of its finding. An interrupt skips the replay.
func (l launcher) replayJournal(ctx context.Context, original harness.Results) record.JournalReplay {
	result := original.JournalReplay
	again, err := l.judgeReplay(ctx, replay.Order{OrderedJournal: true}, original.Recorded.Info.Control)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		result.Outcome = replay.Inconclusive
	default:
		result.Outcome = journalOutcome(original, again)
	}
	return result
}

// judgeReplay checks a replay, and keeps none of its files. It shares the control of its run.
func (l launcher) judgeReplay(ctx context.Context, order replay.Order, control *record.Control) (harness.Results, error) {
	dir, err := os.MkdirTemp("", "capsize-replay-")
	if err != nil {
		return harness.Results{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	recorded, err := (&Replayer{l}).Replay(ctx, store.Folder{Dir: dir}, order, nil)
	if err != nil {
		return harness.Results{}, err
	}
	recorded.Info.Control = control
	return harness.Judge(ctx, recorded, l.test.Workload.Checker, l.test.Budget), nil
}

// journalOutcome compares a run with its replay. A finding that remains needs no further evidence. Its absence means something only if
// the replay was conclusive, and reached the same power loss in the same way.
func journalOutcome(original, again harness.Results) string {
	isSame := func(f harness.Finding) bool { return f.Name == original.JournalReplay.Finding && !f.Erased }
	switch {
	case slices.ContainsFunc(again.Findings, isSame):
		return replay.Remains
	case !again.Passed():
		return replay.Inconclusive // another violation may be the same bug
	case !slices.EqualFunc(beforePowerLoss(original), beforePowerLoss(again), isSameOperation):
		return replay.Inconclusive
	}
	return replay.Disappears
}

// beforePowerLoss returns the operations that had completed when the first power loss began.
func beforePowerLoss(res harness.Results) []history.Pair {
	h := res.Recorded.History
	return slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool {
		isEarlierLoss := func(s history.Strike) bool { return s.Struck() && s.Effects.LosesPower() && s.Began <= p.Return }
		return p.End < 0 || slices.ContainsFunc(h.Strikes, isEarlierLoss)
	})
}

func isSameOperation(a, b history.Pair) bool {
	return a.Index == b.Index && a.Call == b.Call && a.Return == b.Return && a.Outcome == b.Outcome
}

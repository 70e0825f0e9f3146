package harness

import (
	"context"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// retriable are final reads that can be made again.
type retriable interface {
	// retries returns the calls for some unread keys.
	retries(unread []*facts.KeyReads, workers int) Generator
	// isCutShort reports whether some of the calls have never been made.
	isCutShort(workers int) bool
}

// restarted are final reads that can only begin again.
type restarted func() Generator

func (restart restarted) retries([]*facts.KeyReads, int) Generator { return restart() }
func (restarted) isCutShort(int) bool                              { return false }

// retryUnread repeats final reads until every key with an acknowledged write has been read and every queue is drained, or until the
// cluster's time to recover is over.
func (r *run) retryUnread(ctx context.Context, reads retriable) error {
	workers := len(r.lastRound.workers)
	r.info.FinalCutShort = reads.isCutShort(workers)
	r.info.FinalDrains = r.hasQueues()
	if !r.lastRound.hadFailures.Load() && !r.info.FinalCutShort && !r.info.FinalDrains {
		return nil
	}
	retrying, cancel := context.WithDeadline(ctx, r.recoverBy.Add(readBy-settledBy))
	defer cancel()

	pause := firstPause
	before := 0 // keys and elements that were unread before the last round
	for {
		h, complete, err := r.recordedSoFar(retrying)
		if !complete {
			return err
		}
		rec := facts.Record{Info: r.info, History: h}
		unread := slices.Concat(facts.Of(rec).Unread(), facts.UndrainedQueues(rec))
		if len(facts.WithoutDamagedNodes(rec).Info.ServingNodes()) == 0 || len(unread) == 0 && !r.info.FinalCutShort {
			return nil
		}

		left := len(unread) + facts.TotalBacklog(unread)
		if left < before {
			pause = firstPause
		}
		before = left
		r.watcher.detail("repeating the final reads that are incomplete")
		if !Wait(retrying, pause) {
			return nil
		}
		pause = min(2*pause, longestPause)

		r.nextRound(reads.retries(unread, workers)).run(retrying)
		r.info.FinalCutShort = reads.isCutShort(workers)
		r.postponeDeadlines(settledBy)
	}
}

// hasQueues reports whether a final read may succeed and yet show only one element of its key.
func (r *run) hasQueues() bool {
	return slices.ContainsFunc(r.info.Kinds, func(f string) bool {
		p := history.Pair{F: f, Declared: r.info.Accesses[f]}
		return p.Access() == history.Takes
	})
}

func (k *kept) isCutShort(workers int) bool { return len(k.finished) < workers }

// retries returns a generator of the calls for some unread keys, followed by those that an earlier round did not get to. Each retry of
// a key goes to the next worker, and so to the next node. A queue gets one dequeue for each element of its backlog.
func (k *kept) retries(unread []*facts.KeyReads, workers int) Generator {
	calls := map[facts.FinalKey]Call{}
	for _, worker := range slices.Sorted(maps.Keys(k.calls)) {
		for _, call := range k.calls[worker] {
			calls[facts.FinalKeyOf(call.Key, call.Value)] = call
		}
	}

	// A round may end early, so the keys with the fewest attempts come first.
	slices.SortStableFunc(unread, func(a, b *facts.KeyReads) int { return a.Failures - b.Failures })
	retries := &again{left: map[int][]Call{}}
	for _, key := range unread {
		if call, found := calls[key.ID]; found {
			worker := (key.LastProcess + 1) % workers
			retries.left[worker] = append(retries.left[worker], slices.Repeat([]Call{call}, max(1, key.Backlog))...)
		}
	}
	return &untilFailing{from: sequence{retries, k}, failures: map[int]int{}}
}

// untilFailing ends a worker's calls after several failures in a row, so that a node that is down does not fill the history.
type untilFailing struct {
	from     Generator
	failures map[int]int // by worker
}

func (u *untilFailing) Next(ask Ask) (Call, bool) {
	if u.failures[ask.Worker] >= backoffAfter {
		return Call{}, false
	}
	return u.from.Next(ask)
}

func (u *untilFailing) Observe(worker int, _ Call, completion history.Op) {
	u.failures[worker]++
	if completion.WasServed() {
		u.failures[worker] = 0
	}
}

package harness

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// This file has the final reads of an [Application], whose queues and caches are slower than the replicas of a datastore.

const (
	// redeliveryTime is how long after the load a write may still be applied. A queue can take 100 s to notice that a worker has crashed.
	redeliveryTime = 2 * time.Minute
	// backlogTime is how much longer the final reads continue while writes are still arriving.
	backlogTime = 3 * time.Minute
	// applicationRoundTimeout lets one round of final reads outlast a rate limit that is counted by the minute.
	applicationRoundTimeout = 150 * time.Second

	// The pause between two rounds doubles, because an application that has lost its data lacks writes on thousands of keys.
	firstLatePause   = 500 * time.Millisecond
	longestLatePause = 32 * time.Second
)

// lateReads makes the final reads of an application.
type lateReads struct {
	run     *run
	reads   *kept
	checker consistency.LagChecker // nil if the workload cannot tell that writes are missing
}

// readApplication reads every key, and then waits for the writes that are missing.
func (r *run) readApplication(ctx context.Context, final Generator) error {
	settled := r.ended.Add(redeliveryTime)
	h, complete, err := r.recordedSoFar(ctx)
	if !complete {
		return err
	}
	l := lateReads{run: r, reads: keep(onKeys{final, reachedKeys(h)}), checker: lagCheckerOf(r.test.Workload.Checker)}
	if err := l.readRound(ctx, l.reads); err != nil || l.checker == nil {
		return err
	}
	if err := l.awaitWrites(ctx, settled); err != nil {
		return err
	}

	// Nothing announces a duplicate, so only a run whose time is cheap waits for one.
	if r.test.Runtime != VirtualRuntime || r.info.UnderLoad.Relieved > 0 {
		return nil
	}
	r.watcher.detail("waiting for writes that are applied twice")
	if !Wait(ctx, time.Until(settled)) {
		return nil
	}
	r.info.FinalRepeats++
	return l.readRound(ctx, l.reads.again())
}

// readRound makes some of the reads, and retries those that fail.
func (l *lateReads) readRound(ctx context.Context, calls Generator) error {
	r := l.run
	timeout := applicationRoundTimeout
	if r.info.UnderLoad.Relieved > 0 {
		timeout = readBy - settledBy
	}
	reading, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	r.nextRound(&belowRateLimit{from: calls, rejected: map[int]Call{}}).run(reading)

	r.postponeDeadlines(settledBy)
	r.recoverBy = later(r.recoverBy, time.Now())
	return r.retryUnread(ctx, l.reads)
}

// awaitWrites reads the keys that lack writes until they have them, or until their results have stopped changing after a deadline.
func (l *lateReads) awaitWrites(ctx context.Context, settled time.Time) error {
	r := l.run
	defer r.waiting.begin("missing writes", settled.Add(backlogTime))()
	progress := catchUp{run: r, seen: map[finalAnswer]bool{}, changedAt: time.Now()}
	for pause := firstLatePause; ; pause = min(2*pause, longestLatePause) {
		h, complete, err := r.recordedSoFar(ctx)
		if !complete {
			return err
		}
		lagging := l.laggingKeys(h)
		r.info.CatchingUp = len(lagging) > 0
		if len(lagging) == 0 || r.info.UnderLoad.Relieved > 0 { // an application that has not recovered has had its time
			return nil
		}

		// Only a response can show that a write is still missing.
		responded := slices.ContainsFunc(h.Pairs[progress.examined:], func(p history.Pair) bool { return p.Final && p.Outcome == history.OK })
		progress.noteChanges(h)
		if !time.Now().Before(settled) && responded && !progress.isChanging() {
			r.info.CatchingUp = false
			return nil
		}

		if left := time.Until(settled); left > 0 {
			pause = min(pause, max(left, firstLatePause))
		}
		r.watcher.detail("waiting for writes that the final reads lack")
		if time.Since(settled) > backlogTime || r.lost.Err() != nil || !Wait(ctx, pause) {
			return nil
		}
		r.info.FinalRepeats++
		if err := l.readRound(ctx, onKeys{l.reads.again(), lagging}); err != nil {
			return err
		}
	}
}

// laggingKeys returns the keys whose latest final reads lack a write or disagree.
func (l *lateReads) laggingKeys(h history.History) map[string]bool {
	byKey := Recorded{Info: l.run.info, History: h}.WorkloadHistory().ByKey()
	lagging := map[string]bool{}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if l.checker.Lags(history.History{Pairs: byKey[key], Strikes: h.Strikes}) {
			lagging[key] = true
		}
	}
	return lagging
}

// reachedKeys returns the keys on which some operation has not failed. The setup of any other key may never have succeeded.
func reachedKeys(h history.History) map[string]bool {
	reached := map[string]bool{}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.Outcome != history.Fail {
			reached[p.Key] = true
		}
	}
	return reached
}

// onKeys generates only the calls on some keys.
type onKeys struct {
	from Generator
	keys map[string]bool
}

func (o onKeys) Next(ask Ask) (Call, bool) {
	for {
		if call, more := o.from.Next(ask); !more || o.keys[call.Key] {
			return call, more
		}
	}
}

// belowRateLimit repeats each call that a rate limit rejects, after a pause that doubles.
type belowRateLimit struct {
	from     Generator
	rejected map[int]Call // by worker
}

func (b *belowRateLimit) Next(ask Ask) (Call, bool) {
	if call, isRejected := b.rejected[ask.Worker]; isRejected {
		return call, true
	}
	return b.from.Next(ask)
}

func (b *belowRateLimit) Observe(worker int, call Call, completion history.Op) {
	if !completion.RateLimited {
		delete(b.rejected, worker)
		return
	}
	call.Pause = min(max(2*call.Pause, firstPause), longestPause)
	b.rejected[worker] = call
}

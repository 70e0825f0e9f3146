package harness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/judge"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// lagCheckerOf returns the [LagChecker] of a checker, or nil.
func lagCheckerOf(c Checker) consistency.LagChecker {
	if lag, ok := c.(consistency.LagChecker); ok {
		return lag
	}
	lag, _ := consistency.Convergence(c).(consistency.LagChecker)
	return lag
}

// The pause between two rounds of final reads doubles each time.
const (
	firstPause   = 100 * time.Millisecond
	longestPause = 4 * time.Second
)

// quietTime is the least time for which the final reads must stay the same before a missing write counts as lost.
const quietTime = 3 * time.Second

// quietFailovers is how many of its failover times a server gets in addition. With the usual two seconds, that reaches [readBy].
const quietFailovers = 16

// lastRoundMargin is how long before the deadline the last round of final reads should have ended.
const lastRoundMargin = 500 * time.Millisecond

// nextRound returns a load in which the workers of the latest one make other calls.
func (r *run) nextRound(calls Generator) *load {
	r.lastRound = r.lastRound.finalLoad(calls)
	return r.lastRound
}

// readOnce makes one round of final reads.
func (r *run) readOnce(ctx context.Context, calls Generator) {
	ctx, cancel := context.WithDeadline(ctx, r.ended.Add(readBy))
	defer cancel()
	r.nextRound(calls).run(ctx)
}

// readAdaptively makes final reads that are an [Observer]. If they fail, they can only begin again.
func (r *run) readAdaptively(ctx context.Context, final Generator) error {
	r.info.FinalAdaptive = true
	r.readOnce(ctx, final)
	if r.finalReadsAgain == nil {
		return nil
	}
	return r.retryUnread(ctx, restarted(r.finalReadsAgain))
}

// readInTheEnd makes the final reads, and retries those that fail. It repeats all of them while nodes that must converge have not, or while
// writes that the reads lack may still arrive.
func (r *run) readInTheEnd(ctx context.Context, final Generator) error {
	if _, ok := final.(Observer); ok {
		return r.readAdaptively(ctx, final)
	}
	if r.info.Application != nil {
		return r.readApplication(ctx, final)
	}

	reads := keep(final)
	began := time.Now()
	r.readOnce(ctx, reads)
	roundTime := time.Since(began)
	if err := r.retryUnread(ctx, reads); err != nil {
		return err
	}

	converges := facts.MustConverge(r.info, r.test.Workload.Checker)
	mayOmitRepeats := r.info.Command != "" || facts.IsOneDurableNode(r.info) // the stored runs of other built-in targets have them
	if mayOmitRepeats && facts.LacksReplicas(r.info, r.test.Workload.Checker) {
		converges = false
	}
	if !converges && r.replicasDiffer(ctx) { // only more rounds show whether that lasts
		r.info.Aftermath.ReplicasDiffered = true
		converges = true
	}
	catchUp := r.newCatchUp()
	if !converges && catchUp == nil {
		return nil
	}

	defer r.waiting.begin("the replicas", r.ended.Add(readBy))()
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		h, complete, err := r.recordedSoFar(ctx)
		if !complete {
			return err
		}
		lags := catchUp != nil && catchUp.observe(ctx, h)
		r.info.CatchingUp = lags && catchUp.isChanging()
		if !(lags && catchUp.isWorthWaiting(h)) && (!converges || r.agree(ctx, h)) {
			return nil
		}

		if lags && time.Since(catchUp.changedAt) < quietTime {
			pause = min(pause, quietTime/6)
		}
		deadline := r.ended.Add(readBy)
		if limit, isLimited := ctx.Deadline(); isLimited && limit.Before(deadline) {
			deadline = limit
		}
		if lags {
			// A round that the deadline cuts short would leave some keys with an earlier response.
			if left := time.Until(deadline) - roundTime - lastRoundMargin; left >= firstPause {
				pause = min(pause, left)
			} else if !r.info.CatchingUp && !converges {
				return nil
			}
		}
		if !Wait(ctx, min(pause, time.Until(deadline))) || !time.Now().Before(deadline) {
			return nil
		}
		if catchUp != nil {
			r.info.FinalRepeats++
		}
		r.readOnce(ctx, reads.again())
		if err := r.retryUnread(ctx, reads); err != nil {
			return err
		}
	}
}

// recordedSoFar returns the history up to now. It is not complete if there is an error, or if ctx ends first.
func (r *run) recordedSoFar(ctx context.Context) (h history.History, complete bool, err error) {
	recorder, follower := r.recorder, r.follower
	// Built-in targets wait for the recorder instead, because that wait is part of their histories in virtual time.
	if !r.reportsRecovery() && recorder.Flush() != nil {
		return h, false, nil // closing the recorder reports the error
	}
	for h, err = follower.Read(); err == nil && h.Lines < recorder.Lines(); h, err = follower.Read() {
		if !Wait(ctx, history.FlushEvery/5) {
			return h, false, nil
		}
	}
	if err != nil {
		return h, false, fmt.Errorf("cannot read the history: %w", err)
	}
	h.Strikes = r.lanes.snapshot()
	return h.WithAccesses(r.info.Accesses), true, nil
}

// agree reports whether the nodes have answered alike, with everything that was acknowledged.
func (r *run) agree(ctx context.Context, h history.History) bool {
	check, _ := judge.RunChecker(ctx, consistency.Convergence(r.test.Workload.Checker), facts.WithoutSilentReplicas(h), r.test.Budget)
	return check.Verdict == Valid
}

// replicasDiffer reports whether the nodes of a datastore have answered the final reads differently, although the
// system is held to more than that they converge.
func (r *run) replicasDiffer(ctx context.Context) bool {
	checker := r.test.Workload.Checker
	convergence := consistency.Convergence(checker)
	hasDamage := len(facts.DamageIn(r.lanes.snapshot())) > 0 // a damaged node may differ
	if convergence == nil || len(r.serving) < 2 || hasDamage || !facts.IsHeldTo(r.info, checker, Converges) ||
		r.recorder.Flush() != nil {
		return false
	}
	h, err := r.follower.Read()
	if err != nil { // the judge reports that
		return false
	}
	h.Strikes = r.lanes.snapshot()
	_, verdict := judge.RunChecker(ctx, convergence, h.WithAccesses(r.info.Accesses), r.test.Budget)
	isDivergence := func(a Anomaly) bool { return a.Name == consistency.Divergence }
	return slices.ContainsFunc(verdict.Anomalies, isDivergence) || len(verdict.Undecided) > 0
}

// catchUp watches late writes arrive in the final reads.
type catchUp struct {
	run     *run
	checker consistency.LagChecker
	// recovered is set for a target in Go whose [Recoverer] has waited for an election and asked the replicas how far they are.
	recovered bool

	seen      map[finalAnswer]bool
	examined  int       // operations of the history
	changedAt time.Time // when a final read last returned something new; zero until the first round that lags
	// longestGap is the longest time between two changes. A server that applies its writes in batches is quiet for so long.
	longestGap time.Duration
}

type finalAnswer struct {
	facts.Question
	output string
}

// reportsRecovery reports whether the target knows when its replicas have caught up. The [Recoverer] of a user's program knows only
// that the nodes respond, unless the cluster says otherwise.
func (r *run) reportsRecovery() bool {
	if known, ok := r.cluster.(interface{ AwaitsReplicas() bool }); ok && known.AwaitsReplicas() {
		return true
	}
	_, isRecoverer := r.cluster.(Recoverer)
	return isRecoverer && r.info.Command == ""
}

// newCatchUp returns nil if the run does not wait for late writes.
func (r *run) newCatchUp() *catchUp {
	checker := lagCheckerOf(r.test.Workload.Checker)
	recovered := r.reportsRecovery()
	// Once the replicas have caught up, one read shows the whole state of a key. A queue, whose replicas cannot be compared, may still
	// hold more elements than one round dequeues.
	if checker == nil || recovered && consistency.Convergence(r.test.Workload.Checker) != nil {
		return nil
	}
	return &catchUp{run: r, checker: checker, recovered: recovered, seen: map[finalAnswer]bool{}}
}

// observe reports whether the round of final reads that has just ended lacks writes.
func (c *catchUp) observe(ctx context.Context, h history.History) bool {
	if !c.checker.Lags(h) {
		return false
	}
	if c.changedAt.IsZero() {
		c.run.watcher.detail("waiting for writes that the final reads lack")
		c.awaitElection(ctx)
		c.changedAt = time.Now()
	}
	c.noteChanges(h)
	return true
}

func (c *catchUp) noteChanges(h history.History) {
	if c.sawNewAnswer(h) {
		c.longestGap = max(c.longestGap, time.Since(c.changedAt))
		c.changedAt = time.Now()
	}
}

// isChanging reports whether the final reads have changed so recently that a missing write cannot count as lost yet.
func (c *catchUp) isChanging() bool {
	if c.recovered {
		return time.Since(c.changedAt) < quietTime
	}
	return time.Since(c.changedAt) < quietTime+AboutOf(c.run.test.Target).Failover+c.longestGap
}

// isWorthWaiting reports whether to read again. Writes that would be reported as lost are awaited until the deadline, unless the target
// says how fast it is.
func (c *catchUp) isWorthWaiting(h history.History) bool {
	if c.isChanging() {
		return true
	}
	if c.recovered || !c.suspectsLoss(h) {
		return false
	}
	failover := AboutOf(c.run.test.Target).Failover
	return failover == 0 || time.Since(c.changedAt) < quietTime+quietFailovers*failover
}

// suspectsLoss reports whether final reads that lag may prove a loss. They do not if the replicas merely disagree.
func (c *catchUp) suspectsLoss(h history.History) bool {
	replicas, compares := consistency.Convergence(c.run.test.Workload.Checker).(interface{ LagsEverywhere(history.History) bool })
	return !compares || replicas.LagsEverywhere(h)
}

// awaitElection waits until the cluster accepts a write. A restarted Raft node may serve reads from an empty state until a leader has
// committed an entry, so an unchanged state means nothing before that.
func (c *catchUp) awaitElection(ctx context.Context) {
	test := c.run.test
	if c.run.info.Command == "" || !c.run.canWriteBesideLoad() {
		return
	}

	// A cluster that has lost its data may never accept a write again, and the remaining time is needed to prove the loss.
	ctx, cancel := context.WithDeadline(ctx, c.run.recoverBy)
	defer cancel()
	defer c.run.postponeDeadlines(settledBy)
	_, _ = AwaitWritable(ctx, test.Workload, c.run.serving, test.OpTimeout)
}

// sawNewAnswer reports whether a final read since the last call returned something that it never had. Going back to an earlier
// result is no progress: a node may forward each read to another replica.
func (c *catchUp) sawNewAnswer(h history.History) bool {
	before := len(c.seen)
	for ; c.examined < len(h.Pairs); c.examined++ {
		if p := &h.Pairs[c.examined]; p.Final && p.Outcome == history.OK {
			c.seen[finalAnswer{facts.QuestionOf(p), canonical(p.Output)}] = true
		}
	}
	return len(c.seen) > before
}

// canonical returns a text for a result that does not depend on the order of its elements, which a server may shuffle.
func canonical(result any) string {
	elements, isList := history.Elements(result)
	if !isList {
		return fmt.Sprint(result)
	}
	texts := make([]string, len(elements))
	for i, e := range elements {
		texts[i] = fmt.Sprint(e)
	}
	slices.Sort(texts)
	return fmt.Sprint(texts)
}

// kept is a generator whose calls can be made again.
type kept struct {
	from     Generator
	calls    map[int][]Call // by worker
	finished map[int]bool   // the workers for which it has no more calls
}

func keep(from Generator) *kept {
	return &kept{from: from, calls: map[int][]Call{}, finished: map[int]bool{}}
}

func (k *kept) Next(ask Ask) (Call, bool) {
	if k.finished[ask.Worker] {
		return Call{}, false
	}
	call, more := k.from.Next(ask)
	if more {
		k.calls[ask.Worker] = append(k.calls[ask.Worker], call)
	} else {
		k.finished[ask.Worker] = true
	}
	return call, more
}

// again returns a generator of the same calls for the same workers.
func (k *kept) again() Generator { return &again{maps.Clone(k.calls)} }

type again struct{ left map[int][]Call }

func (a *again) Next(ask Ask) (Call, bool) {
	left := a.left[ask.Worker]
	if len(left) == 0 {
		return Call{}, false
	}
	a.left[ask.Worker] = left[1:]
	return left[0], true
}

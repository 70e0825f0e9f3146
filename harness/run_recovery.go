package harness

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// simulatedRecoveryTime is how much longer a simulated cluster may take to recover. Virtual time is cheap, so a simulation can wait long
// enough to tell a slow cluster from one that is stuck.
const simulatedRecoveryTime = 5 * time.Minute

// recoveryTimeout returns how soon after its failovers the cluster must work again. A restart gets twice as long as the first start,
// because it also has data to recover.
func (r *run) recoveryTimeout() time.Duration { return settledBy + 2*r.startTime }

// recoveryDeadline returns when the cluster must work again after the load.
func (r *run) recoveryDeadline() time.Time {
	deadline := r.ended.Add(r.recoveryTimeout())
	if r.test.Runtime == VirtualRuntime {
		deadline = deadline.Add(simulatedRecoveryTime)
	}
	return deadline
}

// beginRecovery sets the deadlines of the steps after the load, counted from the last time that the cluster was disturbed.
func (r *run) beginRecovery(disturbed time.Time) {
	r.ended = disturbed.Add(2 * AboutOf(r.test.Target).Failover)
	r.recoverBy = r.recoveryDeadline()
}

// postponeDeadlines leaves the remaining steps their usual time, if a step has ended after its own deadline, such as [settledBy].
func (r *run) postponeDeadlines(stepEndsBy time.Duration) {
	r.ended = later(r.ended, time.Now().Add(-stepEndsBy))
}

// settle waits until the cluster reports that it has recovered from the faults. A cluster that is no [Recoverer] has nothing to report.
func (r *run) settle(ctx context.Context) {
	recoverer, ok := r.cluster.(Recoverer)
	if !ok {
		r.info.Recovered = true
		return
	}
	r.info.Recovered = false
	r.watcher.phase(PhaseHeal, "waiting for every replica to catch up", r.recoverBy.Sub(r.ended))
	waiting, cancel := context.WithDeadline(ctx, r.recoverBy)
	defer cancel()
	defer r.postponeDeadlines(settledBy)
	began := time.Now()
	err := contain.Do(waiting, callGrace, recoverer.Recovered)
	r.observeReadiness(ctx, began, err)
	if err != nil {
		r.test.Log.Warn("the cluster did not recover", "error", err)
		if cause, _, _ := strings.Cut(err.Error(), "\n"); ctx.Err() == nil && cause != r.whyNotReady {
			r.whyNotReady = cause
			r.event(Event{Kind: Noticed, Text: pacing.NotReadyAfterHeal + cause})
		}
		return
	}
	r.info.Recovered = true
	if r.info.CaughtUp == 0 && r.reportsRecovery() {
		r.info.CaughtUp = time.Since(r.info.Origin)
	}
}

// testRecovery resumes the load until the cluster serves its clients as it did before, or until the deadline. It makes the workload's own
// calls, because the server is known to support those. It comes before the final reads, so that they read what it has written.
func (r *run) testRecovery(ctx context.Context, loaded *load) error {
	r.isServing = false
	h, complete, err := r.recordedSoFar(ctx)
	if !complete || ctx.Err() != nil {
		return err
	}
	r.watcher.phase(PhaseHeal, "testing a write and a read on every node", 0)
	testing, cancel := context.WithDeadline(ctx, later(r.recoverBy, time.Now()).Add(readBy-settledBy))
	defer cancel()

	calls := &recoveryCalls{
		from: loaded.calls, began: loaded.start, info: &r.info, normal: facts.NormalServiceOf(h, r.info), damaged: facts.DamageIn(h.Strikes),
		latest: map[int]history.Pair{}, pauses: map[int]time.Duration{}, served: facts.Service{},
	}
	round := r.nextRound(calls)
	round.stage = recoveryStage
	round.run(testing)
	if ctx.Err() != nil {
		return nil
	}
	r.info.Recovery = &record.RecoveryTest{End: time.Since(loaded.origin), Attempts: calls.served}
	_, isFailing := facts.FirstFailing(calls.normal.Shortfalls(calls.served))
	r.isServing = !isFailing

	r.postponeDeadlines(settledBy)
	if r.isServing {
		// The new writes must reach the replicas too, or else the final reads would take them for lost. They may also have woken a
		// replica that stayed behind only while the cluster was idle.
		r.recoverBy = later(r.recoverBy, time.Now().Add(readBy-settledBy))
		r.settle(ctx)
	}
	r.recoverBy = later(r.recoverBy, time.Now())
	return nil
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// nextPause slows a worker down. A healthy cluster passes at once, and one that is stuck gets about a hundred calls from each worker. After
// a response the pause grows only slowly, because a workload such as that of locks may need many calls to reach a new key.
func nextPause(pause time.Duration, completion history.Op) time.Duration {
	if completion.WasServed() {
		return pause + 200*time.Microsecond
	}
	return pause + pause/10 + time.Millisecond
}

// recoveryCalls generates the calls of the load until their responses show that each node has recovered.
type recoveryCalls struct {
	from    Generator
	began   time.Time // the start of the load, from which its generator counts time
	info    *RunInfo
	normal  facts.NormalService
	damaged facts.Damage // these nodes need not recover

	latest map[int]history.Pair  // the latest invocation of each worker
	pauses map[int]time.Duration // before the next call of each worker
	served facts.Service
}

func (c *recoveryCalls) Next(ask Ask) (Call, bool) {
	// The load of nodes that have recovered could keep a slow one from catching up.
	concernsNode := func(s facts.Shortfall) bool { return s.Everywhere || s.Node == ask.Node }
	if c.damaged.Has(ask.Node) || !slices.ContainsFunc(c.normal.Shortfalls(c.served), concernsNode) {
		return Call{}, false
	}
	ask.Now = time.Since(c.began)
	call, more := c.from.Next(ask)
	call.Pause = max(call.Pause, c.pauses[ask.Worker])
	c.latest[ask.Worker] = history.Pair{
		F: call.F, Key: call.Key, Input: call.Value, Declared: c.info.Accesses[call.F], Call: time.Since(c.info.Origin) + call.Pause,
	}
	return call, more
}

func (c *recoveryCalls) Observe(worker int, call Call, completion history.Op) {
	if observer, ok := c.from.(Observer); ok {
		observer.Observe(worker, call, completion)
	}

	c.pauses[worker] = nextPause(c.pauses[worker], completion)

	p := c.latest[worker]
	p.Node = completion.Node
	p.Return = time.Since(c.info.Origin)
	p.Outcome = completion.Type
	p.Output = completion.Value
	p.Error = completion.Error
	p.Hung = completion.Hung
	p.ConditionFailed = completion.ConditionFailed
	p.Abandoned = completion.Abandoned
	p.Malformed = completion.Malformed
	p.RateLimited = completion.RateLimited
	c.served.Add(&p, c.info.OpTimeout)
}

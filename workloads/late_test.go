package workloads_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/workloads"
)

func observes(call harness.Call) bool { return call.F == "read" || call.F == "dequeue" }

// backlog returns a server that acknowledges each write at once, and applies one per interval. It drops those after the first kept.
func backlog(interval time.Duration, kept int) behavior {
	var mu sync.Mutex
	var busyUntil time.Time
	return func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		if observes(call) || strings.HasPrefix(call.Key, "capsize") {
			return serve()
		}
		mu.Lock()
		defer mu.Unlock()
		if kept--; kept >= 0 {
			busyUntil = time.Now().Add(max(time.Until(busyUntil), 0) + interval)
			time.AfterFunc(time.Until(busyUntil), func() { _, _ = serve() })
		}
		return harness.Result{Value: call.Value}, nil
	}
}

const allWrites = 1 << 30

func durable(test *harness.Test, about *harness.About) {
	about.Promises = []harness.Guarantee{harness.Durable}
	test.Without = []string{"cas"}
	test.Rate = 100
}

func builtIn(test *harness.Test, about *harness.About) {
	about.Command = ""
	test.Target = recoverer{test.Target.(*server)}
}

// recoverer is a server that reports when its replicas have caught up.
type recoverer struct{ *server }

func (r recoverer) Start(context.Context, harness.Env) (harness.Cluster, error) { return r, nil }
func (recoverer) Recovered(context.Context) error                               { return nil }

// quickToRefute leaves the queues and counters to the slow tests, because the search for a sequential order of a faulty one takes seconds.
func quickToRefute(all []harness.Workload) []harness.Workload {
	isSlow := func(w harness.Workload) bool {
		return slices.Contains([]string{"queue", "unordered-queue", "counter"}, w.Name)
	}
	return testtier.Quick(slices.DeleteFunc(slices.Clone(all), isSlow), all)
}

// light keeps the history short, because the search for a sequential order of a faulty queue is slow.
func light(test *harness.Test, _ *harness.About) { test.Rate = 25 }

// shortWait ends the final reads of a server that loses writes after a few seconds.
func shortWait(_ *harness.Test, about *harness.About) { about.Failover = time.Millisecond }

func (run contractRun) reportsLoss() bool {
	return slices.ContainsFunc(run.Findings, func(f harness.Finding) bool { return f.Breaks([]harness.Guarantee{harness.Durable}) != "" })
}

// finalTime is how long the final reads took.
func (run contractRun) finalTime() time.Duration {
	return run.Recorded.History.Duration() - run.Recorded.Info.FinalStart
}

func withPlainWrites() []harness.Workload {
	return []harness.Workload{
		workloads.Register(), workloads.Set(), workloads.Append(), workloads.Counter(), workloads.Queue(), workloads.UnorderedQueue(),
	}
}

func TestLateWritesAreNotLost(t *testing.T) {
	for _, w := range withPlainWrites() {
		run := runAgainst(t, w, backlog(400*time.Millisecond, allWrites), durable, light)
		if run.err != nil || run.Verdict != harness.Allowed || run.reportsLoss() || run.finalTime() < 3*time.Second {
			t.Errorf("%s: %s (%s) after %s of final reads (%v)", w.Name, run.Verdict, run.Reason, run.finalTime(), run.err)
		}
	}
}

func TestALateServerThatLosesWritesIsAViolation(t *testing.T) {
	for _, w := range quickToRefute(withPlainWrites()) {
		run := runAgainst(t, w, backlog(400*time.Millisecond, 10), durable, light)
		if run.err != nil || run.Verdict != harness.Invalid || !run.reportsLoss() || !run.notes("waited 34.5 s after the load") {
			t.Errorf("%s: %s (%s) with the notes %q (%v)", w.Name, run.Verdict, run.Reason, run.Notes, run.err)
		}
	}
}

func (run contractRun) notes(text string) bool {
	return strings.Contains(strings.Join(run.Notes, "\n"), text)
}

// batched returns a server that applies each write at once, but serves reads from an empty state until a delay has passed.
func batched(w harness.Workload, delay time.Duration) behavior {
	var mu sync.Mutex
	visible := newStore()
	began := sync.OnceValue(time.Now)
	return func(ctx context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		mu.Lock()
		defer mu.Unlock()
		isDue := time.Since(began()) > delay
		switch {
		case isDue || strings.Contains(fmt.Sprint(call), "capsize"):
			return serve()
		case (&history.Pair{F: call.F, Input: call.Value}).OnlyReads() || call.F == "contains":
			return w.Invoke(ctx, visible, call)
		case call.F == "dequeue":
			return harness.Result{}, nil
		}
		return serve()
	}
}

func TestTheFinalReadsWaitForABatchUntilTheDeadline(t *testing.T) {
	for _, w := range withContracts() {
		if !w.Checks(harness.Durable) || !w.Checks(harness.Converges) && !slices.Contains(w.Kinds, "dequeue") {
			continue // a lock has no final reads
		}
		run := runAgainst(t, w, batched(w, 30*time.Second), durable, light)
		if run.err != nil || run.Verdict == harness.Invalid || run.reportsLoss() || run.finalTime() < 27*time.Second {
			t.Errorf("%s: %s (%s) after %s of final reads (%v)", w.Name, run.Verdict, run.Reason, run.finalTime(), run.err)
		}
	}
}

func TestOneStaleReplicaIsNotAwaitedUntilTheDeadline(t *testing.T) {
	for _, w := range []harness.Workload{workloads.Register(), workloads.Set(), workloads.Counter()} {
		frozen := func(ctx context.Context, node string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
			if node == "n2" && observes(call) {
				return w.Invoke(ctx, newStore(), call)
			}
			return serve()
		}
		if run := runAgainst(t, w, frozen, durable, light); run.reportsLoss() || run.finalTime() > 5*time.Second {
			t.Errorf("%s: %s after %s of final reads", w.Name, run.Reason, run.finalTime())
		}
	}
}

func TestTheFailoverTimeDecidesHowLongTheFinalReadsWait(t *testing.T) {
	w := workloads.Set()
	failover := func(d time.Duration) func(*harness.Test, *harness.About) {
		return func(_ *harness.Test, about *harness.About) { about.Failover = d }
	}
	run := runAgainst(t, w, backlog(0, 10), durable, light, failover(100*time.Millisecond))
	if !run.reportsLoss() || run.finalTime() > 8*time.Second || !run.notes("--failover") {
		t.Errorf("a short wait: %s after %s of final reads, with the notes %q", run.Reason, run.finalTime(), run.Notes)
	}
	if run := runAgainst(t, w, batched(w, 45*time.Second), durable, light, failover(10*time.Second)); run.Verdict != harness.Allowed {
		t.Errorf("a long wait: %s (%s)", run.Verdict, run.Reason)
	}
}

func TestATargetInGoIsAwaitedUnlessItReportsItsRecovery(t *testing.T) {
	w := workloads.Set()
	inGo := func(_ *harness.Test, about *harness.About) { about.Command = "" }
	if run := runAgainst(t, w, batched(w, 20*time.Second), durable, light, inGo); run.Verdict != harness.Allowed || run.reportsLoss() {
		t.Errorf("%s (%s)", run.Verdict, run.Reason)
	}
}

func TestABacklogThatOutlastsTheRunIsInconclusive(t *testing.T) {
	for _, w := range []harness.Workload{workloads.Set(), workloads.Counter()} {
		run := runAgainst(t, w, backlog(time.Second, allWrites), durable)
		if run.Verdict != harness.Unknown || run.reportsLoss() || !strings.Contains(run.Reason, "may only be late") {
			t.Errorf("%s: %s (%s)", w.Name, run.Verdict, run.Reason)
		}
	}
}

// laggard is a built-in target with a replica that never catches up.
type laggard struct{ *server }

func (l laggard) Start(context.Context, harness.Env) (harness.Cluster, error) { return l, nil }
func (laggard) Recovered(context.Context) error                               { return errors.New("n2 is behind") }

func TestAQueueLosesElementsOnlyIfItsReplicasHaveCaughtUp(t *testing.T) {
	testtier.Slow(t)
	lagging := func(test *harness.Test, about *harness.About) {
		about.Command = ""
		test.Target = laggard{test.Target.(*server)}
	}
	w := workloads.UnorderedQueue()
	if run := runAgainst(t, w, backlog(0, 10), durable, light, builtIn); run.Verdict != harness.Invalid || !run.reportsLoss() {
		t.Errorf("after a recovery: %s (%s)", run.Verdict, run.Reason)
	}
	run := runAgainst(t, w, backlog(0, 10), durable, light, lagging)
	if run.Verdict != harness.Unknown || run.reportsLoss() || !strings.Contains(run.Reason, "a replica had not caught up") {
		t.Errorf("without one: %s (%s)", run.Verdict, run.Reason)
	}
}

func TestCompleteFinalReadsAreMadeOnce(t *testing.T) {
	for _, w := range withContracts() {
		if run := runAgainst(t, w, correct); run.Recorded.Info.FinalRepeats > 0 || run.Recorded.Info.CatchingUp {
			t.Errorf("%s: the final reads were repeated %d times", w.Name, run.Recorded.Info.FinalRepeats)
		}
	}
}

func TestTheFinalReadsOfABuiltInTargetAreMadeOnce(t *testing.T) {
	if run := runAgainst(t, workloads.Set(), backlog(0, 30), durable, builtIn); !run.reportsLoss() || run.finalTime() > time.Second {
		t.Errorf("%s after %s of final reads", run.Reason, run.finalTime())
	}
}

// A NATS consumer can report for a while that its queue is empty. The backlog is then longer than one round of final dequeues.
func TestTheBacklogOfABuiltInQueueIsDrained(t *testing.T) {
	testtier.Slow(t)
	for _, w := range []harness.Workload{workloads.Queue(), workloads.UnorderedQueue()} {
		calls := 0
		var mu sync.Mutex
		withholding := func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
			mu.Lock()
			defer mu.Unlock()
			if calls++; call.F == "dequeue" && calls < 90 {
				return harness.Result{}, nil
			}
			return serve()
		}
		run := runAgainst(t, w, withholding, durable, builtIn, oneQueue)
		left := elementsLeft(run.Recorded.History)
		if run.err != nil || run.Verdict != harness.Allowed || run.reportsLoss() || left != 0 {
			t.Errorf("%s: %s (%s) with %d elements left (%v)", w.Name, run.Verdict, run.Reason, left, run.err)
		}

		if run := runAgainst(t, w, backlog(0, 10), durable, light, builtIn); run.Verdict != harness.Invalid || !run.reportsLoss() {
			t.Errorf("%s with lost elements: %s (%s)", w.Name, run.Verdict, run.Reason)
		}
	}
}

// Until it has a leader again, a restarted server rejects writes and serves reads from an empty state.
func TestAnEmptyStateDuringAnElectionIsNotALoss(t *testing.T) {
	w := workloads.Register()
	began := sync.OnceValue(time.Now)
	electing := func(ctx context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		switch since := time.Since(began()); {
		case since < time.Second || since > 12*time.Second:
			return serve()
		case observes(call):
			return w.Invoke(ctx, newStore(), call)
		}
		return harness.Result{}, fmt.Errorf("%w: no leader", harness.ErrNotApplied)
	}
	converges := func(_ *harness.Test, about *harness.About) { about.Promises = []harness.Guarantee{harness.Converges} }
	for _, promise := range []func(*harness.Test, *harness.About){durable, converges} {
		began = sync.OnceValue(time.Now)
		if run := runAgainst(t, w, electing, durable, promise); run.Verdict != harness.Allowed || run.reportsLoss() {
			t.Errorf("%s (%s)", run.Verdict, run.Reason)
		}
	}
}

func templated(w harness.Workload) func(*harness.Test, *harness.About) {
	return func(_ *harness.Test, about *harness.About) { about.Operations = w.Kinds }
}

func TestAReadTemplateThatNeverFindsAnythingProvesNoLoss(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates several runs")
	}
	for _, w := range quickToRefute([]harness.Workload{workloads.Register(), workloads.Set(), workloads.Counter(), workloads.UnorderedQueue()}) {
		mistyped := func(ctx context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
			if observes(call) {
				return w.Invoke(ctx, newStore(), call)
			}
			return serve()
		}
		run := runAgainst(t, w, mistyped, light, shortWait, templated(w))
		if run.Verdict != harness.Unknown || len(run.Findings) > 0 || !strings.Contains(run.Reason, "wrong: after a write, the response to `") {
			t.Errorf("%s: %s (%s)", w.Name, run.Verdict, run.Reason)
		}

		noContract := func(test *harness.Test, _ *harness.About) { test.NoContract = true }
		run = runAgainst(t, w, mistyped, light, shortWait, templated(w), noContract)
		if run.Verdict != harness.Unknown || len(run.Findings) > 0 {
			t.Errorf("%s without the contract check: %s (%s)", w.Name, run.Verdict, run.Reason)
		}
	}
}

func TestOneReadOfAWrittenValueProvesTheTemplate(t *testing.T) {
	w := workloads.Set()
	run := runAgainst(t, w, backlog(0, 0), durable, templated(w))
	nonEmpty := func(p history.Pair) bool {
		list, _ := history.Elements(p.Output)
		return p.F == "read" && len(list) > 0
	}
	if run.Verdict != harness.Invalid || !run.reportsLoss() || slices.ContainsFunc(run.Recorded.History.Pairs, nonEmpty) {
		t.Errorf("proven by the contract check: %s (%s)", run.Verdict, run.Reason)
	}

	lossy := backlog(0, 30)
	staleAtFirst := func(ctx context.Context, node string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		if strings.HasPrefix(call.Key, "capsize") {
			return w.Invoke(ctx, newStore(), call)
		}
		return lossy(ctx, node, call, serve)
	}
	if run := runAgainst(t, w, staleAtFirst, durable, templated(w)); run.Verdict != harness.Invalid || !run.reportsLoss() {
		t.Errorf("proven by the load: %s (%s)", run.Verdict, run.Reason)
	}
}

func TestOneNodeIsNotAskedToConverge(t *testing.T) {
	alone := func(_ *harness.Test, about *harness.About) { about.Promises = []harness.Guarantee{harness.Converges} }
	run := runAgainst(t, workloads.Set(), correct, alone, func(test *harness.Test, _ *harness.About) { test.Target = oneNode{test.Target.(*server)} })
	if run.Verdict != harness.Unknown || !strings.Contains(run.Reason, "only one node serves clients") || run.finalTime() > time.Second {
		t.Errorf("%s (%s) after %s of final reads", run.Verdict, run.Reason, run.finalTime())
	}
}

// A vendor makes both promises for a cluster of any size, and many Compose projects have one node.
func TestOneDurableNodeConvergesIfItKeepsItsWrites(t *testing.T) {
	alone := func(test *harness.Test, about *harness.About) {
		about.Promises = append(about.Promises, harness.Converges)
		test.Target = oneNode{test.Target.(*server)}
	}
	required := func(test *harness.Test, _ *harness.About) {
		test.Require.Guarantees = []harness.Guarantee{harness.Converges}
	}

	if run := runAgainst(t, workloads.Set(), correct, durable, alone); run.Verdict != harness.Valid {
		t.Errorf("a correct node: %s (%s)", run.Verdict, run.Reason)
	}
	late := backlog(400*time.Millisecond, allWrites)
	if run := runAgainst(t, workloads.Set(), late, durable, light, alone); run.Verdict != harness.Allowed || run.Inconclusive != "" {
		t.Errorf("a node with stale reads: %s (%s; %s)", run.Verdict, run.Reason, run.Inconclusive)
	}
	if run := runAgainst(t, workloads.Set(), backlog(0, 10), durable, light, shortWait, alone); run.Verdict != harness.Invalid || !run.reportsLoss() {
		t.Errorf("a node that loses writes: %s (%s)", run.Verdict, run.Reason)
	}
	if run := runAgainst(t, workloads.Set(), correct, durable, alone, required); run.Verdict != harness.Unknown {
		t.Errorf("with convergence required: %s (%s)", run.Verdict, run.Reason)
	}
}

type oneNode struct{ *server }

func (s oneNode) Nodes() []harness.Node                                       { return s.server.Nodes()[:1] }
func (s oneNode) Start(context.Context, harness.Env) (harness.Cluster, error) { return s, nil }

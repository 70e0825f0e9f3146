package workloads_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// dequeueOutage returns a server on which the dequeues of k0 fail for as long as the load uses that queue. It stores only the first
// elements of k0, and acknowledges the others too.
func dequeueOutage(stored int64) behavior {
	var enqueued atomic.Int64
	var isOver atomic.Bool
	return func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		switch {
		case call.Key == "k2":
			isOver.Store(true)
		case call.Key != "k0":
		case call.F == "dequeue" && !isOver.Load():
			return harness.Result{}, harness.NotApplied(errors.New("no leader"))
		case call.F == "enqueue" && enqueued.Add(1) > stored:
			return harness.Result{}, nil
		}
		return serve()
	}
}

func oneQueue(test *harness.Test, _ *harness.About) { test.Keys = 1 }

// elementsLeft returns how many more elements went into the queues than came out.
func elementsLeft(h history.History) int {
	left := 0
	for _, p := range h.Pairs {
		switch {
		case p.Outcome != history.OK:
		case p.F == "enqueue":
			left++
		case p.Output != nil:
			left--
		}
	}
	return left
}

func TestAQueueIsDrainedAfterItsDequeuesFailed(t *testing.T) {
	for _, w := range []harness.Workload{workloads.Queue(), workloads.UnorderedQueue()} {
		run := runAgainst(t, w, dequeueOutage(allWrites), durable, builtIn, oneQueue)
		if left := elementsLeft(run.Recorded.History); run.err != nil || run.Verdict != harness.Valid || left != 0 {
			t.Errorf("%s: %s (%s) with %d elements left (%v)", w.Name, run.Verdict, run.Reason, left, run.err)
		}

		rec := *run.Recorded
		rec.History.Pairs = slices.Clone(rec.History.Pairs[:len(rec.History.Pairs)-2])
		res := harness.Judge(t.Context(), rec, w.Checker, harness.Budget{})
		if res.Verdict != harness.Unknown || !strings.Contains(res.Reason, "did not drain 1 queue, so 2 acknowledged elements") {
			t.Errorf("%s without the last two dequeues: %s (%s)", w.Name, res.Verdict, res.Reason)
		}

		rec.Info.FinalDrains = false
		res = harness.Judge(t.Context(), rec, w.Checker, harness.Budget{})
		if res.Verdict != harness.Valid || !strings.Contains(strings.Join(res.Notes, "\n"), "did not drain 1 queue") {
			t.Errorf("%s from an earlier release: %s with the notes %q", w.Name, res.Verdict, res.Notes)
		}
	}
}

func TestALossBehindABacklogIsFound(t *testing.T) {
	for _, w := range []harness.Workload{workloads.Queue(), workloads.UnorderedQueue()} {
		run := runAgainst(t, w, dequeueOutage(4), durable, builtIn, oneQueue)
		if run.err != nil || run.Verdict != harness.Invalid || !run.reportsLoss() {
			t.Errorf("%s: %s (%s), error %v", w.Name, run.Verdict, run.Reason, run.err)
		}
	}
}

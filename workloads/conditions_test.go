package workloads_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/workloads"
)

// reversing returns a workload whose client exchanges the two values of a compare-and-set.
func reversing(w harness.Workload) harness.Workload {
	invoke := w.Invoke
	w.Invoke = func(ctx context.Context, client harness.Client, call harness.Call) (harness.Result, error) {
		if pair, isPair := call.Value.([]int64); isPair {
			call.Value = []int64{pair[1], pair[0]}
		}
		return invoke(ctx, client, call)
	}
	return w
}

func withoutContract(test *harness.Test, _ *harness.About) { test.NoContract = true }

const templateHint = "ever succeeded, so"

func TestAReversedCompareAndSetIsRefused(t *testing.T) {
	w := reversing(workloads.Register())
	if run := runAgainst(t, w, correct); !errors.Is(run.err, harness.ErrRefused) || !strings.Contains(run.err.Error(), "may be swapped") {
		t.Errorf("%s (%v)", run.Verdict, run.err)
	}
	if run := runAgainst(t, w, correct, withoutContract); run.Verdict != harness.Unknown || !strings.Contains(run.Reason, templateHint) {
		t.Errorf("without the contract check: %s (%s)", run.Verdict, run.Reason)
	}
	withoutCAS := func(test *harness.Test, _ *harness.About) { test.Without = []string{"cas"} }
	if run := runAgainst(t, w, correct, withoutCAS); run.Verdict != harness.Valid {
		t.Errorf("without compare-and-set: %s (%s, %v)", run.Verdict, run.Reason, run.err)
	}
}

// misread returns a server whose every response to an operation is taken for a mismatch.
func misread(f string) behavior {
	return func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		result, err := serve()
		if call.F == f {
			return harness.Result{}, harness.ErrConditionFailed
		}
		return result, err
	}
}

func TestRejectionsProveNothingUntilTheOperationHasSucceeded(t *testing.T) {
	for f, w := range map[string]harness.Workload{"cas": workloads.Register(), "release": workloads.Lock()} {
		run := runAgainst(t, w, misread(f), light)
		if run.Verdict != harness.Unknown || len(run.Findings) > 0 || !strings.Contains(run.Reason, "no "+f+" "+templateHint) {
			t.Errorf("%s: %s (%s, %v)", w.Name, run.Verdict, run.Reason, run.err)
		}
	}
}

func TestRejectionsCountOnceTheContractCheckSawASuccess(t *testing.T) {
	rejecting := func(_ context.Context, _ string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		if call.F == "cas" && !strings.HasPrefix(call.Key, "capsize") {
			return harness.Result{}, harness.ErrConditionFailed
		}
		return serve()
	}
	if run := runAgainst(t, workloads.Register(), rejecting); run.Verdict != harness.Invalid || run.notes(templateHint) {
		t.Errorf("%s (%s)", run.Verdict, run.Reason)
	}
}

func TestDoubtedRejectionsHideNoStaleRead(t *testing.T) {
	w := reversing(workloads.Register())
	staleFollower := func(ctx context.Context, node string, call harness.Call, serve func() (harness.Result, error)) (harness.Result, error) {
		if node == "n2" && call.F == "read" {
			return w.Invoke(ctx, newStore(), call)
		}
		return serve()
	}
	if run := runAgainst(t, w, staleFollower, withoutContract, light); run.Verdict != harness.Invalid || !run.notes(templateHint) {
		t.Errorf("%s (%s), with the notes %q", run.Verdict, run.Reason, run.Notes)
	}
}

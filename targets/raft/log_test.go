package raft

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/workloads"
)

var _ workloads.WatchClient = (*Client)(nil)

func TestSubscriptionsDeliverWhatTheNodeHasApplied(t *testing.T) {
	n := &node{state: newState()}
	for i, c := range []request{
		{Op: opAppendRecord, Key: "a", Value: 7}, {Op: opAppendRecord, Key: "b", Value: 8}, {Op: opAppendRecord, Key: "a", Value: 9},
		{Op: opDeleteRecord, Key: "a", Value: 7}, {Op: opDeleteRecord, Key: "a", Value: 7}, {Op: opDeleteRecord, Key: "a", Value: 8},
	} {
		r := n.state.Apply(entry(t, uint64(i+1), c)).(response)
		if r.ConditionFailed != (i >= 4) {
			t.Errorf("%+v: %+v", c, r)
		}
	}

	n.subscribe(request{Key: "a", From: 2, Client: 1, Old: 2})
	late := []response{n.subscribe(request{Key: "b", From: 1, Client: 1, Old: 1}), n.poll(request{Client: 1, Old: 1, Value: 9})}
	for _, r := range append(late, n.poll(request{Client: 2, Old: 2, Value: 9})) {
		if r.Outcome != notApplied {
			t.Errorf("a request of another subscription was served: %+v", r)
		}
	}
	for _, want := range [][]int64{{3, 9}, {4, -7}, nil} {
		if r := n.poll(request{Client: 1, Old: 2, Value: 1}); r.Outcome != done || !slices.Equal(r.Elements, want) {
			t.Errorf("polled %+v, want %v", r, want)
		}
	}
}

// The correct service gets the same faults and the same snapshots as each bug.
func TestBugsOfLogsAreFoundAndTheCorrectServicePasses(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates two runs for each bug")
	}
	const maxSeeds = 5
	for bug, anomalies := range map[string][]string{
		"snapshot-gap": {logs.SkippedRecord}, "log-replay": {logs.RecordBeforeStart}, "lost-delete": {logs.SkippedRecord},
		// The next leader uses the offset of an uncommitted record either for its own no-op or for another record.
		"early-delivery": {logs.SkippedRecord, logs.OffsetConflict},
	} {
		t.Run(bug, func(t *testing.T) {
			if bug != "snapshot-gap" {
				testtier.Slow(t)
			}
			t.Parallel()
			planted := named(t, "raft/"+bug).(target)
			test := harness.Test{Target: planted, Nodes: 3, Seed: 1, TimeLimit: 10 * time.Second}
			r := simulate(t, test, "")
			isExpected := func(f harness.Finding) bool { return slices.Contains(anomalies, f.Name) }
			for test.Seed < maxSeeds && !slices.ContainsFunc(r.Findings, isExpected) {
				test.Seed++
				r = simulate(t, test, "")
			}
			if !slices.ContainsFunc(r.Findings, isExpected) || r.Verdict != harness.Invalid {
				t.Errorf("want %q, got %s: %s", anomalies, r.Verdict, r.Reason)
			}

			correct := planted
			correct.args = planted.args[len([]string{"-bug", bug}):]
			test.Target = correct
			if r := simulate(t, test, ""); r.Verdict != harness.Valid {
				t.Errorf("without the bug: %s: %s", r.Verdict, r.Reason)
			}
		})
	}
}

package workloads_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func judgeLog(t *testing.T, rec harness.Recorded, promises ...harness.Guarantee) harness.Results {
	t.Helper()
	rec.Info.Promises = promises
	return harness.Judge(t.Context(), rec, logs.Checker(), harness.Budget{})
}

func TestUnreadRecordsMatterOnlyIfDurabilityIsHeld(t *testing.T) {
	const unread = 590 // of about 600 records
	s := &logServer{first: 1, hides: func(_ *logClient, r [2]int64) bool { return r[0] > unread }}
	rec := *runLog(t, s, harness.Test{Rate: 300}, harness.Unknown).Recorded

	rec.Info.Require.Guarantees = []harness.Guarantee{harness.Gapless}
	for promise, want := range map[harness.Guarantee]harness.Validity{
		harness.Nothing: harness.Valid, harness.InOrder: harness.Valid, harness.Durable: harness.Unknown, harness.OrderedLog: harness.Unknown,
	} {
		if res := judgeLog(t, rec, promise); res.Verdict != want {
			t.Errorf("with the promise %s: want %s, got %s: %s", promise, want, res.Verdict, res.Reason)
		}
	}
}

func TestALogMayStartAgainOnlyAfterAWipeOfAMajority(t *testing.T) {
	var wiped bool
	s := &logServer{first: 1, fail: func(c *logClient, _ string) error {
		c.server.mu.Lock()
		defer c.server.mu.Unlock()
		if c.server.loadEnded() && !wiped {
			wiped = true
			clear(c.server.logs)
		}
		return nil
	}}
	rec := *runLog(t, s, harness.Test{Rate: 300}, harness.Invalid).Recorded

	res := judgeLog(t, rec, harness.Linearizable, harness.OrderedLog)
	if lost := res.Findings[0]; lost.Name != consistency.LostWrite || !strings.Contains(res.Reason, "promises ordered-log") {
		t.Errorf("%s: %s", lost.Name, res.Reason)
	}

	// The server starts before the load, so it clears its logs shortly before the load ends.
	for nodes, isViolation := range map[string]bool{"n1": true, "n1 n2": false} {
		rec.History.Strikes = []history.Strike{{
			Fault: "wipe", Effects: history.Effects{ErasesDisks: true}, Nodes: strings.Fields(nodes), State: history.Healed, TookEffect: true,
			Began: logLoadTime - time.Second/4, Start: logLoadTime, Heal: logLoadTime, End: logLoadTime,
		}}
		res := judgeLog(t, rec, harness.OrderedLog)
		isViolated := func(f harness.Finding) bool { return f.Name == logs.OffsetConflict && f.Promised }
		if (res.Verdict == harness.Invalid) != isViolation || slices.ContainsFunc(res.Findings, isViolated) != isViolation {
			t.Errorf("after a wipe of %s: %s: %s", nodes, res.Verdict, res.Reason)
		}
	}
}

package rules_test

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

var _ = register(
	example{
		rule: "lasting-outage", fired: "invalid", missed: "valid",
		says: "n3 still served no writes",
		build: func(fires bool) *run {
			r := datastore()
			r.fail(writes, on("n3"), since(faultEnd))
			// A node that rejected all writes before the fault shows that healthy replicas do so.
			r.fail(writes, on("n1"), between(pick(fires, ms, 0), faultStart))
			return r
		},
	},
	example{
		rule: "unreadable-key", fired: "invalid", missed: "valid",
		says: "key k still could not be read",
		build: func(fires bool) *run {
			r := datastore()
			r.fail(final, on(r.Info.Nodes[:pick(fires, 3, 2)]...))
			return r
		},
	},
	example{
		rule: "recovered-in-time", fired: "unknown", missed: "valid",
		says: "did not recover in time for the final reads",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Recovered = false
			if !fires {
				r.History.Strikes = nil
			}
			return r
		},
	},
	example{
		rule: "recovery-tested", fired: "unknown", missed: "valid",
		says: "recovers could not be checked, because no fault was injected",
		build: func(fires bool) *run {
			r := datastore()
			r.require("recovers")
			if fires {
				r.History.Strikes = nil
			}
			return r
		},
	},
	example{
		rule: "available-at-end", fired: "unknown", missed: "valid",
		says: "the last operation succeeded at 17.9",
		build: func(fires bool) *run {
			r := datastore()
			r.skipRecoveryTest()
			r.drop(final)
			r.fail(since(pick(fires, 18*sec, 18*sec+ms)))
			return r
		},
	},
	example{
		rule: "slow-recovery", fired: "invalid", missed: "invalid",
		says: "if the server only needs more time to recover",
		build: func(fires bool) *run {
			r := laggingReplica(longestPause + ms)
			r.Info.Command = "./store"
			r.Events[0].Log = pick(fires, "", "replication has stopped")
			return r
		},
	},
)

func swaps(op *history.Pair) bool { return op.F == "cas" }

// withSwaps returns a run of a register in which each node also gets a cas every second, until the test of recovery has lasted 12 s.
// Each cas leaves the value as it is.
func withSwaps() *run {
	const testEnd = recoveryStart + 12*sec
	r := datastoreOf(registers)
	r.each(func(op *history.Pair) {
		op.Call += testEnd - finalStart
		op.Due = op.Call
		op.Return = op.Call + opLatency
	}, final)
	r.Info.FinalStart = testEnd
	r.Info.Recovery.End = testEnd

	for second := time.Duration(0); second < testEnd; second += sec {
		if second >= loadEnd && second <= recoveryStart {
			continue
		}
		value := min(second, recoveryStart+400*ms).Milliseconds() // of the latest write
		for i, node := range r.Info.Nodes {
			op := r.call("cas", node, second+time.Duration(i+1)*20*ms)
			op.Input = []int64{value, value}
			op.Recovery = second > recoveryStart
		}
	}
	return r
}

func TestEachKindOfOperationMustRecover(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*run)
		want   string
	}{
		"it works":               {func(*run) {}, "valid"},
		"it never works again":   {func(r *run) { r.fail(swaps, since(faultStart)) }, "invalid"},
		"it fails on one node":   {func(r *run) { r.fail(swaps, on("n3"), since(faultStart)) }, "invalid"},
		"it works again, late":   {func(r *run) { r.fail(swaps, between(faultStart, recoveryStart+11*sec)) }, "valid"},
		"it has never worked":    {func(r *run) { r.fail(swaps) }, "valid"},
		"it is not called again": {func(r *run) { r.fail(swaps, since(faultStart)); r.drop(swaps, since(recoveryStart+2*sec)) }, "valid"},
		"replicas turn it away":  {func(r *run) { r.fail(swaps, on("n3"), since(faultStart)); r.fail(swaps, on("n2")) }, "valid"},
		"its comparisons all fail": {func(r *run) {
			r.each(func(op *history.Pair) {
				op.Input = []int64{-1, -1}
				op.Outcome = history.Fail
				op.ConditionFailed = true
			}, swaps, since(faultStart))
		}, "valid"},
	} {
		r := withSwaps()
		c.change(r)
		expectVerdict(t, name, r, c.want)
	}
}

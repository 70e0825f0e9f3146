package rules_test

import (
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// outage returns a run in which no write succeeds after the heal.
func outage() *run {
	r := datastore()
	r.fail(writes, since(faultEnd))
	return r
}

var _ = register(
	example{
		rule: "outage-after-foreign-kill", fired: "unknown", missed: "invalid",
		says: "killed by something other than capsize",
		build: func(fires bool) *run {
			r := outage()
			r.event(record.Event{Kind: record.NodeKilled, Node: "n1", At: pick(fires, 0, -ms), Text: "out of memory"})
			return r
		},
	},
	example{
		rule: "outage-after-wipe", fired: "unknown", missed: "invalid",
		says: "the disks of a majority of the nodes were wiped",
		build: func(fires bool) *run {
			r := outage()
			r.wipe(r.Info.Nodes[:pick(fires, 2, 1)]...)
			return r
		},
	},
	example{
		rule: "outage-on-full-disk", fired: "unknown", missed: "invalid",
		says: "the disk of n1 ran out of space",
		build: func(fires bool) *run {
			r := outage()
			if fires {
				r.runOutOfSpace("n1", faultEnd)
			} else {
				r.inject("full", history.Effects{FillsDisks: true}, "n1")
			}
			return r
		},
	},
	example{
		rule: "outage-after-damage", fired: "unknown", missed: "invalid",
		says: "the system may depend on that node",
		build: func(fires bool) *run {
			r := outage()
			r.damage("n3")
			r.fail(writes, since(pick(fires, faultStart, faultStart+ms)))
			return r
		},
	},
	example{
		rule: "outage-needing-operator", fired: "unknown", missed: "invalid",
		says: "may need an operator (bootstrap the cluster again)",
		build: func(fires bool) *run {
			r := outage()
			r.Info.ManualRecovery = "bootstrap the cluster again"
			r.injectAt(10*sec, "pause", history.Effects{Pauses: true}, pick(fires, "n2", "n3"))
			return r
		},
	},
	example{
		rule: "outage-with-unreliable-timing", fired: "unknown", missed: "invalid",
		says: "the cluster was barely available before the first fault",
		build: func(fires bool) *run {
			r := outage()
			// Four successes cover 8% of the clients' time before the fault, and five cover 11%.
			r.fail(between(pick(fires, 400*ms, 500*ms), faultStart))
			return r
		},
	},
	example{
		rule: "only-copy-damaged", fired: "unknown", missed: "invalid",
		says: "its only copy may have been on the damaged node n3",
		build: func(fires bool) *run {
			r := datastore()
			r.fail(final)
			r.damage("n3")
			if !fires {
				r.fault().Damaged = nil // the fault found no file to damage
			}
			return r
		},
	},
	example{
		rule: "weak-evidence-of-outage", fired: "unknown", missed: "invalid",
		says: "n3 may still have been catching up",
		build: func(fires bool) *run {
			r := laggingReplica(pick(fires, longestPause, longestPause+ms))
			return r
		},
	},
	example{
		rule: "outage-without-heal", fired: "unknown", missed: "invalid",
		says: "writes still failed at the end of the run",
		build: func(fires bool) *run {
			r := outage()
			r.fault().State = pick(fires, history.Broken, history.Healed)
			return r
		},
	},
)

func TestAFailureOfCapsizesClientsIsNoOutage(t *testing.T) {
	for hasFailed, want := range map[bool]int{false: 1, true: 0} {
		r := datastore()
		r.fail(writes, inRecoveryTest)
		if hasFailed {
			r.event(record.Event{Kind: record.ClientFailed, Node: "n1", At: recoveryStart, Text: "it has run out of file descriptors"})
		}
		if j := judgeRun(t.Context(), r); len(j.Findings) != want {
			t.Errorf("the clients have failed: %t; %s", hasFailed, describe(j))
		}
	}
}

func TestARecoveryEndsTheNeedForAnOperator(t *testing.T) {
	for isPaced, want := range map[bool]string{false: "unknown", true: "invalid"} {
		r := datastore()
		r.Info.ManualRecovery = "bootstrap the cluster again"
		r.injectAt(10*sec, "pause", history.Effects{Pauses: true}, "n2")
		r.History.Strikes[1].Paced = isPaced
		r.relapse(facts.MinOutage)
		if j := judgeRun(t.Context(), r); j.Decision.Verdict.String() != want {
			t.Errorf("with paced=%t, the run is %s, want %s", isPaced, describe(j), want)
		}
	}
}

package main

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// minorChanges reach the notes, and the special cases of the rules that mainChanges reach.
var minorChanges = []change{
	{"causal", require("causal")},
	{"converges", require("converges")},
	{"one-node-converges", all(withOneNode, promise(harness.Durable, harness.Converges))},
	{"unclear", func(rec *harness.Recorded) { rec.History.Unclear = "a value was not understood" }},
	{"tied-times", all(imported(history.TiedTimes), require("linearizable"))},
	{"sessions-in-process-order", all(imported(history.ProcessOrder), require("read-your-writes,monotonic-reads,exactly-once"))},
	{"unsettled", func(rec *harness.Recorded) { rec.Info.Recovered = false }},
	{"with-options", func(rec *harness.Recorded) { rec.Info.Target += ",fsync=never" }},
	{"own-server-never-recovers", all(asOwnServer, lagging(""))},
	{"server-note", withServerNote},
	{"journal-remains", withJournalReplay("remains")},
	{"journal-disappears", withJournalReplay("disappears")},
	{"journal-inconclusive", withJournalReplay("inconclusive")},

	{"replication-stopped", lagging("cannot apply entry 7")},
	{"lagging-after-wipe", all(onAllNodes("wipe:all"), lagging(""))},
	{"lagging-after-excluded-fault", all(withPowerLoss, excludePowerLoss, lagging(""))},
	{"power-loss-excluded", all(withPowerLoss, excludePowerLoss)},
	{"outage-spared", all(needsOperator, eachFault(func(s *history.Strike) { s.Paced = true }))},
	{"operator-needed", all(needsOperator, withPowerLoss, lagging(""), neverRecovers)},
	{"long-outage", stopDuringFaults},
	{"never-healed", eachFault(leaveInPlace)},
	{"nothing-to-lose", all(withoutWrites, eachFault(func(s *history.Strike) { s.Prerequisites.EarlierWrite = true }))},
	{"no-concurrent-write", all(withoutWrites, eachFault(func(s *history.Strike) { s.Prerequisites.ConcurrentWrite = true }))},
	{"state-in-memory", all(withPowerLoss, midway(harness.Event{Kind: harness.StateOutsideDisk, Text: "/dev/shm/db", InMemory: true}))},
	{"shared-state-unplugged", all(withPowerLoss, withSharedState)},
	{"shared-state-wiped", all(onAllNodes("wipe:all"), withSharedState)},

	withEvent(harness.ChildCrashed),
	{"failure-logged", midway(harness.Event{Kind: harness.NodeLogged, Text: "a panic", Log: panicked.Log})},
	withEvent(harness.CallRefused),
	withEvent(harness.WaitsByClock),
	withEvent(harness.Reached),
	withEvent(harness.ReplicasRepaired),
	{"stalled-twice", all(withEvent(harness.Stalled).apply, withEvent(harness.Stalled).apply)},
	{"panicked-twice", all(midway(panicked), midway(panicked))},
	{"crashed-before-load", func(rec *harness.Recorded) { addEvent(rec, panicked, -time.Second) }},
	{"crashed-after-load", func(rec *harness.Recorded) { addEvent(rec, panicked, rec.History.Duration()+time.Second) }},
	{"crashed-without-space", midway(harness.Event{Kind: harness.NodeCrashed, Text: "exit status 1", Log: "write: no space left on device"})},
	{"call-refused-at-end", refuseCallAtEnd},
}

var panicked = harness.Event{
	Kind: harness.NodeCrashed,
	Text: "exit status 2",
	Log:  "panic: entry 7 is missing\n\ngoroutine 1 [running]:\nexample.com/db/wal.Open()\n\texample.com/db/wal/wal.go:812 +0x1d\n",
}

func withOneNode(rec *harness.Recorded) {
	node := first(rec.Info.Nodes)
	rec.Info.Nodes = []string{node}
	rec.Info.Roles = nil
	for i := range rec.History.Pairs {
		rec.History.Pairs[i].Node = node
	}
}

func asOwnServer(rec *harness.Recorded) {
	rec.Info.Command = "./server"
	rec.Info.Runtime = harness.NativeRuntime
}

// stopDuringFaults lets every operation time out during the faults, although a failover should be quick.
func stopDuringFaults(rec *harness.Recorded) {
	rec.Info.ExpectedFailover = 100 * time.Millisecond
	failing(func(p history.Pair) bool { return beginsInFault(p, rec) })(rec)
}

func beginsInFault(p history.Pair, rec *harness.Recorded) bool {
	return slices.ContainsFunc(rec.History.Strikes, func(s history.Strike) bool { return s.Overlaps(p.Call, p.Call) })
}

func withServerNote(rec *harness.Recorded) {
	rec.Info.Versions = map[string]string{}
	rec.Info.SetServers(harness.Servers{"": {SHA256: strings.Repeat("0", 64), Note: "the server was built from a cached copy"}})
}

func withJournalReplay(outcome string) edit {
	return func(rec *harness.Recorded) {
		rec.Info.JournalReplay = record.JournalReplay{Finding: consistency.LostWrite, Outcome: outcome}
	}
}

func excludePowerLoss(rec *harness.Recorded) {
	rec.Info.Exclusions = []harness.Exclusion{{Fault: "unplug"}}
}

func needsOperator(rec *harness.Recorded) {
	rec.Info.ManualRecovery = "bootstrap the cluster again"
}

func leaveInPlace(s *history.Strike) {
	if s.Struck() {
		s.State = history.Injected
		s.Heal = 0
		s.End = 0
	}
}

// withoutWrites removes the writes before the end of the last fault.
func withoutWrites(rec *harness.Recorded) {
	var end time.Duration
	for _, s := range rec.History.Strikes {
		end = max(end, s.End)
	}
	without(func(p history.Pair) bool { return p.Stores() && p.Call <= end })(rec)
}

func withSharedState(rec *harness.Recorded) {
	midway(harness.Event{Kind: harness.StateOutsideDisk, Text: "/shared/db", SharedBy: strings.Join(rec.Info.Nodes, ",")})(rec)
}

// refuseCallAtEnd puts only the findings in doubt that come after the history.
func refuseCallAtEnd(rec *harness.Recorded) {
	const action = "called fallocate, which is not supported"
	for _, node := range rec.Info.Nodes {
		refusal := harness.Event{Kind: harness.CallRefused, Node: node, Text: node + " " + action, Action: action}
		addEvent(rec, refusal, rec.History.Duration()+time.Second)
	}
	addEvent(rec, panicked, rec.History.Duration()+2*time.Second)
}

package rules_test

import (
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// plan adds a pause that was never injected.
func (r *run) plan(at time.Duration) {
	r.History.Strikes = append(r.History.Strikes, history.Strike{ID: 1, Fault: "pause", State: history.Planned, PlannedAt: at})
}

var _ = register(
	example{
		rule: "some-fault-worked", fired: "unknown", missed: "valid",
		says: "no write had been acknowledged yet",
		build: func(fires bool) *run {
			r := datastore()
			r.fault().Prerequisites.EarlierWrite = true
			r.drop(writes, between(pick(fires, 0, ms), faultStart))
			return r
		},
	},
	example{
		rule: "every-fault-worked", fired: "unknown", missed: "valid",
		says: "a fault never took effect: pause",
		build: func(fires bool) *run {
			r := datastore()
			r.plan(pick(fires, loadEnd-ms, loadEnd))
			return r
		},
	},
	example{
		rule: "idle-fault", fired: "valid", missed: "unknown",
		says: "a fault never took effect: pause",
		build: func(fires bool) *run {
			r := datastore()
			r.plan(pick(fires, loadEnd, loadEnd-ms))
			return r
		},
	},
	example{
		rule: "state-out-of-reach", fired: "unknown", missed: "valid",
		says: "does not count: n3 has files elsewhere",
		build: func(fires bool) *run {
			r := datastore()
			r.unplug("n3")
			r.event(record.Event{Kind: record.StateOutsideDisk, Node: "n3", Text: "n3 has files elsewhere", InMemory: !fires})
			return r
		},
	},
	example{
		rule: "state-on-disk", fired: "unknown", missed: "valid",
		says: "unplug may not have reached the system's state",
		build: func(fires bool) *run {
			r := datastore()
			r.injectAt(10*sec, "unplug", powerLoss, "n3")
			r.event(record.Event{Kind: record.StateOutsideDisk, Node: "n3", Text: "n3 has files elsewhere"})
			r.History.Strikes[1].Optional = !fires
			return r
		},
	},
	example{
		rule: "spared-power-loss", fired: "valid", missed: "valid",
		says: "the nodes never lost power together",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.ManualRecovery = "bootstrap the cluster again"
			r.unplug(r.Info.Nodes[:pick(fires, 2, 3)]...)
			r.fault().Paced = true
			return r
		},
	},
	example{
		rule: "untested-failover", fired: "valid", missed: "valid",
		says: "no failover was tested",
		build: func(fires bool) *run {
			r := datastore()
			r.fail(writes, between(faultStart, pick(fires, faultEnd, faultEnd-200*ms)))
			return r
		},
	},
)

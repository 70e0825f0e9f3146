package rules_test

import (
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

var _ = register(
	example{
		rule: "missed-metric", fired: "valid", missed: "valid",
		says: "p99=9ms was required, but the 99th percentile was 10",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Require.P99 = pick(fires, opLatency-ms, opLatency)
			return r
		},
	},
	example{
		rule: "metrics-measured", fired: "unknown", missed: "valid",
		says: "no fault was followed by enough time to measure recovery",
		build: func(fires bool) *run {
			r := datastore()
			r.require("recovery=5s")
			// Each node must get a request, which takes 400 ms, and the cluster must then work for a second.
			r.healAt(loadEnd - pick(fires, 1200*ms, 1400*ms))
			return r
		},
	},
	example{
		rule: "metrics-without-majority", fired: "unknown", missed: "valid",
		says: "pause and the damage to n3 together affected a majority",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Require.P99 = opLatency - ms
			r.damage("n3")
			r.injectAt(10*sec, "pause", history.Effects{Pauses: true}, pick(fires, "n2", "n3"))
			return r
		},
	},
	example{
		rule: "stalled-host", fired: "valid", missed: "valid",
		says: "capsize stalled for 2",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.Stalled, record.NodeLags), At: 10 * sec, For: 2 * sec})
			return r
		},
	},
	example{
		rule: "clock-artifacts", fired: "valid", missed: "valid",
		says: "Thread timer on n3 sleeps until a wall-clock time",
		build: func(fires bool) *run {
			r := datastore()
			r.inject("clock", history.Effects{ShiftsClocks: true}, "n3")
			if fires {
				r.event(record.Event{Kind: record.WaitsByClock, Node: "n3", At: 6 * sec, Text: "timer"})
			}
			return r
		},
	},
)

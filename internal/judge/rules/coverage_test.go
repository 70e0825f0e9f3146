package rules_test

import "github.com/capsize-dev/capsize/harness/record"

var _ = register(
	example{
		rule: "enough-operations", fired: "unknown", missed: "valid",
		says: "add succeeded 4 times",
		build: func(fires bool) *run {
			r := datastore()
			r.drop(writes, inLoad, since(pick(fires, 4*200*ms, 5*200*ms)))
			return r
		},
	},
	example{
		rule: "every-node-served", fired: "unknown", missed: "valid",
		says: "no operation succeeded on n1",
		build: func(fires bool) *run {
			r := datastore()
			r.fail(on("n1"), inLoad, since(pick(fires, 0, ms)))
			return r
		},
	},
	example{
		rule: "members-used", fired: "unknown", missed: "valid",
		says: "n4 has no clients",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.MembersUnused, record.Noticed), Text: "n4 has no clients"})
			return r
		},
	},
	example{
		rule: "regions-delayed", fired: "unknown", missed: "valid",
		says: "89% of the traffic between the regions",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Regions = record.Regions{Sizes: []int{2, 1}, RoundTrip: 5 * ms}
			r.Info.RegionBytes = 100
			r.Info.RegionBytesDelayed = pick[int64](fires, 89, 90)
			return r
		},
	},
	example{
		rule: "every-step-done", fired: "unknown", missed: "valid",
		says: "the replicas were not compared",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.StepOmitted, record.Noticed), Text: "the replicas were not compared"})
			return r
		},
	},
	example{
		rule: "incomplete-upgrade", fired: "valid", missed: "valid",
		says: "n3 still ran the old version",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Upgrades = []record.Upgrade{{From: "1.0", To: "1.1"}}
			for _, node := range r.Info.Nodes[:pick(fires, 2, 3)] {
				r.event(record.Event{Kind: record.NodeUpgraded, Node: node, At: 10 * sec, Text: "1.1"})
			}
			return r
		},
	},
	example{
		rule: "noticed-events", fired: "valid", missed: "valid",
		says: "a snapshot was sent",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.Noticed, record.Reached), At: sec, Text: "a snapshot was sent"})
			return r
		},
	},
)

package rules_test

import "github.com/capsize-dev/capsize/harness/record"

var _ = register(
	example{
		rule: "two-leaders", fired: "invalid", missed: "valid",
		says: "n1 and n2 were both leader in term 2",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: record.NodeLeads, Node: "n1", At: sec, Term: 2})
			r.event(record.Event{Kind: record.NodeLeads, Node: "n2", At: 6 * sec, Term: pick[uint64](fires, 2, 3)})
			return r
		},
	},
	example{
		rule: "different-entries", fired: "invalid", missed: "valid",
		says: "n1 and n2 applied different entries",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: record.NodeApplied, Node: "n1", At: sec, Index: 7, Hash: "a"})
			r.event(record.Event{Kind: record.NodeApplied, Node: "n2", At: 6 * sec, Index: pick[uint64](fires, 7, 8), Hash: "b"})
			return r
		},
	},
	example{
		rule: "removed-entry", fired: "invalid", missed: "valid",
		says: "n1 removed entry 7",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.NodeRemoved, record.NodeApplied), Node: "n1", At: 6 * sec, Index: 7})
			return r
		},
	},
	example{
		rule: "reports-of-damaged-node", fired: "valid", missed: "invalid",
		says: `did not count: "removed" on n3`,
		build: func(fires bool) *run {
			r := datastore()
			r.damage("n3")
			r.event(record.Event{Kind: record.NodeRemoved, Node: "n3", At: pick(fires, faultStart, faultStart-ms), Index: 7})
			return r
		},
	},
	example{
		rule: "reports-after-wipe", fired: "valid", missed: "invalid",
		says: `did not count: "removed" on n1`,
		build: func(fires bool) *run {
			r := datastore()
			r.wipe("n2", "n3")
			r.event(record.Event{Kind: record.NodeRemoved, Node: "n1", At: pick(fires, faultStart, faultStart-ms), Index: 7})
			return r
		},
	},
)

package rules_test

import "github.com/capsize-dev/capsize/harness/record"

var _ = register(
	example{
		rule: "crash", fired: "invalid", missed: "valid",
		says: "n1 crashed at",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.NodeCrashed, record.NodeStopped), Node: "n1", At: 6 * sec, Text: "exit status 2"})
			return r
		},
	},
	example{
		rule: "no-foreign-kills", fired: "unknown", missed: "valid",
		says: "something other than capsize killed n1",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: record.NodeKilled, Node: "n1", At: pick(fires, 0, -ms), Text: "out of memory"})
			return r
		},
	},
	example{
		rule: "logs-searched", fired: "unknown", missed: "valid",
		says: "could not search the log of n1",
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.LogUnread, record.Noticed), Node: "n1", Text: "permission denied"})
			return r
		},
	},
)

package rules_test

import "github.com/capsize-dev/capsize/harness/record"

var _ = register(
	example{
		rule: "failed-assertion", fired: "invalid", missed: "valid",
		says: `the assertion "the log has no gap" failed on n2`,
		build: func(fires bool) *run {
			r := datastore()
			r.event(record.Event{Kind: pick(fires, record.AssertionFailed, record.AssertionHeld), Node: "n2", At: 6 * sec, Text: "the log has no gap"})
			return r
		},
	},
	example{
		rule: "assertions-read", fired: "unknown", missed: "valid",
		says: "an assertion of client may be missing",
		build: func(fires bool) *run {
			r := ownTests()
			if fires {
				r.event(record.Event{Kind: record.AssertionsLost, Node: "client", At: 6 * sec, Text: "it wrote half a message"})
			}
			return r
		},
	},
	example{
		rule: "unmet-assertions", fired: "valid", missed: "valid",
		says: `not met in this run: "a write is retried"`,
		build: func(fires bool) *run {
			r := ownTests()
			r.event(record.Event{Kind: record.MarkerDeclared, Node: "client", Text: "a write is retried"})
			r.event(record.Event{Kind: record.Reached, Node: "store", At: 6 * sec, Text: pick(fires, "a read is retried", "a write is retried")})
			return r
		},
	},
)

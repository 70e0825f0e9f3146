package rules_test

import "github.com/capsize-dev/capsize/harness/history"

// garble makes a response that the client cannot parse.
func garble(op *history.Pair) {
	op.Outcome = history.Fail
	op.Malformed = true
	op.Error = "unexpected end of input"
}

var _ = register(
	example{
		rule: "anomaly", fired: "invalid", missed: "valid",
		says: "stale",
		build: func(fires bool) *run {
			r := datastore()
			r.readStale()
			// A read need not see a write that is still in progress.
			r.each(func(write *history.Pair) { write.Return += pick(fires, 89*ms, 91*ms) }, at(10*sec))
			return r
		},
	},
	example{
		rule: "corrupt-value", fired: "invalid", missed: "unknown",
		says: "returned a corrupt value",
		build: func(fires bool) *run {
			r := datastore()
			r.each(garble, at(pick(fires, faultStart-100*ms, faultStart+100*ms)))
			return r
		},
	},
)

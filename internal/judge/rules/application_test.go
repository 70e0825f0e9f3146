package rules_test

import (
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

var _ = register(
	example{
		rule: "rate-limited-requests", fired: "valid", missed: "valid",
		says: "a rate limit rejected 1 of",
		build: func(fires bool) *run {
			r := application()
			r.each(func(op *history.Pair) { op.RateLimited = fires }, at(faultStart))
			return r
		},
	},
	example{
		rule: "final-reads-not-limited", fired: "unknown", missed: "valid",
		says: "a rate limit kept the final reads from checking every key",
		build: func(fires bool) *run {
			r := application()
			r.fail(final)
			r.each(func(op *history.Pair) { op.RateLimited = true }, final)
			if !fires {
				r.call("read", "app1", finalStart+sec).Final = true
			}
			return r
		},
	},
	example{
		rule: "until-waited", fired: "unknown", missed: "valid",
		says: "the until of add never had to wait",
		build: func(fires bool) *run {
			r := application()
			r.fault().Paced = true
			r.each(func(op *history.Pair) { op.MatchedAtOnce = op.Outcome == history.OK }, writes)
			r.each(func(op *history.Pair) { op.MatchedAtOnce = fires }, at(0))
			return r
		},
	},
	example{
		rule: "unchecked-promise", fired: "valid", missed: "valid",
		says: "the promise linearizable was not checked",
		build: func(fires bool) *run {
			r := application()
			r.Info.Application.Requests = []record.Request{{Name: "add", Writes: true}, {Name: "read"}}
			r.promise(pick(fires, consistency.Linearizable, consistency.StaysUp))
			return r
		},
	},
)

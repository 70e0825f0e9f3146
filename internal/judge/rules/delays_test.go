package rules_test

import (
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
)

var _ = register(
	example{
		rule: "deferred-writes", fired: "valid", missed: "invalid",
		says: "applies writes after its response (202 Accepted)",
		build: func(fires bool) *run {
			r := application()
			r.event(record.Event{Kind: record.WritesDeferred, Text: "202 Accepted"})
			r.readStale()
			if fires {
				r.Info.Promises = nil
			}
			return r
		},
	},
	example{
		rule: "allowed-delays", fired: "valid", missed: "allowed",
		says: "the promises allow that, and the final reads were up to date",
		build: func(fires bool) *run {
			r := application()
			r.promise(consistency.ExactlyOnce)
			r.readStale()
			if !fires {
				r.drop(final)
				r.Info.FinalStart = 0
			}
			return r
		},
	},
	example{
		rule: "stale-cache", fired: "invalid", missed: "invalid",
		says: "the database may still have the lost writes",
		build: func(fires bool) *run {
			r := applicationOf(registers)
			// The final read returns an older value, or none at all.
			r.hide(pick(fires, since(loadEnd), always), final)
			return r
		},
	},
)

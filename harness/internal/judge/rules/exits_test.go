package rules_test

import "github.com/capsize-dev/capsize/harness/history"

const (
	panicLog     = "panic: index out of range\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:12 +0x1d"
	assertionLog = "store: wal.c:12: sync_wal: Assertion `rc == 0' failed."
)

var _ = register(
	example{
		rule: "refusal-to-start", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n1`,
		build: func(fires bool) *run {
			r := datastore()
			r.crash("n1", -sec).Log = pick(fires, "no peer is reachable", panicLog)
			return r
		},
	},
	example{
		rule: "failure-of-damaged-node", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n3`,
		build: func(fires bool) *run {
			r := datastore()
			r.damage("n3")
			r.crash("n3", pick(fires, faultStart, faultStart-ms))
			return r
		},
	},
	example{
		rule: "assertion-on-io-error", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n3`,
		build: func(fires bool) *run {
			r := datastore()
			r.inject("eio", history.Effects{FailsDisks: true}, "n3")
			r.crash("n3", pick(fires, faultEnd, faultEnd+ms)).Log = assertionLog
			return r
		},
	},
	example{
		rule: "failure-of-starved-node", fired: "valid", missed: "invalid",
		says: `did not count: "crashed" on n3`,
		build: func(fires bool) *run {
			r := datastore()
			r.inject("full", history.Effects{FillsDisks: true}, "n3")
			r.fault().MayEnd = true
			r.crash("n3", pick(fires, faultEnd, faultEnd+ms)).Log = panicLog
			return r
		},
	},
)

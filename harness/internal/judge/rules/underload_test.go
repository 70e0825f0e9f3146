package rules_test

var _ = register(
	example{
		rule: "worked-without-faults", fired: "unknown", missed: "valid",
		says: "the application did not work even without a fault",
		build: func(fires bool) *run {
			r := application()
			r.History.Strikes = nil
			// Of the 11 writes in the last 2 s, a fifth may fail.
			r.fail(writes, between(loadEnd-pick(fires, 3*200*ms, 2*200*ms), loadEnd))
			return r
		},
	},
	example{
		rule: "recoveries-decided", fired: "unknown", missed: "valid",
		says: "had neither failed nor fully recovered",
		build: func(fires bool) *run {
			r := application()
			// Of the 11 writes in the last 2 s, a fifth may fail.
			r.fail(writes, between(loadEnd-pick(fires, 3*200*ms, 2*200*ms), loadEnd))
			return r
		},
	},
	example{
		rule: "failure-under-load", fired: "invalid", missed: "unknown",
		says: "the application stayed down",
		build: func(fires bool) *run {
			r := application()
			// Most of the 30 writes in the second half of the time after the heal must fail.
			r.fail(writes, between(loadEnd-pick(fires, 16*200*ms, 15*200*ms), loadEnd))
			return r
		},
	},
	example{
		rule: "waiting-writes", fired: "invalid", missed: "invalid",
		says: "the writes may still be waiting to be applied",
		build: func(fires bool) *run {
			r := application()
			r.Info.LongestRead = 1000 // otherwise the reads would seem to be paginated
			r.Info.UnderLoad.ShowsWork = true
			r.Info.UnderLoad.Relieved = loadEnd
			r.Info.ExtendedUntil = loadEnd + 2*recoveryTimeout
			// Work has stalled if no write of the last 10 s of the load is applied.
			r.hide(since(pick(fires, loadEnd-10*sec, loadEnd-10*sec+ms)), always)
			return r
		},
	},
)

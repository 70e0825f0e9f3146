package rules_test

var _ = register(
	example{
		rule: "worked-without-faults", fired: "unknown", missed: "valid",
		says: "the application did not work even without a fault",
		build: func(fires bool) *run {
			r := application()
			r.History.Strikes = nil
			r.serve(duringFault)
			// Most of the 11 writes in the last 2 s must succeed, and a fifth failure gets a note.
			r.fail(writes, between(loadEnd-pick(fires, 6*200*ms, 4*200*ms), loadEnd))
			return r
		},
	},
)

package rules_test

var _ = register(
	example{
		rule: "survival", fired: "invalid", missed: "valid",
		says: "add requests failed while db was paused",
		build: func(fires bool) *run {
			r := application()
			r.require(pick(fires, "add survives db", "read survives db"))
			return r
		},
	},
	example{
		rule: "dependency-noticed", fired: "unknown", missed: "valid",
		says: "no request noticed the faults of db",
		build: func(fires bool) *run {
			r := application()
			r.fault().Paced = true
			if fires {
				r.serve(writes, duringFault)
			}
			return r
		},
	},
)

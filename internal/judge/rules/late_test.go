package rules_test

var _ = register(
	example{
		rule: "late-writes", fired: "unknown", missed: "invalid",
		says: "the missing writes may only be late",
		build: func(fires bool) *run {
			r := datastore()
			r.hide(inRecoveryTest, since(loadEnd))
			r.Info.CatchingUp = fires
			return r
		},
	},
	example{
		rule: "lagging-queues", fired: "unknown", missed: "invalid",
		says: "the missing elements may only be late",
		build: func(fires bool) *run {
			r := datastoreOf(queues)
			r.hide(inRecoveryTest, since(loadEnd))
			r.Info.Recovered = !fires
			return r
		},
	},
	example{
		rule: "final-wait", fired: "invalid", missed: "invalid",
		says: "the final reads waited 2",
		build: func(fires bool) *run {
			r := datastore()
			r.loseWrite()
			r.Info.FinalRepeats = pick(fires, 1, 0)
			return r
		},
	},
)

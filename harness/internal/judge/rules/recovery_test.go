package rules_test

var _ = register(
	example{
		rule: "lasting-outage", fired: "invalid", missed: "valid",
		says: "n3 still served no writes",
		build: func(fires bool) *run {
			r := datastore()
			r.fail(writes, on("n3"), since(faultEnd))
			// A node that rejected all writes before the fault shows that healthy replicas do so.
			r.fail(writes, on("n1"), between(pick(fires, ms, 0), faultStart))
			return r
		},
	},
	example{
		rule: "unreadable-key", fired: "invalid", missed: "valid",
		says: "key k still could not be read",
		build: func(fires bool) *run {
			r := datastore()
			r.fail(final, on(r.Info.Nodes[:pick(fires, 3, 2)]...))
			return r
		},
	},
	example{
		rule: "recovered-in-time", fired: "unknown", missed: "valid",
		says: "did not recover in time for the final reads",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Recovered = false
			if !fires {
				r.History.Strikes = nil
			}
			return r
		},
	},
	example{
		rule: "recovery-tested", fired: "unknown", missed: "valid",
		says: "recovers could not be checked, because no fault was injected",
		build: func(fires bool) *run {
			r := datastore()
			r.require("recovers")
			if fires {
				r.History.Strikes = nil
			}
			return r
		},
	},
	example{
		rule: "available-at-end", fired: "unknown", missed: "valid",
		says: "the last operation succeeded at 17.9",
		build: func(fires bool) *run {
			r := datastore()
			r.skipRecoveryTest()
			r.drop(final)
			r.fail(since(pick(fires, 18*sec, 18*sec+ms)))
			return r
		},
	},
	example{
		rule: "slow-recovery", fired: "invalid", missed: "invalid",
		says: "if the server only needs more time to recover",
		build: func(fires bool) *run {
			r := laggingReplica(longestPause + ms)
			r.Info.Command = "./store"
			r.Events[0].Log = pick(fires, "", "replication has stopped")
			return r
		},
	},
)

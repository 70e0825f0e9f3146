package rules_test

import "time"

// backlog returns a run that leaves some elements in its queue. The final reads take three.
func backlog(elements int) *run {
	r := datastoreOf(queues)
	r.fail(reads, between(loadEnd-time.Duration(elements)*200*ms, loadEnd))
	return r
}

var _ = register(
	example{
		rule: "every-key-read", fired: "unknown", missed: "valid",
		says: "did not drain 1 queue, so 1 acknowledged element",
		build: func(fires bool) *run {
			r := backlog(pick(fires, 4, 3))
			return r
		},
	},
	example{
		rule: "undrained-queues", fired: "valid", missed: "valid",
		says: "did not drain 1 queue, so 1 acknowledged element",
		build: func(fires bool) *run {
			r := backlog(pick(fires, 4, 3))
			r.Info.FinalDrains = false
			return r
		},
	},
)

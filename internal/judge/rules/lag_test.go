package rules_test

import (
	"time"

	"github.com/capsize-dev/capsize/harness/record"
)

// longestPause is how long a replica may make no progress: 10 s plus twice the expected failover time.
const longestPause = 20 * sec

// laggingReplica returns a run in which n3 has made no progress for some time since the end of the load.
func laggingReplica(pause time.Duration) *run {
	r := datastore()
	r.Info.Recovered = false
	r.event(record.Event{Kind: record.NodeLags, Node: "n3", At: loadEnd + pause, For: pause, Text: "7 entries behind"})
	return r
}

var _ = register(
	example{
		rule: "stuck-replica", fired: "invalid", missed: "unknown",
		says: "n3 had not caught up",
		build: func(fires bool) *run {
			r := laggingReplica(longestPause + ms)
			// Only a replica that is still behind after the test of recovery counts.
			r.Info.Recovery.End = r.Events[0].At - pick(fires, ms, 0)
			return r
		},
	},
	example{
		rule: "broken-replica", fired: "unknown", missed: "invalid",
		says: "the disk of n3 was wiped",
		build: func(fires bool) *run {
			r := laggingReplica(longestPause + ms)
			r.wipe(pick(fires, "n3", "n2"))
			return r
		},
	},
)

package rules_test

import (
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

func (r *run) runOutOfSpace(node string, at time.Duration) {
	r.event(record.Event{Kind: record.DiskFull, Node: node, At: at, Text: "/data"})
}

var _ = register(
	example{
		rule: "full-disk", fired: "unknown", missed: "valid",
		says: "the disk of n3 ran out of space",
		build: func(fires bool) *run {
			r := datastore()
			r.inject("full", history.Effects{FillsDisks: true}, pick(fires, "n2", "n3"))
			r.fault().MayEnd = true
			r.crash("n3", 6*sec).Log = "write wal: no space left on device"
			return r
		},
	},
	example{
		rule: "failure-on-full-disk", fired: "unknown", missed: "invalid",
		says: `did not count: "crashed" on n1`,
		build: func(fires bool) *run {
			r := datastore()
			r.crash("n1", 10*sec)
			r.runOutOfSpace("n1", pick(fires, 12*sec, 12*sec+ms))
			return r
		},
	},
	example{
		rule: "enough-disk-space", fired: "unknown", missed: "valid",
		says: "the disk of n1 ran out of space",
		build: func(fires bool) *run {
			r := datastore()
			r.runOutOfSpace("n1", 10*sec)
			if fires {
				r.crash("n1", 11*sec)
			}
			return r
		},
	},
)

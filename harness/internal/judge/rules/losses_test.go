package rules_test

import (
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
)

var _ = register(
	example{
		rule: "wiped-majority", fired: "allowed", missed: "invalid",
		says: "the disks of a majority of the nodes were wiped",
		build: func(fires bool) *run {
			r := datastore()
			r.wipe(r.Info.Nodes[:pick(fires, 2, 1)]...)
			r.loseWrite()
			return r
		},
	},
	example{
		rule: "excluded-fault", fired: "allowed", missed: "invalid",
		says: "the promises of store do not cover power loss",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Exclusions = []consistency.Exclusion{{Fault: "unplug"}}
			r.unplug("n3")
			r.loseWrite()
			if !fires {
				r.event(record.Event{Kind: record.ReplicasInSync, Node: "n3", At: faultStart, InSync: "n1"})
			}
			return r
		},
	},
)

package rules_test

import (
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

var _ = register(
	example{
		rule: "run-finished", fired: "unknown", missed: "valid",
		says: "the run was interrupted",
		build: func(fires bool) *run {
			r := datastore()
			r.Info.Status = pick(fires, "interrupted", "done")
			return r
		},
	},
	example{
		rule: "responses-checked", fired: "unknown", missed: "valid",
		says: "the client could not parse the result",
		build: func(fires bool) *run {
			r := datastore()
			r.each(garble, at(10*sec+100*ms))
			r.each(func(op *history.Pair) { op.Malformed = fires }, at(10*sec+100*ms))
			return r
		},
	},
	example{
		rule: "guarantees-decided", fired: "unknown", missed: "valid",
		says: "detects-damage could not be checked",
		build: func(fires bool) *run {
			r := datastore()
			r.require("detects-damage")
			r.damage("n3")
			if fires {
				r.fault().Damaged = nil // the fault found no file to damage
			}
			return r
		},
	},
	example{
		rule: "otherwise-inconclusive", fired: "allowed", missed: "unknown",
		says: "otherwise the run is inconclusive: the cluster did not recover",
		build: func(fires bool) *run {
			r := datastore()
			r.promise(consistency.Nothing)
			r.loseWrite()
			r.Info.Recovered = false
			r.require(pick(fires, "", "stays-up"))
			return r
		},
	},
)

package rules_test

import (
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
)

var _ = register(
	example{
		rule: "failed-check", fired: "invalid", missed: "unknown",
		says: "failed",
		build: func(fires bool) *run {
			r := application()
			r.Info.Invariants = []record.InvariantResult{{Name: "stock", Verdict: pick(fires, consistency.Invalid, consistency.Unknown)}}
			return r
		},
	},
	example{
		rule: "checks-decided", fired: "unknown", missed: "valid",
		says: "was not decided",
		build: func(fires bool) *run {
			r := application()
			r.Info.Invariants = []record.InvariantResult{{Name: "stock", Verdict: pick(fires, consistency.Unknown, consistency.Valid)}}
			return r
		},
	},
)

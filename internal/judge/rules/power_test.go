package rules_test

import (
	"context"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// planting returns a checker that finds a history valid, and tries to notice a lost write in each of its first 100 operations.
func planting(try func(op int) consistency.Planted) consistency.Checker {
	plant := func(op int) []consistency.Violation {
		if op >= 100 {
			return nil
		}
		return []consistency.Violation{{Kind: consistency.LostWrite, Try: func() consistency.Planted { return try(op) }}}
	}
	return consistency.CheckerFunc("stub", consistency.Linearizable, func(context.Context, history.History) (consistency.Verdict, error) {
		return consistency.Verdict{Validity: consistency.Valid, Plant: plant}, nil
	})
}

// noticing returns a checker that notices a percentage of the planted violations.
func noticing(percent int) consistency.Checker {
	return planting(func(op int) consistency.Planted {
		if op < percent {
			return consistency.Found
		}
		return consistency.Missed
	})
}

var _ = register(
	example{
		rule: "power-measured", fired: "unknown", missed: "valid",
		says: "the measurement of the detection power failed",
		build: func(fires bool) *run {
			r := datastore()
			r.checker = planting(func(op int) consistency.Planted {
				if fires && op == 99 {
					panic("a bug in the checker")
				}
				return consistency.Found
			})
			return r
		},
	},
	example{
		rule: "enough-power", fired: "unknown", missed: "valid",
		says: "a lost write could have gone undetected: the checker missed 51%",
		build: func(fires bool) *run {
			r := datastore()
			r.checker = noticing(pick(fires, 49, 50))
			return r
		},
	},
	example{
		rule: "weak-history", fired: "valid", missed: "valid",
		says: "the checker detected at most 49%",
		build: func(fires bool) *run {
			r := datastore()
			r.Info = record.RunInfo{} // an imported history
			r.checker = noticing(pick(fires, 49, 50))
			return r
		},
	},
)

package harness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// StateOnDisk is the [CoverageRule] that is not met if the server kept its state where a disk fault does not act.
const StateOnDisk = "the disk faults could reach the system's state"

// discountOutOfReach returns the strikes of a run, of which those that could not reach the system's state have had no effect.
func discountOutOfReach(rec facts.Record) []history.Strike {
	strikes := slices.Clone(rec.History.Strikes)
	for i, s := range strikes {
		if e, ok := facts.StateOutOfReach(s, rec); ok {
			strikes[i].TookEffect = false
			strikes[i].Evidence = e.Text
		}
	}
	return strikes
}

// judgeReach adds an unmet rule if one of the faults that never took effect could not reach the system's state. The rule comes first,
// because no longer or repeated run can meet it.
func (res *Results) judgeReach(rec facts.Record, idle []facts.IdleFault) {
	for _, s := range rec.History.Strikes {
		e, ok := facts.StateOutOfReach(s, rec)
		if ok && slices.ContainsFunc(idle, func(f facts.IdleFault) bool { return f.Name == s.Fault }) {
			rule := CoverageRule{Rule: StateOnDisk, Detail: s.Fault + " may not have reached the system's state: " + e.Text}
			res.Coverage = slices.Insert(res.Coverage, 0, rule)
			return
		}
	}
}

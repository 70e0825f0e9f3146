package harness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// StateOnDisk is the [CoverageRule] that is not met if the server kept its state where a disk fault does not act.
const StateOnDisk = "the disk faults could reach the system's state"

// stateOutOfReach returns the event that shows why a strike could not reach the state of its nodes, if there is one. The nodes of a
// role run the same server, so the files of one stand for all.
func stateOutOfReach(s history.Strike, rec Recorded) (Event, bool) {
	if !s.Struck() || !s.Effects.NeedsStateOnDisk() {
		return Event{}, false
	}
	for _, e := range rec.Events {
		if e.Kind != StateOutsideDisk || e.InMemory && s.Effects.LosesPower() {
			continue
		}
		role := rec.Info.Roles.Of(e.Node).Name
		if slices.ContainsFunc(s.Nodes, func(node string) bool { return rec.Info.Roles.Of(node).Name == role }) {
			return e, true
		}
	}
	return Event{}, false
}

// discountOutOfReach returns the strikes of a run, of which those that could not reach the system's state have had no effect.
func discountOutOfReach(rec Recorded) []history.Strike {
	strikes := slices.Clone(rec.History.Strikes)
	for i, s := range strikes {
		if e, ok := stateOutOfReach(s, rec); ok {
			strikes[i].TookEffect = false
			strikes[i].Evidence = e.Text
		}
	}
	return strikes
}

// judgeReach adds an unmet rule if one of the faults that never took effect could not reach the system's state. The rule comes first,
// because no longer or repeated run can meet it.
func (res *Results) judgeReach(rec Recorded, idle []idleFault) {
	for _, s := range rec.History.Strikes {
		e, ok := stateOutOfReach(s, rec)
		if ok && slices.ContainsFunc(idle, func(f idleFault) bool { return f.name == s.Fault }) {
			rule := CoverageRule{Rule: StateOnDisk, Detail: s.Fault + " may not have reached the system's state: " + e.Text}
			res.Coverage = slices.Insert(res.Coverage, 0, rule)
			return
		}
	}
}

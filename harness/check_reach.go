package harness

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
)

// StateOnDisk is the [CoverageRule] that is not met if the server kept its state where a disk fault does not act.
const StateOnDisk = "the disk faults could reach the system's state"

// stateOutOfReach returns the event that shows why a strike could not reach the state of its nodes, if there is one. The nodes of a
// role run the same server, so the files of one stand for all.
func stateOutOfReach(s history.Strike, rec Case) (Event, bool) {
	if !s.Struck() {
		return Event{}, false
	}
	for _, e := range rec.Events {
		if e.Kind != StateOutsideDisk || !misses(s.Effects, e, rec) {
			continue
		}
		role := rec.Info.Roles.Of(e.Node).Name
		if slices.ContainsFunc(s.Nodes, func(node string) bool { return rec.Info.Roles.Of(node).Name == role }) {
			return e, true
		}
	}
	return Event{}, false
}

// misses reports whether a fault that is about a node's files leaves those of a [StateOutsideDisk] event untested.
//
// For a shared volume, the power loss of only some nodes is a crash. That is all that can happen to them while the volume has power, but
// it must not pass for a test of fsync. So it counts only in a run in which the volume has lost power too.
func misses(fault history.Effects, files Event, rec Case) bool {
	switch {
	case files.SharedBy != "" && fault.LosesPower():
		return !lostPowerTogether(strings.Split(files.SharedBy, ","), rec.History)
	case files.SharedBy != "" && wipes(fault):
		return true
	case files.InMemory && fault.LosesPower():
		return false
	}
	return fault.NeedsStateOnDisk()
}

// lostPowerTogether reports whether one power loss hit all of some nodes.
func lostPowerTogether(nodes []string, h history.History) bool {
	return slices.ContainsFunc(h.Strikes, func(s history.Strike) bool {
		isSpared := func(node string) bool { return !slices.Contains(s.Nodes, node) }
		return s.Struck() && s.TookEffect && s.Effects.LosesPower() && !slices.ContainsFunc(nodes, isSpared)
	})
}

// discountOutOfReach returns the strikes of a run, of which those that could not reach the system's state have had no effect.
func discountOutOfReach(rec Case) []history.Strike {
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
func (res *Results) judgeReach(rec Case, idle []idleFault) {
	for _, s := range rec.History.Strikes {
		e, ok := stateOutOfReach(s, rec)
		if ok && slices.ContainsFunc(idle, func(f idleFault) bool { return f.name == s.Fault }) {
			rule := CoverageRule{Rule: StateOnDisk, Detail: s.Fault + " may not have reached the system's state: " + e.Text}
			res.Coverage = slices.Insert(res.Coverage, 0, rule)
			return
		}
	}
}

package facts

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
)

// StateOutOfReach returns the event that shows why a strike could not reach the state of its nodes, if there is one. The nodes of a
// role run the same server, so the files of one stand for all.
func StateOutOfReach(s history.Strike, rec Record) (record.Event, bool) {
	if !s.Struck() {
		return record.Event{}, false
	}
	for _, e := range rec.Events {
		if e.Kind != record.StateOutsideDisk || !misses(s.Effects, e, rec) {
			continue
		}
		role := rec.Info.Roles.Of(e.Node).Name
		if slices.ContainsFunc(s.Nodes, func(node string) bool { return rec.Info.Roles.Of(node).Name == role }) {
			return e, true
		}
	}
	return record.Event{}, false
}

// misses reports whether a fault that is about a node's files leaves those of a [record.StateOutsideDisk] event untested.
//
// For a shared volume, the power loss of only some nodes is a crash. That is all that can happen to them while the volume has power, but
// it must not pass for a test of fsync. So it counts only in a run in which the volume has lost power too.
func misses(fault history.Effects, files record.Event, rec Record) bool {
	switch {
	case files.SharedBy != "" && fault.LosesPower():
		return !lostPowerTogether(strings.Split(files.SharedBy, ","), rec.History)
	case files.SharedBy != "" && Wipes(fault):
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

package facts

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
)

// Upgrades lists the nodes that were to be upgraded.
func Upgrades(rec Record) []record.NodeUpgrade {
	var all []record.NodeUpgrade
	for _, node := range rec.Info.Nodes {
		role := rec.Info.Roles.Of(node).Name
		i := slices.IndexFunc(rec.Info.Upgrades, func(u record.Upgrade) bool { return u.Role == role })
		if i < 0 {
			continue
		}

		planned := rec.Info.Upgrades[i]
		one := record.NodeUpgrade{Node: node, From: planned.From, To: planned.To}
		if role == "" { // with roles, it lists the servers of all
			one.From = cmp.Or(one.From, rec.Info.Versions["server"])
		}
		one.From = cmp.Or(one.From, "the old version")
		if e, found := UpgradeOf(node, rec.Events); found {
			one.AtMS = new(latency.Millis(e.At))
		}
		all = append(all, one)
	}
	return all
}

// UpgradeOf returns the event at which a node was upgraded.
func UpgradeOf(node string, events []record.Event) (record.Event, bool) {
	i := slices.IndexFunc(events, func(e record.Event) bool { return e.Kind == record.NodeUpgraded && e.Node == node })
	if i < 0 {
		return record.Event{}, false
	}
	return events[i], true
}

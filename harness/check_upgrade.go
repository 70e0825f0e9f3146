package harness

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/internal/prose"
)

// recordUpgrades lists the nodes that were to be upgraded, and notes those that were not.
func (res *Results) recordUpgrades(rec facts.Record) {
	var left []string
	for _, node := range rec.Info.Nodes {
		role := rec.Info.Roles.Of(node).Name
		i := slices.IndexFunc(rec.Info.Upgrades, func(u Upgrade) bool { return u.Role == role })
		if i < 0 {
			continue
		}

		planned := rec.Info.Upgrades[i]
		one := NodeUpgrade{Node: node, From: planned.From, To: planned.To}
		if role == "" { // with roles, it lists the servers of all
			one.From = cmp.Or(one.From, rec.Info.Versions["server"])
		}
		one.From = cmp.Or(one.From, "the old version")
		if e, found := upgradeOf(node, rec.Events); found {
			one.AtMS = new(millis.Of(e.At))
		} else {
			left = append(left, node)
		}
		res.Upgrades = append(res.Upgrades, one)
	}

	if len(left) > 0 {
		res.Notes = append(res.Notes, fmt.Sprintf("the upgrade was incomplete: %s still ran the old version at the end", prose.And(left)))
	}
}

func upgradeOf(node string, events []Event) (Event, bool) {
	i := slices.IndexFunc(events, func(e Event) bool { return e.Kind == NodeUpgraded && e.Node == node })
	if i < 0 {
		return Event{}, false
	}
	return events[i], true
}

// afterUpgrade returns " after its upgrade to VERSION" if the node of an event ran the new version by then, and otherwise "".
func afterUpgrade(e Event, rec facts.Record) string {
	if upgrade, found := upgradeOf(e.Node, rec.Events); found && upgrade.At <= e.At {
		return " after its upgrade to " + upgrade.Text
	}
	return ""
}

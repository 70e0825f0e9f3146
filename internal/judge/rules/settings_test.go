package rules_test

import (
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
)

var _ = register(
	example{
		rule: "risky-setting", fired: "invalid", missed: "invalid",
		says: "with fsync=off, a write is acknowledged before it is on disk; set it to on",
		build: func(fires bool) *run {
			r := datastore()
			r.unplug("n1", "n2", "n3")
			r.loseWrite()
			sync := hazard.Setting{Name: "fsync", Value: "off"}.RiskyIf(fires, hazard.Unsynced(hazard.LossInPowerLoss, "set it to on"))
			r.event(record.Event{Kind: record.SettingSeen, At: -sec, Setting: &sync})
			return r
		},
	},
)

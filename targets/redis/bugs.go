package redis

import "github.com/capsize-dev/capsize/harness"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "Redis cannot restart with zeros in its log", Page: "docs/evidence/datastores.md#redis",
		Versions: []string{"7.0.15"}, Guarantee: harness.StaysUp,
		Conditions: "a failed fsync, or a power loss that keeps the size of the append-only file",
		Realism:    harness.WithRealProcesses, Caveat: "after a power loss only in simulation",
		Signature: harness.Signature{
			Anomalies: harness.CannotRestart(), Faults: []string{"unplug", "eio"}, Log: "Bad file format reading the append only file",
		},
	}}
}

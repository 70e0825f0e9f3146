package cassandra

import "github.com/capsize-dev/capsize/harness"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title:    "Cassandra cannot restart after an interrupted compaction (CASSANDRA-21673)",
		Page:     "docs/evidence/cassandra.md#the-log-of-a-compaction-is-not-fsynced",
		Versions: []string{"5.0.9"}, Guarantee: harness.StaysUp,
		Conditions: "a power loss while a compaction deletes its input files",
		Realism:    harness.WithRealProcesses, Caveat: "in simulation, the node can also lose the compacted data",
		Signature: harness.Signature{Anomalies: harness.CannotRestart(), Faults: []string{"unplug"}, Log: "Incomplete fileset detected"},
	}, {
		Title:    "Cassandra loses a new segment of its commit log (CASSANDRA-21673)",
		Page:     "docs/evidence/cassandra.md#the-directory-of-the-commit-log-is-not-fsynced",
		Versions: []string{"5.0.9"}, Guarantee: harness.Durable,
		Conditions: "a power loss after a restart",
		Realism:    harness.InSimulation, Caveat: "not expected on ext4",
	}, {
		Title:    "Cassandra cannot restart with an unused segment of its commit log",
		Page:     "docs/evidence/cassandra.md#a-segment-without-a-header-prevents-a-restart",
		Versions: []string{"5.0.9"}, Guarantee: harness.StaysUp,
		Conditions: "a power loss while the node restarts after a crash",
		Realism:    harness.WithRealProcesses,
		Signature:  harness.Signature{Anomalies: harness.CannotRestart(), Faults: []string{"unplug"}, Log: "Could not read commit log descriptor"},
	}}
}

package cassandra

import "github.com/capsize-dev/capsize/harness"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title:    "Cassandra cannot restart after an interrupted compaction (CASSANDRA-21673)",
		Page:     "docs/evidence/cassandra.md#the-log-of-a-compaction-is-not-fsynced",
		Versions: []string{"5.0.9"}, Guarantee: harness.StaysUp,
		Conditions: "a power loss while a compaction deletes its input files",
		Realism:    harness.WithRealProcesses,
		Signature:  harness.Signature{Anomalies: harness.CannotRestart(), Faults: []string{"unplug"}, Log: "Unexpected disk state"},
	}}
}

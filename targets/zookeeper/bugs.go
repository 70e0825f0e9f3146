package zookeeper

import "github.com/capsize-dev/capsize/harness"

const evidence = "docs/evidence/datastores.md"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "ZooKeeper loses writes or cannot restart", Page: evidence + "#no-directory-is-synced",
		Versions: []string{"3.8.0"}, Guarantee: harness.Durable,
		Conditions: "a power loss soon after an election or after a new log was created",
		Realism:    harness.InSimulation, Caveat: "not in 2 runs with real processes; not expected on ext4",
		Signature: harness.Signature{Anomalies: harness.CannotRestart(), Faults: []string{"unplug"}, Log: "is older than the last zxid"},
	}, {
		Title: "ZooKeeper cannot restart with an empty log", Page: evidence + "#a-log-has-no-header",
		Versions: []string{"3.8.0"}, Guarantee: harness.StaysUp,
		Conditions: "a kill, an I/O error or a power loss while a log is created",
		Realism:    harness.InSimulation, Caveat: "not in 3 runs with real processes",
		Signature: harness.Signature{Anomalies: harness.CannotRestart(), Log: "FileTxnIterator.inStreamCreated"},
	}, {
		Title: "A ZooKeeper node loses a write from the middle of its log", Page: evidence + "#an-unsynced-transaction-leaves-a-gap",
		Versions: []string{"3.8.0", "3.9.3"}, Guarantee: harness.Durable,
		Conditions: "a kill between a write and its fsync, and a power loss within 30 s",
		Realism:    harness.WithRealProcesses,
		// "First digest mismatch" is no signature, because a log that a power loss has removed leaves a gap too.
	}, {
		Title: "A ZooKeeper leader truncates committed writes", Page: evidence + "#a-follower-takes-an-epoch-without-its-transactions",
		Versions: []string{"3.8.0"}, Guarantee: harness.Durable,
		Conditions: "a follower stops while it catches up, and its leader fails",
		Realism:    harness.WithRealProcesses, Caveat: "with a system call delayed by `strace`",
	}}
}

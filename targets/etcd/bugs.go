package etcd

import "github.com/capsize-dev/capsize/harness"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "etcd loses writes after a snapshot", Page: "docs/evidence/etcd.md",
		Versions: []string{"3.5.17", "3.6.14", "3.7.5"}, Guarantee: harness.Durable,
		Conditions: "a follower loses power within seconds of installing a snapshot",
		Realism:    harness.OnRealDisk, Caveat: "versions before 3.7.5 only in simulation", TestedFix: "a directory fsync",
		// The loss itself is silent. The member panics if it has saved a later snapshot of its own.
		Signature: afterPowerLoss("failed to recover v3 backend from snapshot"),
	}, {
		Title: "etcd cannot restart after an interrupted defragmentation", Page: "docs/evidence/etcd.md#after-a-defragmentation",
		Versions: []string{"3.7.5"}, Guarantee: harness.StaysUp,
		Conditions: "a kill during a defragmentation, and then a power loss",
		Realism:    harness.InSimulation, Caveat: "not expected on ext4",
	}, {
		Title: "etcd cannot read its WAL after a power loss", Page: "docs/evidence/etcd.md#how-to-reproduce",
		Versions: []string{"3.5.2", "3.5.17", "3.6.14"}, FixedIn: "3.7.5", Guarantee: harness.StaysUp,
		Conditions: "a power loss soon after a snapshot was saved",
		Realism:    harness.InSimulation,
		Signature:  afterPowerLoss("failed to read WAL, cannot be repaired"),
	}, {
		Title: "A new etcd member loses its data directory", Page: "docs/evidence/search.md#the-broader-swarm",
		Versions: []string{"3.5.17", "3.7.5"}, Guarantee: harness.StaysUp,
		Conditions: "a member loses power within seconds of joining",
		Realism:    harness.InSimulation, Caveat: "not expected on ext4",
		Signature: afterPowerLoss("Was the raft log corrupted, truncated, or lost?"),
	}}
}

// afterPowerLoss returns the signature of a member that exits with a message at every start.
func afterPowerLoss(message string) harness.Signature {
	return harness.Signature{Anomalies: harness.CannotRestart(), Faults: []string{"unplug"}, Log: message}
}

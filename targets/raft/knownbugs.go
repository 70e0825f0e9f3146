package raft

import "github.com/capsize-dev/capsize/harness"

const evidence = "docs/evidence/hashicorp-raft.md"

// libraryBugs returns the bugs of hashicorp/raft that docs/evidence describes.
func libraryBugs() []harness.KnownBug {
	versions := []string{"1.7.3", "1.8.0"}
	return []harness.KnownBug{{
		Title: "hashicorp/raft elects two leaders", Page: evidence + "#bug-1-a-candidate-counts-votes-after-it-has-stepped-down",
		Versions: versions, Guarantee: harness.OneLeader,
		Conditions: "a partition delays a candidate's votes until another node has been elected",
		Realism:    harness.InSimulation, Caveat: "not in 20 runs with real processes", TestedFix: "a check of the term",
		Signature: harness.Signature{Anomalies: []string{"two leaders"}},
	}, {
		Title: "hashicorp/raft keeps uncommitted entries", Page: evidence + "#bug-2-installing-a-snapshot-leaves-uncommitted-entries-in-the-log",
		Versions: []string{"1.7.3"}, Guarantee: harness.SameEntries,
		Conditions: "a deposed leader installs a snapshot, and is elected again",
		Realism:    harness.InSimulation, Caveat: "not in 10 runs with real processes", TestedFix: "a workaround",
	}, {
		Title:    "hashicorp/raft commits unmatched entries",
		Page:     evidence + "#bug-3-a-follower-commits-entries-that-it-has-not-compared-with-the-leaders-log",
		Versions: versions, Guarantee: harness.SameEntries,
		Conditions: "a deposed leader returns while the new leader's disk is slow",
		Realism:    harness.InSimulation, Caveat: "not in 15 runs with real processes", TestedFix: "a workaround",
	}}
}

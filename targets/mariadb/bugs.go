package mariadb

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
)

const evidence = "docs/evidence/datastores.md"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "Galera loses writes after a partition and two kills", Page: evidence + "#a-stale-node-becomes-the-primary-component",
		Versions: []string{"10.11.19", "11.8.9"}, Guarantee: harness.Durable,
		Conditions: "one node is partitioned, and the other two are killed and return one after the other",
		Realism:    harness.WithRealProcesses,
		Signature:  harness.Signature{Anomalies: append(harness.CannotRestart(), consistency.LostWrite), Log: "Reversing history"},
	}, {
		Title: "A Galera node aborts", Page: evidence + "#a-view-number-is-used-twice",
		Versions: []string{"10.11.19"}, Guarantee: harness.StaysUp,
		Conditions: "a node restarts while the cluster has no primary component",
		Realism:    harness.InSimulation, Caveat: "with Galera 26.4.23; not in 6 runs with real processes",
		Signature: harness.Signature{Anomalies: harness.CannotRestart(), Log: "failed to form singleton view"},
	}, {
		Title: "MariaDB cannot restart with an empty tc.log", Page: evidence + "#tclog-is-empty",
		Versions: []string{"10.11.19"}, Guarantee: harness.StaysUp,
		Conditions: "a kill while the server creates that file",
		Realism:    harness.WithRealProcesses, Caveat: "with a kill from `strace`",
		Signature: harness.Signature{Anomalies: harness.CannotRestart(), Log: "Can't init tc log"},
	}}
}

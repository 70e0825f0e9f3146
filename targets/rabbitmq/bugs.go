package rabbitmq

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
)

const evidence = "docs/evidence/datastores.md"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "A RabbitMQ node exits if a peer dies while it starts", Page: evidence + "#a-peer-dies-while-a-node-starts",
		Versions: []string{"3.10.8"}, Guarantee: harness.StaysUp,
		Conditions: "a peer dies while the node waits for Mnesia's tables",
		Realism:    harness.WithRealProcesses,
		Signature:  harness.Signature{Anomalies: harness.CannotRestart(), Log: "incompatible_feature_flags"},
	}, {
		Title: "RabbitMQ cannot restart after two power losses", Page: evidence + "#a-repaired-table-is-not-synced",
		Versions: []string{"3.10.8"}, Guarantee: harness.StaysUp,
		Conditions: "a second power loss soon after the node has repaired its tables",
		Realism:    harness.InSimulation, Caveat: "not in 2 runs of 4.0.5 with real processes; not expected on ext4",
		Signature: harness.Signature{Anomalies: harness.CannotRestart(), Faults: []string{"unplug"}, Log: "not_a_dets_file"},
	}, {
		Title: "A restarted RabbitMQ node hangs", Page: evidence + "#a-restarted-node-hangs",
		Versions: []string{"3.10.8"}, Guarantee: harness.Recovers,
		Conditions: "a restart with Erlang 25.1 or later",
		Realism:    harness.InSimulation,
		Signature:  harness.Signature{Anomalies: []string{"no recovery"}, Log: "Global hang workaround"},
	}, {
		// It comes last because the first match counts, and its warning can accompany the other failures to recover.
		Title: "RabbitMQ loses new queues", Page: "docs/evidence/rabbitmq.md",
		Versions: []string{"3.10.8", "4.0.5"}, Guarantee: harness.Durable,
		Conditions: "all nodes lose power or are killed within seconds of a queue's declaration",
		Realism:    harness.WithRealProcesses,
		Signature: harness.Signature{
			Anomalies: []string{consistency.LostWrite, "unreadable key", "no recovery"}, Faults: []string{"unplug", "kill", "move"},
			Log: "name_not_registered",
		},
	}}
}

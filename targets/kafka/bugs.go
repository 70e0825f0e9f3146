package kafka

import "github.com/capsize-dev/capsize/harness"

// knownBugs returns the bugs that docs/evidence describes.
func knownBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "Kafka commits or aborts the wrong transaction (KAFKA-17754)", Page: "docs/evidence/kafka.md#a-late-request-ends-the-next-transaction",
		Versions: []string{"3.9.1", "4.1.1"}, Guarantee: harness.OrderedLog,
		Conditions: "an EndTxn request that arrives after its retry, with `transaction.version` below 2, as in every release before 4.0",
		Realism:    harness.WithRealProcesses, Caveat: "with a client that delays some requests",
		TestedFix: "`transaction.version=2`, which is the default of a new cluster",
	}}
}

package postgres

import "github.com/capsize-dev/capsize/harness"

// synchronousPatroniBugs returns the bugs of Patroni's synchronous mode that docs/evidence describes. The versions are those of Patroni.
func synchronousPatroniBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "Patroni loses writes in synchronous mode", Page: "docs/evidence/datastores.md#patroni",
		Versions: []string{"3.0.2"}, FixedIn: "3.0.3", Guarantee: harness.Durable,
		Conditions: "a long partition of the primary and its etcd member",
		Realism:    harness.WithRealProcesses, TestedFix: "4.1.4, in simulation",
	}}
}

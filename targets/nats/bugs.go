package nats

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
)

// knownBugs returns the bugs that docs/evidence describes, in any setting.
func knownBugs() []harness.KnownBug {
	return slices.Concat(commonBugs(), bucketBugs(), []harness.KnownBug{consumerBug(), expiryBug(), syncBug()})
}

// knownBugs returns the bugs that a setting can show.
func (s setting) knownBugs() []harness.KnownBug {
	bugs := commonBugs()
	if s.queues {
		bugs = append(bugs, consumerBug())
	} else {
		bugs = append(bugs, bucketBugs()...)
	}
	if s.ttl > 0 {
		bugs = append(bugs, expiryBug())
	}
	if s.sync {
		bugs = append(bugs, syncBug())
	}
	return bugs
}

func commonBugs() []harness.KnownBug {
	return []harness.KnownBug{{
		Title: "NATS deletes a stream after its nodes have crashed", Page: "docs/evidence/nats.md#a-known-bug-nats-21022-loses-a-stream-after-a-crash",
		Versions: []string{"2.10.17", "2.10.22"}, FixedIn: "2.10.23", Guarantee: harness.Recovers,
		Conditions: "the nodes restart soon after the stream was created",
		Realism:    harness.WithRealProcesses,
		Signature:  harness.Signature{Anomalies: []string{"no recovery"}, Log: "Detected orphaned stream"},
	}, {
		Title: "NATS cannot decrypt a stream", Page: "docs/evidence/search.md#the-broader-swarm",
		Versions: []string{"2.10.17", "2.11.4"}, Guarantee: harness.Recovers,
		Conditions: "encryption, and a kill that is followed by a backup or an orderly stop",
		Realism:    harness.InSimulation, Caveat: "not seen in 2.15.4",
		Signature: harness.Signature{Anomalies: []string{"no recovery"}, Log: "Error decrypting our stream metafile"},
	}, {
		Title: "NATS fails to start with an empty encrypted block", Page: "docs/evidence/nats.md#a-start-fails-after-a-kill-with-encryption",
		Versions: []string{"2.14.5"}, FixedIn: "2.15.4", Guarantee: harness.StaysUp,
		Conditions: "encryption, and a kill between the creation of a block and of its key",
		Realism:    harness.WithRealProcesses, Caveat: "with an empty block that was created by hand",
		Signature: harness.Signature{
			Anomalies: harness.CannotRestart(), Faults: []string{"kill", "interrupt"}, Log: "Error creating filestore: corrupt state file",
		},
	}, {
		Title: "NATS stores a write twice", Page: "docs/evidence/nats-failover.md#a-write-is-stored-twice",
		Versions: []string{"2.15.4"}, Guarantee: harness.Durable,
		Conditions: "a partitioned leader is elected again soon after a failover",
		Realism:    harness.InSimulation, Caveat: "not in 3 runs with real processes",
	}, {
		Title: "A deposed NATS leader catches up slowly", Page: "docs/evidence/nats-slow-catchup.md",
		Versions: []string{"2.14.5", "2.15.4"}, Guarantee: harness.Recovers,
		Conditions: "the leader's connections are reset and refused under load",
		Realism:    harness.WithRealProcesses, Caveat: "2.15.4 only in simulation",
	}}
}

func consumerBug() harness.KnownBug {
	return harness.KnownBug{
		Title: "A NATS consumer diverges after a wipe", Page: "docs/evidence/nats-wipe.md",
		Versions: []string{"2.15.4"}, Guarantee: harness.StaysUp,
		Conditions: "one node is partitioned while another restarts with an empty disk",
		Realism:    harness.InSimulation, Caveat: "real processes lack the assertion, and repeat deliveries",
		Signature: harness.Signature{
			Anomalies: []string{"crash", "failure in a log", testcommand.AssertionFindingName(lostCommits)}, Faults: []string{"wipe"}, Log: lostCommits,
		},
	}
}

func expiryBug() harness.KnownBug {
	return harness.KnownBug{
		Title: "NATS loses writes under clock skew", Page: "docs/evidence/nats.md",
		Versions: []string{"2.14.5"}, Guarantee: harness.Durable,
		Conditions: "a follower restarts with its clock ahead by more than the time to live, and is elected",
		Realism:    harness.WithRealProcesses,
		Signature:  harness.Signature{Anomalies: []string{consistency.LostWrite}, Faults: []string{"clock"}, Log: "Restored 0 messages for stream"},
	}
}

func syncBug() harness.KnownBug {
	return harness.KnownBug{
		Title: "NATS loses its Raft log", Page: "docs/evidence/nats-directory-fsync.md",
		Versions: []string{"2.14.5"}, FixedIn: "2.15.4", Guarantee: harness.Durable,
		Conditions: "a power loss after the whole log was compacted",
		Realism:    harness.InSimulation, Caveat: "not in 4 runs with real processes",
	}
}

// bucketBugs returns the bugs that need conditional writes or reads of keys.
func bucketBugs() []harness.KnownBug {
	const deposedLeader = "a deposed leader is reachable before it has stepped down"
	return []harness.KnownBug{{
		Title: "NATS stores a rejected write", Page: "docs/evidence/nats-failover.md#a-failed-write-takes-effect",
		Versions: []string{"2.14.5", "2.15.4"}, Guarantee: harness.DefiniteErrors, Conditions: deposedLeader,
		Realism: harness.WithRealProcesses, Caveat: "2.15.4 in simulation, but in none of 3 runs with real processes",
		Signature: harness.Signature{Anomalies: []string{"aborted read"}, Error: "wrong last sequence"},
	}, {
		Title: "NATS serves non-monotonic reads", Page: "docs/evidence/nats-failover.md#reads-are-not-monotonic",
		Versions: []string{"2.15.4"}, Guarantee: harness.MonotonicReads, Conditions: deposedLeader,
		Realism: harness.WithRealProcesses,
	}}
}

// lostCommits is the message of one of the server's assertions.
const lostCommits = "Truncate to earlier entry would lose commits"

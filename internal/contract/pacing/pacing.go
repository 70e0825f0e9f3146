// Package pacing has the times of paced faults, which both the run and the planner of the standard faults need.
package pacing

import "time"

const (
	// MinRest is the [Rest] of a cluster with a quick failover.
	MinRest = 2 * time.Second
	// Observation is how long a cluster serves its clients during a fault, once it has reacted.
	Observation = 3 * time.Second
)

// Rest returns how long a cluster serves its clients before a fault, and after the last one. A manager that fails over slowly is also slow
// to notice a member's return. Patroni, for example, cannot fail over until it has named a synchronous standby again.
func Rest(failover time.Duration) time.Duration {
	const maxRest = 10 * time.Second
	return min(max(failover/5, MinRest), maxRest)
}

// QuickFailover is assumed for a target that does not state its failover time.
const QuickFailover = 2 * time.Second

// IsQuick reports whether a cluster fails over within an election or two of a common Raft library.
func IsQuick(failover time.Duration) bool { return failover <= 2*QuickFailover }

// ClusterRest is the [Rest] of a datastore. One that fails over quickly needs less than an application, whose services
// must reconnect.
func ClusterRest(failover time.Duration) time.Duration {
	if IsQuick(failover) {
		return 750 * time.Millisecond
	}
	return Rest(failover)
}

// ClusterObservation is the [Observation] of a datastore. One that fails over quickly has shown its reaction sooner. It
// is still longer than the default timeout of an operation.
func ClusterObservation(failover time.Duration) time.Duration {
	if IsQuick(failover) {
		return 1250 * time.Millisecond
	}
	return Observation
}

// ApplicationRate fills a connection pool within seconds if requests hang, and most applications sustain it on a laptop.
const ApplicationRate = 30

const (
	// Baseline is how long an application serves its clients before the first fault.
	Baseline = 5 * time.Second
	// LongOutage exceeds the common timeouts of libraries, locks and health checks, most of which are up to 10 s.
	LongOutage = 12 * time.Second
)

// RoundAllowance is the time for each recovery with which a time limit is meant to leave room for all of its paced faults. If recoveries
// take longer, the load continues past such a limit.
const RoundAllowance = 30 * time.Second

// NotReadyAfterHeal begins the text of the event that says why a cluster did not become ready after its faults.
const NotReadyAfterHeal = "after the faults were healed, the cluster was still not ready: "

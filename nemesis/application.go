package nemesis

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

// replicaPauses is how often the replicas of an application's own service are paused. Only a pause that begins while a replica holds a lock,
// or is about to run a job, lets another replica do the same work.
const replicaPauses = 5

// pauseJitter varies the long faults with the seed, so that they do not always end at the same phase of a periodic job.
const pauseJitter = time.Second

// addForApplication visits every service. The partitions come last, because a restart would erase the stale entries that they leave in a cache.
func (s *Standard) addForApplication(about harness.About, powerLoss func(Targets) harness.Fault, untilFailover time.Duration) {
	var dependencies, users []group
	for _, role := range about.Roles {
		if slices.Contains(about.Application.Dependencies, role.Name) && !role.ServesClients {
			dependencies = append(dependencies, groupOf(role))
		} else {
			users = append(users, groupOf(role))
		}
	}
	if len(about.Roles) == 0 {
		users = []group{{size: s.size}}
	}

	for _, g := range dependencies {
		s.addLongOutages(g, untilFailover, Pause(g.member()))
	}
	for _, g := range users {
		pauses := 1
		if g.size > 1 {
			pauses = replicaPauses
		}
		s.round = append(s.round, slices.Repeat([]step{longOutage(Pause(g.member()))}, pauses)...)
		s.add(pacing.Observation, Kill(g.member()))
		if len(about.Roles) < 2 && g.size > 1 { // the nodes depend on each other
			s.round = append(s.round, longOutage(Partition(Shape(g.member()))))
		}
	}

	// Some clients reconnect once but not twice, and others give up after some seconds. No user is restarted in between.
	for _, g := range dependencies {
		s.add(pacing.Observation, Kill(g.member()))
		s.addLongOutages(g, untilFailover, Kill(g.member()))
		s.add(briefOutage, Kill(g.member()))
	}
	for _, g := range dependencies {
		s.round = append(s.round, longOutage(powerLoss(g.member())))
	}
	for _, g := range dependencies {
		s.addLongOutages(g, untilFailover, Partition(Shape(g.member())))
	}
}

func longOutage(fault harness.Fault) step {
	return step{fault: fault, limit: pacing.LongOutage, expected: pacing.LongOutage + pauseJitter, jitter: pauseJitter}
}

// addLongOutages gives a replicated dependency the time to fail over. If its primary is not known, every node gets the fault.
func (s *Standard) addLongOutages(g group, untilFailover time.Duration, fault harness.Fault) {
	outage := longOutage(fault)
	if g.size > 1 {
		outage.limit = max(outage.limit, untilFailover)
	}
	turns := g.size
	if g.hasLeader {
		turns = 1
	}
	s.round = append(s.round, slices.Repeat([]step{outage}, turns)...)
}

// member selects the leader, or else the node that has been hit least.
func (g group) member() Targets {
	if g.hasLeader || g.name == "" {
		return g.targets(LeaderOrOne)
	}
	return Targets(g.name)
}

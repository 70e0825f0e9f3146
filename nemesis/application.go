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

// workerKills is how many short kills a service without clients gets. Only one that comes while it holds a job can lose
// that job.
const workerKills = 3

// pauseJitter varies the long faults with the seed, so that they do not always end at the same phase of a periodic job.
const pauseJitter = time.Second

// crashOutage outlasts the default timeout of a request. Only then can the grid tell work that is pending from a request that hangs.
const crashOutage = 6 * time.Second

// The durations of the outage that outlasts clients' limits of reconnection. Common limits are 20 to 30 s. The NATS client for Go has two
// minutes, for which only a simulation has the time.
const (
	extendedOutage          = 35 * time.Second
	simulatedExtendedOutage = 150 * time.Second
)

// addForApplication visits every service. The quick faults that find the most come first.
func (s *Standard) addForApplication(about harness.About, runtime string, untilFailover time.Duration) {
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
		s.addRollingRestart(g) // before any kill, because only the first process may own the service's queues or leases
		s.round = append(s.round, step{fault: Kill(g.member()), limit: crashOutage, expected: crashOutage})
		if role, exists := about.Roles.Named(g.name); exists && !role.ServesClients {
			for range workerKills {
				s.addExtra(briefOutage, Kill(g.member()))
			}
		}
	}

	// Some clients reconnect once but not twice. No user is restarted in between.
	for _, g := range dependencies {
		s.add(briefOutage, Kill(g.member()))
		s.addExtra(pacing.Observation, Disconnect(g.member()))
		s.add(pacing.Observation, s.ifSupported(freezeAndUnplug(g.member()), Kill(g.member())))
		if g.size > 1 {
			s.addLongOutages(g, untilFailover, Kill(g.member()))
		}
	}

	for _, g := range users {
		pauses := 1
		if g.size > 1 {
			pauses = replicaPauses
		}
		s.round = append(s.round, slices.Repeat([]step{longOutage(Pause(g.member()))}, pauses)...)
		if len(about.Roles) < 2 && g.size > 1 { // the nodes depend on each other
			s.round = append(s.round, longOutage(Partition(Shape(g.member()))))
		}
	}
	for _, g := range dependencies {
		s.addExtendedOutage(g, about, runtime)
	}

	// These come late, because a restart would erase the stale entries that they leave in a cache.
	for _, g := range dependencies {
		s.addLongOutages(g, untilFailover, Partition(Shape(g.member())))
	}

	// Many proxies resolve a name only once. The run would end there, and hide the results of the other faults.
	for _, name := range slices.Concat(about.Application.Dependencies, about.Application.Upstreams) {
		if role, exists := about.Roles.Named(name); exists {
			s.addNewAddress(groupOf(role), about)
		}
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

// addExtendedOutage kills all nodes of a dependency, unless only an operator could bring them back.
func (s *Standard) addExtendedOutage(g group, about harness.About, runtime string) {
	duration := extendedOutage
	if runtime == harness.VirtualRuntime {
		duration = simulatedExtendedOutage
	}

	outage := step{limit: duration, expected: duration, isExtra: true}
	switch {
	case g.size == 1:
		outage.fault = Kill(g.member())
		outage.standIn = new(longOutage(outage.fault))
	case about.ManualRecovery == "":
		outage.fault = Kill(g.targets(AllNodes))
	default:
		return
	}
	s.round = append(s.round, outage)
}

// member selects the leader, or else the node that has been hit least.
func (g group) member() Targets {
	if g.hasLeader || g.name == "" {
		return g.targets(LeaderOrOne)
	}
	return Targets(g.name)
}

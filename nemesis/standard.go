package nemesis

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

// StandardName stands for [Standard] in a plan.
const StandardName = faultname.Standard

// Standard injects a power loss, a partition, a pause and a kill into the members of a cluster that matter. Where the cluster supports
// them, it adds a rolling restart and new addresses. Its strikes are paced: see harness.Strike. Use [NewStandard] to create one.
type Standard struct {
	round    []step
	failover time.Duration
	rest     time.Duration // between two faults
	observed time.Duration // how long a fault lasts after the cluster has reacted
	downtime time.Duration // of a node that is restarted in order to test the restart, and not its absence
	startup  time.Duration
	budget   time.Duration // for a round with its repeats; 0 if they always come
	size     int
	filter   faultFilter
}

// step is a fault of a round, with its longest and its likely duration.
type step struct {
	fault           harness.Fault
	limit, expected time.Duration
	jitter          time.Duration // the seed adds up to this much to the limit

	// isExtra means that the step is skipped if the cluster does not support it, and is left out of a time limit that is too short.
	isExtra bool
	standIn *step // replaces it in such a time limit

	isLeaderless bool // see harness.Strike
	isRepeat     bool // it only gives a bug of timing another chance: see [Standard.latestStart]
}

// briefOutage ends before most failovers begin. A primary that returns without its latest writes can then take its replicas with it.
const briefOutage = time.Second

// quickRestart is about as long as a supervisor takes to restart a process.
const quickRestart = 250 * time.Millisecond

// sideFaultLimit applies to a follower or a supporting service, which the cluster should be able to do without.
const sideFaultLimit = 2 * pacing.Observation

// NewStandard returns the standard faults for the target, the runtime and the number of nodes of a test.
//
// The faults that find a violation most often come first. The seed does not change their order.
//
// A cluster gets these faults in each round, to reach the situations that the rule unreached-situation lists:
//
//  1. A power loss of all nodes. If only an operator could restart them all, each node loses power in turn instead.
//  2. A partition, a power loss, a kill and a pause of the leader.
//  3. A partition of the node that was affected least, and more partitions of the leader if its failover is quick.
//  4. A partition, a pause and a kill in each other role.
//  5. Packet loss at the leader, and short kills of it if it restarts quickly. If the cluster names no leader, the
//     partition, the kill and the pause are repeated until each node has had them.
//  6. A rolling restart of each role, and then new addresses.
//
// A single node gets a power loss, a pause and a kill. A kill replaces each power loss if the runtime has none. An application has a round
// of its own, whose faults outlast the timeouts of common libraries.
func NewStandard(test harness.Test) Standard {
	about := harness.AboutOf(test.Target)
	s := Standard{failover: max(about.Failover, DefaultFailover), startup: about.Startup, size: cmp.Or(test.Nodes, harness.DefaultNodes)}
	s.rest = pacing.ClusterRest(s.failover)
	s.observed = pacing.ClusterObservation(s.failover)
	s.downtime = briefOutage
	if pacing.IsQuick(s.failover) && about.Application == nil {
		s.downtime = quickRestart
	}
	s.filter = newFaultFilter(about, test.Runtime)
	if len(about.Roles) > 0 {
		s.size = len(about.Roles.Nodes())
	}

	// A target states its failover time only roughly, and not at all if it is a few seconds.
	untilFailover := max(s.failover*3/2, about.Recommended.Duration) + pacing.Observation
	switch {
	case about.Application != nil:
		s.rest = pacing.Rest(s.failover)
		s.observed = pacing.Observation
		s.addForApplication(about, test.Runtime, untilFailover)
	case s.size == 1:
		s.add(briefOutage, s.powerLoss(AllNodes))
		s.add(pacing.Observation, Pause(One))
		s.add(briefOutage, Kill(One))
	default:
		s.addForCluster(about, test.Runtime, untilFailover)
	}
	return s
}

// quickRound is the time for one round of a small cluster that starts and fails over quickly.
const quickRound = 45 * time.Second

// partitionBudget is for the partitions of the leader. Whether one finds a bug depends on the requests in flight, so quick ones are repeated.
const partitionBudget = 18 * time.Second

func (s *Standard) addForCluster(about harness.About, runtime string, untilFailover time.Duration) {
	served, others := servedRole(about.Roles, s.size)
	served.hasLeader = served.hasLeader || served.name == "" && s.filter.knowsLeader()
	leader := served.targets(LeaderOrOne)
	if about.ManualRecovery == "" {
		s.add(briefOutage, s.powerLoss(AllNodes))
		s.add(untilFailover, Partition(Shape(leader)))
		s.add(briefOutage, s.powerLoss(leader))
	} else {
		// The nodes take turns. No request reveals the one that bootstraps the cluster, whose restart differs from the others'.
		for range s.size {
			s.add(briefOutage, s.powerLoss(One))
		}
		s.add(untilFailover, Partition(Shape(leader)))
	}
	s.add(untilFailover, Kill(leader), Pause(leader))

	if served.size > 1 {
		s.add(sideFaultLimit, Partition(Shape(served.targets(One))))
		for range partitionBudget/untilFailover - 1 {
			s.add(untilFailover, Partition(Shape(leader)))
			s.round[len(s.round)-1].isRepeat = true
		}
	}
	if len(others) == 0 && pacing.IsQuick(s.failover) && s.startup == 0 {
		s.budget = quickRound
	}
	for _, role := range others {
		if role.size > 1 && !role.hasLeader && !served.hasLeader {
			s.addInTurn(role, untilFailover)
			continue
		}
		member := role.targets(LeaderOrOne)
		limit := sideFaultLimit
		if role.hasLeader { // the clients may depend on it, as they do on the primary of a shard
			limit = untilFailover
		}
		s.add(limit, Partition(Shape(member)), Pause(member))
		s.add(briefOutage, Kill(member))
	}

	if served.size > 1 {
		s.addChances(leader, runtime)
		s.addTurns(served, untilFailover)
	}
	for _, g := range append([]group{served}, others...) {
		s.addRollingRestart(g)
	}
	for _, g := range append([]group{served}, others...) {
		s.addNewAddress(g, about)
	}
}

// restartBudget is for the short kills of the leader.
const restartBudget = 9 * time.Second

// addChances adds cheap faults for bugs that depend on the requests in flight.
func (s *Standard) addChances(leader Targets, runtime string) {
	if runtime != harness.LocalRuntime { // which cannot lose packets
		s.addExtra(pacing.Observation, Loss(leader, LossShare))
	}
	kill := Kill(leader)
	if !s.filter.canUse(kill) {
		return
	}
	for i := range restartBudget / (briefOutage + max(s.startup, time.Second) + s.rest) {
		s.addExtra(s.downtime, kill)
		s.round[len(s.round)-1].isRepeat = i > 0
	}
}

// addTurns repeats the faults for the leader until there is one for each node, in case the cluster names no leader.
func (s *Standard) addTurns(served group, untilFailover time.Duration) {
	if served.hasLeader {
		return
	}
	leader := served.targets(LeaderOrOne)
	for _, fault := range []harness.Fault{Partition(Shape(leader)), Kill(leader), Pause(leader)} {
		turns := 0
		for _, step := range s.round {
			if step.fault.Name() == fault.Name() {
				turns++
			}
		}
		turn := step{fault: fault, limit: untilFailover, expected: s.observed, isExtra: true, isLeaderless: true}
		s.round = append(s.round, slices.Repeat([]step{turn}, max(served.size-turns, 0))...)
	}
}

// addInTurn gives every node of a role each fault. One of them may be the primary that the served role depends on, as a database is for an
// application. A fault on any other node ends quickly, because the clients do not notice it.
func (s *Standard) addInTurn(role group, untilFailover time.Duration) {
	next := role.targets(One) // the node that has been hit least
	for _, fault := range []harness.Fault{Partition(Shape(next)), Pause(next), Kill(next)} {
		s.add(untilFailover, fault)
		for range role.size - 1 {
			s.round = append(s.round, step{fault: fault, limit: untilFailover, expected: s.observed})
		}
	}
}

// addRollingRestart stops and restarts each node of a group. Because strikes are paced, a node is ready before the next one is stopped.
func (s *Standard) addRollingRestart(g group) {
	if g.size == 1 {
		s.addExtra(briefOutage, Stop(g.member()))
		return
	}
	for range g.size {
		s.addExtra(s.downtime, Roll(g.targets(One)))
	}
}

// addNewAddress moves several nodes of a group together, because a node that moves alone can still call its peers. It
// moves only one if an operator would have to restart the group.
func (s *Standard) addNewAddress(g group, about harness.About) {
	if g.size == 1 || about.ManualRecovery != "" {
		s.addExtra(briefOutage, Move(g.member()))
		return
	}
	if g.size > 2 && about.Application == nil {
		// The node that has been hit most, which is the leader if that stays, keeps running with what it has resolved.
		s.addExtra(s.downtime, Move(g.targets(Majority)))
	}
	s.addExtra(s.downtime, Move(g.targets(AllNodes)))
}

// powerLoss returns [Unplug], or else [Kill] if the runtime lacks that.
func (s Standard) powerLoss(targets Targets) harness.Fault {
	return s.ifSupported(Unplug(targets), Kill(targets))
}

func (s Standard) ifSupported(fault, otherwise harness.Fault) harness.Fault {
	if !s.filter.maySupport(fault) {
		return otherwise
	}
	return fault
}

// afterOthers returns what to inject for a fault that is not the first of its run. A power loss that the target's promises exclude becomes
// a kill, because it would excuse the losses that the earlier faults have caused.
func (s Standard) afterOthers(fault harness.Fault) harness.Fault {
	if powerLoss, ok := fault.(unplug); ok && s.filter.isExcluded(fault) {
		return Kill(powerLoss.targets)
	}
	return fault
}

func (s *Standard) add(limit time.Duration, faults ...harness.Fault) {
	for _, fault := range faults {
		s.round = append(s.round, step{fault: fault, limit: limit, expected: min(limit, s.failover+s.observed)})
	}
}

// addExtra adds a fault unless the runtime is known to lack it, or the target's promises exclude it.
func (s *Standard) addExtra(limit time.Duration, fault harness.Fault) {
	if s.filter.canUse(fault) {
		s.round = append(s.round, step{fault: fault, limit: limit, expected: limit, isExtra: true})
	}
}

// withoutExtras returns the round for a short time limit.
func (s Standard) withoutExtras() Standard {
	var round []step
	for _, step := range s.round {
		switch {
		case step.standIn != nil:
			round = append(round, *step.standIn)
		case !step.isExtra:
			round = append(round, step)
		}
	}
	s.round = round
	return s
}

// group is a role, or all nodes if it has no name.
type group struct {
	name      string
	size      int
	hasLeader bool // it has several nodes, and reports which of them leads
}

func groupOf(role harness.Role) group {
	return group{name: role.Name, size: len(role.Nodes), hasLeader: role.HasLeader && len(role.Nodes) > 1}
}

func (g group) targets(selector Targets) Targets {
	if g.name == "" {
		return selector
	}
	return InRole(g.name, selector)
}

// servedRole separates the first role with clients from the others.
func servedRole(roles harness.Roles, size int) (served group, others []group) {
	if len(roles) < 2 {
		return group{size: size}, nil
	}
	for _, role := range roles {
		g := groupOf(role)
		if role.ServesClients && served.name == "" {
			served = g
		} else {
			others = append(others, g)
		}
	}
	return served, others
}

// Faults returns the faults of the round for a short time limit, for a nemesis that chooses their order and times.
func (s Standard) Faults() []harness.Fault {
	s = s.withoutExtras()
	faults := make([]harness.Fault, len(s.round))
	for i, step := range s.round {
		faults[i] = s.afterOthers(step.fault)
	}
	return faults
}

// ExpectedTime estimates how long one round takes.
func (s Standard) ExpectedTime() time.Duration {
	total := s.rest
	for _, step := range s.round {
		total += s.expectedTimeOf(step)
	}
	return total.Round(5 * time.Second)
}

// expectedTimeOf includes the recovery.
func (s Standard) expectedTimeOf(step step) time.Duration {
	switch step.fault.(type) {
	case kill, unplug, stop, roll, move:
		return step.expected + s.rest + max(s.startup, time.Second)
	}
	return step.expected + s.rest
}

// latestStart returns the Latest of a step's strike in a single round. A repeat is cheap only if elections are, so it
// is omitted once the faults that must follow would not fit the budget.
func (s Standard) latestStart(i int) time.Duration {
	if s.budget == 0 || !s.round[i].isRepeat {
		return 0
	}
	latest := s.budget - s.expectedTimeOf(s.round[i])
	for _, later := range s.round[i+1:] {
		if !later.isRepeat && !later.isLeaderless {
			latest -= s.expectedTimeOf(later)
		}
	}
	return max(latest, time.Second)
}

// ShortestTime is [Standard.ExpectedTime] for the round of a short time limit. That round has no rolling restart, no new address, no
// [Disconnect], and no outage longer than a failover needs.
func (s Standard) ShortestTime() time.Duration { return s.withoutExtras().ExpectedTime() }

// TimeLimit returns the default time limit. With this limit, the load ends after one round, however long the recoveries take.
func (s Standard) TimeLimit() time.Duration {
	const slowRecovery = pacing.RoundAllowance + pauseJitter // gives a limit that a user is unlikely to choose
	total := 2 * (s.failover + s.startup)
	for _, step := range s.round {
		total += step.limit + slowRecovery
	}
	return total
}

// Plan returns one round if span is [Standard.TimeLimit]. Otherwise it returns enough rounds to fill the span. If one round is not
// expected to fit, it takes that of [Standard.ShortestTime], and shortens its faults as needed. A span beyond the default time limit also
// has partitions of random shapes between the rounds.
func (s Standard) Plan(rng *rand.Rand, span time.Duration) []harness.Strike {
	isOneRound := span == s.TimeLimit()
	hasSpareTime := span > s.TimeLimit()
	if span < s.ExpectedTime() {
		s = s.withoutExtras()
	}
	scale := 1.0
	if expected := s.ExpectedTime(); span < expected {
		scale = span.Seconds() / expected.Seconds() / 2 // the other half is for the recoveries, which cannot be shortened
	}

	round := s.round
	if hasSpareTime && s.size > 1 {
		round = append(slices.Clone(round), step{fault: Partition(Mixed), limit: sideFaultLimit})
	}

	var strikes []harness.Strike
	var earliest time.Duration
	for len(round) > 0 && earliest < span {
		for i, step := range round {
			fault := step.fault
			if len(strikes) > 0 {
				fault = s.afterOthers(fault)
			}
			_, needsSpecialDisk := fault.(unplug) // not every host can mount one
			if step.jitter > 0 && rng != nil {
				step.limit += time.Duration(rng.Int64N(int64(step.jitter)))
			}
			limit := time.Duration(scale * float64(step.limit)).Round(time.Millisecond)
			limit = max(limit, min(step.limit, briefOutage))
			isOptional := needsSpecialDisk || step.isExtra
			strikes = append(strikes, harness.Strike{
				At: earliest, For: limit, Fault: fault, Paced: true, Optional: isOptional,
				Leaderless: step.isLeaderless,
			})
			if isOneRound {
				strikes[i].Latest = s.latestStart(i)
			}
			if !step.isLeaderless { // the next fault must not wait for one that is omitted
				earliest += min(limit, s.observed) + s.rest
			}
		}
		if isOneRound {
			break
		}
	}
	return strikes
}

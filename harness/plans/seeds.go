package plans

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/nemesis"
)

// plainly is how many runs of a search there are for each one with the faults that the target recommends.
const plainly = 4

// OtherSeeds is under how many seeds a violation is looked for that was found in virtual time. Its own seed gives the
// same history again only to the same program.
const OtherSeeds = 200

// Seeds returns the plan of each seed in a series of runs. Every command that makes several runs of a plan uses it, so that a seed means
// the same run in each. given is the plan as the user wrote it, and complete is what [Parts.Resolve] made of it.
//
// If a simulation leaves its faults open, most seeds are swarms, and the others have the recommended faults. In a swarm, the seed also
// chooses the other values that are not given. In any other series, only the seed differs.
func (c Parts) Seeds(given, complete Plan) func(seed uint64) Plan {
	target, _ := c.TargetOf(complete) // it was found before
	isOpen := complete.Runtime == harness.VirtualRuntime && given.leavesFaultsOpen(target)
	given.Runtime = complete.Runtime

	return func(seed uint64) Plan {
		p := complete
		switch {
		case isOpen && seed%plainly == 0:
			load := c.drawn(given, target, seed)
			if _, isServer := target.(harness.Builder); isServer { // a heavy load is worth its cost only with the fault that needs it
				load.Rate = min(load.Rate, simulatedServerRate)
			}
			p = given.Under(Plan{Rate: load.Rate, TimeLimit: searchTimeLimit(target, load.TimeLimit)})
		case isOpen:
			p = given
			p.Nemesis = nemesis.SwarmName
		case complete.IsSwarm():
			p = given
		}
		p.Seed = &seed
		return p
	}
}

// leavesFaultsOpen reports whether a search may choose the faults of a plan. A known bug needs the recommended ones, and so does an
// application: the faults of a swarm are shorter than its timeouts, and one would hide that it has not recovered from another.
func (p Plan) leavesFaultsOpen(target harness.Target) bool {
	return !p.constrainsFaults() && p.Expect == "" && harness.AboutOf(target).Bug == "" && !isApplication(target)
}

// constrainsFaults reports whether a plan says which faults it has or when, or requires a figure that depends on them.
func (p Plan) constrainsFaults() bool {
	need, _ := record.ParseNeeds(p.Require) // the error is reported when the plan becomes a test
	return p.saysFaults() || p.Interval+p.FaultDuration > 0 || need.Available > 0 || need.Recovery+need.P99 > 0
}

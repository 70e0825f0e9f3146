package plans

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/nemesis"
)

// isStandard reports whether a plan names the standard faults, and not a user's own fault of that name.
func (c Parts) isStandard(p Plan) bool {
	isNamedAlike := func(k nemesis.Kind) bool { return k.Name == nemesis.StandardName }
	return strings.TrimSpace(p.Nemesis) == nemesis.StandardName && !slices.ContainsFunc(c.Faults, isNamedAlike)
}

func (p Plan) hasFixedTiming() bool { return p.Interval != 0 || p.FaultDuration != 0 }

// standardLane returns the standard faults, which are not paced if the plan fixes their timing.
func (p Plan) standardLane(test harness.Test) harness.Nemesis {
	standard := nemesis.NewStandard(test)
	if p.hasFixedTiming() {
		return nemesis.Rotation{Interval: p.Interval, On: p.FaultDuration, Faults: standard.Faults()}
	}
	return standard
}

// hasTimeFor reports whether a plan's time limit is expected to fit a round of the standard faults.
func (p Plan) hasTimeFor(standard nemesis.Standard) bool {
	return p.TimeLimit == 0 || p.TimeLimit >= standard.ShortestTime()
}

// isProject reports whether a plan is that of a Compose project whose members are known, and to which capsize's clients connect.
func (p Plan) isProject(about harness.About) bool {
	return p.IsCompose() && len(about.Roles) > 0 && len(about.Tests) == 0
}

// briefProjectFaults returns the faults of a Compose project whose time limit is too short for the standard faults. They include a power
// loss, because a Compose file often trades durability for speed without saying so.
func briefProjectFaults(about harness.About) string {
	if len(about.Roles.Nodes()) == 1 {
		return "pause,kill,unplug"
	}
	partition := "partition"
	if served := about.Roles[0]; len(served.Nodes) > 1 && served.HasLeader {
		partition += ":" + served.Name + ".leader-or-one"
	}
	if about.ManualRecovery != "" {
		return partition + ",pause,kill,unplug"
	}
	return partition + ",pause,kill,unplug:all"
}

// withStandardFaults makes the standard faults the default of an application, of a Compose project, and of a target with
// harness.Recommendation.Standard, provided that they fit. It also gives them their own times. It returns the plan with its faults named,
// and the usual plan.
func (c Parts) withStandardFaults(p, usual Plan, target harness.Target) (Plan, Plan) {
	about := harness.AboutOf(target)
	if len(about.Tests) > 0 {
		return p.Under(Plan{Nemesis: usual.Nemesis}), usual
	}
	standard := nemesis.NewStandard(harness.Test{Target: target, Runtime: p.Runtime, Nodes: cmp.Or(p.Nodes, usual.Nodes)})
	isProject := p.isProject(about)
	prefersStandard := func(timing Plan) bool {
		if isProject || about.Application != nil { // fixed times apply to the standard faults, which then fit any time limit
			return timing.hasFixedTiming() || timing.hasTimeFor(standard)
		}
		return about.Recommended.Standard && len(about.Upgrades) == 0 && !timing.hasFixedTiming() && timing.hasTimeFor(standard)
	}
	if isProject {
		usual.Nemesis = briefProjectFaults(about)
	}
	if prefersStandard(p) {
		usual.Nemesis = nemesis.StandardName
	}
	p = p.Under(Plan{Nemesis: usual.Nemesis})

	if c.isStandard(p) {
		usual.Interval = 0
		usual.FaultDuration = 0
		if !p.hasFixedTiming() {
			usual.TimeLimit = standard.TimeLimit()
		}
	}

	// The command that repeats a run omits the usual times. If it would then get the standard faults, it has to name its own.
	typed := Plan{
		TimeLimit:     unlessEqual(p.TimeLimit, usual.TimeLimit),
		Interval:      unlessEqual(p.Interval, usual.Interval),
		FaultDuration: unlessEqual(p.FaultDuration, usual.FaultDuration),
	}
	if prefersStandard(typed) {
		usual.Nemesis = nemesis.StandardName
	}
	return p, usual
}

func unlessEqual(given, usual time.Duration) time.Duration {
	if given == usual {
		return 0
	}
	return given
}

// searchFaults returns the faults of a search's runs that use no swarm.
func (p Plan) searchFaults(target harness.Target) string {
	about := harness.AboutOf(target)
	if p.isProject(about) && !p.hasTimeFor(nemesis.NewStandard(harness.Test{Target: target, Runtime: p.Runtime})) {
		return briefProjectFaults(about)
	}
	return cmp.Or(about.Recommended.Nemesis, fallback.Nemesis)
}

// searchTimeLimit returns the time limit of a search's runs with the recommended faults. It is open for the standard faults, which a short
// run would not finish.
func searchTimeLimit(target harness.Target, short time.Duration) time.Duration {
	if harness.AboutOf(target).Recommended.Nemesis == nemesis.StandardName {
		return 0
	}
	return short
}

// withObservedTimes replaces the paced faults of a schedule with the times that they had in a run of the plan, which can be moved and shortened.
func (p Plan) withObservedTimes(res harness.Results) Plan {
	isPaced := func(l nemesis.Line) bool { return l.Paced }
	if !slices.ContainsFunc(p.Schedule, isPaced) {
		return p
	}

	p.Schedule = slices.Clone(p.Schedule)
	var end time.Duration
	for i := len(p.Schedule) - 1; i >= 0; i-- {
		line := &p.Schedule[i]
		healed := slices.IndexFunc(res.Faults, func(f record.FaultResult) bool { return f.ID == i && f.EndMS != nil })
		if line.Paced && healed < 0 {
			p = p.withoutFault(i)
			continue
		}
		if line.Paced {
			observed := res.Faults[healed]
			line.At = time.Duration(observed.StartMS) * time.Millisecond
			line.For = time.Duration(*observed.EndMS-observed.StartMS) * time.Millisecond
			line.Paced = false
			line.Optional = false
			line.Leaderless = false
			line.Latest = 0
		}
		end = max(end, line.At+line.For)
	}
	p.TimeLimit = max(p.TimeLimit, end+pacing.MinRest) // paced faults may have outlasted it
	return p.until(end + pacing.MinRest)
}

package compare

import (
	"cmp"
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/nemesis"
)

// The load of a comparison begins with a baseline without faults, and continues after each fault so that recovery can be measured.
const (
	usualBaseline        = 3 * time.Second
	DefaultFaultDuration = 8 * time.Second
	usualRecovery        = 6 * time.Second
)

// The faults of a comparison that names none.
const (
	isolateNode   = "partition:one"
	isolateRegion = "partition:region"
)

// scheduleFaults replaces the nemesis of a setup with a schedule. A nemesis would choose times and lengths at random. The schedule
// depends only on this target, so that its results do not depend on the others, and stay valid when another target is added.
func (m *comparison) scheduleFaults(s *setup) error {
	p := &s.plan
	s.hasChosenFaults = p.Nemesis != "" || p.Schedule != nil
	switch {
	case p.Scenario != nil:
		return advice.Refuse("a comparison needs a random load, so its plans cannot have a scenario").
			Tryf("write a plan for each target, and give them to %s", cmdline.New("nightly"))
	case min(p.TimeLimit, p.Interval, p.FaultDuration) < 0:
		return nil // checkSetups refuses the plan
	case p.Schedule != nil:
		end := s.baseline()
		for _, line := range p.Schedule {
			end = max(end, line.At+line.For)
		}
		p.TimeLimit = cmp.Or(p.TimeLimit, end+s.recovery())
		return nil
	case p.IsSwarm():
		p.TimeLimit = cmp.Or(p.TimeLimit, harness.DefaultTimeLimit)
		return nil
	case p.Nemesis == "" && s.regions.Nodes() > 0:
		p.Nemesis = isolateRegion
	case p.Nemesis == "":
		p.Nemesis = isolateNode
	}

	lanes, err := nemesis.ParsePlan(nemesis.WithRoles(m.runner.Parts.Faults, s.about.Roles), p.Nemesis, 0, 0)
	if err != nil {
		return advice.Refuse("%v", err).Tryf("%s", cmdline.New("list", "faults"))
	}
	if len(lanes) == 0 {
		p.TimeLimit = cmp.Or(p.TimeLimit, s.baseline()+DefaultFaultDuration)
		return nil
	}
	s.isSizedForFailover = p.FaultDuration+p.TimeLimit+p.Interval == 0
	if err := s.takeTurns(lanes, max(DefaultFaultDuration, s.failover())); err != nil {
		return err
	}
	if length := p.Schedule[0].For; length < s.about.Failover {
		m.runner.Display.Note(fmt.Sprintf("%s may need %s to fail over, but each fault lasts only %s",
			s.name, prose.HowLong(s.about.Failover), prose.HowLong(length)))
	}
	return nil
}

// takeTurns schedules the faults of each lane one after the other: once each, or with an interval, until the time limit.
func (s *setup) takeTurns(lanes []harness.Nemesis, usualLength time.Duration) error {
	p := &s.plan
	faults := slice.Map(lanes, func(lane harness.Nemesis) []harness.Fault { return lane.(nemesis.Rotation).Faults })
	turns := 0
	for _, lane := range faults {
		turns = max(turns, len(lane))
	}

	start := s.baseline()
	period := p.Interval
	if p.TimeLimit > 0 {
		start = min(start, p.TimeLimit/4)
		period = min(cmp.Or(period, p.TimeLimit), (p.TimeLimit-start)/time.Duration(turns))
	}
	if period > 0 {
		usualLength = min(usualLength, (period * 2 / 3).Truncate(time.Millisecond))
	}
	length := cmp.Or(p.FaultDuration, usualLength)
	period = cmp.Or(period, length+s.recovery())
	if length <= 0 || length >= period {
		return advice.Refuse("%s: a fault of %s does not fit, because the plan leaves %s for each fault and the recovery from it",
			s.name, prose.HowLong(length), prose.HowLong(period)).
			Try("remove time_limit and interval from the plan, or pass --fault-duration " + plans.Short(max(period/2, time.Second)))
	}

	p.TimeLimit = cmp.Or(p.TimeLimit, start+time.Duration(turns)*period)
	turns = int((p.TimeLimit - start) / period)
	if turns > maxTurns {
		return advice.Refuse("%s: too many faults (%s, but the limit is %s)", s.name, prose.Number(turns), prose.Number(maxTurns)).
			Try("use a longer interval or a shorter time_limit")
	}
	for turn := range turns {
		for lane, own := range faults {
			at := start + time.Duration(turn)*period
			p.Schedule = append(p.Schedule, nemesis.Line{At: at, For: length, Fault: own[turn%len(own)].Name(), Lane: lane})
		}
	}
	p.Nemesis = ""
	p.Interval = 0
	p.FaultDuration = 0
	return nil
}

// maxTurns bounds the size of a schedule.
const maxTurns = 1000

// baseline returns how long the load runs before the first fault. At a low rate or between regions, it takes longer to collect
// enough operations for the latencies.
func (s *setup) baseline() time.Duration {
	const enoughOps, enoughRoundTrips = 300, 80
	length := usualBaseline
	if s.plan.Rate > 0 {
		length = time.Duration(enoughOps / max(s.plan.Rate, 1) * float64(time.Second))
	}
	length = max(length, usualBaseline, enoughRoundTrips*s.regions.RoundTrip)
	return min(length, 4*usualBaseline).Round(time.Second)
}

// failover returns how long the target may need to serve again. Between regions, candidates often split the first vote, so it includes
// a second election.
func (s *setup) failover() time.Duration {
	if s.regions.Nodes() > 0 {
		return max(s.about.Failover, 2*DefaultFaultDuration)
	}
	return s.about.Failover
}

// recovery returns how long the load continues after a fault.
func (s *setup) recovery() time.Duration { return max(usualRecovery, s.about.Failover/2) }

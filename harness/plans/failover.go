package plans

import (
	"strings"
	"time"

	"github.com/capsize-dev/capsize/nemesis"
)

// LeavesTimingOpen reports whether the failover time of a user's server would decide how long its faults last, and the plan does not
// state it. It is false with Tests, because only capsize's own clients can measure that time.
func (p Plan) LeavesTimingOpen() bool {
	hasSchedule := p.ListsFaults() || p.ScheduleFile != ""
	return p.IsProgram() && len(p.Tests) == 0 && p.Nemesis != "none" && !hasSchedule && p.Failover+p.Interval+p.FaultDuration+p.TimeLimit == 0
}

// WithMeasuredFailover returns the plan with a failover time that leaves a margin for the randomness of elections. If the server is
// as fast as the default faults assume, the plan stays as it is.
func (p Plan) WithMeasuredFailover(measured time.Duration) Plan {
	if measured > nemesis.DefaultFailover {
		p.Failover = (measured*5/4 + time.Second - 1).Truncate(time.Second)
	}
	return p
}

// WithMeasuredStartup returns the plan with the time that its cluster took to start, if that lengthens a swarm.
func (p Plan) WithMeasuredStartup(measured time.Duration) Plan {
	const slow = 4 * time.Second
	if p.Startup == 0 && measured >= slow {
		p.Startup = measured.Truncate(time.Second)
	}
	return p
}

// sizedForFailover lengthens the usual faults of a user's server, so that each outlasts a failover.
func (p Plan) sizedForFailover(usual Plan) Plan {
	duration := p.Failover * 3 / 2 // the actual durations vary by 30%
	interval := duration + p.Failover
	fits := p.TimeLimit == 0 || p.TimeLimit > interval
	if p.Failover <= nemesis.DefaultFailover || p.Interval+p.FaultDuration > 0 || !fits || duration <= usual.FaultDuration {
		return usual
	}

	const usualFaults = 3 // a partition, a pause and a kill
	faults := time.Duration(max(usualFaults, strings.Count(usual.Nemesis, ",")+1))
	usual.FaultDuration = duration
	usual.Interval = interval
	usual.TimeLimit = max(usual.TimeLimit, fallback.TimeLimit, faults*interval+p.Failover)
	return usual
}

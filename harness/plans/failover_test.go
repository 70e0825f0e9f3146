package plans_test

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/raft"
	"github.com/capsize-dev/capsize/workloads"
)

func TestTheFailoverTimeSizesOnlyWhatAPlanLeavesOpen(t *testing.T) {
	parts := plans.Parts{
		Workloads: workloads.All(), Faults: nemesis.All(),
		Program: func(plans.Plan) (harness.Target, error) { return struct{ harness.Target }{raft.Targets()[0]}, nil },
	}
	const s = time.Second
	for _, c := range []struct {
		plan                          string
		measured                      time.Duration
		isOpen                        bool
		duration, interval, timeLimit time.Duration
	}{
		{"", 2 * s, true, 0, 0, 30 * s},
		{"", 9500 * time.Millisecond, true, 18 * s, 30 * s, 102 * s},
		{"failover: 4s", 0, false, 6 * s, 10 * s, 34 * s},
		{"failover: 12s\ntime_limit: 10m", 0, false, 18 * s, 30 * s, 600 * s},
		{"failover: 12s\ntime_limit: 10s", 0, false, 0, 0, 10 * s},
		{"failover: 12s\ninterval: 4s", 0, false, 0, 4 * s, 30 * s},
		{"fault_duration: 1s", 0, false, s, 0, 30 * s},
		{"nemesis: none", 0, false, 0, 0, 30 * s},
	} {
		given, err := plans.Parse([]byte("run: ./server\n"+c.plan), "the plan")
		if err != nil {
			t.Fatal(err)
		}
		_, p, _, err := parts.Resolve(given.WithMeasuredFailover(c.measured))
		if err != nil || given.LeavesTimingOpen() != c.isOpen || p.FaultDuration != c.duration || p.Interval != c.interval || p.TimeLimit != c.timeLimit {
			t.Errorf("%q with %s: faults of %s every %s for %s (%v)", c.plan, c.measured, p.FaultDuration, p.Interval, p.TimeLimit, err)
		}
	}
}

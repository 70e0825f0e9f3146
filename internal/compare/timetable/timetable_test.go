package timetable

import (
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

var partitionRun = Run{Target: "kv", Startup: 4 * time.Second, Baseline: 3 * time.Second, Load: 30 * time.Second}

// play executes runs whose clusters take startup to become ready. It returns the second in which each run started, and the
// total time as it was estimated in each second.
func play(t *testing.T, runs []Run, jobs int, startup time.Duration) (starts []int, estimates []time.Duration) {
	t.Helper()
	table := New(runs, jobs)
	for second := 0; ; second++ {
		now := time.Unix(int64(second), 0)
		for _, s := range table.Active(now) {
			switch time.Duration(second-starts[s.Index])*time.Second - startup {
			case 0:
				table.Enter(s.Index, harness.PhaseLoad, now)
			case runs[s.Index].Load:
				table.Enter(s.Index, harness.PhaseHeal, now)
			case runs[s.Index].Load + expectedWrapup:
				table.Finish(s.Index, now)
			}
		}
		if _, ok := table.Start(now); ok {
			starts = append(starts, second)
		}
		if len(table.Active(now)) == 0 {
			return starts, estimates
		}

		remaining := table.Remaining(now)
		if remaining < time.Second {
			t.Errorf("after %d s, %v remain although a run is active", second, remaining)
		}
		estimates = append(estimates, time.Duration(second)*time.Second+remaining)
	}
}

func TestRunsAreStaggered(t *testing.T) {
	alone := Run{Target: "kv", Startup: 4 * time.Second, Load: 5 * time.Second, Alone: true}
	runs := []Run{partitionRun, partitionRun, partitionRun, alone, partitionRun}
	for jobs, want := range map[int][]int{
		1: {0, 39, 78, 117, 131},
		2: {0, 7, 39, 78, 92},
		6: {0, 7, 14, 53, 67},
	} {
		starts, estimates := play(t, runs, jobs, partitionRun.Startup)
		if !slices.Equal(starts, want) {
			t.Errorf("with %d jobs, the runs start at %v, want %v", jobs, starts, want)
		}
		if took := time.Duration(len(estimates)) * time.Second; estimates[0] != took {
			t.Errorf("with %d jobs, the estimate is %v, but the runs take %v", jobs, estimates[0], took)
		}
	}
}

func TestTheEstimateFollowsASlowHost(t *testing.T) {
	starts, estimates := play(t, slices.Repeat([]Run{partitionRun}, 10), 6, time.Minute)
	took := time.Duration(len(estimates)) * time.Second
	if first, corrected := estimates[0], estimates[starts[1]]; first > took/2 || corrected != took {
		t.Errorf("estimated %v and then %v, but the runs take %v", first, corrected, took)
	}
}

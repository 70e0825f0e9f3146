package console

import (
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/nemesis"
)

// loadTime is how long the load of a test will take.
type loadTime struct {
	limit      time.Duration
	round      time.Duration // the expected time of the standard faults, or 0
	isOneRound bool          // the load ends with them
	startup    time.Duration // of the cluster
	steps      int           // of a scenario, whose length is unknown
}

// windDown is roughly how long a run continues after its last fault if nothing has gone wrong: for the final reads, the checks and the stop.
const windDown = 15 * time.Second

func loadTimeOf(test harness.Test) loadTime {
	l := loadTime{limit: test.TimeLimit, startup: harness.AboutOf(test.Target).Startup, steps: len(test.Scenario.Steps)}
	for _, lane := range test.Nemesis {
		if standard, ok := lane.(nemesis.Standard); ok {
			l.round = standard.ExpectedTime()
			l.isOneRound = standard.TimeLimit() == test.TimeLimit
		}
	}
	return l
}

// String returns the time limit, or without one, an estimate for the whole run.
func (l loadTime) String() string {
	if l.steps > 0 {
		return prose.Counted(l.steps, "step")
	}
	if l.isOneRound {
		return "about " + prose.HowLong((l.startup + l.round + windDown).Round(5*time.Second))
	}
	return prose.HowLong(l.limit)
}

// warning returns "" unless the time limit is too short for the standard faults.
func (l loadTime) warning() string {
	if l.round <= l.limit {
		return ""
	}
	return fmt.Sprintf("! the standard faults need about %s, so they may not all fit", prose.HowLong(l.round))
}

// progress describes a load in real time.
func (l loadTime) progress(s harness.Status) runner.Progress {
	if !l.isOneRound || s.FaultsPlanned == 0 {
		return progressOf(s.Elapsed, l.limit, s.Elapsed, prose.HowLong(l.limit))
	}

	// Each fault waits for the recovery from the previous one, so a slow system corrects the estimate.
	share := float64(s.FaultsOver+1) / float64(s.FaultsPlanned+1)
	expected := max(l.round, time.Duration(float64(s.Elapsed)/share)) + windDown
	return runner.Progress{
		Done:  fmt.Sprintf("%d of %s", s.FaultsOver, prose.Counted(s.FaultsPlanned, "fault")),
		Share: s.Elapsed.Seconds() / expected.Seconds(),
		Left:  runner.TimeLeft(expected - s.Elapsed),
	}
}

// simulatedProgress describes a load of which some is done, which took so long on the clock of this machine.
func (l loadTime) simulatedProgress(done, took time.Duration) (p runner.Progress) {
	switch {
	case l.steps > 0:
		p.Done = prose.HowLong(done.Truncate(time.Second))
	case !l.isOneRound:
		p = progressOf(done, l.limit, took, prose.HowLong(l.limit))
	case done <= l.round:
		p = progressOf(done, l.round, took, "about "+prose.HowLong(l.round))
	default: // the estimate leaves out slow recoveries
		p = progressOf(done, l.limit, took, "at most "+prose.HowLong(l.limit.Round(time.Minute)))
		if p.Left != "" {
			p.Left = "at most " + p.Left
		}
	}
	p.Done += " simulated"
	return p
}

// progressOf assumes that the rest goes as fast as what is done.
func progressOf(done, all, took time.Duration, allText string) runner.Progress {
	p := runner.Progress{Done: prose.HowLong(done.Truncate(time.Second)) + " of " + allText, Share: min(1, done.Seconds()/all.Seconds())}
	if done > 0 && done <= all {
		p.Left = runner.TimeLeft(time.Duration(float64(took)/p.Share) - took)
	}
	return p
}

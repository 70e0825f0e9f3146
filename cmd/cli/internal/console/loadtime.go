package console

import (
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli/internal/runner"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// loadTime is how long the load of a test will take.
type loadTime struct {
	limit      time.Duration
	round      time.Duration // the expected time of the standard faults, or 0
	isOneRound bool          // the load ends with them
}

func loadTimeOf(test harness.Test) loadTime {
	l := loadTime{limit: test.TimeLimit}
	for _, lane := range test.Nemesis {
		if standard, ok := lane.(nemesis.Standard); ok {
			l.round = standard.ExpectedTime()
			l.isOneRound = standard.TimeLimit() == test.TimeLimit
		}
	}
	return l
}

func (l loadTime) String() string {
	if l.isOneRound {
		return "about " + harness.HowLong(l.round)
	}
	return harness.HowLong(l.limit)
}

// warning returns "" unless the time limit is too short for the standard faults.
func (l loadTime) warning() string {
	if l.round <= l.limit {
		return ""
	}
	return fmt.Sprintf("! the standard faults need about %s, so they may not all fit", harness.HowLong(l.round))
}

// progress describes a load of which some is done, which took so long on the clock of this machine.
func (l loadTime) progress(done, took time.Duration) runner.Progress {
	all := l.limit
	if l.isOneRound {
		all = l.round
	}
	p := runner.Progress{Done: harness.HowLong(done.Truncate(time.Second)) + " of " + l.String(), Share: min(1, done.Seconds()/all.Seconds())}
	if l.isOneRound && done > all { // the estimate leaves out slow recoveries
		p.Done = harness.HowLong(done.Truncate(time.Second))
	}
	if done > 0 && done <= all {
		p.Left = runner.TimeLeft(time.Duration(float64(took)/p.Share) - took)
	}
	return p
}

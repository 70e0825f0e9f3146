package cli

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// shortenedFaults returns a note if the time limit keeps a fault of the test from ever lasting as long as the user asked for.
// Otherwise it returns "".
func shortenedFaults(test harness.Test, asked time.Duration) string {
	if asked <= 0 || test.Schedule != nil {
		return ""
	}
	name, lasts := shortestFault(test)
	if name == "" || isAbout(lasts, asked) {
		return ""
	}

	// The schedule depends on the seed, so the time limit that is advised is one that was tried.
	const steps = 200
	longer := test
	for range steps {
		longer.TimeLimit = (longer.TimeLimit + max(asked/2, time.Second)).Truncate(time.Second)
		if _, then := shortestFault(longer); isAbout(then, asked) {
			return fmt.Sprintf("to fit into --time-limit %s, %s lasts %s instead of --fault-duration %s; use --time-limit %s or more",
				plans.Short(test.TimeLimit), name, prose.HowLong(lasts), plans.Short(asked), plans.Short(longer.TimeLimit))
		}
	}
	return "" // the time limit is not the cause
}

// isAbout reports whether a fault is no shorter than its random variation of 30 percent allows.
func isAbout(lasts, asked time.Duration) bool { return lasts >= asked*7/10 }

// shortestFault returns the fault whose longest injection is the shortest, and how long that injection lasts.
func shortestFault(test harness.Test) (name string, lasts time.Duration) {
	lanes, _ := harness.Plan(test) // the run reports the error
	strikes := slices.Concat(lanes...)
	longest := map[string]time.Duration{}
	for _, s := range strikes {
		longest[s.Fault.Name()] = max(longest[s.Fault.Name()], s.For)
	}
	for _, s := range strikes {
		if d := longest[s.Fault.Name()]; name == "" || d < lasts {
			name = s.Fault.Name()
			lasts = d
		}
	}
	return name, lasts
}

package nightly

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// withSupplements adds a test with real processes for each server and workload that is only simulated under the supervisor. That switches
// threads only at system calls, so it cannot find the races between them.
func withSupplements(ctx context.Context, r *runner.Runner, tests []Test) []Test {
	type subject struct{ target, workload string }
	isCovered := map[subject]bool{}
	for _, t := range tests {
		if !t.Virtual {
			isCovered[subject{t.Target, t.given.Workload}] = true
		}
	}

	all := slices.Clone(tests)
	for _, t := range tests {
		s := subject{t.Target, t.given.Workload}
		if !t.Virtual || t.Bug != "" || t.published != nil || isCovered[s] {
			continue
		}
		isCovered[s] = true

		servers, err := r.Build(ctx, t.series.Test)
		if err != nil || !servers.AreSupervised() { // the test's own runs report the error
			continue
		}
		supplement, err := supplementOf(r, t, servers)
		if err != nil {
			why, _ := remedy.Describe(err).Cut(remedy.Do)
			fmt.Fprintf(r.Display.Log(), "testing %s only in simulation: %s\n", t.Target, layout.Printable(why.String()))
			continue
		}
		all = append(all, supplement)
	}
	return all
}

// supplementOf returns a test that runs the servers of a simulated one as real processes.
func supplementOf(r *runner.Runner, simulated Test, servers harness.Servers) (Test, error) {
	// Otherwise the native runtime would pull an image, which may have another version than the installed server.
	if datastore, isBuiltIn := simulated.series.Test.Target.(harness.Installable); isBuiltIn && servers[""].Image == "" {
		if err := datastore.Installed(); err != nil {
			return Test{}, err
		}
	}

	p := simulated.given
	p.Runtime = harness.NativeRuntime
	p.Tuning = ""    // most parameters exist only in simulation
	if p.IsSwarm() { // a race needs load rather than rare faults, and the recommended ones reach a verdict most reliably
		p.Nemesis = ""
	}
	t, err := newTest(r, plans.Repeated{Plan: p})
	t.Supplements = simulated.Name
	return t, err
}

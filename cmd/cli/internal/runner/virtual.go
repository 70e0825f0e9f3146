package runner

import (
	"io"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/virtualtime"
)

// RecordVirtual records the simulation whose plan it reads, in the process that [Resolved.VirtualChild] describes. Nothing may happen
// before that starts a thread, such as listening for signals: each thread takes a random number.
func (r *Runner) RecordVirtual(stdin io.Reader) error {
	text, err := io.ReadAll(stdin)
	if err != nil {
		return err
	}
	p, err := plans.Parse(text, "the plan")
	if err != nil {
		return err
	}
	test, _, _, err := r.Parts.Resolve(p)
	if err != nil {
		return err
	}
	virtualtime.Record(new(testing.T), test)
	return nil
}

// VirtualChild says how to start the process that records the run in virtual time.
func (run Resolved) VirtualChild() (virtualtime.Child, error) {
	p, err := run.Plan.Planned(run.Test)
	if err != nil {
		return virtualtime.Child{}, err
	}
	return virtualtime.Child{Input: recordingPlan(p, run.Test).Text()}, nil
}

// recordingPlan removes from a plan what only this process needs, so that the recording process gets the same input with and
// without it. The environment variables reach that process through its environment, unless the nodes are separate processes.
func recordingPlan(p plans.Plan, test harness.Test) plans.Plan {
	p = p.WithVersionsOf(test.Servers) // as when the run is reproduced
	p.FailFast = false
	if _, builds := test.Target.(harness.Builder); !builds {
		p.Env = nil
	}
	p.Build = ""
	p.Expect = ""
	p.Program = ""
	p.Require = ""
	if slices.Contains(test.Require.Guarantees, harness.Converges) { // it adds final reads
		p.Require = string(harness.Converges)
	}
	return p
}

package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/virtualtime"
)

// recordVirtual records the run whose plan it reads, in a process that [app.runVirtual] has started. Nothing may happen
// before that starts a thread, such as listening for signals: each thread takes a random number.
func (a *app) recordVirtual() error {
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	p, err := plans.Parse(text, "the plan")
	if err != nil {
		return err
	}
	test, _, err := a.resolve(p)
	if err != nil {
		return err
	}
	virtualtime.Record(new(testing.T), test)
	return nil
}

// runVirtual runs a test in virtual time, in a process that gets its plan.
func (a *app) runVirtual(ctx context.Context, test harness.Test, p plans.Plan) (harness.Results, error) {
	child, err := virtualChild(test, p)
	if err != nil {
		return harness.Results{}, err
	}
	return virtualtime.Run(ctx, test, child)
}

// virtualChild says how to start the process that records a test. p is the complete plan of that test.
func virtualChild(test harness.Test, p plans.Plan) (virtualtime.Child, error) {
	p, err := p.Planned(test)
	if err != nil {
		return virtualtime.Child{}, err
	}
	return virtualtime.Child{Input: recordingPlan(p, test).Text()}, nil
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

// smallHeap is the GOGC of a program that judges many short histories. With that for long ones, a third of the time
// goes into the garbage collector.
const smallHeap = 200

// ballast keeps the heap of such a program from shrinking between two runs. Otherwise each run would fault in its memory again. The
// ballast itself is never touched.
var ballast = sync.OnceValue(func() []byte { return make([]byte, 16<<20) })

// runHere makes a run of a batch in virtual time. It needs no other process than the one that records.
func (a *app) runHere(ctx context.Context, out string, job pool.Job) pool.Result {
	collectAt(smallHeap)
	ballast()
	job.OnPhase = nil // the phases of a simulation say nothing about real time
	res, err := a.runJob(ctx, job, out)
	result := pool.Result{Job: job, Dir: res.Dir, Results: res, Exit: exitCode(res)}
	switch {
	case errors.Is(err, harness.ErrRefused):
		result.Err = err
		result.Exit = ExitUsage
	case res.Dir == "":
		result.Err = err
		result.Exit = ExitEnvironment
	}
	return result
}

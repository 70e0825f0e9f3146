// Package pool executes many runs concurrently.
//
// A [Pool] takes jobs from its caller one at a time, and adapts the number of concurrent runs to the host. The caller
// decides how a job is executed. [RunInWorker] executes a job in a worker process, so that a crash or a leak in one run
// cannot affect the others. [Serve] is the worker's side of that protocol.
package pool

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/simulation/coverage"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// pollInterval is how often a waiting pool checks whether there is another job, and enough free memory for it.
const pollInterval = 250 * time.Millisecond

// Job describes one run.
type Job struct {
	Name string // shown in messages and in the process list
	Plan plans.Plan
	// Label tells the caller to which of its tests a result belongs.
	Label string
	// Servers are the executables that have been built for the plan, if any.
	Servers harness.Servers
	// Checkout is the state of the user's repository before the build.
	Checkout harness.Checkout
	// SkipReports allows the run to leave out its reports, because the caller writes them for the few runs that it keeps.
	SkipReports bool
	// KeepValid asks for the reports and the plan of a valid simulated run, which a search does not need.
	KeepValid bool
	// OnPhase is called when a run in real time reaches a phase. It may be nil.
	OnPhase func(harness.Phase)
}

// Enter calls OnPhase, if there is one.
func (j Job) Enter(phase harness.Phase) {
	if j.OnPhase != nil {
		j.OnPhase(phase)
	}
}

// WatchPhases returns a function for harness.Test.Watch that calls OnPhase once for each phase, or nil if OnPhase is nil.
func (j Job) WatchPhases() func(harness.Status) {
	if j.OnPhase == nil {
		return nil
	}
	var current harness.Phase
	return func(s harness.Status) {
		if s.Phase != current {
			current = s.Phase
			j.OnPhase(current)
		}
	}
}

// Result is the outcome of a job.
type Result struct {
	Job
	Dir     string          // the run directory, or "" if none was created
	Results harness.Results // the contents of results.json, or the zero value if there is no such file
	Exit    int             // the exit code that capsize run would have for this run
	Err     error           // why there are no results: the plan was invalid, or the worker did not start or crashed
	Began   time.Time       // set by the pool
	Took    time.Duration   // set by the pool
	// Coverage has the code that each of the Servers has reached, if it is a simulated Go server.
	Coverage coverage.Samples
}

// HasVerdict reports whether the run was conclusive, whether or not it found a violation.
func (r Result) HasVerdict() bool { return r.Err == nil && r.Results.HasVerdict() }

// Refused reports whether the plan was invalid. Repeating such a job is pointless.
func (r Result) Refused() bool {
	return r.Exit == exitcode.Usage
}

// Pool executes jobs concurrently. Only Execute is required.
type Pool struct {
	// Jobs is the maximum number of concurrent runs. If it is 0, the pool adapts the number to the host.
	Jobs int
	// Execute performs one job, in a goroutine of its own. When ctx is canceled, it should heal the cluster, check the
	// history recorded so far, and return.
	Execute func(ctx context.Context, job Job) Result
	// OnWait is called before the pool waits for a result, and at least once per second. It can update a progress display.
	OnWait func()
	// OnInterrupt is called once if the context is canceled while the pool waits for a result.
	OnInterrupt func()
}

// Run executes the jobs that next returns, and passes each result to done in order of completion. It returns when next
// has no job and no run is in progress. Until then, it may call next again after next has returned false. All callbacks
// except Execute are called from the caller's goroutine.
//
// When ctx is canceled, Run starts no more jobs. It passes the results of the interrupted runs to done, and returns
// ctx.Err().
func (p Pool) Run(ctx context.Context, next func() (Job, bool), done func(Result)) error {
	g := newGovernor(p.Jobs)
	results := make(chan Result)
	interrupt := ctx.Done()
	for {
		for ctx.Err() == nil && g.canStart() {
			job, ok := next()
			if !ok {
				break
			}
			g.start(job.Plan)
			go func() { results <- p.execute(ctx, job) }()
		}
		if g.running == 0 {
			return ctx.Err()
		}

		notify(p.OnWait)
		select {
		case result := <-results:
			g.finish(result)
			// An interrupt can surface as any kind of error, depending on the phase that the run was in.
			if ctx.Err() != nil && !result.HasVerdict() {
				result.Exit = exitcode.Interrupted
				result.Results.Interrupted = true
			}
			done(result)
		case <-interrupt:
			interrupt = nil // a closed channel would be selected again
			notify(p.OnInterrupt)
		case <-time.After(pollInterval):
		}
	}
}

// execute performs a job and measures its duration.
func (p Pool) execute(ctx context.Context, job Job) Result {
	began := time.Now()
	result := p.Execute(ctx, job)
	result.Began = began
	result.Took = time.Since(began)
	return result
}

// notify calls an optional callback.
func notify(callback func()) {
	if callback != nil {
		callback()
	}
}

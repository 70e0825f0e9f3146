package pool

import (
	"runtime"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
)

const (
	// maxJobsPerCore bounds the adaptive limit. A run with real processes mostly waits, so many fit on one core.
	maxJobsPerCore = 8

	// A new run is assumed to allocate up to jobMemory bytes during its first warmupTime.
	jobMemory  = 512 << 20
	warmupTime = 10 * time.Second

	// Each inconclusive run adds 1 to the overload score, and each conclusive run subtracts overloadDecay. At
	// overloadThreshold, the host is considered overloaded.
	overloadThreshold = 2
	overloadDecay     = 0.1

	// maxBackoffsPerTarget is how many times in a row one target can lower the limit. Some targets are inconclusive even
	// on an idle host.
	maxBackoffsPerTarget = 3
)

// governor decides how many runs execute concurrently. An overloaded host makes runs inconclusive, but never makes a
// verdict wrong. So the governor raises the limit while runs are conclusive, and backs off when they are not.
type governor struct {
	adaptive bool // false if the user has fixed the limit
	limit    int
	maxLimit int

	running      int
	simulated    int         // simulated runs in progress, if the limit is adaptive
	load         int         // total weight of the other runs in progress
	recentStarts []time.Time // start times within the last warmupTime, oldest first

	goodRuns      int // conclusive runs since the limit last changed
	overloadScore float64
	lastBackoff   time.Time
	backoffs      map[string]int // per target: backoffs since its last conclusive run

	freeMemory func() int64
}

// newGovernor returns a governor with a fixed limit, or with an adaptive limit if jobs is 0.
func newGovernor(jobs int) *governor {
	g := &governor{limit: jobs, backoffs: map[string]int{}, freeMemory: FreeMemory}
	if jobs == 0 {
		cores := runtime.GOMAXPROCS(0) // unlike NumCPU, it respects a container's CPU limit
		g.adaptive = true
		g.limit = cores
		g.maxLimit = maxJobsPerCore * cores
	}
	return g
}

// canStart reports whether another run may start now.
func (g *governor) canStart() bool {
	for len(g.recentStarts) > 0 && time.Since(g.recentStarts[0]) > warmupTime {
		g.recentStarts = g.recentStarts[1:]
	}

	// One run is always allowed, or the pool would never make progress.
	if g.running == 0 {
		return true
	}

	// A simulated run never waits, so it takes one core's share of the limit.
	load := g.load + g.simulated*g.limit/runtime.GOMAXPROCS(0)
	if load >= g.limit {
		return false
	}

	// Reserve memory for the runs that are still warming up, for the new run, and for the rest of the host.
	warmingUp := min(len(g.recentStarts), g.running)
	return g.freeMemory() > int64(warmingUp+2)*jobMemory
}

// start records that a run has started.
func (g *governor) start(p plans.Plan) {
	g.addRunning(p, 1)
	g.recentStarts = append(g.recentStarts, time.Now())
}

// finish records that a run has ended, and adapts the limit to its result.
func (g *governor) finish(r Result) {
	g.addRunning(r.Plan, -1)
	if !g.adaptive {
		return
	}

	// The results of these runs do not depend on the host's load.
	if r.Plan.Runtime == harness.VirtualRuntime || r.Refused() || r.Results.Interrupted {
		return
	}

	if r.HasVerdict() {
		g.recordConclusive(r)
	} else {
		g.recordInconclusive(r)
	}
}

// addRunning adds delta runs of a plan to the runs in progress.
func (g *governor) addRunning(p plans.Plan, delta int) {
	g.running += delta
	if !g.adaptive {
		g.load += delta // --jobs counts every run as one
		return
	}

	switch p.Runtime {
	case harness.VirtualRuntime:
		g.simulated += delta
	case harness.ContainerRuntime, harness.NativeRuntime:
		g.load += delta * maxJobsPerCore / 2 // real servers need about half a core
	default:
		g.load += delta
	}
}

func (g *governor) recordConclusive(r Result) {
	delete(g.backoffs, r.Plan.Target)
	g.overloadScore = max(0, g.overloadScore-overloadDecay)
	g.goodRuns++

	// Grow quickly until the first backoff. After that, a full round of good runs is needed for each step.
	mayGrow := g.lastBackoff.IsZero() || g.goodRuns >= g.limit
	if mayGrow && g.limit < g.maxLimit {
		g.limit++
		g.goodRuns = 0
	}
}

func (g *governor) recordInconclusive(r Result) {
	// A run that began before the last backoff says nothing about the current limit.
	if !r.Began.After(g.lastBackoff) {
		return
	}
	if g.backoffs[r.Plan.Target] >= maxBackoffsPerTarget {
		return
	}

	// Repeated inconclusive runs suggest an overloaded host, so back off.
	g.overloadScore++
	if g.overloadScore >= overloadThreshold {
		g.limit = max(1, g.limit*2/3)
		g.lastBackoff = time.Now()
		g.goodRuns = 0
		g.overloadScore = 0
		g.backoffs[r.Plan.Target]++
	}
}

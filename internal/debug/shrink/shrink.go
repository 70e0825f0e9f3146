// Package shrink searches for the smallest plan that still reproduces a violation.
//
// [Run] first tries a few drastic reductions. It then removes one thing at a time, and keeps each reduction if the
// violation still recurs about as often. With real processes, a sequential test compares the two rates. In
// deterministic simulation, a seed reproduces a violation either always or never, so the search tries many seeds and
// keeps a reduction as soon as one of them reproduces the violation.
//
// Rejecting a reduction in simulation costs a run for every seed. The search therefore starts with quick passes, which try few seeds,
// and remove call sites and faults in large parts. Call sites that the seed selected are first replaced with their names.
//
// A run of real processes or of a supervised simulation takes seconds or minutes. After the drastic reductions, such a search only removes
// faults, and ends when one is left. The runs of an application take longest and need their load, so each candidate gets a few attempts.
//
// The outcome of every run is appended to a log in the output directory. A search that was killed resumes by replaying
// that log.
package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/series/pool"
)

const (
	// sampleSize is the number of runs that gives a useful estimate of a plan's rate.
	sampleSize = 20
	// A rare violation is sampled until it has recurred minHits times, but for at most maxSampleSize runs.
	minHits       = 5
	maxSampleSize = 60
	// seedsPerPlan is how many seeds are tried for each candidate plan in simulation.
	seedsPerPlan = 100
	// applicationAttempts is how often a candidate plan of an application is tried, in any runtime.
	applicationAttempts = 3
)

// quickPasses holds the number of seeds for each candidate in the passes that precede the thorough pass in simulation.
var quickPasses = []int{10, 30}

// errDeadline unwinds the search when the deadline has passed.
var errDeadline = errors.New("the time budget ran out")

var errNoResults = errors.New("each ended with an error")

// BatchFunc executes jobs as [pool.Pool.Run] does, and creates their run directories in out.
type BatchFunc func(ctx context.Context, out string, next func() (pool.Job, bool), done func(pool.Result)) error

// Config describes a search. Only Other and the On callbacks are optional.
type Config struct {
	Plan    plans.Plan      // the plan of the original run
	Results harness.Results // the results of the original run; the first finding is the violation to preserve
	// MinClients is [harness.Workload].MinClients of the plan's workload.
	MinClients int
	// NeedsNoFault is set if the violation has been seen in a replay without faults.
	NeedsNoFault bool
	// StopsAtOneFault is set if runs take too long to reduce more than the faults, or to try many seeds.
	StopsAtOneFault bool

	// Violation identifies the violation in the log, so that searches for different violations can share Dir.
	Violation string
	// Reproduces reports whether a run found the violation.
	Reproduces func(harness.Results) bool
	// Other names the violation of a run that does not reproduce this one, or returns "". It may be nil.
	Other func(harness.Results) string

	Dir      string    // the output directory
	Deadline time.Time // no run starts after this time
	RunBatch BatchFunc
	// NthRun returns the plan of a run in a series of simulations with consecutive seeds. The runs are counted from 0.
	NthRun func(p plans.Plan, n int) plans.Plan

	// OnResume is called if Dir contains the log of an earlier search, with the number of runs in that log.
	OnResume func(runs int)
	// OnTested is called after a candidate was accepted or rejected, unless the log already contained the decision.
	OnTested func(candidate plans.Smaller, rate stats.Rate, accepted bool)
}

// Result is the outcome of a search.
type Result struct {
	Plan    plans.Plan // the smallest plan found; in simulation, its seed reproduces the violation
	Rate    stats.Rate // how often Plan reproduced the violation
	RunDir  string     // a run of Plan that contains the violation, or "" if the violation never recurred
	Minimal bool       // the search was completed, so Plan cannot be reduced further
	// IsOneFault means that the search was completed by reaching a single fault, although the load may be larger than needed.
	IsOneFault bool
	Runs       int    // the number of runs executed, not counting runs from the log
	Sites      []Site // the call sites that Plan names
	// Others are the different violations that the search has met.
	Others []Other
	// RunsLeft is an estimate of the runs that completing the search takes. It is 0 unless the deadline has ended the search.
	RunsLeft int
}

// search is the state of one call to [Run].
type search struct {
	Config
	log     *attemptLog
	runs    int
	refused map[string]bool // keys of invalid plans, such as a partition of a single node
	lastErr error           // why the most recent run without results failed

	seeds       int            // how many seeds the current pass tries for each candidate in simulation
	runsWithout map[string]int // by call site; see Site.RunsWithout
	needsFault  bool           // a plan without faults has missed the violation with every seed of the thorough pass
}

// Run searches for the smallest plan. Reaching the deadline or canceling ctx is not an error: Run then returns the
// smallest plan found so far, and a later call with the same directory continues the search.
func Run(ctx context.Context, config Config) (Result, error) {
	log, logged, err := openLog(config.Dir, config.Violation)
	if err != nil {
		return Result{}, err
	}
	if logged > 0 && config.OnResume != nil {
		config.OnResume(logged)
	}

	s := &search{Config: config, log: log, refused: map[string]bool{}, runsWithout: map[string]int{}}
	smallest, expected, err := s.chooseStart(ctx)
	if err == nil && expected > 0 {
		smallest, err = s.reduceInPasses(ctx, smallest, expected)
	}
	if isFatal(ctx, err) {
		return Result{}, err
	}
	result, finishErr := s.finish(ctx, log.withBestSeed(smallest), err == nil)
	if errors.Is(err, errDeadline) {
		result.RunsLeft = s.runsLeft(smallest)
	}
	return result, finishErr
}

// runsLeft estimates how many runs it takes to reject every reduction of a plan. Accepted reductions cost few runs in comparison.
func (s *search) runsLeft(p plans.Plan) int {
	perCandidate := sampleSize / 2
	if p.Runtime == harness.VirtualRuntime && !s.StopsAtOneFault {
		perCandidate = seedsPerPlan
	}
	runs := sampleSize
	if s.isApplication() {
		perCandidate = applicationAttempts
		runs = 1
	}
	for _, c := range s.candidates(p, true) {
		runs += max(perCandidate-s.log.rate(c.Plan).Runs, 0)
	}
	return runs
}

func (s *search) isApplication() bool { return s.Results.Spread != nil }

// isFatal reports whether err is a real failure, rather than the deadline or an interrupt.
func isFatal(ctx context.Context, err error) bool {
	return err != nil && !errors.Is(err, errDeadline) && ctx.Err() == nil
}

// chooseStart tries a few drastic reductions, smallest first, and then the original plan. It returns the first plan that
// nearly always reproduces the violation, or else the plan that does so most often. expected is the estimated rate of
// that plan, or 0 if the violation never recurred.
func (s *search) chooseStart(ctx context.Context) (best plans.Plan, expected float64, err error) {
	best = s.Plan
	original := plans.Smaller{Plan: s.Plan, How: "the original plan"}
	candidates := append(s.Plan.Boldest(s.Results), original)

	// A smaller load often needs more faults, and a slow search cannot afford to try many of those combinations.
	if s.StopsAtOneFault && !s.isApplication() {
		candidates = slices.Insert(candidates, 1, s.withFaultOfExample()...)
	}

	// This comes before the load is reduced, after which the violation may be too rare without faults to be seen again.
	if s.NeedsNoFault && len(s.Plan.Schedule) > 0 {
		faultless := withoutFaults(s.Plan, part{0, len(s.Plan.Schedule)}).Plan
		candidates = slices.Insert(candidates, 0, plans.Smaller{Plan: faultless, How: "no faults"})
	}

	for _, candidate := range candidates {
		candidate.Plan = s.withEnoughClients(candidate.Plan)

		// A bug that needs particular call sites rarely survives a drastic reduction, and runs of real servers are expensive.
		s.seeds = seedsPerPlan
		if usesSites(candidate.Plan) && candidate.How != original.How {
			s.seeds = quickPasses[0]
		}

		accepted, err := s.try(ctx, candidate, stats.MaxExpected)
		if accepted || s.log.rate(candidate.Plan).Fraction() > s.log.rate(best).Fraction() {
			best = s.log.withBestSeed(candidate.Plan)
		}
		if accepted || err != nil {
			return best, s.log.rate(best).Estimate(), err
		}
	}

	if s.isApplication() {
		return best, 0, nil
	}

	// The violation is intermittent. Measure its rate, because every reduction is compared with it.
	for needsMoreSamples(s.log.rate(best)) {
		completed, err := s.repeat(ctx, best, sampleSize/2, never)
		if err != nil || completed == 0 {
			return best, 0, err
		}
	}
	rate := s.log.rate(best)
	if rate.Hits == 0 {
		return best, 0, nil
	}
	return best, rate.Estimate(), nil
}

func needsMoreSamples(r stats.Rate) bool {
	return r.Runs < sampleSize || (r.Hits < minHits && r.Runs < maxSampleSize)
}

// reduceInPasses runs the quick passes, if the plan is simulated, and then the thorough pass.
func (s *search) reduceInPasses(ctx context.Context, smallest plans.Plan, expected float64) (_ plans.Plan, err error) {
	if smallest.Runtime == harness.VirtualRuntime {
		for _, s.seeds = range quickPasses {
			if smallest, err = s.reduce(ctx, smallest, expected); err != nil {
				return smallest, err
			}
		}
	}

	s.seeds = seedsPerPlan
	return s.reduce(ctx, smallest, expected)
}

// reduce applies one reduction after another, until every remaining reduction makes the violation rarer than expected.
func (s *search) reduce(ctx context.Context, smallest plans.Plan, expected float64) (plans.Plan, error) {
	// One reduction can make another possible, so rejected reductions are retried in the next pass.
	for changed := true; changed; {
		changed = false
		rejected := map[string]bool{}
		for {
			candidates := s.candidates(smallest, s.seeds == seedsPerPlan)
			i := slices.IndexFunc(candidates, func(c candidate) bool { return !rejected[c.How] })
			if i < 0 {
				break
			}

			accepted, err := s.try(ctx, candidates[i].Smaller, expected)
			if err != nil {
				return smallest, err
			}
			if !accepted {
				rejected[candidates[i].How] = true
				if rate := s.log.rate(candidates[i].Plan); candidates[i].site != "" && rate.Hits == 0 {
					s.runsWithout[candidates[i].site] = rate.Runs
				}
				continue
			}
			smallest = s.log.withBestSeed(candidates[i].Plan)
			changed = true

			// If the smaller plan is more reliable, later reductions must preserve that.
			lowerBound, _ := s.log.rate(smallest).Interval()
			expected = max(expected, lowerBound)
		}
	}
	return smallest, nil
}

// try decides whether to accept a candidate, and reports the decision to OnTested.
func (s *search) try(ctx context.Context, candidate plans.Smaller, expected float64) (accepted bool, err error) {
	runsBefore := s.runs
	if candidate.Runtime == harness.VirtualRuntime || s.isApplication() {
		accepted, err = s.testSeeds(ctx, candidate.Plan)
	} else {
		accepted, err = s.testRate(ctx, candidate.Plan, expected)
	}

	rate := s.log.rate(candidate.Plan)
	if err == nil && s.runs > runsBefore && rate.Runs > 0 && s.OnTested != nil {
		s.OnTested(candidate, rate, accepted)
	}
	return accepted, err
}

// testRate repeats a plan until it is clear whether the plan reproduces the violation as often as expected.
func (s *search) testRate(ctx context.Context, p plans.Plan, expected float64) (bool, error) {
	isDecided := func() bool {
		_, decided := s.log.sequentialTest(p, expected).Result()
		return decided
	}
	for {
		test := s.log.sequentialTest(p, expected)
		if asExpected, decided := test.Result(); decided {
			return asExpected, nil
		}

		// A plan that cannot run is rejected. For example, it may have too few nodes for its faults.
		completed, err := s.repeat(ctx, p, test.RunsToAccept(), isDecided)
		if err != nil || completed == 0 {
			return false, err
		}
	}
}

// testSeeds reports whether any seed of the current pass reproduces the violation in simulation, or any attempt of an application does.
func (s *search) testSeeds(ctx context.Context, p plans.Plan) (bool, error) {
	// Every accepted reduction yields another plan without faults. Only the first of them is worth every seed.
	seeds := s.seeds
	isFaultless := len(p.Schedule) == 0 && len(s.Plan.Schedule) > 0
	if isFaultless && s.needsFault {
		seeds = quickPasses[0]
	}
	if s.StopsAtOneFault {
		seeds = min(seeds, quickPasses[0])
	}
	batch := seeds
	if s.isApplication() {
		seeds = applicationAttempts
		batch = 1 // most attempts succeed, and a concurrent one would slow the first down
	}

	found := func() bool { return s.log.hitWithin(p, seeds) }
	for !found() && s.log.rate(p).Runs < seeds {
		completed, err := s.repeat(ctx, p, min(batch, seeds-s.log.rate(p).Runs), found)
		if err != nil || completed == 0 {
			return false, err
		}
	}

	if isFaultless && found() {
		s.NeedsNoFault = true
	}
	s.needsFault = !s.NeedsNoFault && (s.needsFault || isFaultless && seeds == seedsPerPlan)
	return found(), nil
}

func never() bool { return false }

// repeat runs a plan up to n times, and starts no more runs once stop returns true. It logs the runs that produced a
// result, and returns their number.
func (s *search) repeat(ctx context.Context, p plans.Plan, n int, stop func() bool) (completed int, err error) {
	key := s.log.key(p)
	if s.refused[key] {
		return 0, nil
	}
	if time.Now().After(s.Deadline) {
		return 0, errDeadline
	}

	logged := s.log.rate(p).Runs
	started := 0
	next := func() (pool.Job, bool) {
		if started >= n || s.refused[key] || stop() || !time.Now().Before(s.Deadline) {
			return pool.Job{}, false
		}
		job := pool.Job{Name: p.Size(), Plan: p}
		// Repeating a seed in simulation would only repeat its history.
		if p.Runtime == harness.VirtualRuntime {
			job.Plan = s.NthRun(p, logged+started)
		}
		started++
		return job, true
	}

	var logErr error
	done := func(r pool.Result) {
		s.runs++
		if r.Refused() {
			s.refused[key] = true
		}
		// A run that broke down is no evidence for or against the plan, unless the violation ended it.
		if r.Err != nil || r.Results.Error != "" && !s.Reproduces(r.Results) || r.Results.Interrupted {
			s.lastErr = cmp.Or(r.Err, s.lastErr)
			_ = os.RemoveAll(r.Dir)
			return
		}
		completed++
		hit, other := s.Reproduces(r.Results), ""
		if !hit && s.Other != nil {
			other = s.Other(r.Results)
		}
		logErr = cmp.Or(logErr, s.log.add(key, r, hit, other))
	}

	err = s.RunBatch(ctx, filepath.Join(s.Dir, runsDir), next, done)
	return completed, cmp.Or(logErr, err)
}

// finish measures the rate of the smallest plan, and moves its best run to the result directory.
func (s *search) finish(ctx context.Context, smallest plans.Plan, minimal bool) (Result, error) {
	// Accepting a plan takes only a few runs. Use the remaining time to report a more precise rate.
	rate := s.log.rate(smallest)
	isSampled := smallest.Runtime != harness.VirtualRuntime && !s.isApplication()
	if ctx.Err() == nil && isSampled && rate.Hits > 0 && rate.Runs < sampleSize {
		if _, err := s.repeat(ctx, smallest, sampleSize-rate.Runs, never); isFatal(ctx, err) {
			return Result{}, err
		}
	}

	result := Result{Plan: smallest, Rate: s.log.rate(smallest), Minimal: minimal, Runs: s.runs, Sites: s.namedSites(smallest)}
	result.Others = s.log.others
	result.IsOneFault = minimal && s.StopsAtOneFault && len(smallest.Schedule) == 1
	if result.Rate.Runs == 0 && ctx.Err() == nil && (s.lastErr != nil || minimal) {
		return Result{}, fmt.Errorf("no run could be completed: %w", cmp.Or(s.lastErr, errNoResults))
	}
	if result.Rate.Hits == 0 {
		return result, nil
	}

	result.RunDir = filepath.Join(s.Dir, resultDir)
	if err := s.log.moveBestRun(smallest, result.RunDir); err != nil {
		return Result{}, err
	}
	// An unfinished search keeps its other runs, because the resumed search may settle on one of their plans.
	if !minimal {
		return result, nil
	}
	return result, os.RemoveAll(filepath.Join(s.Dir, runsDir))
}

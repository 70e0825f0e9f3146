package shrink

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/stats"
	"github.com/capsize-dev/capsize/internal/series/pool"
)

// scenarioDir has the run of the scenario, in the output directory.
const scenarioDir = "scenario"

// How many seeds each scenario gets to show the violation.
const (
	fastScenarioSeeds = 40
	slowScenarioSeeds = 3
)

// Scenario is a plan with steps that has shown the violation again.
type Scenario struct {
	Plan   plans.Plan
	Rate   stats.Rate
	RunDir string
}

// Retell tries to turn the smallest plan's run, with its finding, into a scenario. It returns nil if none fails in the
// same way before the deadline.
func Retell(ctx context.Context, c Config, smallest plans.Plan, run harness.Recorded, f record.Finding) (
	*Scenario, error,
) {
	if smallest.Scenario != nil || len(smallest.Tests) > 0 {
		return nil, nil
	}
	var tried []plans.Steps
	for _, s := range styles {
		// Only the rules for a random load judge how an application recovers.
		needsRandomLoad := run.Info.Application != nil && (s.load || f.Guarantee == harness.Recovers)
		steps := retell(run, f, s)
		isSame := func(other plans.Steps) bool { return slices.Equal(other, steps) }
		if steps == nil || needsRandomLoad || slices.ContainsFunc(tried, isSame) {
			continue
		}
		tried = append(tried, steps)

		p := smallest
		p.Scenario, p.Schedule, p.Nemesis, p.TimeLimit, p.Program = steps, nil, "", 0, ""
		found, err := c.tryScenario(ctx, plans.Smaller{Plan: p, How: s.name})
		if found != nil || err != nil {
			return found, err
		}
	}
	return nil, nil
}

func (c Config) tryScenario(ctx context.Context, candidate plans.Smaller) (found *Scenario, err error) {
	seeds := fastScenarioSeeds
	if c.StopsAtOneFault {
		seeds = slowScenarioSeeds
	}
	var rate stats.Rate
	started, isRefused := 0, false
	next := func() (pool.Job, bool) {
		if started == seeds || isRefused || c.StopsAtOneFault && found != nil || time.Now().After(c.Deadline) {
			return pool.Job{}, false
		}
		p := c.NthRun(candidate.Plan, started)
		started++
		return pool.Job{Name: p.Size(), Plan: p}, true
	}
	done := func(r pool.Result) {
		if isRefused = isRefused || r.Refused(); r.Err != nil || r.Results.Interrupted {
			return
		}
		rate.Runs++
		if !c.Reproduces(r.Results) {
			return
		}
		if rate.Hits++; found == nil || *r.Job.Plan.Seed < *found.Plan.Seed {
			found = &Scenario{Plan: r.Job.Plan, RunDir: r.Dir}
		}
	}

	attempts := filepath.Join(c.Dir, scenarioDir+"-attempts")
	defer func() { err = errors.Join(err, os.RemoveAll(attempts)) }()
	if err := c.RunBatch(ctx, attempts, next, done); isFatal(ctx, err) {
		return nil, err
	}
	if c.OnTested != nil && rate.Runs > 0 {
		c.OnTested(candidate, rate, found != nil)
	}
	if found == nil {
		return nil, nil
	}

	kept := filepath.Join(c.Dir, scenarioDir)
	err = errors.Join(os.RemoveAll(kept), os.Rename(found.RunDir, kept))
	found.Rate, found.RunDir = rate, kept
	return found, err
}

package cli

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// resultsWithTotals is what "run --runs N --json" prints: the results of the worst run, with one more key.
type resultsWithTotals struct {
	harness.Results
	Totals *totals `json:"totals"`
}

// totals counts the runs of "run --runs N" by their exit codes.
type totals struct {
	Requested int `json:"requested"`
	Completed int `json:"completed"` // the sum of Counts; runs that were interrupted or skipped are not counted
	runcount.Counts
	Operations int `json:"operations"`

	NotValid []seedOutcome `json:"not_valid"` // ordered by seed
}

// seedOutcome is a run that was not valid.
type seedOutcome struct {
	Seed    uint64 `json:"seed"`
	Exit    int    `json:"exit"`
	Finding string `json:"finding,omitempty"` // the name of the most severe one
	// Identities has the run's outcomes, the worst first, as a plan accepts them.
	Identities []nights.Identity `json:"identities,omitempty"`
	Cause      cause.Cause       `json:"cause,omitempty"` // of an unknown verdict
	// Repro has the options that the seed chose. It is empty if the command needs the run's directory, which may not be kept.
	Repro string `json:"repro,omitempty"`
}

func newTotals(requested int) *totals {
	return &totals{Requested: requested, NotValid: []seedOutcome{}}
}

func (t *totals) add(e pool.Result) {
	if e.Exit == ExitInterrupted {
		return
	}
	t.Add(e.Exit)
	t.Completed = t.Total()
	t.Operations += e.Results.Ops.Total
	if e.Exit == ExitValid {
		return
	}

	outcome := seedOutcome{Seed: *e.Plan.Seed, Exit: e.Exit, Cause: runcount.CauseOf(e.Results)}
	if len(e.Results.Findings) > 0 {
		outcome.Finding = e.Results.Findings[0].Name
	}
	if e.Err == nil {
		outcome.Identities = slice.Map(nights.ObservationsOf(e.Results), func(o nights.Observation) nights.Identity { return o.Identity })
	}
	if e.Results.Repro != runreport.ReproCommand {
		outcome.Repro = e.Results.Repro
	}
	at, _ := slices.BinarySearchFunc(t.NotValid, outcome, func(a, b seedOutcome) int { return cmp.Compare(a.Seed, b.Seed) })
	t.NotValid = slices.Insert(t.NotValid, at, outcome)
}

// seedsWith returns the seeds of the runs that had an exit code.
func (t *totals) seedsWith(exit int) (seeds []uint64) {
	for _, run := range t.NotValid {
		if run.Exit == exit {
			seeds = append(seeds, run.Seed)
		}
	}
	return seeds
}

package compare

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Options describes a comparison. The commands of its plans must have been admitted.
type Options struct {
	// Targets has plans from files, and plans that only name a target. Without any, and without Own, those of the Use are compared.
	Targets    []plans.Plan
	Own        plans.Plan // a server that has no plan file, if it has a command
	Conditions plans.Plan // override the keys of every target
	Use        use        // may be zero

	Runs      int // of each target
	Jobs      int // the most runs that overlap; 0 adapts it to the host
	Runtime   string
	Defaults  bool          // use the vendors' timeouts
	Budget    time.Duration // of the simulated search
	HasBudget bool          // the user has chosen Budget, so targets with faults of their own are searched too

	Command cmdline.Command   // repeats the comparison
	Out     string            // the directory of a new comparison
	Stored  *comparefile.File // the comparison to extend, or nil
}

// comparison is a comparison in progress.
type comparison struct {
	Options
	runner *runner.Runner
	shared plans.Plan // the conditions of the first plan, for the targets without one
}

// Run performs the runs that the targets lack, until ctx ends. Once it has stored the comparison, it returns the file even with an error.
func Run(ctx context.Context, r *runner.Runner, o Options) (*comparefile.File, error) {
	m := &comparison{Options: o, runner: r}
	setups, err := m.chooseSetups(ctx)
	if err != nil {
		return nil, err
	}
	if err := m.storeSetups(setups); err != nil {
		return nil, err
	}
	if err := noteDifferences(setups); err != nil {
		return nil, err
	}

	trials := m.trials(setups)
	m.announce(trials, setups)
	err = m.runTrials(ctx, trials)
	if err == nil && ctx.Err() == nil {
		err = m.repeatInconclusive(ctx, trials)
	}
	if err == nil && ctx.Err() == nil {
		err = m.searchSetups(ctx, setups)
	}
	if err == nil && ctx.Err() == nil {
		err = m.runFollowUps(ctx, setups)
	}
	return m.Stored, err
}

// targetsSoFar returns the results of the stored runs, by the name of the target.
func (m *comparison) targetsSoFar() (map[string]*comparereport.Compared, error) {
	all, _, err := Report(m.runner.Parts, m.Stored)
	byName := map[string]*comparereport.Compared{}
	for _, t := range all.Targets {
		byName[t.Target] = t
	}
	return byName, err
}

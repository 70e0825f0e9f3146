// Package records finds, reads and checks what was recorded: runs in directories, zip files and git branches, and history files from any
// program. Every command goes through a [Library], so a name and a file mean the same to all of them.
package records

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Library gives one command access to recorded runs and histories. Call [Library.Close] when the command ends.
type Library struct {
	Parts   plans.Parts      // has the workloads of runs
	Models  []checkers.Model // for history files
	Console *console.Console // shows the progress of long checks

	unpacked   map[string]string // the name of each run that was unpacked, by its directory
	checkFlags []cmdline.Flag    // of the history that was read last; see report.Input.CheckFlags
}

// ReadOptions says how to read and check a history. The zero value guesses everything.
type ReadOptions struct {
	File      history.ReadOptions
	Model     string
	Require   string
	Initial   string // the value with which registers start
	Overdraft bool
	Budget    harness.Budget
	// Flags repeat these options in the commands that reports suggest.
	Flags []cmdline.Flag
}

// ResultsOf returns the results of a run. If they have the format of another version, the run is judged again, and
// nothing is written.
func (l *Library) ResultsOf(ctx context.Context, folder store.Folder) (harness.Results, error) {
	res, err := harness.ReadResults(folder.Dir)
	if !errors.Is(err, harness.ErrOtherResults) {
		return res, err
	}
	return l.Recheck(ctx, folder)
}

// Recheck judges a stored run, and writes nothing.
func (l *Library) Recheck(ctx context.Context, folder store.Folder) (harness.Results, error) {
	s, err := l.readRun(folder, ReadOptions{})
	if err != nil {
		return harness.Results{}, err
	}
	res := s.Check(ctx)
	res.Dir = folder.Dir
	return res, nil
}

// CheckAndSave returns the command that gives a run new results. A packed run cannot be changed, so it is only checked.
func CheckAndSave(ref string, folder store.Folder) cmdline.Command {
	if IsPacked(ref) {
		return cmdline.New("check", ref)
	}
	return cmdline.New("check", folder.Dir).Enable("save")
}

func (l *Library) model(name string) (checkers.Model, error) {
	m, err := checkers.ByName(l.Models, name)
	if err != nil {
		return m, advice.Refuse("%v", err).Try("use one of: " + strings.Join(l.ModelNames(), ", "))
	}
	return m, nil
}

// modelsFor returns the names of the models that can check a guarantee.
func (l *Library) modelsFor(g harness.Guarantee) []string {
	able := slices.DeleteFunc(slices.Clone(l.Models), func(m checkers.Model) bool {
		return !harness.Workload{Checker: m.Checker(harness.Budget{})}.Checks(g)
	})
	return slice.Map(able, modelName)
}

func modelName(m checkers.Model) string { return m.Name }

// ModelNames returns the names of the models.
func (l *Library) ModelNames() []string { return slice.Map(l.Models, modelName) }

package compare

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runcount"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// Report builds the report of a stored comparison from its run directories, and returns it with the exit code.
func Report(parts plans.Parts, file *comparefile.File) (all comparereport.Comparison, exit int, err error) {
	all = comparereport.Comparison{
		Command: file.Command, Additions: file.Additions, Require: file.Require, For: file.For, MaxOutageMS: file.MaxOutageMS, File: file.Path,
	}
	shared, own := describeConditions(file.Rows)
	all.Setting = shared

	var asked []*comparereport.Compared
	var tally runcount.Tally
	for i, row := range file.Rows {
		about := aboutBuiltin(parts, row)
		target := &comparereport.Compared{
			Target: row.Target, Summary: row.Summary, Documented: row.Documented, Overrides: row.Overrides, Conditions: own[i],
			Product: row.Product, Rung: row.Rung, Weaker: row.IsWeaker, Search: row.Search, Configuration: row.Configuration,
			KnownViolations: about.KnownViolations, KnownBugs: about.KnownBugs, FileDifferences: row.Differences,
		}
		ownRuns, err := addRuns(target, file, row)
		if err != nil {
			return all, exitcode.Usage, err
		}

		all.Targets = append(all.Targets, target)
		if !row.IsExtra {
			asked = append(asked, target)
			for _, r := range ownRuns { // an additional run without a verdict leaves its requirements open
				tally.Add(runcount.Run{Exit: layout.OutcomeOf(r).Exit, Cause: runcount.CauseOf(r)})
			}
		}
	}
	all.Finish()
	return all, exitOf(asked, &tally), nil
}

// aboutBuiltin asks the catalogue and not the file, because a bug may have become known since the comparison was stored.
func aboutBuiltin(parts plans.Parts, row *comparefile.Row) harness.About {
	if row.Builtin == "" {
		return harness.About{}
	}
	name, _ := record.SplitOptions(row.Builtin)
	target, err := parts.Target(name)
	if err != nil {
		return harness.About{} // another program has stored the comparison
	}
	return harness.AboutOf(target)
}

// addRuns adds the runs of a row to its target, and returns the results of those with the comparison's own faults.
func addRuns(target *comparereport.Compared, file *comparefile.File, row *comparefile.Row) (ownRuns []harness.Results, err error) {
	for _, run := range row.Runs {
		if run.Skipped != "" {
			if run.Trial != "" { // fewer partitions need no note, since the comparison counts them
				target.SkipTrial(run.Trial, run.Skipped)
			}
			continue
		}

		in, err := readRun(file, run)
		if err != nil {
			return nil, advice.Refuse("cannot read a run of %s in %s: %v", row.Target, file.Path, err).
				Try("keep the file in one directory with all of its runs")
		}
		if run.Trial == "" {
			target.Add(in)
			ownRuns = append(ownRuns, in.Results)
		} else {
			target.AddTrial(run.Trial, in)
		}
	}
	return ownRuns, nil
}

// readRun returns an error if a run that did not fail is incomplete. The comparison must not omit it, because it may be a violation.
func readRun(file *comparefile.File, run *comparefile.Run) (in figure.Input, err error) {
	err = errors.New("it has no directory")
	if run.Dir != "" {
		in, err = gatherRun(filepath.Join(file.Dir(), run.Dir))
	}
	if run.Error == "" {
		return in, err
	}

	// The run may have failed before it recorded what it was to check.
	in.Results.Verdict = harness.Error
	in.Results.Error = run.Error
	in.Results.Require, _ = record.ParseNeeds(guaranteesIn(file.Require))
	return in, nil
}

func gatherStored(folder store.Folder) (figure.Input, error) {
	results, err := harness.ReadResults(folder.Dir)
	if err != nil {
		return figure.Input{}, err
	}
	in, err := runreport.Gather(results)
	in.Logs = nil // a comparison does not show them, and keeps all of its runs in memory
	if err == nil && len(in.History.Pairs) < results.Ops.Total {
		err = fmt.Errorf("%s is missing or truncated", folder.Path(store.HistoryFile))
	}
	return in, err
}

// exitOf returns the exit code of a comparison: that of its requirements, or of its runs without a verdict.
func exitOf(targets []*comparereport.Compared, runs *runcount.Tally) int {
	exits := []int{exitcode.Valid}
	for _, t := range targets {
		if t.Runs == 0 {
			exits = append(exits, exitcode.Environment)
		}
		if len(t.Open) > 0 {
			exits = append(exits, exitcode.Unknown)
		}
		for name, met := range t.Needs {
			switch {
			case met:
			case consistency.CheckGuarantee(harness.Guarantee(name)) == nil:
				exits = append(exits, exitcode.Violation)
			default:
				exits = append(exits, exitcode.TooSlow)
			}
		}
	}
	return runs.Summarize(runcount.Policy{MaxWeak: runcount.AnyWeak, Verdicts: exits}).Exit
}

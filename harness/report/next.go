package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/shell"
)

// step is a suggestion what to do next, possibly with a command to paste.
type step struct {
	Text    string
	Command string
}

// DiskFull is the error of a run whose folder had no more space.
const DiskFull = "no space left on the disk, so the history ends early"

// nextSteps returns suggestions unless the run is valid or a guarantee was broken.
func nextSteps(in Input) []step {
	r := in.Results
	var steps []step
	if r.Verdict == harness.Invalid {
		return nil
	}
	if r.Error != "" {
		if r.Error == DiskFull {
			return []step{{Text: "free some space, or choose a folder on another disk with --out"}}
		}
		if slices.ContainsFunc(in.Events, func(e harness.Event) bool { return e.Kind == harness.ClientFailed }) {
			return nil // the error has its own remedy
		}
		if in.Info.Command != "" && strings.Contains(r.Error, "\n  |") {
			return nil // the log of the program says why
		}
		steps = append(steps, step{"see what is missing on this machine", Advice("capsize doctor")})
	}
	if (r.Interrupted || r.Unfinished) && r.Ops.Total > 0 {
		steps = append(steps,
			step{Text: "let it run to the end: only what was recorded until then was judged"})
	}
	if r.Verdict == harness.Valid && r.ByDefault {
		steps = append(steps, step{Text: defaultText(r)})
	}
	if r.Verdict == harness.Valid || r.Error != "" {
		return steps
	}
	if r.Verdict == harness.Allowed {
		if !r.Require.Given() && len(r.Findings) > 0 {
			steps = append(steps, step{Text: fmt.Sprintf("--require %s makes this a violation, --require nothing accepts it",
				clean(string(r.Findings[0].Guarantee), 40))})
		}
		return steps
	}
	steps = append(steps, unknownSteps(in)...)
	if len(steps) == 0 && in.Info.Schema != "" { // a history from elsewhere cannot be repeated
		steps = append(steps, step{Text: "give it more to prove: a longer --time-limit, or another --seed"})
	}
	return steps
}

// unknownSteps returns suggestions that follow from why the verdict is unknown.
func unknownSteps(in Input) []step {
	r := in.Results
	if slices.ContainsFunc(r.Coverage, func(c harness.CoverageRule) bool { return c.Rule == harness.EnoughDiskSpace && !c.Met }) {
		return []step{{Text: "write less to the disks: use a lower --rate or a shorter --time-limit"}}
	}
	var steps []step
	undecided := 0
	for _, c := range r.Checks {
		undecided += len(c.Undecided)
	}
	if undecided > 0 {
		steps = append(steps, step{
			Text: harness.Counted(undecided, "key") +
				" without a decision: give the check more time, or spread the load over more --keys",
			Command: command("capsize check " + runName(in) + in.CheckFlags + " --timeout 10m"),
		})
	}
	for _, f := range struckFaults(r.Faults) {
		if f.TookEffect || r.Unfinished && f.State == string(history.Injected) { // that one was cut short
			continue
		}
		why := cmp.Or(sentence(f.Evidence+" "+f.Error), "no evidence")
		steps = append(steps, step{
			Text: fmt.Sprintf("fault #%d %s had no effect (%s): strike longer or harder, or see whether this machine "+
				"can", f.ID, clean(f.Fault, 40), why),
			Command: Advice("capsize doctor"),
		})
		break
	}
	if share := float64(r.Ops.Info) / float64(max(r.Ops.Total, 1)); share > 0.2 && in.Info.Schema != "" {
		steps = append(steps, step{
			Text: harness.Percent(share) + " of the operations got no clear answer: try a longer --op-timeout or a lower --rate",
		})
	}
	return steps
}

// runName returns the argument that names this run in a command.
func runName(in Input) string {
	return shell.Path(cmp.Or(in.Folder, in.Results.Run, "RUN"))
}

// commands returns the commands that repeat, explain and check the run.
func commands(in Input) []fact {
	var list []fact
	if in.Results.Repro != "" {
		list = append(list, fact{"again", command(in.Results.Repro)})
	}
	if len(in.Results.Findings) > 0 {
		list = append(list, fact{"explain", command("capsize explain " + runName(in) + in.CheckFlags)})
	}
	if in.Results.Ops.Total > 0 && runName(in) != "RUN" {
		check := "capsize check " + runName(in) + in.CheckFlags
		if check != in.Results.Repro {
			list = append(list, fact{"check", command(check)})
		}
	}
	return list
}

// The labels of commands, on the pages of a run and of a night.
const (
	toRepeat = "Run it again"
	toCount  = "See how often it happens"
	toShrink = "Find the smallest run"
	toBisect = "Find the commit"
)

func pageCommands(in Input) []fact {
	list := []fact{{toRepeat, command(in.Results.Repro)}}
	if in.Results.Verdict == harness.Invalid && in.Folder != "" && in.Info.Schema != "" {
		run := runArguments(in.Folder, in.Info)
		list = append(list, fact{toCount, command("capsize repro " + run)}, fact{toShrink, command("capsize shrink " + run)})
	}
	return given(list)
}

func given(list []fact) []fact {
	return slices.DeleteFunc(list, func(f fact) bool { return f.Text == "" })
}

// runArguments returns what a command needs to run the plan in a folder.
func runArguments(folder string, info harness.RunInfo) string {
	if info.Command != "" {
		return shell.Path(folder) + AllowCommand
	}
	return shell.Path(folder)
}

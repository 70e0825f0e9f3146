package runreport

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// operationNoun returns what the operations of a run are called.
func operationNoun(r harness.Results) string {
	if r.Workload == testcommand.Workload {
		return "test command"
	}
	return "operation"
}

// LeavesCrashesUntested reports whether a run of a project's own tests has the note that it has stopped no node.
func LeavesCrashesUntested(r harness.Results) bool {
	return slices.Contains(r.Notes, rules.UntestedCrashes.String())
}

// crashCommand returns a stored command that adds kills and power losses to a run that has left them out, or "".
func crashCommand(in figure.Input, typed string) string {
	r := in.Results
	again, isOurs := cmdline.Parse(r.Repro)
	if shorter, isGiven := cmdline.Parse(typed); isGiven {
		again = shorter
	}
	if !isOurs || again.Subcommand != "run" || !LeavesCrashesUntested(r) {
		return ""
	}
	faults := rules.CrashFaults
	if in.Info.Nemesis == testcommand.ProcessFaults { // the cluster may have no link to partition
		faults = testcommand.ProcessFaults + rules.AddedCrashes
	}
	return again.Without("schedule").Without("nemesis").With("nemesis", faults).String()
}

// unknownTestSteps returns the remedy of the first rule that a run of a project's own tests has not met.
func unknownTestSteps(in figure.Input) []step {
	unmet, found := in.Results.UnmetRule()
	if !found {
		return nil
	}
	rule := rules.ByStoredName(unmet.Rule)
	if rule.Condition.Cause == cause.IdleFault && in.Info.LoadEnd < in.Info.TimeLimit {
		return []step{stepf("the driver ended after %s; let it run longer, or let the faults come sooner with %s and %s",
			prose.HowLong(in.Info.LoadEnd), remedy.Set("interval"), remedy.Set("fault-duration"))}
	}
	return []step{stepf("%s", rule.Remedy)}
}

package run

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// OperationNoun returns what the operations of a run are called.
func OperationNoun(r harness.Results) string {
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
func crashCommand(r harness.Results, typed string) string {
	again, isOurs := cmdline.Parse(r.Repro)
	if shorter, isGiven := cmdline.Parse(typed); isGiven {
		again = shorter
	}
	if !isOurs || again.Subcommand != "run" || !LeavesCrashesUntested(r) {
		return ""
	}
	return again.Without("schedule").Without("nemesis").With("nemesis", rules.CrashFaults).String()
}

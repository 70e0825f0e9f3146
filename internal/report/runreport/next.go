package runreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// step is a suggestion what to do next, possibly with a command to paste.
type step struct {
	Text    string
	Command string      // as it is stored
	advice  remedy.Text // the parts of Text, or of the advice in it

	isSentence bool // Text is ready to print; otherwise it is a clause
	isObvious  bool // the command can do without Text
}

// stepf returns a step that may name settings.
func stepf(format string, args ...any) step {
	advice := remedy.Textf(format, args...)
	return step{Text: advice.String(), advice: advice}
}

// DiskFull is the error message of a run whose directory ran out of space. Its kind is [harness.ErrorDiskFull].
const DiskFull = "no space left on the disk, so the history ends early"

const freeSpace = "free some disk space, or use --out to choose a directory on another disk"

// nextSteps returns what to change in the system under test, and then in the test.
func nextSteps(in figure.Input) []step { return append(settingSteps(in.Results), verdictSteps(in)...) }

// settingSteps names the settings of the system under test that can cause what the run has found.
func settingSteps(r harness.Results) (steps []step) {
	for _, change := range r.Changes {
		steps = append(steps, step{Text: layout.Clean(change, layout.MaxSentenceLength)})
	}
	return steps
}

// verdictSteps returns suggestions that follow from the verdict.
func verdictSteps(in figure.Input) []step {
	r := in.Results
	var steps []step
	if r.Verdict == harness.Invalid && figure.IsApplication(r) && len(r.Findings) > 0 && r.Findings[0].Guarantee == harness.Recovers {
		return nil // the finding is why so few requests succeeded
	}
	if r.Verdict == harness.Invalid {
		return append(siteSteps(in), failingKindSteps(in)...)
	}
	if mayBlameSimulator(r) {
		return []step{realStep(in.Info)}
	}
	if r.Error != "" {
		if r.ErrorKind == record.ErrorDiskFull {
			return []step{{Text: freeSpace}}
		}
		if r.ErrorKind == record.ErrorRefused {
			return nil // the host is not the cause
		}
		if slices.ContainsFunc(in.Events, func(e harness.Event) bool { return e.Kind == harness.ClientFailed }) {
			return nil // the error has its own remedy
		}
		if in.Info.Command != "" && r.ErrorKind == record.ErrorWithLog {
			return nil // the log of the program says why
		}
		if _, do := errorOf(r).Cut(remedy.Do); len(do) == 0 {
			steps = append(steps, step{Text: "check whether the host has everything that capsize needs", Command: cmdline.New("doctor").String()})
		}
	}
	if (r.Interrupted || r.Unfinished) && r.Ops.Total > 0 {
		steps = append(steps,
			step{Text: "only a partial history was checked; let the run finish to get a full verdict"})
	}
	if r.Verdict == harness.Valid && r.ByDefault && !slices.Contains(r.Promises, "") && !figure.IsApplication(r) {
		steps = append(steps, step{Text: defaultText(r), advice: promisesAdvice})
	}
	if r.Error != "" {
		return steps
	}
	if r.Verdict == harness.Valid {
		return append(steps, failingKindSteps(in)...)
	}
	if r.Verdict == harness.Allowed {
		if !r.Require.Given() && len(r.Findings) > 0 && !r.Findings[0].Erased { // no requirement applies after such a wipe
			steps = append(steps, stepf(`use "%s" to treat this anomaly as a violation, or "%s" to accept it`,
				remedy.Set("require", layout.Clean(string(r.Findings[0].Guarantee), 40)), remedy.Set("require", string(harness.Nothing))))
		}
		return append(steps, failingKindSteps(in)...)
	}
	if isInvariantReason(r) {
		return steps
	}
	if hasOwnRemedy(r) {
		return append(steps, failingKindSteps(in)...)
	}
	steps = append(steps, unknownSteps(in)...)
	if len(steps) == 0 && len(r.Unsimulated) > 0 {
		return []step{realStep(in.Info)}
	}
	if len(steps) == 0 && unmetWith(rules.AfterLoad, r) != nil {
		return heldSteps(in) // a longer load would not help
	}
	// A history from elsewhere cannot be repeated, and the reason of a run with too little power has its own advice.
	if len(steps) == 0 && in.Info.Schema != "" && !r.LacksPower() {
		steps = append(steps, stepf("collect more operations with a longer %s, or try another --seed", remedy.Set("time-limit")))
	}
	return append(steps, heldSteps(in)...)
}

// unmetWith returns the first rule with a kind of advice whose condition a run did not meet, or nil.
func unmetWith(advice rules.Advice, r harness.Results) *rules.Rule {
	for _, c := range r.Coverage {
		if rule := rules.ByStoredName(c.Rule); !c.Met && rule.Condition.Advice == advice {
			return rule
		}
	}
	return nil
}

// hasOwnRemedy reports whether the reason of an unknown verdict says what to do.
func hasOwnRemedy(r harness.Results) bool {
	first, found := r.UnmetRule()
	if !figure.IsApplication(r) || !r.Vacuous || !found {
		return false
	}
	isAdvised := func(advice remedy.Text) bool { return strings.Contains(first.Detail, advice.String()) }
	return rules.ByStoredName(first.Rule).Condition.Advice == rules.InDetail || slices.ContainsFunc(r.AdviceParts, isAdvised)
}

// unknownSteps returns suggestions that follow from why the verdict is unknown.
func unknownSteps(in figure.Input) []step {
	r := in.Results
	if rule := unmetWith(rules.OwnRemedy, r); rule != nil {
		return []step{stepf("%s", rule.Remedy)}
	}

	if in.Info.Tests != nil {
		return unknownTestSteps(in)
	}

	var steps []step
	if stalls := facts.Stalls(in.Events); stalls != "" && strings.Contains(r.Reason, stalls) {
		return []step{stepf("%s", rules.UnloadHost)} // the errors and the idle faults may all follow from that
	}
	if comparesOneNode(in) {
		steps = append(steps, stepf(`use more %s, or replace "converges" with "durable" to check that one node keeps its writes`,
			remedy.Set("nodes")))
	}
	undecided := 0
	for _, c := range r.Checks {
		undecided += len(c.Undecided)
	}
	if undecided > 0 {
		recheck := stepf("the checker could not decide %s. Give it more time, or use %s to spread the load over more keys",
			prose.Counted(undecided, "key"), remedy.Set("keys"))
		recheck.Command = recheckCommand(in, "check") + " --timeout 10m"
		steps = append(steps, recheck)
	}
	for _, f := range figure.InjectedFaults(r.Faults) {
		if f.TookEffect || r.Unfinished && f.State == string(history.Injected) { // that one was cut short
			continue
		}
		why := cmp.Or(strings.TrimSuffix(layout.Sentence(f.Evidence+" "+f.Error), "."), "No evidence was recorded")
		if f.Effects.Stalls && len(faultname.Parse(f.Fault).Sites) > 0 {
			steps = append(steps, step{Text: fmt.Sprintf("fault #%d had no effect. %s. A call site must be a line that locks a mutex, "+
				"uses a channel, reads the clock or does I/O; check the line numbers against this version of the server", f.ID, why)})
			break
		}
		steps = append(steps, step{
			Text: fmt.Sprintf("fault #%d %s had no effect. %s. Make the fault longer or more severe, or check whether "+
				"the host supports it", f.ID, layout.Clean(f.Fault, 40), why),
			Command: cmdline.New("doctor").String(),
		})
		break
	}
	return append(steps, errorSteps(in)...)
}

// comparesOneNode reports whether convergence remained undecided in a run with a single node to read from.
func comparesOneNode(in figure.Input) bool {
	checks := in.Results.Checks
	undecided := func(c record.Check) bool { return c.Guarantee == harness.Converges && c.Verdict == harness.Unknown }
	// If convergence is the workload's own guarantee, and so the first check, one node is enough.
	return len(in.Info.ServingNodes()) == 1 && len(checks) > 1 && slices.ContainsFunc(checks[1:], undecided)
}

// recheckCommand returns a stored command that checks the history again, with the same flags.
func recheckCommand(in figure.Input, subcommand string) string {
	c := cmdline.New(subcommand, cmp.Or(in.Folder, in.Results.Run, "RUN"))
	return c.String() + in.CheckFlags
}

// commands returns the stored commands that repeat, explain and check the run.
func commands(in figure.Input) []layout.Fact {
	var list []layout.Fact
	if in.Results.Repro != "" {
		list = append(list, layout.Fact{Label: "rerun", Text: in.Results.Repro})
	}
	if control := controlCommand(in); control != "" {
		list = append(list, layout.Fact{Label: labelControl, Text: control})
	}
	if len(in.Results.Findings)+len(in.Results.Unconfirmed) > 0 {
		list = append(list, layout.Fact{Label: "explain", Text: recheckCommand(in, "explain")})
	}
	if len(in.Results.Findings) > 0 && canInvestigate(in) || canSimulate(in) {
		list = append(list, layout.Fact{Label: "why", Text: whyCommand(in).String()})
	}
	check := recheckCommand(in, "check")
	if in.Results.Ops.Total > 0 && in.Folder+in.Results.Run != "" && check != in.Results.Repro {
		list = append(list, layout.Fact{Label: "check", Text: check})
	}
	return list
}

const labelControl = "control"

// controlCommand returns the stored command that runs the same load without faults, or "" if the verdict does not depend on that.
func controlCommand(in figure.Input) string {
	again, isCommand := cmdline.Parse(in.Results.Repro)
	if !isCommand || in.Results.ControlLength == 0 {
		return ""
	}
	for _, flag := range []string{"nemesis", "schedule", "interval", "fault-duration", "time-limit"} {
		again = again.Without(flag)
	}
	seconds := math.Ceil(in.Results.ControlLength.Seconds())
	return again.With("nemesis", "none").With("time-limit", fmt.Sprintf("%.0fs", seconds)).String()
}

// The labels of commands, on the pages of a run and of a night.
const (
	LabelRerun  = "Rerun"
	LabelCount  = "Measure how often it recurs"
	LabelShrink = "Find the smallest failing run"
	LabelBisect = "Find the first bad commit"

	labelSimulate      = "Find it in simulation, to replay and explain it"
	labelWithoutFaults = "Run the control: the same load without faults"
	labelAddCrashes    = "Add kills and power losses, which were not tested"
	labelFindCause     = "Find what causes it"
	labelDebug         = "Watch it in a debugger"
	labelTestFix       = "Test a fix"
)

func pageCommands(in figure.Input) []layout.Fact {
	list := []layout.Fact{{Label: LabelRerun, Text: layout.RecordedCommand(in.Results.Repro)}}
	if in.Results.Verdict == harness.Invalid && canReplay(in) {
		repro := ReplayCommand("repro", in.Folder, in.Info)
		list = append(list,
			layout.Fact{Label: LabelCount, Text: layout.SuggestedCommand(repro)},
			layout.Fact{Label: LabelShrink, Text: layout.SuggestedCommand(repro.As("shrink"))})
	}
	list = append(list, layout.Fact{Label: labelWithoutFaults, Text: layout.RecordedCommand(controlCommand(in))})
	list = append(list, layout.Fact{Label: labelAddCrashes, Text: layout.RecordedCommand(crashCommand(in, ""))})
	if canSimulate(in) {
		list = append(list, layout.Fact{Label: labelSimulate, Text: layout.SuggestedCommand(simulateCommand(in))})
	}
	if len(in.Results.Findings) > 0 && canInvestigate(in) {
		list = append(list, investigationCommands(in)...)
	}
	return layout.NonEmptyFacts(list)
}

// canSimulate reports whether the run has a finding that repro can search for in simulation.
func canSimulate(in figure.Input) bool {
	return in.Info.CanSimulate && len(in.Results.Findings) > 0 && canReplay(in)
}

func simulateCommand(in figure.Input) cmdline.Command {
	return ReplayCommand("repro", in.Folder, in.Info).With("runtime", harness.VirtualRuntime)
}

// canInvestigate reports whether the commands why and debug accept the run.
func canInvestigate(in figure.Input) bool {
	if in.Results.Error != "" && in.Results.Ops.Total == 0 {
		return false // a crash before the load leaves no history to compare a replay with
	}
	isExact := in.Info.Runtime == harness.VirtualRuntime && in.Info.Divergence == ""
	return isExact && (canReplay(in) || in.Folder != "" && in.Info.GoTest != "")
}

func whyCommand(in figure.Input) cmdline.Command { return ReplayCommand("why", in.Folder, in.Info) }

func investigationCommands(in figure.Input) []layout.Fact {
	debug := ReplayCommand("debug", in.Folder, in.Info)
	explanation := in.Why
	if explanation == nil || explanation.Moment == nil {
		return []layout.Fact{{Label: labelFindCause, Text: layout.SuggestedCommand(whyCommand(in))}, {Label: labelDebug, Text: layout.SuggestedCommand(debug)}}
	}
	return []layout.Fact{
		{Label: labelDebug, Text: layout.SuggestedCommand(explanation.AtDecision(debug))},
		{Label: labelTestFix, Text: layout.SuggestedCommand(debug.As("repro").Enable("futures"))},
	}
}

// canReplay reports whether the commands repro and shrink accept the run.
func canReplay(in figure.Input) bool {
	return in.Folder != "" && in.Info.Schema != "" && !in.Info.FromGoTest()
}

// ReplayCommand returns a command that executes the plan of a run. ref names the run or its plan.
func ReplayCommand(subcommand, ref string, info harness.RunInfo) cmdline.Command {
	return cmdline.New(subcommand, ref).Allowing(info.NeedsTrust() || info.GoTest != "")
}

package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the runs in which a project's own test commands are the workload.

var cleanExits = &Rule{
	ID:     "clean-exit",
	Stage:  Screen,
	Only:   ownTests,
	Doc:    "A service may exit with code 0, as one does that only prepares the test. The commands decide whether it is missed.",
	Remedy: remedy.Textf("if the service must keep running, let a command assert that"),
	Apply: func(p *Pass) {
		p.Discount(func(e record.Event) bool { return e.Kind == record.NodeCrashed && e.IsClean })
	},
}

var failedTests = &Rule{
	ID:       "failed-test",
	Stage:    Detect,
	OfPrefix: true,
	Only:     ownTests,
	Doc: "A command that exits with an error has failed, even during a fault. That is a violation, so a driver must retry or ignore the " +
		"errors that faults cause. The exit codes 126, 127 and 137 mean that it could not run, and a command that a fault or capsize has " +
		"killed has not failed.",
	Remedy: remedy.Textf("read the command's output in tests.log in its node's directory; if it only gave up during a fault, let it retry"),
	Findings: []Finding{{
		Name:    "failed test",
		Means:   "One of a project's own commands exited with an error.",
		Example: "A final command counts fewer rows than the drivers have inserted, and exits with 1.",
	}},
	Apply: func(p *Pass) {
		for _, e := range p.EventsOf(record.TestFailed) {
			failures := slices.DeleteFunc(slices.Clone(p.History.Pairs), func(op history.Pair) bool { return op.Key != e.Text || op.Outcome != history.Fail })
			if len(failures) > 0 {
				p.Find(testFinding(e, failures, p.History.Strikes))
			}
		}
	},
}

func testFinding(e record.Event, failures []history.Pair, strikes []history.Strike) record.Finding {
	first := slices.MinFunc(failures, func(a, b history.Pair) int { return a.End - b.End })
	f := record.Finding{
		Name: testcommand.FindingName(testcommand.Name(e.Text)), Count: len(failures), At: e.At, Log: e.Log,
		Summary:    fmt.Sprintf("the test %s failed on %s with %s", e.Text, first.Node, first.Error),
		Impossible: -1, Ops: []record.OpResult{},
	}
	if len(failures) > 1 {
		f.Summary += fmt.Sprintf(" (%d failures in all)", len(failures))
	}

	var when string
	f.Faults, when = faultsAround(first.Call, e.At, strikes)
	f.Explanation = fmt.Sprintf("It started at %s, and failed at %s, %s.", prose.At(first.Call), prose.At(first.Return), when)
	if first.InLoad() && len(f.Faults) > 0 {
		f.Explanation += " A driver must retry or ignore the errors that faults cause."
	}
	return f
}

var assertionsCompiledIn = &Rule{
	ID:    "assertions-compiled-in",
	Stage: Require,
	Only:  ownTests,
	Doc: "No executable may depend on an SDK whose assertions are compiled out. capsize examines each service's own program, and the " +
		"files in /opt/antithesis. It leaves out the programs of known datastores, " +
		"which their vendors build that way. " +
		"Such a file in /usr/local/bin gets only a note, because it may be a tool for debugging.",
	Remedy: remedy.Textf("build Go programs without the tag no_antithesis_sdk, or with enable_antithesis_sdk for a default-no-op release, " +
		`and Rust programs with the SDK's feature "full"`),
	Condition: &Condition{Stored: "every executable could report its assertions", Weight: Requested, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		if files := p.Info.WithoutAssertions; len(files) > 0 {
			p.Doubt("the SDK's assertions are compiled out of %s", prose.Listed(files, 2))
		}
		if tools := p.Info.ToolsWithoutAssertions; len(tools) > 0 {
			p.Note("if a test runs %s, its assertions are missing, because they are compiled out",
				prose.Listed(tools, 2))
		}
	},
}

var testsEnded = &Rule{
	ID:    "tests-ended",
	Stage: Require,
	Only:  ownTests,
	Doc: "After the faults, the running commands must end within the operation timeout, unless an eventually command kills them. So " +
		"must the final command.",
	Remedy:    remedy.Textf("read the command's output in tests.log in its node's directory; if it is only slow, raise %s", remedy.Set("op-timeout")),
	Condition: &Condition{Stored: "every test command ended in time", Weight: Requested, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		if overdue := p.Info.Tests.Overdue; len(overdue) > 0 {
			p.Doubt("%s was still running after a wait of %s without faults", overdue[0], prose.HowLong(p.Info.OpTimeout))
		}
	},
}

var testsChecked = &Rule{
	ID:    "tests-checked",
	Stage: Require,
	Only:  ownTests,
	Doc: "The load must have worked: one of its commands has succeeded, or an Always assertion has held in a " +
		"service that runs them. If the template has no such command, any service counts. Something must also have " +
		"been checked: an Always assertion has held since the load began, or a singleton, eventually or finally " +
		"command has succeeded.",
	Remedy:    remedy.Textf("let a command state an Always assertion, or add a finally command that checks the system"),
	Condition: &Condition{Stored: "the tests checked something", Cause: cause.FewOperations, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		hasSucceeded := func(is func(testcommand.Kind) bool) bool {
			return slices.ContainsFunc(p.History.Pairs, func(op history.Pair) bool {
				return op.Outcome == history.OK && is(testcommand.Name(op.Key).Kind())
			})
		}
		// The driver may be the own program of a service, beside a command that only keeps the faults going.
		isFromDriver := func(e record.Event) bool {
			ranThere := func(op history.Pair) bool {
				return op.Node == e.Node && testcommand.Name(op.Key).Kind().IsLoad()
			}
			return e.Kind == record.AssertionHeld && e.At >= 0 && slices.ContainsFunc(p.History.Pairs, ranThere)
		}
		hasLoadWorked := hasSucceeded(testcommand.Kind.IsLoad) || slices.ContainsFunc(p.Events, isFromDriver)
		switch held := facts.AssertionsHeld(p.Events); {
		case p.Info.Tests.HasNoLoad && held == 0:
			p.Doubt("no command ran during the faults, and no service evaluated an Always assertion")
		case !p.Info.Tests.HasNoLoad && !hasLoadWorked:
			p.Doubt("no command of the load succeeded")
		case held > 0:
			p.Met("%s held", prose.Counted(held, "assertion"))
		case hasSucceeded(testcommand.Kind.RunsOnce):
			p.Met("a command that checks the whole run succeeded")
		default:
			p.Doubt("nothing was checked, because no Always assertion was evaluated and no final command ran")
		}
	},
}

var testChoices = &Rule{
	ID:    "test-choices",
	Stage: Remark,
	Only:  ownTests,
	Doc: "The seed chooses one template, and one of its final commands. A note says if that has left something out, or if capsize has " +
		"killed commands before a failure. Such a kill acts like a fault, although no schedule lists it.",
	Remedy: remedy.Textf("use --runs to try the other templates and final commands"),
	Apply: func(p *Pass) {
		tests := p.Info.Tests
		if tests.Templates > 1 {
			p.Note("this seed ran the template %s, one of %d", tests.Template, tests.Templates)
		}
		if tests.SkippedFinally {
			p.Note("no finally command ran, because an earlier command did not end by itself")
		}
		if tests.Killed > 0 && slices.ContainsFunc(p.Outcome.Confirmed, func(f record.Finding) bool { return f.At > p.Info.LoadEnd }) {
			p.Note("capsize killed %s before the eventually command, as the layout prescribes", prose.Counted(tests.Killed, "running command"))
		}
	},
}

// AddedCrashes is appended to the faults of a project's own tests, as a lane of kills and power losses.
const AddedCrashes = "+kill,unplug"

// CrashFaults are the default faults with that lane.
const CrashFaults = testcommand.DefaultFaults + AddedCrashes

// UntestedCrashes is the note of a run of a project's own tests that has stopped no node.
var UntestedCrashes = remedy.Textf("kills and power losses were not tested; to add them, use %s", remedy.Set("nemesis", CrashFaults))

var untestedCrashes = &Rule{
	ID:    "untested-crashes",
	Stage: Remark,
	Only:  ownTests,
	Doc: "The default faults stop no node, because tests in this layout may assume that. A valid run gets a note unless " +
		"some fault has restarted a node.",
	Remedy:       remedy.Textf("use %s", remedy.Set("nemesis", CrashFaults)),
	OfRandomLoad: true,
	Apply: func(p *Pass) {
		restarts := func(s history.Strike) bool { return s.Struck() && s.Effects.Restarts }
		if p.Outcome.Verdict == consistency.Valid && !slices.ContainsFunc(p.History.Strikes, restarts) {
			p.Note("%s", p.Advise("%s", UntestedCrashes))
		}
	},
}

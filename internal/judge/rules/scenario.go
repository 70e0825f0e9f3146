package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about what the user has written down: the steps of a scenario, and the entries of a schedule.

// FailedExpectation begins the name of the finding of a step whose outcome does not match its pattern.
const FailedExpectation = "failed expectation"

var failedExpectations = &Rule{
	ID:    "failed-expectation",
	Stage: Detect,
	Only:  runs,
	Doc: "The outcome of each step of a scenario must match the step's pattern, if it has one. Any other outcome is a " +
		"violation, whatever the target promises.",
	Remedy: remedy.Textf(`if the system may need some time to get there, add a limit such as "within 10s"`),
	Findings: []Finding{{
		Name:    FailedExpectation,
		Means:   "A step of a scenario had another outcome than its pattern expects.",
		Example: `The step "write x 2 on old -> not ok" succeeds on a leader that is cut off.`,
	}},
	Apply: func(p *Pass) {
		isUnexpected := func(s record.Step) bool { return s.State == record.StepUnexpected }
		first := slices.IndexFunc(p.Info.Steps, isUnexpected)
		if first < 0 {
			return
		}
		s := p.Info.Steps[first]
		f := record.Finding{
			Name: FailedExpectation + ` "` + s.Text + `"`, At: s.End, Impossible: -1, Ops: []record.OpResult{},
			Summary:     fmt.Sprintf("%s had the outcome %s on %s", s.Numbered(first), outcomeOf(s), prose.And(s.Nodes)),
			Explanation: "The step expects another outcome.",
			Faults:      checking.FaultsDuring(p.History.Strikes, s.At, s.End),
		}
		for _, s := range p.Info.Steps[first:] {
			if isUnexpected(s) {
				f.Count++
			}
		}
		p.Find(f)
	},
}

func outcomeOf(s record.Step) string {
	if s.Outcome == "" {
		return `""`
	}
	return s.Outcome
}

// StepsHappened is the stored name of the condition that a scenario or a schedule happened as written.
const StepsHappened = "every step happened as written"

var stepsHappened = &Rule{
	ID:    "steps-happened",
	Stage: Require,
	Only:  runs,
	Doc: "Each step of a scenario must happen as written, and each of its faults must take effect. Each fault of a " +
		"handwritten schedule must be injected, unless it is optional or paced. The reason names the first that " +
		"was not.",
	Remedy:    remedy.Textf("correct the step; if it only needs more time, use a longer %s", remedy.Set("time-limit")),
	Condition: &Condition{Stored: StepsHappened, Weight: Requested, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		if why := whyNotAsWritten(p.Info, p.History.Strikes); why != "" {
			p.Doubt("%s", why)
		} else if p.Info.IsScenario() {
			p.Met("%s", prose.Counted(len(p.Info.Steps), "step"))
		}
	},
}

func whyNotAsWritten(info record.RunInfo, strikes []history.Strike) string {
	if i := slices.IndexFunc(info.Steps, func(s record.Step) bool { return s.State == record.StepFailed }); i >= 0 {
		return info.Steps[i].Numbered(i) + " did not happen: " + info.Steps[i].Outcome
	}
	if i := slices.IndexFunc(info.Steps, func(s record.Step) bool { return s.State == record.StepNotReached }); i >= 0 {
		return "the run ended before " + info.Steps[i].Numbered(i)
	}

	for _, s := range strikes {
		entry := fmt.Sprintf("the schedule's %s at %s", s.Fault, prose.At(s.PlannedAt))
		switch {
		case s.Step > 0 && s.Step <= len(info.Steps) && s.Struck() && !s.TookEffect:
			return info.Steps[s.Step-1].Numbered(s.Step-1) + " had no effect: " + s.Evidence
		case !s.Strict || s.Struck() || info.StoppedAtViolation:
		case s.Detail+s.Error != "":
			return entry + " was not injected: " + s.Detail + s.Error
		case s.When != "" && s.PlannedAt < info.LastLoadTime():
			return fmt.Sprintf("%s waited for %q, which did not occur before the load ended", entry, s.When)
		default:
			return entry + " was not injected before the load ended"
		}
	}
	return ""
}

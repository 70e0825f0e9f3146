// Package rules declares every rule that a verdict depends on.
//
// A [Rule] is a value with a text for users, a remedy and a function. The function reads a [Pass], and reports through it. It cannot
// change the results: package judge applies the reports, and decides. docs/reference/rules.md and `capsize explain` are derived from
// the same values.
//
// To add a rule, declare it in the file of its topic, and add it to [All]. A test fails until the topic's test file has its two examples.
package rules

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Rule is one reason to hide, report, excuse, doubt or remark on something.
type Rule struct {
	// ID names the rule in results.json and in the manual. It never changes.
	ID    record.RuleID
	Stage Stage
	// OfHistory marks a rule that needs nothing but the workload's history. It applies again to each history that [Pass.Recheck] gets,
	// and comes before the rules that need [State].Metrics.
	OfHistory bool
	// OfPrefix marks another rule of the stage Detect whose findings stand however the run continues, so that they can end it early.
	OfPrefix bool
	// Only is nil if the rule applies to every record.
	Only *Scope
	// OfRandomLoad marks a rule about the amount of evidence in a random load, which does not apply to a scenario.
	OfRandomLoad bool
	// After has the rules of the same stage whose reports this rule sees, together with those that they see. It sees no others.
	After []*Rule
	// Doc states the rule for users, in sentences and with its thresholds.
	Doc string
	// Remedy says what to do if the rule fires, in a clause without a full stop.
	Remedy remedy.Text
	// Findings has the kinds of finding that the rule reports under names of its own.
	Findings []Finding
	// Condition is set if the rule can make a run inconclusive.
	Condition *Condition
	Apply     func(*Pass)
}

// Finding defines a kind of finding for users. Both texts are sentences.
type Finding struct{ Name, Means, Example string }

// Stage says when a rule applies, and what it may report.
type Stage uint8

// The stages, in their order. The checker runs after Screen, and the verdict is decided after Require.
const (
	Screen  Stage = iota + 1 // sets aside inconclusive evidence
	Detect                   // reports findings
	Excuse                   // says why a finding does not count against the system
	Require                  // checks that the run could have found a violation
	Remark                   // adds notes, and never changes the verdict
)

// String returns the name of the stage in lower case.
func (s Stage) String() string {
	return [...]string{"", "screen", "detect", "excuse", "require", "remark"}[s]
}

// Scope is a kind of record.
type Scope struct {
	Name     string // completes "applies only to"
	Includes func(*facts.Facts) bool
}

var (
	runs         = &Scope{"runs", func(f *facts.Facts) bool { return f.IsRun() }}
	imports      = &Scope{"imported histories", func(f *facts.Facts) bool { return !f.IsRun() }}
	clientRuns   = &Scope{"runs with capsize's own clients", func(f *facts.Facts) bool { return f.IsRun() && f.Info.Tests == nil }}
	histories    = &Scope{"histories of clients", func(f *facts.Facts) bool { return f.Info.Tests == nil }}
	ownTests     = &Scope{"a project's own tests", func(f *facts.Facts) bool { return f.Info.Tests != nil }}
	applications = &Scope{"applications", func(f *facts.Facts) bool { return f.Info.Application != nil }}
)

// Condition is what a run must meet for its verdict to be conclusive.
type Condition struct {
	// Stored is the condition's name among the coverage rules of results.json. It never changes. It is "" for a condition that other
	// fields of the results show. With IsSuffix, each report supplies the beginning of the name.
	Stored   string
	IsSuffix bool
	Weight   Weight
	// Cause is how a nightly run classifies a run that does not meet the condition. It needs a Stored name.
	Cause  cause.Cause
	Advice Advice
}

// Weight says what an unmet condition means for the verdict.
type Weight uint8

// The weights.
const (
	// Coverage means that the run could not have found a violation. If its timing is unreliable, that is given as the reason instead.
	Coverage Weight = iota
	// Sensitivity is like Coverage, but only guards the claim that nothing is wrong. A run with findings makes that claim only about the
	// user's requirements, so without requirements the condition becomes a note.
	Sensitivity
	// Interference is like Coverage, for something that also explains unreliable timing.
	Interference
	// Requested is like Coverage, for a check that the user has written. Its doubt is the whole reason.
	Requested
	// Open means that a violation may have happened, and that the judge cannot tell.
	Open
)

// Advice says which next step a report suggests for an unmet condition.
type Advice uint8

// The kinds of advice.
const (
	// General advice follows from the run's errors and faults, and otherwise is to run longer.
	General Advice = iota
	// OwnRemedy means that the rule's Remedy replaces the general advice.
	OwnRemedy
	// InDetail means that the doubt itself says all that there is to do.
	InDetail
	// AfterLoad means that a longer load would not help.
	AfterLoad
)

// ByID returns the rule with an ID, or nil.
func ByID(id record.RuleID) *Rule {
	if at := slices.IndexFunc(All, func(r *Rule) bool { return r.ID == id }); at >= 0 {
		return All[at]
	}
	return nil
}

// ByStoredName returns the rule of a condition in results.json. Of several rules with one name, it returns the first in the latest stage;
// they all have the same cause and the same kind of advice. For the name of a later release, it returns a rule that has only a Condition.
func ByStoredName(name string) *Rule {
	found := &Rule{Condition: &Condition{Stored: name, Cause: cause.UnmetRule}}
	for _, r := range All {
		c := r.Condition
		if c == nil || c.Stored == "" {
			continue
		}
		hasName := name == c.Stored || c.IsSuffix && strings.HasSuffix(name, c.Stored)
		if hasName && r.Stage > found.Stage {
			found = r
		}
	}
	return found
}

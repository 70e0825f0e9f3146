package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Pass is what one rule sees of a record. The rule must not change any of it, and reports through the methods.
//
// A rule of any stage may call [Pass.Note] and [Pass.Advise], and one with a Condition may call [Pass.Doubt] and [Pass.Met]. Each other
// method belongs to one stage, and panics in the others.
type Pass struct {
	*facts.Facts
	State
	Tools

	rule   *Rule
	report Report
}

// Tools let a rule use the workload's checker.
type Tools struct {
	Checker consistency.Checker // nil if the workload has none
	// CheckOperations returns the checker's verdict on a few operations.
	CheckOperations func([]history.Pair) consistency.Verdict
	// Examine applies the checker and the rules with OfHistory to a history. Of the excuses, it applies only those that a rule sees.
	Examine func(rule *Rule, h history.History) State
}

// Report is what a rule has to say about a record.
type Report struct {
	Changes  []func(history.History) history.History
	Promises []consistency.Guarantee
	SetAside []int

	Claims []Claim
	Missed []string

	Adopted       *State
	Excusals      []Excusal
	Checks        []record.Check
	ExcusesMissed bool

	Entries []Entry
}

// Excusal is the application of an excuse to a claim.
type Excusal struct {
	Claim  Claim // possibly in other words than it was found
	Effect Effect
	Reason string
}

// Effect is what an excuse does to a finding. The first excuse in [All] that withdraws a finding prevails.
type Effect uint8

// The effects.
const (
	// Upheld leaves the finding in force, with the example that the excuse does not explain.
	Upheld Effect = iota
	// Excluded makes it break no promise. The claim must name the exclusion.
	Excluded
	// Erased makes it break neither a promise nor a requirement.
	Erased
	// Damaged makes it break only detects-damage. It keeps a finding that an adopted state lacks.
	Damaged
	// Unconfirmed moves it to where nothing counts it as a violation.
	Unconfirmed
	// Withdrawn removes it. If the rule that found it has a Condition, that is not met.
	Withdrawn
	// Unproven removes it, and leaves undecided what the checks had concluded from it. The Condition of the excuse is not met.
	Unproven
	// Tolerated removes it. If the main check has no other finding, that check becomes a valid check of durability.
	Tolerated
)

// Run applies the rule, and returns its report.
func (r *Rule) Run(f *facts.Facts, s State, tools Tools) Report {
	if r.Only != nil && !r.Only.Includes(f) || r.OfRandomLoad && f.Info.IsScenario() {
		return Report{}
	}
	p := &Pass{Facts: f, State: s, Tools: tools, rule: r}
	r.Apply(p)
	return p.report
}

func (p *Pass) mustBeIn(stage Stage) {
	if p.rule.Stage != stage {
		panic(fmt.Sprintf("the rule %s of the stage %s called a method of the stage %s", p.rule.ID, p.rule.Stage, stage))
	}
}

func (p *Pass) say(e Entry) {
	e.Rule = p.rule
	if (e.Kind == Met || e.Kind == Unmet) && p.rule.Condition == nil {
		panic(fmt.Sprintf("the rule %s has no condition", p.rule.ID))
	}
	p.report.Entries = append(p.report.Entries, e)
}

// Note adds a remark to the results.
func (p *Pass) Note(format string, args ...any) {
	p.say(Entry{Kind: Noted, Text: fmt.Sprintf(format, args...)})
}

// Recommend adds a change of the system under test that would prevent what the run has found.
func (p *Pass) Recommend(format string, args ...any) {
	p.mustBeIn(Remark)
	p.say(Entry{Kind: Recommended, Text: fmt.Sprintf(format, args...)})
}

// Advise stores advice as data, so that a report can word it for its reader. It returns the text to put into a note or a doubt.
func (p *Pass) Advise(format string, args ...any) string {
	advice := remedy.Textf(format, args...)
	p.say(Entry{Kind: Advised, Advice: advice})
	return advice.String()
}

// Doubt reports that the rule's condition is not met. The text is a clause, because it may become the reason of the verdict.
func (p *Pass) Doubt(format string, args ...any) {
	p.say(Entry{Kind: Unmet, Text: fmt.Sprintf(format, args...)})
}

// Met reports the evidence that the rule's condition is met.
func (p *Pass) Met(format string, args ...any) {
	p.say(Entry{Kind: Met, Text: fmt.Sprintf(format, args...)})
}

// MetIf is [Pass.Met] or [Pass.Doubt], with the same text.
func (p *Pass) MetIf(isMet bool, format string, args ...any) {
	if isMet {
		p.Met(format, args...)
	} else {
		p.Doubt(format, args...)
	}
}

// Hide has the later stages see a changed history. The change must return a copy. It gets the whole history, or with OfHistory that of
// the workload.
func (p *Pass) Hide(change func(history.History) history.History, format string, args ...any) {
	p.mustBeIn(Screen)
	p.report.Changes = append(p.report.Changes, change)
	p.say(Entry{Kind: Acted, Text: fmt.Sprintf(format, args...)})
}

// Assume supplies the promises of a target that states none.
func (p *Pass) Assume(promises []consistency.Guarantee) {
	p.mustBeIn(Screen)
	p.report.Promises = promises
	p.say(Entry{Kind: Acted, Text: "the history is held to " + prose.And(prose.Words(promises))})
}

// Discount keeps some events out of [Pass.Evidence].
func (p *Pass) Discount(isDiscounted func(record.Event) bool) {
	p.mustBeIn(Screen)
	var described []string
	for i, e := range p.Events {
		if isDiscounted(e) {
			p.report.SetAside = append(p.report.SetAside, i)
			described = append(described, fmt.Sprintf("%q on %s at %s", e.Kind, e.Node, prose.At(e.At)))
		}
	}
	if len(described) > 0 {
		p.say(Entry{Kind: Acted, Text: fmt.Sprintf("%s did not count: %s", prose.Counted(len(described), "event"), prose.Listed(described, 3))})
	}
}

// Evidence returns the events that may count against the system.
func (p *Pass) Evidence() []record.Event {
	var events []record.Event
	for i, e := range p.Events {
		if _, isSetAside := slices.BinarySearch(p.SetAside, i); !isSetAside {
			events = append(events, e)
		}
	}
	return events
}

// Find reports a finding.
func (p *Pass) Find(f record.Finding) { p.find(f, nil) }

// FindLapse reports a failure to recover. If an excuse withdraws it, the rule's condition is not met.
func (p *Pass) FindLapse(f record.Finding, lapse Lapse) {
	f.Guarantee = consistency.Recovers
	f.Impossible = -1
	f.Ops = append([]record.OpResult{}, f.Ops...)
	f.Faults = append([]int{}, f.Faults...)
	p.find(f, &lapse)
}

func (p *Pass) find(f record.Finding, lapse *Lapse) {
	p.mustBeIn(Detect)
	p.report.Claims = append(p.report.Claims, Claim{Finding: f, Rule: p.rule, Lapse: lapse, original: &f})
}

// Miss reports that a required metric was not reached. measured says what was reached instead.
func (p *Pass) Miss(requirement, measured string) {
	p.mustBeIn(Detect)
	p.report.Missed = append(p.report.Missed, requirement)
	p.say(Entry{Kind: Acted, Text: requirement + " was required, but " + measured})
}

// Excuse applies an effect to a claim. The reason is a clause.
func (p *Pass) Excuse(c Claim, effect Effect, reason string) {
	p.mustBeIn(Excuse)
	p.report.Excusals = append(p.report.Excusals, Excusal{Claim: c, Effect: effect, Reason: reason})
}

// ExcuseMissed withdraws the metrics that were missed.
func (p *Pass) ExcuseMissed() {
	p.mustBeIn(Excuse)
	p.report.ExcusesMissed = true
}

// Recheck returns what the checker and the earlier rules with OfHistory make of another version of the workload's history.
func (p *Pass) Recheck(h history.History) State {
	p.mustBeIn(Excuse)
	return p.Examine(p.rule, h)
}

// Adopt replaces the checks and the findings with those of [Pass.Recheck].
func (p *Pass) Adopt(rechecked State) {
	p.mustBeIn(Excuse)
	p.report.Adopted = &rechecked
}

// AddCheck reports on a guarantee that the workload's checker does not decide.
func (p *Pass) AddCheck(c record.Check) {
	p.mustBeIn(Excuse)
	p.report.Checks = append(p.report.Checks, c)
	if c.Verdict == consistency.Unknown {
		p.say(Entry{Kind: Acted, Text: c.Reason})
	}
}

package judge

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Account is what the rules have said, in the order of [rules.All].
type Account struct {
	Coverage []record.CoverageRule
	Doubts   []Doubt
	Notes    []string
	Advice   []remedy.Text
	Changes  []string
	// Fired has each rule that found, hid, excused, doubted or noted something, with what it said.
	Fired []Firing
}

// Firing is one thing that a rule did.
type Firing struct {
	Rule *rules.Rule
	Kind rules.Kind // Acted, Unmet, Noted or Recommended
	Text string
}

func accountOf(s rules.State) Account {
	entries := slices.Clone(s.Entries)
	for _, c := range s.Claims {
		// The condition of a rule repeats the summary of a finding that was withdrawn.
		if !c.IsWithdrawn || c.Rule.Condition == nil {
			entries = append(entries, rules.Entry{Rule: c.Rule, Kind: rules.Acted, Text: c.Summary})
		}
	}
	slices.SortStableFunc(entries, func(a, b rules.Entry) int { return slices.Index(rules.All, a.Rule) - slices.Index(rules.All, b.Rule) })

	var a Account
	for _, e := range entries {
		if e.Kind == rules.Unmet && e.Rule.Condition.Weight == rules.Sensitivity && !s.ClaimsAbsence() {
			e.Kind = rules.Noted
		}
		a.add(e)
	}
	return a
}

func (a *Account) add(e rules.Entry) {
	switch e.Kind {
	case rules.Advised:
		if !slices.ContainsFunc(a.Advice, func(other remedy.Text) bool { return other.String() == e.Advice.String() }) {
			a.Advice = append(a.Advice, e.Advice)
		}
		return
	case rules.Met:
		a.addCondition(e)
		return
	case rules.Unmet:
		a.addCondition(e)
		a.Doubts = append(a.Doubts, Doubt{Weight: e.Rule.Condition.Weight, Detail: e.Text})
	case rules.Noted:
		a.Notes = append(a.Notes, e.Text)
	case rules.Recommended:
		a.Changes = append(a.Changes, e.Text)
	case rules.Acted:
	}
	a.Fired = append(a.Fired, Firing{Rule: e.Rule, Kind: e.Kind, Text: e.Text})
}

func (a *Account) addCondition(e rules.Entry) {
	if c := e.Rule.Condition; c.Stored != "" {
		a.Coverage = append(a.Coverage, record.CoverageRule{Rule: e.Subject + c.Stored, Met: e.Kind == rules.Met, Detail: e.Text})
	}
}

// Deciding returns what led to a verdict: the unmet conditions, and then what was found, hidden or excused. Conditions have no bearing on a
// violation, or on a run that failed.
func (a Account) Deciding(verdict consistency.Validity) []record.RuleResult {
	var unmet, others []record.RuleResult
	hasUnmet := func(id record.RuleID) bool {
		return slices.ContainsFunc(unmet, func(r record.RuleResult) bool { return r.ID == id })
	}
	for _, f := range a.Fired {
		result := record.RuleResult{ID: f.Rule.ID, Detail: f.Text}
		switch {
		case f.Kind == rules.Acted:
			others = append(others, result)
		case f.Kind == rules.Unmet && verdict != consistency.Invalid && verdict != consistency.Error:
			unmet = append(unmet, result)
		}
	}
	// The doubt of a rule already says what it has hidden or withdrawn.
	others = slices.DeleteFunc(others, func(r record.RuleResult) bool { return rules.ByID(r.ID).Stage != rules.Detect && hasUnmet(r.ID) })
	return slices.Concat(unmet, others)
}

package rules

import (
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// State is what the checker and the rules have established so far. The judge builds it from their reports.
type State struct {
	facts.Standard
	// SetAside has the positions of the events that do not count against the system.
	SetAside []int

	// Workload is the record without an application's named requests. After [Pass.Adopt], it is the record that was checked again.
	Workload facts.Record
	// Screened is the history of Workload that the checker got.
	Screened history.History
	Verdict  consistency.Verdict // of the main check
	Checks   []record.Check      // the main check first
	// Anomalies are what the checks found, before any excuse.
	Anomalies []record.Finding

	Claims []Claim
	Missed []string // the required metrics that were not reached

	// Accounting and Metrics are set after the rules with OfHistory, Power before the stage Require, and Outcome before the stage Remark.
	Accounting record.Accounting
	Metrics    facts.Metrics
	Power      consistency.Power
	Outcome    Outcome

	Entries []Entry
}

// Outcome is the decision, with the facts that depend on it.
type Outcome struct {
	Verdict      consistency.Validity
	Inconclusive string
	// Confirmed has the findings of the results, in their order.
	Confirmed     []record.Finding
	Unsimulated   []record.Event
	Threads       record.ThreadLimit
	JournalReplay record.JournalReplay
}

// Claim is a finding, with the rule that reported it and with what has become of it.
type Claim struct {
	record.Finding
	Rule *Rule
	// Lapse is set if the finding is a failure to recover.
	Lapse *Lapse
	// IsWithdrawn is true if the finding is not reported, and IsUnconfirmed if it is reported apart from the others.
	IsWithdrawn, IsUnconfirmed bool

	original *record.Finding // identifies the claim among its copies
}

// Is reports whether two claims are versions of the same one.
func (c Claim) Is(other Claim) bool { return c.original == other.original }

// Lapse has what the excuses need to know about a failure to recover.
type Lapse struct {
	Replica string // the node that stayed behind, if the lapse is about one
	Doubt   string // why the evidence is too weak to blame the system, or ""
	IsFinal bool   // more time would not have helped
}

// Entry is something that a rule has said.
type Entry struct {
	Rule *Rule
	Kind Kind
	Text string
	// Subject begins the stored name of a condition with IsSuffix.
	Subject string
	Advice  remedy.Text // of the kind Advised
}

// Kind says what an [Entry] is.
type Kind uint8

// The kinds of entries.
const (
	Acted Kind = iota + 1 // the rule hid or excused something, or found a metric missed
	Met
	Unmet
	Noted
	Advised
	Recommended
)

// Standing returns the claims that have not been withdrawn.
func (s State) Standing() []Claim {
	return slices.DeleteFunc(slices.Clone(s.Claims), func(c Claim) bool { return c.IsWithdrawn })
}

// Findings returns the findings of [State.Standing], including those that are unconfirmed.
func (s State) Findings() []record.Finding { return findingsOf(s.Standing()) }

func findingsOf(claims []Claim) []record.Finding {
	findings := make([]record.Finding, len(claims))
	for i, c := range claims {
		findings[i] = c.Finding
	}
	return findings
}

// HasFound reports whether a rule has reported a finding, even if that was withdrawn.
func (s State) HasFound(rule *Rule) bool {
	return slices.ContainsFunc(s.Claims, func(c Claim) bool { return c.Rule == rule })
}

// Doubts returns why the condition of a rule is not met.
func (s State) Doubts(rule *Rule) []string {
	var doubts []string
	for _, e := range s.Entries {
		if e.Rule == rule && e.Kind == Unmet {
			doubts = append(doubts, e.Text)
		}
	}
	return doubts
}

// ClaimsAbsence reports whether the verdict would say that something did not happen. A run with findings says so only about the user's
// requirements.
func (s State) ClaimsAbsence() bool { return len(s.Standing()) == 0 || s.Require.Given() }

package runcount

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// Cause is why a run has no verdict. Nightly directories store the values. The zero value is a cause that is not known.
type Cause string

// The causes.
const (
	NoRecovery    Cause = "no-recovery"
	Unconfirmed   Cause = "unconfirmed-finding"
	Undecided     Cause = "undecided"
	Anomaly       Cause = "allowed-anomaly"
	UnmetRule     Cause = "unmet-rule"
	FewOperations Cause = "few-operations"
	SilentNode    Cause = "silent-node"
	IdleFault     Cause = "idle-fault"
	LowPower      Cause = "low-power"
)

type description struct {
	cause  Cause
	phrase string
	isWeak bool
}

// causes is in the order in which reports list them.
var causes = []description{
	{NoRecovery, "a failure to recover", false},
	{Unconfirmed, "an unconfirmed finding", false},
	{Undecided, "an undecided check", false},
	{Anomaly, "an allowed anomaly with too little coverage", false},
	{UnmetRule, "an unmet coverage rule", false},
	{"", "an unknown reason", false},
	{FewOperations, "too few successful operations", true},
	{SilentNode, "a node that served no request", true},
	{IdleFault, "a fault without effect", true},
	{LowPower, "too little detection power", true},
}

// Rank orders causes: the one that most needs attention has the lowest rank. A cause of a later release ranks as an unknown one.
func (c Cause) Rank() int {
	if i := slices.IndexFunc(causes, func(d description) bool { return d.cause == c }); i >= 0 {
		return i
	}
	return Cause("").Rank()
}

// IsWeak reports whether a run with this cause found nothing, and only did too little. No other run is ever excused.
func (c Cause) IsWeak() bool { return causes[c.Rank()].isWeak }

// Phrase describes the cause, as in "an undecided check".
func (c Cause) Phrase() string { return causes[c.Rank()].phrase }

// CauseOf returns why a verdict is unknown. If there are several causes, it returns the one with the lowest rank.
func CauseOf(res harness.Results) Cause {
	if all := CausesOf(res); len(all) > 0 {
		return all[0]
	}
	return ""
}

// CausesOf returns all causes of an unknown verdict, by rank.
func CausesOf(res harness.Results) []Cause {
	if res.Verdict != harness.Unknown || res.Interrupted || res.Unfinished {
		return nil
	}
	if len(res.Unconfirmed) > 0 {
		return []Cause{Unconfirmed} // even a failure to recover may be the simulator's fault
	}

	var found []Cause
	switch {
	case res.Vacuous:
	case hasOnlyWeakChecks(res):
		found = append(found, FewOperations)
	default:
		found = append(found, Undecided)
	}
	if len(res.Findings) > 0 && !res.Require.Given() { // with requirements, the user has accepted all other anomalies
		found = append(found, Anomaly)
	}
	for _, rule := range res.Coverage {
		if !rule.Met {
			found = append(found, causeOfRule(rule.Rule))
		}
	}
	slices.SortFunc(found, func(a, b Cause) int { return a.Rank() - b.Rank() })
	return slices.Compact(found)
}

// hasOnlyWeakChecks reports whether the run is unknown because a checker had too little to check, and no other checker gave up.
func hasOnlyWeakChecks(res harness.Results) bool {
	isReason := func(c harness.Check) bool { return c.TooWeak && c.Reason == res.Reason }
	gaveUp := func(c harness.Check) bool { return c.Verdict == harness.Unknown && !c.TooWeak }
	return slices.ContainsFunc(res.Checks, isReason) && !slices.ContainsFunc(res.Checks, gaveUp)
}

func causeOfRule(name string) Cause {
	switch name {
	case rulename.Recovered, rulename.AvailableAtEnd, rulename.EveryKey:
		return NoRecovery
	case rulename.EnoughOperations:
		return FewOperations
	case rulename.EveryNode:
		return SilentNode
	case rulename.SomeFault, rulename.EveryFault:
		return IdleFault
	}
	if strings.HasSuffix(name, rulename.Detected) {
		return LowPower
	}
	return UnmetRule
}

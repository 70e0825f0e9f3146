// Package cause classifies why a run has no verdict. Each condition of the verdict declares its cause, and nightly runs group by it.
package cause

import "slices"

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

// Package checking holds what the public packages consistency and record share with the judge, but not with users.
package checking

import "time"

const (
	// DefaultTimeout is the time limit of a check.
	DefaultTimeout = 2 * time.Minute
	// AbandonAfter is how long a checker may continue after its time limit.
	AbandonAfter = 30 * time.Second
	// EnoughPower is the fraction of violations that a run must have been able to show for a valid verdict.
	EnoughPower = 0.5
)

// NeededKey is the key of a context's value that lists the guarantees which are promised or required.
type NeededKey struct{}

// NotApplied is the text of harness.ErrNotApplied, with which the error of a failed operation begins in a history.
const NotApplied = "not applied"

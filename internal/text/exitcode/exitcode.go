// Package exitcode defines the exit codes of capsize, and which of them stands for many runs.
package exitcode

import "slices"

// The exit codes. Package cli exports and explains them.
const (
	Valid       = 0
	Violation   = 1
	Usage       = 2
	Unknown     = 3
	Environment = 4
	TooSlow     = 5
	Allowed     = 6
	Interrupted = 130

	// SkipCommit tells git bisect that a commit cannot be tested. Only --bisect uses it.
	SkipCommit = 125
)

// severity has the exit codes in the order in which they count for many runs.
var severity = []int{Interrupted, Violation, Usage, Environment, Unknown, TooSlow, Allowed, Valid}

// Rank orders exit codes: a more severe code has a lower rank.
func Rank(code int) int { return slices.Index(severity, code) }

// Worst returns the exit code for many runs.
func Worst(codes []int) int {
	for _, code := range severity {
		if slices.Contains(codes, code) {
			return code
		}
	}
	return Valid
}

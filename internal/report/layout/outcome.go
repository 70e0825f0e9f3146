package layout

import (
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// Outcome is the verdict of a run in the forms that people and programs read.
type Outcome struct {
	Glyph   string // ✓ △ ✗ ? !
	Word    string // VALID, VIOLATION, UNKNOWN, ERROR, or what went wrong though it was allowed: DATA LOST
	Class   string // valid, slow, allowed, violation, unknown or error, for style sheets
	Exit    int    // the exit code of the command
	Meaning string // what the exit code means, in a few words
}

// OutcomeOf returns the outcome of a run. A violation takes precedence over an error of the environment, and that over
// an interrupt.
func OutcomeOf(r harness.Results) Outcome {
	o := Outcome{Glyph: "?", Word: "UNKNOWN", Class: "unknown", Exit: exitcode.Unknown, Meaning: "the result is inconclusive"}
	switch r.Verdict {
	case harness.Invalid:
		return Outcome{Glyph: "✗", Word: "VIOLATION", Class: "violation", Exit: exitcode.Violation, Meaning: "a guarantee was violated"}
	case harness.Error:
		return Outcome{Glyph: "!", Word: "ERROR", Class: "error", Exit: exitcode.Environment,
			Meaning: "the test environment failed, not the target"}
	case harness.Allowed:
		o = Outcome{Glyph: "△", Word: wentWrong(r.Findings), Class: "allowed", Exit: exitcode.Allowed,
			Meaning: "an anomaly was found that violates no promise"}
		if r.Require.Given() {
			o.Exit, o.Meaning = exitcode.Valid, "all requirements were met"
		}
	case harness.Valid:
		o = Outcome{Glyph: "✓", Word: "VALID", Class: "valid", Meaning: "no anomalies were found"}
		if len(r.NeverInjected) > 0 {
			o.Word = "VALID, but incomplete"
		}
	}
	switch {
	case r.Interrupted:
		o.Exit, o.Meaning = exitcode.Interrupted, "the run was interrupted, and its partial history was checked"
	case len(r.Missed) > 0 && r.Verdict != harness.Unknown:
		o.Exit, o.Meaning = exitcode.TooSlow, "requirements not met: "+strings.Join(r.Missed, ", ")
		if r.Verdict == harness.Valid {
			o.Word, o.Class = "VALID, but too slow", "slow"
		}
	}
	return o
}

// wentWrong names what went wrong although it was allowed: the first of the findings.
func wentWrong(findings []harness.Finding) string {
	switch {
	case len(findings) == 0:
		return "ALLOWED"
	case findings[0].Guarantee == harness.Durable:
		return "DATA LOST"
	}
	name := strings.ToUpper(Clean(findings[0].Name, 60))
	if strings.HasSuffix(name, " READ") {
		name += "S"
	}
	return name
}

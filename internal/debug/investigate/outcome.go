package investigate

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// outcome is the result of one replay.
type outcome struct {
	failed    bool   // it has the violation
	other     string // otherwise, the name of another violation that it has
	noVerdict bool   // it broke down, or could not be checked
	silent    bool   // after a message was withheld, the violation's node served no operation like the anomalous one
}

// outcomeOf classifies the results of a replay.
func outcomeOf(res harness.Results, v why.Violation, finalReads bool) outcome {
	if slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return isSame(f, v) }) {
		return outcome{failed: true}
	}
	if found := violationsOf(res); len(found) > 0 && (res.Verdict == harness.Invalid || !v.Finding.Promised && !v.Finding.Required) {
		return outcome{other: found[0].Name}
	}
	return outcome{noVerdict: res.MayHide(v.Finding, finalReads)}
}

// isSilenced reports whether the node of a violation has served no operation of the anomalous kind that was invoked after some time.
func isSilenced(h history.History, v why.Violation, since time.Duration) bool {
	anomalous := slices.IndexFunc(v.Finding.Ops, func(op record.OpResult) bool { return op.Index == v.Finding.Impossible })
	if anomalous < 0 {
		return false
	}
	return !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool {
		return p.Node == v.Node && p.F == v.Finding.Ops[anomalous].F && p.Outcome == history.OK && p.Call > since && !p.Final
	})
}

// isSame reports whether a finding counts as a violation. All crashes have one name, so they are told apart by what the node logged.
func isSame(f harness.Finding, v why.Violation) bool {
	if f.Name != v.Finding.Name {
		return slices.Contains(v.Aliases, f.Name)
	}
	return f.Guarantee != harness.StaysUp || failureIn(f.Log) == failureIn(v.Finding.Log)
}

// number matches the parts of a log line that differ between runs, such as times, indexes and addresses.
var number = regexp.MustCompile(`(0x)?[[:xdigit:]]*[[:digit:]][[:xdigit:]]*`)

// failureIn returns the beginning of the line in which a log reports a panic or a failed assertion, without its numbers. It returns "" if
// there is no such line.
func failureIn(log string) string {
	const significant = 80
	for line := range strings.Lines(log) {
		if nodelog.Marker(line) != "" {
			text := number.ReplaceAllString(line, "")
			return text[:min(len(text), significant)]
		}
	}
	return ""
}

package investigate

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/debug/shape"
	"github.com/capsize-dev/capsize/internal/debug/why"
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
	shapes := shape.In(res)
	if slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return isSame(f, shapes, v) }) {
		return outcome{failed: true}
	}
	if found := violationsOf(res); len(found) > 0 && (res.Verdict == harness.Invalid || !v.Finding.Promised && !v.Finding.Required) {
		name := found[0].Name
		if _, isNamesake := v.Shapes[name]; isNamesake {
			name = shapes.Of(found[0]).Name(name)
		}
		return outcome{other: name}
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

// isSame reports whether a finding of a run counts as a violation.
func isSame(f harness.Finding, shapes shape.Run, v why.Violation) bool {
	return (f.Name == v.Finding.Name || slices.Contains(v.Aliases, f.Name)) && shapes.Has(f, v.Shapes[f.Name])
}

package runreport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// realStep returns the advice for a run that the simulator may have spoiled.
func realStep(info harness.RunInfo) step {
	return stepf("to test the server without the simulator, run it with %s", remedy.Set("runtime", info.RealRuntime()))
}

// mayBlameSimulator reports whether an unsimulated event may have caused a finding, or the failure of the run.
func mayBlameSimulator(r harness.Results) bool {
	failed := r.Error != "" && r.ErrorKind != record.ErrorDiskFull
	return len(r.Unsimulated) > 0 && (failed || len(r.Unconfirmed) > 0)
}

// withUnconfirmed returns results whose findings include the unconfirmed ones, for reports that show each finding in detail.
func withUnconfirmed(r harness.Results) harness.Results {
	r.Findings = slices.Concat(r.Findings, r.Unconfirmed)
	return r
}

// inReason reports whether a note describes an unsimulated event that the reason for the verdict already names.
func inReason(r harness.Results, note string) bool {
	return r.Verdict == harness.Unknown && len(r.Unconfirmed) > 0 && len(r.Unsimulated) > 0 && note == r.Unsimulated[0].Text
}

// unsimulatedRow is something that the simulator could not reproduce, with the stack of the goroutine that did it.
type unsimulatedRow struct{ Text, Stack string }

func unsimulatedRows(r harness.Results) []unsimulatedRow {
	var rows []unsimulatedRow
	for _, e := range r.Unsimulated[:min(len(r.Unsimulated), maxFindings)] {
		rows = append(rows, unsimulatedRow{
			Text:  strings.TrimSuffix(layout.Sentence(e.Text), "."),
			Stack: figure.StackOf(harness.Finding{Log: e.Log}, 120, figure.MaxStack),
		})
	}
	return rows
}

// noteSentence returns a note as a sentence. The text of an unsimulated event begins with the name of a node, which keeps its case.
func noteSentence(r harness.Results, note string) string {
	if slices.ContainsFunc(r.Unsimulated, func(e harness.Event) bool { return e.Text == note }) {
		return strings.TrimSuffix(noteText(note), ".") + "."
	}
	return prose.UpperFirst(noteText(note)) + "."
}

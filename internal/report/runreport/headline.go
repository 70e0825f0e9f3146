package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// headline says what happened, in one sentence with names and values.
func headline(in figure.Input) string {
	if r := in.Results; (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && len(r.Findings) > 0 {
		return findingHeadline(r.Findings[0], r.Phrases)
	}
	// Only a page shows unconfirmed findings, and it names the unsimulated events below them.
	if r := in.Results; r.Verdict == harness.Unknown && len(r.Unconfirmed) > 0 && len(r.Findings) > 0 {
		return "The simulator may have caused this finding: " + layout.Sentence(r.Unconfirmed[0].Summary)
	}
	return prose.UpperFirst(Brief(in.Results))
}

// Example describes the example of one of a run's findings, in a sentence with names and values.
func Example(r harness.Results, f harness.Finding) string { return findingHeadline(f, r.Phrases) }

// leaderText says whether the node of the marked operation had become the leader within a second before it.
func leaderText(f harness.Finding) string {
	marked, ok := figure.MarkedOp(f)
	if !ok {
		return ""
	}
	for _, e := range slices.Backward(f.Events) {
		before := marked.CallMS - layout.Milliseconds(e.At)
		if e.Kind == harness.NodeLeads && before >= 0 {
			if e.Node != marked.Endpoint().Server() {
				return ""
			}
			return layout.Clean(e.Node, 20) + " became leader " + layout.Span(before) + " before the anomalous operation began"
		}
	}
	return ""
}

// judgement says what the first finding breaks, or why it breaks nothing.
func judgement(r harness.Results) string {
	if len(r.Findings) == 0 || r.Verdict == harness.Unknown {
		return ""
	}
	if text := applicationJudgement(r); text != "" {
		return text
	}
	f, target := r.Findings[0], cmp.Or(layout.TargetName(r.Target), "the history")
	broken := func(all []harness.Guarantee) string { return layout.Clean(string(f.Breaks(all)), 40) }
	switch {
	case figure.InvariantOf(f, r) != nil, figure.IsOwnFailure(f), strings.HasPrefix(f.Name, rules.FailedExpectation):
		return strings.TrimSuffix(layout.Sentence(f.Explanation), ".")
	case f.Required:
		return violates(broken(r.Require.Guarantees)) + ", which you required"
	case f.Promised && r.Target == "" && broken(r.Promises) == "":
		return "" // a crash or a failure to recover breaks no consistency guarantee
	case f.Promised && r.Target == "":
		return violates(broken(r.Promises))
	case f.Promised && broken(r.Promises) != "" && r.ByDefault:
		return defaultText(r)
	case f.Promised && broken(r.Promises) != "":
		return violates(layout.Clean(string(r.BrokenPromise(f)), 40)) + ", which " + promisedBy(r.Target)
	case f.Promised:
		return violates(layout.Clean(string(f.Guarantee), 40)) + ", which applies to every target"
	case f.Guarantee == harness.DetectsDamage:
		return notAViolation + target + " does not promise detects-damage"
	case f.Excluded != nil:
		return fmt.Sprintf(notAViolation+"the promises of %s do not cover %s (%s)",
			target, layout.Clean(f.Excluded.String(), 60), layout.Clean(f.Excluded.Source, 200))
	case f.Erased:
		return notAViolation + "the disks of a majority of the nodes were wiped"
	case r.Target == "":
		return "This does not violate any guarantee that you required"
	case slices.Contains(r.Promises, harness.Nothing):
		return notAViolation + target + " makes no promises about its data"
	}
	return notAViolation + target + " promises only " + guaranteeList(r.Promises)
}

// guaranteeList names guarantees in a sentence: "the durable guarantee", or "the sequential and durable guarantees".
func guaranteeList(all []harness.Guarantee) string {
	var names []string
	for _, g := range all {
		names = append(names, asModifier(layout.Clean(string(g), 40)))
	}
	switch len(names) {
	case 0:
		return "other guarantees"
	case 1:
		return "the " + names[0] + " guarantee"
	}
	return "the " + prose.And(names) + " guarantees"
}

// asModifier quotes the name of a guarantee that would otherwise read as the verb of the sentence.
func asModifier(guarantee string) string {
	switch harness.Guarantee(guarantee) {
	case harness.Converges, harness.Expires, harness.Recovers:
		return `"` + guarantee + `"`
	}
	return guarantee
}

const notAViolation = "This is not a violation, because "

func violates(guarantee string) string {
	if guarantee == "" { // a checker of the user's need not name one
		return "This violates the workload's specification"
	}
	return "This violates the " + asModifier(guarantee) + " guarantee"
}

// defaultText says what a program was held to that promised nothing.
func defaultText(r harness.Results) string {
	if slices.Equal(r.Promises, []harness.Guarantee{harness.Converges}) { // the workload has no other guarantee to choose
		return "This workload checks only that the nodes converge in the end, not whether reads are stale"
	}
	return "The run was checked against the default guarantee (" + heldTo(harness.Results{Promises: r.Promises}) + "); " + promisesAdvice.String()
}

var promisesAdvice = remedy.Textf("use %s to choose another", remedy.Set("promises"))

// knownBugsOf returns the known bugs that the findings of a run match, each once.
func knownBugsOf(r harness.Results) (notes []layout.BugNote) {
	for _, f := range r.Findings {
		if note := layout.BugNoteOf(f.KnownBug); note != nil && !slices.Contains(notes, *note) {
			notes = append(notes, *note)
		}
	}
	return notes
}

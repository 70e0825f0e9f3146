package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// findingHeadline describes the example of a finding. If the checker says which operation the wrong one missed, it
// names both by their nodes. Otherwise it quotes the checker: two operations that the report chose itself could be a
// pair with which nothing is wrong.
func findingHeadline(f harness.Finding, phrases figure.Phrasebook) string {
	if n := len(figure.CycleOf(f)); n == 2 {
		return "Two transactions each failed to see the other's write"
	} else if n > 2 {
		return fmt.Sprintf("%d transactions form a cycle in which each failed to see the next one's write", n)
	}
	switch {
	case f.Guarantee == harness.Converges:
		return prose.UpperFirst(firstSentence(f))
	case len(f.Ops) == 0 || f.Guarantee == harness.Durable || layout.IsTransaction(f.Ops[0]) || figure.IsOutageFinding(f):
		return prose.UpperFirst(cmp.Or(layout.Sentence(f.Summary), layout.Sentence(f.Explanation), layout.Clean(f.Name, 60)))
	}
	return cmp.Or(missedText(f, phrases), prose.UpperFirst(firstSentence(f)))
}

// missedText says what a node returned for the wrong operation, and what had happened before. It returns "" if that is
// not known.
func missedText(f harness.Finding, phrases figure.Phrasebook) string {
	wrong, _ := figure.MarkedOp(f)
	at := slices.IndexFunc(f.Ops, func(op record.OpResult) bool { return figure.IsMissed(f, op) })
	if at < 0 {
		return ""
	}
	missed := f.Ops[at]
	if wrong.Outcome != history.OK || missed.Outcome != history.OK || wrong.Node == "" || missed.Node == "" {
		return ""
	}

	focus := layout.FocusOf(f)
	describe := func(op record.OpResult) string { return figure.EndpointOf(op, 20).Did(phrases.Describe(op, focus)) }
	if sameExpectation(wrong, missed) {
		return fmt.Sprintf("Two compare-and-sets both replaced the same value: %s, and %s", describe(missed), describe(wrong))
	}

	// The sentence is an explanation only if the wrong operation shows the state that it found, and began after the other ended.
	_, _, isPair := history.Two(wrong.Input)
	showsState := layout.IsFetch(wrong) || layout.StandardName(wrong) == "cas" && isPair
	hasPhrase := phrases.Lookup(wrong) != harness.Phrase{}
	if !showsState || !hasPhrase || missed.ReturnMS == nil || *missed.ReturnMS > wrong.CallMS || missed.End > wrong.Index {
		return ""
	}

	later := "then"
	if gap := wrong.CallMS - *missed.ReturnMS; gap > 0 && figure.HasTimes(f) {
		later = layout.Span(gap) + " later"
	}
	text := fmt.Sprintf("%s, but %s %s", describe(missed), later, describe(wrong))
	if missed.Routed { // otherwise it begins with the name of a node
		return prose.UpperFirst(text)
	}
	return text
}

// sameExpectation reports whether two operations are compare-and-sets from the same value.
func sameExpectation(a, b record.OpResult) bool {
	fromA, _, isPairA := history.Two(a.Input)
	fromB, _, isPairB := history.Two(b.Input)
	return layout.StandardName(a) == "cas" && layout.StandardName(b) == "cas" && isPairA && isPairB && layout.RawValue(fromA) == layout.RawValue(fromB)
}

// firstSentence returns the first sentence of an explanation, or else what there is. A full stop in a quoted value does
// not end it.
func firstSentence(f harness.Finding) string {
	text, quoted := layout.Sentence(f.Explanation), false
	for i := 0; i < len(text); i++ {
		switch {
		case quoted && text[i] == '\\':
			i++
		case text[i] == '"':
			quoted = !quoted
		case !quoted && strings.HasPrefix(text[i:], ". "):
			text = text[:i]
		}
	}
	return cmp.Or(strings.TrimSuffix(text, "."), layout.Sentence(f.Summary), layout.Clean(f.Name, 60))
}

// exampleText explains the example of a finding whose headline is about all of them, or returns "".
func exampleText(f harness.Finding, phrases figure.Phrasebook) string {
	isAboutApplication := f.Guarantee == harness.Recovers && len(f.Faults) > 0 // traffic and readiness have no operations to show
	if len(f.Ops) == 0 && !isAboutApplication || figure.CycleOf(f) != nil || findingHeadline(f, phrases) != prose.UpperFirst(layout.Sentence(f.Summary)) {
		return ""
	}
	return strings.TrimSuffix(layout.Sentence(f.Explanation), ".")
}

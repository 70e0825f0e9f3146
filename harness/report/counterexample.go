package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// findingHeadline describes the example of a finding. If the checker says which operation the wrong one missed, it
// names both by their nodes. Otherwise it quotes the checker: two operations that the report chose itself could be a
// pair with which nothing is wrong.
func findingHeadline(f harness.Finding) string {
	if n := len(cycleOf(f)); n == 2 {
		return "Two transactions each missed what the other wrote"
	} else if n > 2 {
		return fmt.Sprintf("Each of %d transactions missed what the next one wrote", n)
	}
	switch {
	case f.Guarantee == harness.Converges:
		return upper(firstSentence(f))
	case len(f.Ops) == 0 || f.Guarantee == harness.Durable || f.Ops[0].F == "txn":
		return upper(cmp.Or(sentence(f.Summary), sentence(f.Explanation), clean(f.Name, 60)))
	}
	return cmp.Or(missedText(f), upper(firstSentence(f)))
}

// missedText says what a node returned for the wrong operation, and what had happened before. It returns "" if that is
// not known.
func missedText(f harness.Finding) string {
	wrong, _ := markedOp(f)
	at := slices.IndexFunc(f.Ops, func(op harness.OpResult) bool { return isMissed(f, op) })
	if at < 0 {
		return ""
	}
	missed := f.Ops[at]
	if wrong.Outcome != history.OK || missed.Outcome != history.OK || wrong.Node == "" || missed.Node == "" {
		return ""
	}

	focus := focusOf(f)
	response := answerText(wrong, focus)
	switch {
	case sameExpectation(wrong, missed):
		return fmt.Sprintf("Two compare-and-sets replaced the same write: %s %s, and %s %s",
			clean(missed.Node, 20), answerText(missed, focus), clean(wrong.Node, 20), response)
	case response == "" || missed.ReturnMS == nil || *missed.ReturnMS > wrong.CallMS || missed.End > wrong.Index:
		return ""
	}

	after := "after"
	if gap := wrong.CallMS - *missed.ReturnMS; gap > 0 && hasTimes(f) {
		after = span(gap) + " after"
	}
	return fmt.Sprintf("%s %s, %s %s %s", clean(wrong.Node, 20), response, after, clean(missed.Node, 20), hadDoneText(missed, focus))
}

// isMissed reports whether the wrong operation of a finding missed the effect of op.
func isMissed(f harness.Finding, op harness.OpResult) bool {
	return f.Focus.Missed != nil && *f.Focus.Missed == op.Index
}

// sameExpectation reports whether two operations are compare-and-sets from the same value.
func sameExpectation(a, b harness.OpResult) bool {
	fromA, _, isPairA := history.Two(a.Input)
	fromB, _, isPairB := history.Two(b.Input)
	return a.F == "cas" && b.F == "cas" && isPairA && isPairB && rawValue(fromA) == rawValue(fromB)
}

// hadDoneText says what a node had done for an earlier operation.
func hadDoneText(op harness.OpResult, focus focus) string {
	_, new, isPair := history.Two(op.Input)
	switch {
	case op.F == "cas" && isPair:
		return "had changed it to " + focus.valueText(op, op.Key, new)
	case op.F == "delete":
		return "had deleted it"
	case op.Input == nil && op.Output == nil:
		return "had said that it was empty"
	case op.Input == nil:
		return "had answered " + focus.valueText(op, op.Key, op.Output) + " there"
	case op.F == "write" || op.F == "append" || op.F == "add":
		return "had acknowledged " + focus.valueText(op, op.Key, op.Input) + " there"
	}
	return "had acknowledged " + opText(op, focus) + " there"
}

// firstSentence returns the first sentence of an explanation, or else what there is. A full stop in a quoted value does
// not end it.
func firstSentence(f harness.Finding) string {
	text, quoted := sentence(f.Explanation), false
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
	return cmp.Or(strings.TrimSuffix(text, "."), sentence(f.Summary), clean(f.Name, 60))
}

// answerText says what a node did for a read or a compare-and-set. For other operations it returns "".
func answerText(op harness.OpResult, focus focus) string {
	key := cmp.Or(clean(op.Key, 40), "the value")
	old, new, isPair := history.Two(op.Input)
	switch {
	case op.F == "cas" && isPair:
		return fmt.Sprintf("changed %s from %s to %s", key, focus.valueText(op, op.Key, old), focus.valueText(op, op.Key, new))
	case op.F != "read":
		return ""
	case op.Output == nil:
		return "said " + key + " was empty"
	}
	return "said " + key + " was " + focus.valueText(op, op.Key, op.Output)
}

// exampleText explains the example of a finding whose headline is about all of them, or returns "".
func exampleText(f harness.Finding) string {
	if len(f.Ops) == 0 || cycleOf(f) != nil || findingHeadline(f) != upper(sentence(f.Summary)) {
		return ""
	}
	return strings.TrimSuffix(sentence(f.Explanation), ".")
}

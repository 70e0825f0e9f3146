package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
)

// headline says what happened, in one sentence with names and values.
func headline(in Input) string {
	if r := in.Results; (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && len(r.Findings) > 0 {
		return findingHeadline(r.Findings[0])
	}
	return upper(Brief(in.Results))
}

// findingHeadline describes the example of a finding. For a wrong read it says which node answered what, and what had been
// answered before.
func findingHeadline(f harness.Finding) string {
	if n := len(cycleOf(f)); n == 2 {
		return "Two transactions each missed what the other wrote"
	} else if n > 2 {
		return fmt.Sprintf("Each of %d transactions missed what the next one wrote", n)
	}
	marked, _ := markedOp(f)
	before := answerBefore(f, marked)
	switch {
	case f.Guarantee == harness.Converges:
		return upper(firstSentence(f))
	case len(f.Ops) == 0 || f.Guarantee == harness.Durable || f.Ops[0].F == "txn":
		return upper(cmp.Or(sentence(f.Summary), sentence(f.Explanation), clean(f.Name, 60)))
	case marked.Outcome != history.OK || answerText(marked) == "" || before == nil || marked.Node == "":
		return upper(firstSentence(f))
	}
	what := "had acknowledged " + opText(*before) + " there"
	if _, new, isPair := history.Two(before.Input); before.F == "cas" && isPair {
		what = "had changed it to " + valueText(new)
	} else if before.F == "delete" {
		what = "had deleted it"
	} else if before.Input == nil {
		what = "had answered " + valueText(before.Output) + " there"
	} else if before.F == "write" || before.F == "append" || before.F == "add" {
		what = "had acknowledged " + valueText(before.Input) + " there"
	}
	return fmt.Sprintf("%s %s, %s after %s %s", clean(marked.Node, 20), answerText(marked),
		span(marked.CallMS-*before.ReturnMS), clean(before.Node, 20), what)
}

// firstSentence returns the first sentence of an explanation, or else what there is.
func firstSentence(f harness.Finding) string {
	first, _, _ := strings.Cut(sentence(f.Explanation), ". ")
	return cmp.Or(first, sentence(f.Summary), clean(f.Name, 60))
}

// answerText says what a node did for a read or a compare-and-set. For other operations it returns "".
func answerText(op harness.OpResult) string {
	key := cmp.Or(clean(op.Key, 40), "the value")
	old, new, isPair := history.Two(op.Input)
	switch {
	case op.F == "cas" && isPair:
		return fmt.Sprintf("changed %s from %s to %s", key, valueText(old), valueText(new))
	case op.F != "read":
		return ""
	case op.Output == nil:
		return "said " + key + " was empty"
	}
	return "said " + key + " was " + valueText(op.Output)
}

// exampleText explains the example of a finding whose headline is about all of them, or returns "".
func exampleText(f harness.Finding) string {
	if len(f.Ops) == 0 || cycleOf(f) != nil || findingHeadline(f) != upper(sentence(f.Summary)) {
		return ""
	}
	return strings.TrimSuffix(sentence(f.Explanation), ".")
}

// leaderText says whether the node of the marked operation had become the leader within a second before it.
func leaderText(f harness.Finding) string {
	marked, ok := markedOp(f)
	if !ok {
		return ""
	}
	for _, e := range slices.Backward(f.Events) {
		before := marked.CallMS - milliseconds(e.At)
		if e.Kind == harness.NodeLeads && before >= 0 {
			if e.Node != marked.Node {
				return ""
			}
			return clean(e.Node, 20) + " had become the leader " + span(before) + " before"
		}
	}
	return ""
}

// judgement says what the first finding breaks, or why it breaks nothing.
func judgement(r harness.Results) string {
	if len(r.Findings) == 0 || r.Verdict == harness.Unknown {
		return ""
	}
	f, target := r.Findings[0], cmp.Or(clean(r.Target, 60), "the history")
	broken := func(all []harness.Guarantee) string { return clean(string(f.Breaks(all)), 40) }
	switch {
	case f.Required:
		return "You required " + broken(r.Require.Guarantees)
	case f.Promised && r.Target == "" && broken(r.Promises) == "":
		return "" // a crash or a failure to recover breaks no consistency guarantee
	case f.Promised && r.Target == "":
		return "So the history is not " + broken(r.Promises)
	case f.Promised && broken(r.Promises) != "" && r.ByDefault:
		return defaultText(r)
	case f.Promised && broken(r.Promises) != "":
		return target + " promises " + broken(r.Promises)
	case f.Promised:
		return "Every target promises " + clean(string(f.Guarantee), 40)
	case f.Excluded != nil:
		return fmt.Sprintf("The promises of %s exclude %s (%s), so this is no violation",
			target, clean(f.Excluded.String(), 60), clean(f.Excluded.Source, 200))
	case broken(r.Promises) != "":
		return "The disks of a majority were emptied, so this is no violation"
	case r.Target == "":
		return "You didn't require anything that this breaks"
	case slices.Contains(r.Promises, harness.Nothing):
		return target + " promises nothing about its data, so this is no violation"
	}
	return target + " promises only " + heldTo(harness.Results{Promises: r.Promises}) + ", so this is no violation"
}

// defaultText says what a program was held to that promised nothing.
func defaultText(r harness.Results) string {
	return "It was held to " + heldTo(harness.Results{Promises: r.Promises}) + ", the default; --promises names another"
}

// upper begins a sentence with a capital letter, unless it begins with the name of a file, such as "a.edn:3:46:".
func upper(s string) string {
	if word, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(strings.TrimRight(word, ".:"), ".:/") {
		return s
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(first)) + s[size:]
}

package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// headline says what happened, in one sentence with names and values.
func headline(in Input) string {
	if r := in.Results; (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && len(r.Findings) > 0 {
		return findingHeadline(r.Findings[0], r.Phrases)
	}
	// Only a page shows unconfirmed findings, and it names the unsimulated events below them.
	if r := in.Results; r.Verdict == harness.Unknown && len(r.Unconfirmed) > 0 && len(r.Findings) > 0 {
		return "The simulator may have caused this finding: " + sentence(r.Unconfirmed[0].Summary)
	}
	return upper(Brief(in.Results))
}

// Example describes the example of one of a run's findings, in a sentence with names and values.
func Example(r harness.Results, f harness.Finding) string { return findingHeadline(f, r.Phrases) }

// leaderText says whether the node of the marked operation had become the leader within a second before it.
func leaderText(f harness.Finding) string {
	marked, ok := markedOp(f)
	if !ok {
		return ""
	}
	for _, e := range slices.Backward(f.Events) {
		before := marked.CallMS - milliseconds(e.At)
		if e.Kind == harness.NodeLeads && before >= 0 {
			if e.Node != marked.Endpoint().Server() {
				return ""
			}
			return clean(e.Node, 20) + " became leader " + span(before) + " before the anomalous operation began"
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
	f, target := r.Findings[0], cmp.Or(targetName(r.Target), "the history")
	broken := func(all []harness.Guarantee) string { return clean(string(f.Breaks(all)), 40) }
	switch {
	case invariantOf(f, r) != nil:
		return strings.TrimSuffix(sentence(f.Explanation), ".")
	case f.Required:
		return violates(broken(r.Require.Guarantees)) + ", which you required"
	case f.Promised && r.Target == "" && broken(r.Promises) == "":
		return "" // a crash or a failure to recover breaks no consistency guarantee
	case f.Promised && r.Target == "":
		return violates(broken(r.Promises))
	case f.Promised && broken(r.Promises) != "" && r.ByDefault:
		return defaultText(r)
	case f.Promised && broken(r.Promises) != "":
		return violates(clean(string(r.BrokenPromise(f)), 40)) + ", which " + promisedBy(r.Target)
	case f.Promised:
		return violates(clean(string(f.Guarantee), 40)) + ", which applies to every target"
	case f.Guarantee == harness.DetectsDamage:
		return notAViolation + target + " does not promise detects-damage"
	case f.Excluded != nil:
		return fmt.Sprintf(notAViolation+"the promises of %s do not cover %s (%s)",
			target, clean(f.Excluded.String(), 60), clean(f.Excluded.Source, 200))
	case f.Erased, broken(r.Promises) != "": // earlier releases did not set Erased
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
		names = append(names, asModifier(clean(string(g), 40)))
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

// lower undoes upper, for a sentence that continues another.
func lower(s string) string {
	if word, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(word, ".:/") {
		return s
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToLower(first)) + s[size:]
}

// upper begins a sentence with a capital letter, unless it begins with the name of a node or a file, such as "n1" or "a.edn:3:46:".
func upper(s string) string {
	if word, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(strings.TrimRight(word, ".:"), ".:/0123456789") {
		return s
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(first)) + s[size:]
}

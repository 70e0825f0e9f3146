package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/harness"
)

// headline says what happened, in one sentence with names and values.
func headline(in Input) string {
	if r := in.Results; (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && len(r.Findings) > 0 {
		return findingHeadline(r.Findings[0])
	}
	return upper(Brief(in.Results))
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

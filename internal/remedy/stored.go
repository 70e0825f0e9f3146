package remedy

import (
	"regexp"
	"strings"
)

// Detail is a line of an error below the first.
type Detail struct {
	Label     string // such as "why" or "do"; "" for a line without one
	Text      string
	Continues bool // the line is indented like [NextLine]
}

// labelled matches the layout of [Line] and [WhyLine], with any label.
var labelled = regexp.MustCompile(`^ +([a-z]+) {2,}(.*)$`)

// Details reads the layout of an error that exists only as text, because a run has stored it. It depends on no wording.
func Details(stored string) (first string, details []Detail) {
	first, rest, _ := strings.Cut(stored, "\n")
	for line := range strings.SplitSeq(rest, "\n") {
		if found := labelled.FindStringSubmatch(line); found != nil {
			details = append(details, Detail{Label: found[1], Text: found[2]})
		} else if text := strings.TrimSpace(line); text != "" {
			details = append(details, Detail{Text: text, Continues: strings.HasPrefix("\n"+line, NextLine)})
		}
	}
	return first, details
}

// CutAdvice splits an error that exists only as text into what comes before its advice, and the advice.
func CutAdvice(stored string) (before, do string) {
	before, do, _ = strings.Cut(stored, Line(""))
	return before, do
}

// Package nodelog finds failures in the output of a node, and keeps that output in bounded memory.
//
// A [Scanner] searches a stream for panics, sanitizers' reports and failed assertions. It accepts only the full form in which a runtime
// prints them, because servers use the same words in harmless lines. A [Log] keeps the newest part of a stream, and the failures that
// were in the rest.
//
// The package is a part of cmd/capsize-node, so it imports nothing else of capsize.
package nodelog

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// StackLines is how many lines of a failure are kept, including the first.
const StackLines = 30

// Kind is a kind of failure.
type Kind int

// The kinds of failure.
const (
	NoFailure Kind = iota
	Panic
	Assertion
	Sanitizer // the report of a sanitizer or of a race detector
)

// Unsound reports whether the failure means that the program's own code is wrong, whatever happened to its disk and memory.
func (k Kind) Unsound() bool { return k == Assertion || k == Sanitizer }

// KindOf returns the kind of the failure with which an excerpt begins. It is NoFailure unless the excerpt has the failure's full form.
func KindOf(excerpt string) Kind { return kindOf(strings.Split(excerpt, "\n")) }

// Unsound reports whether any failure in an excerpt is of a kind that is [Kind.Unsound].
func Unsound(excerpt string) bool {
	lines := strings.Split(excerpt, "\n")
	for i := range lines {
		if kindOf(lines[i:]).Unsound() {
			return true
		}
	}
	return false
}

// Marker returns the words that make a line look like the header of a failure, or "". The result looks like one itself. A header
// may explain a crash, but is inconclusive without the lines that follow it: see [KindOf].
func Marker(line string) string {
	if !mayBeHeader(line) {
		return ""
	}
	for _, f := range forms() {
		if groups := f.header.FindStringSubmatch(line); groups != nil {
			return strings.Join(groups[1:], "")
		}
	}
	return ""
}

// Explain returns the lines of a log that say why its process ended: the first failure, or else what follows a header near the end, or
// else the last lines with their cause.
func Explain(log string) []string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	for i := range lines {
		if kind, header := failureAt(lines[i:]); kind != NoFailure || isStackDump(lines[i:]) {
			return Failure{lead: lines[i : i+header], Lines: lines[i+header : min(len(lines), i+header+StackLines)]}.Excerpt()
		}
	}

	last := lines[max(0, len(lines)-StackLines):]
	if i := slices.IndexFunc(last, func(line string) bool { return Marker(line) != "" }); i >= 0 {
		return last[i:]
	}
	return endingOf(lines)
}

// Redact applies redact to a text, and restores the markers that this has destroyed. A secret such as LEVEL=error must not turn
// "fatal error: " into an ordinary line.
func Redact(text string, redact func(string) string) string {
	redacted := "\n" + redact(text)
	restored := map[string]bool{}
	for line := range strings.SplitSeq(text, "\n") {
		marker := Marker(line)
		if marker == "" {
			continue
		}
		if hidden := redact(line); Marker(hidden) != marker && !restored[hidden] {
			restored[hidden] = true
			redacted = strings.ReplaceAll(redacted, "\n"+hidden, "\n"+marker+" "+hidden)
		}
	}
	return redacted[1:]
}

// Shorten cuts a line to at most limit bytes, and marks the cut with an ellipsis. The header of a failure remains
// one: a [Marker] that would be cut off follows the ellipsis. The limit must leave room for that.
func Shorten(line string, limit int) string {
	if len(line) <= limit {
		return line
	}
	const ellipsis = "…"
	short := head(line, limit-len(ellipsis)) + ellipsis
	if marker := Marker(line); Marker(short) != marker {
		suffix := ellipsis + " " + marker
		return head(line, limit-len(suffix)) + suffix
	}
	return short
}

// head returns at most the first n bytes of a longer text, without splitting a character.
func head(text string, n int) string {
	for least := max(0, n-utf8.UTFMax); n > least && !utf8.RuneStart(text[n]); {
		n--
	}
	return text[:max(n, 0)]
}

// Package nodelog finds failures in the output of a node, and keeps that output in bounded memory.
//
// A [Scanner] searches a stream for panics, data races and failed assertions. A [Log] keeps the newest part of a stream,
// and the failures that were in the rest.
//
// The package is a part of cmd/capsize-node, so it imports nothing else of capsize. It avoids regular expressions,
// which are too slow to keep up with a server that floods its log.
package nodelog

import (
	"strings"
	"unicode/utf8"
)

// StackLines is how many lines of a failure are kept, including the first.
const StackLines = 30

// Marker returns the words that make a line the first line of a failure, or "". The result is such a line itself.
func Marker(line string) string {
	if marker := unsoundMarker(line); marker != "" {
		return marker
	}
	return panicMarker(line)
}

// Unsound reports whether a text has a data race, a sanitizer's report or a failed assertion. These mean that the
// program's own code is wrong, whatever happened to its disk and memory.
func Unsound(text string) bool {
	for line := range strings.Lines(text) {
		if unsoundMarker(line) != "" {
			return true
		}
	}
	return false
}

// IsAssertion reports whether a line is the first line of a failed assertion.
func IsAssertion(line string) bool {
	marker := unsoundMarker(line)
	return marker == "AssertionError" || marker == "assertion failed"
}

func unsoundMarker(line string) string {
	for _, marker := range [...]string{"WARNING: DATA RACE", "WARNING: ThreadSanitizer", "ERROR: AddressSanitizer"} {
		if strings.Contains(line, marker) {
			return marker
		}
	}
	if !strings.Contains(line, "ssertion") && !strings.Contains(line, "SSERTION") {
		return ""
	}

	_, condition, _ := strings.Cut(line, "Assertion ")
	switch {
	case strings.Contains(line, "AssertionError"):
		return "AssertionError"
	case strings.Contains(condition, " failed"), strings.Contains(strings.ToLower(line), "assertion failed"):
		return "assertion failed"
	}
	return ""
}

func panicMarker(line string) string {
	for _, marker := range [...]string{"panic: ", "fatal error: "} {
		if strings.HasPrefix(line, marker) {
			return marker
		}
	}
	if name, found := strings.CutPrefix(line, "SIG"); found { // as in "SIGSEGV: segmentation violation"
		rest := strings.TrimLeft(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
		if len(rest) < len(name) && strings.HasPrefix(rest, ": ") {
			return line[:len(line)-len(rest)] + ": "
		}
	}
	for _, marker := range [...]string{"panic serving", "panicked at "} {
		if strings.Contains(line, marker) {
			return marker
		}
	}
	return ""
}

// Shorten cuts a line to at most limit bytes, and marks the cut with an ellipsis. The first line of a failure remains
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

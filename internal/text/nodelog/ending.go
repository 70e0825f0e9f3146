package nodelog

import (
	"slices"
	"strings"
)

const (
	// EndingLines is how many of its last lines explain the end of a process that has logged no failure.
	EndingLines = 10
	// causeWithin is the number of last lines in which the cause of that end is sought.
	causeWithin = 200
)

// endingOf returns the last lines of a log. A cleanup or a long traceback can push the cause out of them, so that comes first.
func endingOf(lines []string) []string {
	lines = withFewFramesBefore(lines, max(0, len(lines)-EndingLines))
	lines = lines[max(0, len(lines)-causeWithin):]
	tail := max(0, len(lines)-EndingLines)

	from, to := RootException(lines)
	if from == to {
		from, to = FatalLines(lines)
	}
	if from == to {
		from, to = FatalTrace(lines)
	}
	tail = traceStart(lines, tail)
	to = min(to, tail, from+EndingLines)
	if from >= to {
		return lines[tail:]
	}
	return slices.Concat(lines[from:to], lines[tail:])
}

// withFewFramesBefore shortens Java's stack traces up to an index. The last lines of an excerpt must stay as they are, because earlier
// releases have named crashes after them.
func withFewFramesBefore(lines []string, end int) []string {
	return slices.Concat(withFewFrames(lines[:end]), lines[end:])
}

// FatalLines returns the range of the last consecutive lines whose level is [Fatal]. It is empty if there are none. Earlier ones cannot
// have ended the process: PostgreSQL, for example, uses that level for a refused connection.
func FatalLines(lines []string) (from, to int) {
	isFatal := func(line string) bool { return LevelOf(line) == Fatal && Marker(line) == "" }
	to = len(lines)
	for to > 0 && !isFatal(lines[to-1]) {
		to--
	}
	from = to
	for from > 0 && isFatal(lines[from-1]) {
		from--
	}
	return from, to
}

// RootException returns the range of the first exception in the chain that Python has printed last, from its innermost frame to the header
// of the next traceback. The range is empty if the last exception wraps no other.
func RootException(lines []string) (from, to int) {
	for i, line := range slices.Backward(lines) {
		if !strings.HasPrefix(line, "Traceback (most recent call last):") {
			continue
		}
		if i < 2 || !strings.Contains(lines[i-2], "he above exception") { // both of Python's sentences between tracebacks
			break
		}
		to = i + 1
	}
	for i, line := range slices.Backward(lines[:to]) {
		if isPythonFrame("  " + line) { // the first line of an excerpt may have lost its indentation
			return i, to
		}
	}
	return 0, 0
}

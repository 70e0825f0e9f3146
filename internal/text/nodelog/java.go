package nodelog

import (
	"regexp"
	"slices"
	"strings"
)

// TraceLines is how many of a log's last lines [Tail] needs. Java prints up to 1,024 frames of each exception.
const TraceLines = 2000

const (
	// omittedFrames replaces the frames that were left out of a stack trace.
	omittedFrames = "\t..."
	// maxMessageLines is how many lines the message of an exception may have.
	maxMessageLines = 5
)

var (
	// javaFrame matches a frame, or the line that stands for several. Node.js has a space before the parenthesis.
	javaFrame  = regexp.MustCompile(`^\s+(?:at [^\s(]+\(.*\)|\.\.\.(?: \d+ (?:more|common frames omitted))?\s*$)`)
	jdkFrame   = regexp.MustCompile(`^\s+at (?:java|jdk|sun)\.`)
	javaHeader = regexp.MustCompile(`\b(?:[a-z]\w*\.)+[\w$]*(?:Exception|Error|Throwable)(?::|\s*$)`)
	javaCause  = regexp.MustCompile(`^\s*(?:Caused by|Suppressed): `)
	saysFatal  = regexp.MustCompile(`(?i)(?:^|\s)fatal\s`)
)

// Tail returns the last n lines of a log, in which Java's stack traces have only a few frames. If those lines begin inside a trace, the
// rest of it precedes them, because the exception comes before its frames.
func Tail(lines []string, n int) []string {
	lines = withFewFrames(lines)
	return lines[traceStart(lines, max(0, len(lines)-n)):]
}

// JavaException returns the last exception in some lines and its root cause, without their frames. It returns "" if there is none.
func JavaException(lines []string) string {
	for i, line := range slices.Backward(lines) {
		if !javaFrame.MatchString(line) {
			continue
		}
		trace := lines[traceStart(lines, i):i]
		if len(trace) == 0 || javaFrame.MatchString(trace[0]) {
			return ""
		}
		for _, cause := range slices.Backward(trace[1:]) {
			if strings.HasPrefix(cause, "Caused by: ") {
				return strings.TrimSpace(trace[0]) + "; " + strings.TrimSpace(cause)
			}
		}
		return strings.TrimSpace(trace[0])
	}
	return ""
}

// FatalTrace returns the range of the last error that calls itself fatal, with its Java stack trace. It is empty if there is none. SLF4J
// has no level for such errors, and the other threads keep logging until the JVM halts.
func FatalTrace(lines []string) (from, to int) {
	for i, line := range slices.Backward(lines) {
		if !saysFatal.MatchString(line) || LevelOf(line) != Error {
			continue
		}
		end := i + 1
		for end < len(lines) && traceStart(lines, end) <= i+1 {
			end++
		}
		if slices.ContainsFunc(lines[i:end], javaFrame.MatchString) {
			return i, end
		}
	}
	return 0, 0
}

// withFewFrames keeps two frames of each exception: the innermost, and the first outside the JDK, which identifies a crash.
func withFewFrames(lines []string) []string {
	var kept []string
	isInStack, hasOwnFrame := false, false
	for _, line := range lines {
		isFrame := javaFrame.MatchString(line)
		isOwnFrame := isFrame && !jdkFrame.MatchString(line) && strings.Contains(line, "(")
		switch {
		case !isFrame || !isInStack || isOwnFrame && !hasOwnFrame:
			kept = append(kept, line)
		case kept[len(kept)-1] != omittedFrames:
			kept = append(kept, omittedFrames)
		}
		hasOwnFrame = isFrame && (hasOwnFrame || isOwnFrame)
		isInStack = isFrame
	}
	return kept
}

// traceStart returns the index of the first line of the stack trace that includes the line at an index, or else that index.
func traceStart(lines []string, at int) int {
	// The line may be part of a message, whose frames follow.
	ahead := lines[at:min(len(lines), at+maxMessageLines+1)]
	toFrame := slices.IndexFunc(ahead, javaFrame.MatchString)
	if toFrame < 0 {
		return at
	}

	start := at + toFrame
	for {
		for start > 0 && javaFrame.MatchString(lines[start-1]) {
			start--
		}
		start = headerBefore(lines, start)
		if start == 0 || !javaCause.MatchString(lines[start]) || !javaFrame.MatchString(lines[start-1]) {
			return min(start, at)
		}
	}
}

// headerBefore returns the index of the line that names the exception whose first frame is at an index.
func headerBefore(lines []string, frame int) int {
	for i := frame - 1; i >= max(0, frame-maxMessageLines) && !javaFrame.MatchString(lines[i]); i-- {
		if javaCause.MatchString(lines[i]) || javaHeader.MatchString(lines[i]) {
			return i
		}
	}
	return max(0, frame-1) // the name of an exception's class can be anything
}

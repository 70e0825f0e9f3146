// Package crash tells a server's crashes and warnings apart by their message, and a crash also by its place in the code.
//
// A description has no names, random file names, numbers, addresses, dates or directories. It is therefore the same in each run that has
// the crash, on each node and host, and after changes that only move the code to other lines. Likewise, two runs that execute the same
// logging statement have the same template of a warning. [IsRefusal] tells a crash from a server that refuses to start.
package crash

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// Describe returns the message and the place of a crash, as in "panic: index out of range [N], in wal.(*WAL).Cut". excerpt is what the
// process wrote about it, and ending says how the process ended, as in "exit code 1".
func Describe(excerpt, ending string) string { return WithoutPrefixes(describe(excerpt, ending)) }

// maskedPrefix matches what masking leaves of the time, the thread and the source line before a logger's message. One
// N alone may be a part of the message.
var maskedPrefix = regexp.MustCompile(`(^|; )(?:[\[(]?N[\]):,]* +(?:[-|] +)?){2,}`)

// WithoutPrefixes removes the remains of loggers' prefixes from a description, which earlier releases kept.
func WithoutPrefixes(description string) string {
	return maskedPrefix.ReplaceAllString(description, "$1")
}

func describe(excerpt, ending string) string {
	lines := linesOf(excerpt)
	if failure := failureIn(lines); failure.message != "" {
		return failure.String()
	}

	// A signal interrupts a process anywhere, so its log is about something else, unless the process has aborted itself.
	exception := exceptionChainIn(lines)
	if bySignal.MatchString(ending) && !byAbort.MatchString(ending) {
		return cmp.Or(exception, ending)
	}
	return cmp.Or(joined(fatalMessageIn(lines), exception), lastWordsIn(lines), ending)
}

func linesOf(excerpt string) []string {
	return strings.Split(strings.TrimSpace(nodelog.WithoutColors(excerpt)), "\n")
}

// joined returns two messages of which either may be the cause, or "".
func joined(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}
	return first + "; " + second
}

// report is a failure or an exception as its runtime has printed it.
type report struct {
	message, place string
	source         string // the code that has raised it, if that was printed
}

func (r report) String() string {
	message := withoutNames(withRandomFilesAsNumbers(r.message), r.source)
	return located(mask(message), r.place)
}

const beforePlace = ", in "

func located(message, place string) string {
	if strings.Contains(message, place) {
		return message
	}
	return message + beforePlace + place
}

var (
	bySignal = regexp.MustCompile(`\bsignal\b|\bSIG[A-Z]+\b`)
	byAbort  = regexp.MustCompile(`\bsignal:? (6|aborted)\b|\bSIGABRT\b`)
	// isEnding matches the description of a crash without a message.
	isEnding = regexp.MustCompile(`\bexit (code|status) \d|` + bySignal.String())
	// continued matches the header of a failure whose message is in the next line: Rust's, and that of an assertion in Redis.
	continued = regexp.MustCompile(`panicked at \S+:\d+:\r?$|=== ASSERTION FAILED ===`)
	// exception matches the line in which Python, Java or Node.js name an exception, after a logger's prefix if there is one.
	exception = regexp.MustCompile(`(?:^|^Caused by: |^Exception in thread "[^"]*" |[|\]] +)([\w.$]*(?:Error|Exception)(?: \[\w+\])?(?:: .*)?)\r?$`)
	// jsonMessage matches the message of a structured line, even if an excerpt has only the beginning of that line.
	jsonMessage = regexp.MustCompile(`^\{.*?"(?:msg|message)": ?"((?:[^"\\]|\\.)+)"`)
	// farewell matches a message that announces the exit, and does not explain it.
	farewell = regexp.MustCompile(`(?i)(^|- )(aborting|exiting|shutting down)\b`)
)

// failureIn describes a panic, a failed assertion or a sanitizer's report whose header is the first line.
func failureIn(lines []string) report {
	header := lines[0]
	if nodelog.Marker(header) == "" {
		return report{}
	}
	if continued.MatchString(header) && len(lines) > 1 {
		_, assertion, _ := strings.Cut(lines[1], "==> ") // of Redis
		text := cmp.Or(assertion, lines[1])
		return report{message: text, place: sourceFileIn(header + " " + text), source: assertion}
	}
	if place := lastPythonFrameIn(lines[1:min(len(lines), 2)]); place != "" {
		source, _ := cutSource(lines[2:])
		return report{message: header, place: place, source: source}
	}

	r := report{message: header, place: cmp.Or(firstFrameIn(lines[1:]), sourceFileIn(header))}
	if sourceFileIn(header) != "" { // an assertion in C quotes its own code
		r.source = header
	}
	return r
}

// exceptionChainIn describes the last exception, after the one that it wraps in Python.
func exceptionChainIn(lines []string) string {
	from, to := nodelog.RootException(lines)
	root := tracebackIn(lines[from:to])
	last := cmp.Or(tracebackIn(lines[to:]), exceptionIn(lines[to:]))
	return joined(root.String(), last.String())
}

// exceptionIn describes the last exception, which is the cause of the others in Java and the uncaught one in Python.
func exceptionIn(lines []string) report {
	for i, line := range slices.Backward(lines) {
		found := exception.FindStringSubmatch(line)
		if found == nil {
			continue
		}
		if place := cmp.Or(firstFrameIn(lines[i+1:]), lastPythonFrameIn(lines[:i])); place != "" {
			return report{message: found[1], place: place}
		}
	}
	return report{}
}

// fatalMessageIn returns the message that a process has logged as fatal, or "".
func fatalMessageIn(lines []string) string {
	from, to := nodelog.FatalLines(lines)
	for _, line := range lines[from:to] {
		if message := templateOf(line); message != "" {
			return message
		}
	}
	return ""
}

// lastWordsIn returns what may say why a process exited without a fatal message. That is its last error, and a later line without a level,
// which may be the cause or only a part of the cleanup. Without an error, it is the last line that is not merely informational.
func lastWordsIn(lines []string) string {
	var last, plain string
	for _, line := range slices.Backward(lines) {
		message := templateOf(line)
		level := nodelog.LevelOf(line)
		switch {
		case message == "" || level == nodelog.Info:
			continue
		case level >= nodelog.Error:
			return joined(message, plain)
		case level == nodelog.NoLevel:
			plain = cmp.Or(plain, message)
		}
		last = cmp.Or(last, message)
	}
	return last
}

// templateOf is [messageOf] without names.
func templateOf(line string) string {
	return withoutNames(messageOf(withRandomFilesAsNumbers(line)), "")
}

// messageOf returns the masked message of a line, or "" if it only announces the exit.
func messageOf(line string) string {
	if found := jsonMessage.FindStringSubmatch(line); found != nil {
		line = found[1]
	}
	message := mask(cmp.Or(WarningTemplate(line), line))
	if farewell.MatchString(message) {
		return ""
	}
	return message
}

var (
	dayOrMonth = regexp.MustCompile(`\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b`)
	directory  = regexp.MustCompile(`(^|[\s"'(=])/(?:[\w.@+-]+/)+`)
	// recovered follows the message of a Go panic that has passed a deferred function.
	recovered = regexp.MustCompile(` \[recovered.*\]$`)
)

func mask(text string) string {
	text = recovered.ReplaceAllString(text, "")
	text = directory.ReplaceAllString(text, "$1")
	text = MaskNumbers(dayOrMonth.ReplaceAllString(text, "N"))
	if end := strings.LastIndexByte(text, ' '); end > 0 && utf8.RuneCountInString(text) == maxMaskedRunes { // its last word was cut
		return text[:end] + " …"
	}
	return text
}

// frames match the lines of a stack that name a function, which their group captures.
var frames = []*regexp.Regexp{
	regexp.MustCompile(`^\s*([\w./~%-]+\.(?:\(\*?[\w.\[\]]+\)\.)?[\w.\[\]]+)\(.*\)\r?$`), // Go
	regexp.MustCompile(`^\s+at (?:async |new )?([\w.$/<>]+) ?\(`),                        // Java and Node.js
	regexp.MustCompile(`^\s+#\d+ (?:0x\w+ in )?([\w:~]+)`),                               // sanitizers
}

// messenger matches the functions that only report the failure of their caller.
var messenger = regexp.MustCompile(`^(runtime|log|sync|internal|testing)[./]|^go\.uber\.org/zap|antithesis-sdk-go|^java\.|^__|` +
	`^net/http\.\(\*conn\)\.serve|(?i:\.(panic|fatal|assert)\w*$)`)

// closure matches the number that Go gives a function literal, which changes when another one is added before it.
var closure = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+)+$`)

// majorVersion matches the end of a Go module's path, which is not the name of its package.
var majorVersion = regexp.MustCompile(`/v\d+\.`)

// firstFrameIn returns the innermost function of a stack that is part of the program, without the directories of its package.
func firstFrameIn(lines []string) string {
	for _, line := range lines {
		for _, frame := range frames {
			if found := frame.FindStringSubmatch(line); found != nil && !messenger.MatchString(found[1]) {
				function := majorVersion.ReplaceAllString(found[1], ".")
				return closure.ReplaceAllString(path.Base(function), "")
			}
		}
	}
	return ""
}

// FromOwnFrame leaves out of a stack the frames before the one that has failed: those that only log, and those that
// have recovered from a panic in order to panic again.
func FromOwnFrame(lines []string) []string {
	isFrame := func(line string) bool {
		return slices.ContainsFunc(frames, func(frame *regexp.Regexp) bool { return frame.MatchString(line) })
	}
	first := slices.IndexFunc(lines, func(line string) bool { return isFrame(line) || isPanicCall(line) })
	if first < 0 {
		return lines
	}

	// Go prints the latest panic first, and the other goroutines after an empty line.
	own := first
	for i := first; i < len(lines) && strings.TrimSpace(lines[i]) != ""; i++ {
		if isPanicCall(lines[i]) {
			own = i
		}
	}
	isInTrace := func(i int) bool { return i < len(lines) && !strings.HasPrefix(lines[i], "goroutine ") }
	for isInTrace(own) && firstFrameIn(lines[own:own+1]) == "" {
		own++
	}
	if !isInTrace(own) {
		return lines
	}
	message := slices.DeleteFunc(slices.Clone(lines[:first]), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "goroutine ") || strings.HasPrefix(line, "[signal ")
	})
	return append(message, lines[own:]...)
}

func isPanicCall(line string) bool { return strings.HasPrefix(line, "panic(") }

var sourceFile = regexp.MustCompile(`([\w-]+\.(?:c|cc|cpp|h|hpp|rs)):\d+`)

func sourceFileIn(line string) string {
	if found := sourceFile.FindStringSubmatch(line); found != nil {
		return found[1]
	}
	return ""
}

// Package crash tells crashes apart by their message and their place in the code.
//
// A description has no numbers, addresses, dates or directories. It is therefore the same in each run that has the crash, on each
// node and host, and after changes that only move the code to other lines.
package crash

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/capsize-dev/capsize/internal/nodelog"
	"github.com/capsize-dev/capsize/internal/warnings"
)

// Describe returns the message and the place of a crash, as in "panic: index out of range [N], in wal.(*WAL).Cut". excerpt is what the
// process wrote about it, and ending says how the process ended, as in "exit code 1".
func Describe(excerpt, ending string) string {
	lines := strings.Split(strings.TrimSpace(nodelog.WithoutColors(excerpt)), "\n")

	message, place := failureIn(lines)
	if message == "" {
		message, place = exceptionIn(lines)
	}
	// A signal interrupts a process anywhere, so its last line is about something else.
	if message == "" && !bySignal.MatchString(ending) {
		message = lastWordsIn(lines)
	}

	switch {
	case message == "":
		return ending
	case place == "" || strings.Contains(message, place):
		return message
	}
	return message + ", in " + place
}

var (
	bySignal = regexp.MustCompile(`\bsignal\b|\bSIG[A-Z]+\b`)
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
func failureIn(lines []string) (message, place string) {
	header := lines[0]
	if nodelog.Marker(header) == "" {
		return "", ""
	}
	if continued.MatchString(header) && len(lines) > 1 {
		_, text, isRedis := strings.Cut(lines[1], "==> ")
		if !isRedis {
			text = lines[1]
		}
		return mask(text), sourceFileIn(header + " " + text)
	}
	return mask(header), cmp.Or(lastPythonFrameIn(lines[1:min(len(lines), 2)]), firstFrameIn(lines[1:]), sourceFileIn(header))
}

// exceptionIn describes the last exception, which is the cause of the others in Java and the uncaught one in Python.
func exceptionIn(lines []string) (message, place string) {
	for i, line := range slices.Backward(lines) {
		found := exception.FindStringSubmatch(line)
		if found == nil {
			continue
		}
		if place = cmp.Or(firstFrameIn(lines[i+1:]), lastPythonFrameIn(lines[:i])); place != "" {
			return mask(found[1]), place
		}
	}
	return "", ""
}

// lastWordsIn returns the last line that may say why a process exited.
func lastWordsIn(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if found := jsonMessage.FindStringSubmatch(line); found != nil {
			line = found[1]
		}
		if words := mask(cmp.Or(warnings.Template(line), line)); words != "" && !farewell.MatchString(words) {
			return words
		}
	}
	return ""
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
	text = warnings.Mask(dayOrMonth.ReplaceAllString(text, "N"))
	if end := strings.LastIndexByte(text, ' '); end > 0 && utf8.RuneCountInString(text) == warnings.MaxRunes { // its last word was cut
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

var pythonFrame = regexp.MustCompile(`File "([^"]+)", line \d+, in (\S+)`)

func lastPythonFrameIn(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if found := pythonFrame.FindStringSubmatch(line); found != nil {
			return path.Base(found[1]) + ":" + found[2]
		}
	}
	return ""
}

var sourceFile = regexp.MustCompile(`([\w-]+\.(?:c|cc|cpp|h|hpp|rs)):\d+`)

func sourceFileIn(line string) string {
	if found := sourceFile.FindStringSubmatch(line); found != nil {
		return found[1]
	}
	return ""
}

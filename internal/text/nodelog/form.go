package nodelog

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// form is how one runtime or library prints a failure.
type form struct {
	kind Kind
	// header matches the first line. Its groups capture all that it requires, so they match too when they are joined: see [Marker].
	header *regexp.Regexp
	// body matches the lines after the header, with a line feed before each. It is nil if the header is the whole report.
	body *regexp.Regexp
}

// headerWords has a part of every header, so that most lines need no regular expression.
var headerWords = [...]string{"panic", "fatal error: ", "SIG", "ssertion", "SSERTION", "DATA RACE", "Sanitizer: ", `"s":"F"`}

func mayBeHeader(line string) bool {
	return slices.ContainsFunc(headerWords[:], func(word string) bool { return strings.Contains(line, word) })
}

// forms returns the forms, the more specific ones first. They are compiled on demand, because most processes never need them.
var forms = sync.OnceValue(func() []form {
	const (
		goroutine = `goroutine \d+ [^\[\n]*\[`
		// A goroutine's stack follows at once, or after an empty line.
		goStack    = `\A\n` + goroutine + `|\n\r?\n(?:` + goroutine + `|runtime stack:)`
		goRegister = `\A\nPC=0x`
		rustPanic  = `(panicked at ).*(\.rs:\d+)`
		sourceLine = `(\.\w+:\d+)`
	)

	var all []form
	add := func(kind Kind, header, body string) {
		f := form{kind: kind, header: regexp.MustCompile(header)}
		if body != "" {
			f.body = regexp.MustCompile(body)
		}
		all = append(all, f)
	}

	// Go. A structured logger escapes the line feeds in a stack.
	add(Assertion, `^(panic: ).*((?i:assertion)).*( (?i:failed))`, goStack)
	add(Panic, `^(panic: |fatal error: )`, goStack)
	add(Panic, `^(SIG(?:SEGV|BUS|ILL|FPE|ABRT|TRAP|SYS): )`, goRegister)
	add(NoFailure, `^(SIGQUIT: quit)`, goRegister) // see isStackDump
	add(Panic, `(panic serving ).*(\\ngoroutine \d+ \[)`, "")
	add(Panic, `(panic serving )`, goStack)
	add(Assertion, `^(assertion failed: )`, `\A(?:\n.*){0,3}\n\t.*\.go:\d+`) // of the Antithesis SDK, as the simulator logs it

	// Rust, whose message was in quotes before version 1.73.
	add(Assertion, `(panicked at 'assertion failed: )`, "")
	add(Assertion, rustPanic, `\A\n.*assertion (?:.* )?failed`)
	add(Panic, rustPanic, "")

	// C and C++: glibc and libstdc++, glibc's own checks and GLib, musl, BSD, and Redis.
	add(Assertion, sourceLine+"(: ).*(Assertion [`']).*(' failed)", "")
	add(Assertion, sourceLine+`(:\w+| \(\w+\))(: assertion failed)`, "")
	add(Assertion, `(Assertion failed: ).*( \().*(: \d+\))`, "")
	add(Assertion, `(Assertion failed: \().*(, file ).*(, line \d+)`, "")
	add(Assertion, `(=== ASSERTION FAILED ===)`, `==> \S+:\d+ '`)

	// MongoDB exits after any fatal line. It also calls a damaged file a failed assertion, so that does not show that its code is wrong.
	add(Panic, `^(\{"t":).*("s":"F",)`, "")

	// Java, Node.js and Python.
	add(Assertion, `(java\.lang\.AssertionError).*(\\n\\tat )`, "")
	add(Assertion, `(java\.lang\.AssertionError)`, `\tat \S+\(`)
	add(Assertion, `(AssertionError \[ERR_ASSERTION\])`, `    at \S`)
	add(Assertion, `(?:^|[|\]] +)(`+pythonAssertion+`)(:|\r?$)`, "") // a Scanner also requires the traceback before it

	add(Sanitizer, `(WARNING: DATA RACE)`, `(?i:read|write) at 0x[[:xdigit:]]+ by `)
	add(Sanitizer, `(WARNING: ThreadSanitizer: ).*( \(pid=\d+\))`, "")
	add(Sanitizer, `(==\d+==).*(ERROR: AddressSanitizer: )`, "")
	return all
})

// pythonAssertion begins the last line of the traceback of a failed assert statement.
const pythonAssertion = "AssertionError"

func isPythonAssertion(line string) bool {
	return strings.TrimRight(Marker(line), ":\r") == pythonAssertion
}

// isPythonFrame reports whether a line names a frame of a traceback.
func isPythonFrame(line string) bool {
	_, rest, found := strings.Cut(line, `  File "`)
	return found && strings.Contains(rest, `", line `)
}

// failureAt returns the kind and the index of the header of the failure whose output begins with the first line. Only Python prints a
// part of a failure before the header.
func failureAt(lines []string) (kind Kind, header int) {
	if !isPythonFrame(lines[0]) {
		if isPythonAssertion(lines[0]) {
			return NoFailure, 0
		}
		return kindOf(lines), 0
	}

	// The frame's source code is indented, and ends before the exception.
	for i, line := range lines[1:] {
		if isPythonAssertion(line) {
			return Assertion, i + 1
		}
		if isPythonFrame(line) || !strings.Contains(line, "    ") {
			break
		}
	}
	return NoFailure, 0
}

// kindOf returns the kind of the failure whose header is the first line.
func kindOf(lines []string) Kind {
	if f := formOf(lines); f != nil {
		return f.kind
	}
	return NoFailure
}

// formOf returns the form of the failure whose header is the first line, or nil.
func formOf(lines []string) *form {
	if !mayBeHeader(lines[0]) {
		return nil
	}
	all := forms()
	for i, f := range all {
		if f.header.MatchString(lines[0]) && (f.body == nil || f.body.MatchString(bodyIn(lines))) {
			return &all[i]
		}
	}
	return nil
}

// bodyIn returns the lines that may belong to the header in the first line. They end with the next header, to which a later stack belongs.
func bodyIn(lines []string) string {
	var body strings.Builder
	for _, line := range lines[1:min(len(lines), StackLines)] {
		body.WriteByte('\n')
		body.WriteString(line)
		if Marker(line) != "" {
			break
		}
	}
	return body.String()
}

// isStackDump reports whether the lines begin with stacks that a process printed on request before it exited.
func isStackDump(lines []string) bool {
	f := formOf(lines)
	return f != nil && f.kind == NoFailure
}

package crash

import (
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

var (
	// raisedByRuntime matches the panics that no program chooses: those of Go's runtime, and Rust's checks of indexes and arithmetic.
	raisedByRuntime = regexp.MustCompile(`^(panic: (runtime error|interface conversion): |fatal error: |SIG[A-Z]+: )|` +
		`index out of bounds: |attempt to .* (with overflow|by zero)`)
	// backtrace matches what MongoDB logs when a signal or an abort ends it.
	backtrace = regexp.MustCompile(`"msg":"BACKTRACE|Got signal: \d|Invariant failure`)

	// setupError matches the errors that a server gets if its command does not suit the node, if a service that it needs is missing, or if
	// it was built without cgo.
	setupError = regexp.MustCompile(`(?i)read-only file system|no such file or directory|permission denied|address already in use|` +
		`cannot assign requested address|connection refused|no such host|flag provided but not defined|unknown flag|` +
		`cgo_enabled=0|(requires|without|needs) cgo`)
	// setting matches a word for a setting or the name of an environment variable, and objection matches what may be wrong with it.
	setting = regexp.MustCompile(`(?i:\b(env|environment|config|configuration|settings?|flag|option)\b)|(^|\s)--[a-z]|` +
		`\$[A-Z]{2,}|\b[A-Z][A-Z\d]*(_[A-Z\d]+)+\b|\b(PORT|HOST|DSN|TOKEN|SECRET|PASSWORD)\b`)
	objection = regexp.MustCompile(`(?i)\b(missing|required|requires|unset|undefined|empty|invalid|unknown|malformed|bad|no|needs?|must|` +
		`please|(not|n't) ?(be )?(set|defined|found|present|provided|specified|configured|given)|pars(e|ing)|load(ing)?|read(ing)?)\b`)
	// unconfigured matches a complaint that needs no name, such as Rust's error for a missing environment variable.
	unconfigured = regexp.MustCompile(`\bNotPresent\b|\b(must be|is not) (set|configured)\b`)
)

// IsRefusal reports whether the panic with which an excerpt begins is a server's way to refuse to start. ending says how the process ended,
// and options has the names of the options that the user gave the server.
func IsRefusal(excerpt, ending string, options []string) bool {
	if nodelog.KindOf(excerpt) != nodelog.Panic {
		return false
	}
	lines := linesOf(excerpt)
	if isFatalLine(lines[0]) {
		return !backtrace.MatchString(excerpt) && !bySignal.MatchString(ending)
	}

	message := PanicMessage(lines)
	if raisedByRuntime.MatchString(message) {
		return false
	}
	rejectsSetting := setting.MatchString(message) && objection.MatchString(message) || unconfigured.MatchString(message)
	return rejectsSetting || setupError.MatchString(message) || namesAny(message, options)
}

// isFatalLine reports whether the header of a failure is only a line that the server has logged as fatal, as MongoDB's are.
func isFatalLine(header string) bool {
	return strings.HasPrefix(header, "{") && nodelog.LevelOf(header) == nodelog.Fatal
}

// PanicMessage returns the header of a failure with the lines that continue its message: the next one in Rust, and the indented ones in Go.
func PanicMessage(lines []string) string {
	end := 1
	if continued.MatchString(lines[0]) {
		end = min(2, len(lines))
	}
	for strings.HasPrefix(lines[0], "panic: ") && end < len(lines) && strings.HasPrefix(lines[end], "\t") {
		end++
	}

	message := strings.TrimSpace(lines[0])
	for _, line := range lines[1:end] {
		message += " " + strings.TrimSpace(line)
	}
	return message
}

func namesAny(message string, options []string) bool {
	fold := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "_")) }
	return slices.ContainsFunc(options, func(option string) bool { return strings.Contains(fold(message), fold(option)) })
}

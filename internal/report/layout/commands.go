package layout

import (
	"regexp"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// Program returns how the user runs this program. A program with parts of its own is not called capsize, and `go run` leaves
// nothing installed.
func Program() string { return cmdline.Program() }

// Quoted quotes a word of a command for a shell if necessary. The result is one line of printable text.
func Quoted(word string) string { return shell.Quote(word) }

// SuggestedCommand returns a command as a report shows it.
func SuggestedCommand(c cmdline.Command) string { return Clean(c.Typed(), MaxCommandLength) }

// RecordedCommand returns a stored command as a report shows it.
func RecordedCommand(stored string) string {
	return Clean(cmdline.Retype(stored, Program()), MaxCommandLength)
}

// MaxCommandLength is how many characters of a command a report shows.
const MaxCommandLength = 4000

var hashPrefix = regexp.MustCompile(`^[0-9a-f]{10}`)

// ShortHash abbreviates a commit's hash. It returns "" for anything that is not a hash.
func ShortHash(c harness.Checkout) string { return hashPrefix.FindString(c.Commit) }

// CommitText describes a checkout, as in "1981d0f3aa (cache reads)". It is "" if no commit was recorded.
func CommitText(c harness.Checkout) string {
	text := ShortHash(c)
	if text == "" {
		return ""
	}
	if c.Subject != "" {
		text += " (" + Clean(c.Subject, 100) + ")"
	}
	if c.Modified {
		text += " with uncommitted changes"
	}
	return text
}

// Advice returns a constant text, such as help, with its commands as this user types them.
func Advice(text string) string { return cmdline.NameProgram(text, Program()) }

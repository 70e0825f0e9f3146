package report

import (
	"fmt"

	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/exitcode"
	"github.com/capsize-dev/capsize/internal/shell"
)

// Program returns how the user runs this program. A program with parts of its own is not called capsize, and `go run` leaves
// nothing installed.
func Program() string { return cmdline.Program() }

// Advice returns a constant text, such as help, with its commands as this user types them.
func Advice(text string) string { return cmdline.NameProgram(text, Program()) }

// Quoted quotes a word of a command for a shell if necessary. The result is one line of printable text.
func Quoted(word string) string { return shell.Quote(word) }

// suggested returns a command as a report shows it.
func suggested(c cmdline.Command) string { return clean(c.Typed(), longestCommand) }

// recordedCommand returns a stored command as a report shows it.
func recordedCommand(stored string) string {
	return clean(cmdline.Retype(stored, Program()), longestCommand)
}

// longestCommand is how many characters of a command a report shows.
const longestCommand = 4000

// BisectCommand returns the command that builds this program from each commit, and asks its repro, with some arguments.
func BisectCommand(arguments string) string {
	script := fmt.Sprintf("go build -o capsize.bisect %s || exit %d; ./capsize.bisect repro", cmdline.MainPackage(), exitcode.SkipCommit)
	return "git bisect run " + shell.Script(script, arguments, "--bisect")
}

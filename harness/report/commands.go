package report

import (
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/harness/report/internal/run"
	"github.com/capsize-dev/capsize/harness/report/internal/series"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// AllowCommand follows a command that runs the plan of a server program.
const AllowCommand = " --" + cmdline.AllowFlag

// ReproCommand runs the plan in the folder of a run. The reports add the path of the folder, which may have moved.
const ReproCommand = run.ReproCommand

// Program returns how the user runs this program. A program with parts of its own is not called capsize, and `go run` leaves
// nothing installed.
func Program() string { return layout.Program() }

// Advice returns a constant text, such as help, with its commands as this user types them.
func Advice(text string) string { return cmdline.NameProgram(text, Program()) }

// Quoted quotes a word of a command for a shell if necessary. The result is one line of printable text.
func Quoted(word string) string { return layout.Quoted(word) }

// Printable makes an untrusted text of several lines safe to print on a terminal.
func Printable(text string) string { return layout.Printable(text) }

// BisectCommand returns the command that builds this program from each commit, and asks its repro, with some arguments.
func BisectCommand(arguments string) string { return series.BisectCommand(arguments) }

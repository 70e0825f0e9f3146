package report

import (
	"io"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/harness/report/internal/run"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// Input is what a report is made from. Fields may be left at their zero value; the report then says less. Its fields are:
//
//	Info       harness.RunInfo   // zero if a foreign history was checked
//	Results    harness.Results
//	History    history.History
//	Events     []harness.Event
//	Logs       map[string][]byte // the end of each node's log; Info.Origin converts the times of its lines to times of the run
//	Folder     string            // the path of the run, as it should appear in commands; "" if there is none
//	CheckFlags string            // the flags with which the history was checked, quoted, each after a space
type Input = figure.Input

// TextOptions holds the options of [Text], [Explain] and the other reports for the terminal. Its fields are:
//
//	Width     int      // columns; 0 means 80, and the minimum is 60
//	Color     bool     // whether to use ANSI escape sequences
//	Full      bool     // everything that is known, instead of one screen
//	Program   string   // how the user runs capsize; "" means the result of Program
//	Page      string   // where the report for browsers is, if there is one
//	Runs      string   // for one of many runs: what they showed together, and in a second line how this one was chosen
//	Seeds              // a *[]uint64, for one of many runs: the seeds of all that had its outcome
//	RunName   string   // how commands name the run; "" means by its directory
//	Rerun     string   // runs the plan file again, without a seed; "" means the complete command of the results
//	IsTrusted bool     // the user trusts the run's plan, so commands need no --allow-command
//	Unplanned string   // the Compose file of an application whose requests capsize had to choose, or ""
//	Wording   Wording  // if it is not nil, it rewrites the advice, which otherwise names flags
//	Naming             // how capsize's command line names the settings in advice; its type is not part of the API
type TextOptions = layout.TextOptions

// Wording adapts advice to the user, who may for example have to change a plan instead of a flag. It is an interface with one method:
//
//	Reword(advice string) string
type Wording = layout.Wording

// Outcome is the verdict of a run in the forms that people and programs read. Its fields are:
//
//	Glyph   string // ✓ △ ✗ ? !
//	Word    string // VALID, VIOLATION, UNKNOWN, ERROR, or what went wrong though it was allowed: DATA LOST
//	Class   string // valid, slow, allowed, violation, unknown or error, for style sheets
//	Exit    int    // the exit code of the command
//	Meaning string // what the exit code means, in a few words
type Outcome = layout.Outcome

// DiskFull is the error message of a run whose directory ran out of space. Its kind is [harness.ErrorDiskFull].
const DiskFull = run.DiskFull

// Gather returns the input for the reports: the results, the history and the logs of the nodes. It reads the history
// from the folder of the run unless res.Recorded holds it.
func Gather(res harness.Results) (Input, error) { return run.Gather(res) }

// Write writes the reports of a run to its folder, as [WriteFiles] does.
func Write(results harness.Results) error { return run.Write(results) }

// WriteFiles writes report.html, report.md and junit.xml into dir. Each file is written completely or not at all. If
// one fails, even because its renderer panics, the others are still written and the error is returned.
func WriteFiles(dir string, in Input) error { return run.WriteFiles(dir, in) }

// Text writes the result for the terminal: the verdict, the evidence, what was tested, and the next step. It fits on a screen of 24
// lines, unless options.Full asks for all facts. No line is wider than options.Width, except for a single long word of a
// command or path, which must stay whole to be pasted.
func Text(w io.Writer, in Input, options TextOptions) error { return run.Text(w, in, options) }

// Explain writes the violations for the terminal. For each it shows what its name means, a drawing of the operations
// that prove it, why no order of them is legal, the active faults, the nodes that answered, and the weaker guarantees
// that still held. means returns the meaning of a name, or "". The width of lines is limited as in [Text].
func Explain(w io.Writer, in Input, means func(name string) string, options TextOptions) error {
	return run.Explain(w, in, means, options)
}

// HTML writes the report as one self-contained page. It makes no requests, and is complete without its script. Its size is
// bounded, however long the history is.
func HTML(w io.Writer, in Input) error { return run.HTML(w, in) }

// Markdown writes a summary for CI services: the headline, and what a terminal shows of the run.
func Markdown(w io.Writer, in Input) error { return run.Markdown(w, in) }

// JUnit writes the verdict as one test case in the JUnit XML that CI servers read. A violation or a missed requirement is a failure.
// An unknown verdict, a failed environment and an interrupted run are errors. What went wrong but was allowed is skipped.
func JUnit(w io.Writer, in Input) error { return run.JUnit(w, in) }

// Brief says in a few words what came out of a run.
func Brief(r harness.Results) string { return run.Brief(r) }

// Short is [Brief] in even fewer words, for a list of runs.
func Short(r harness.Results) string { return run.Short(r) }

// Example describes the example of one of a run's findings, in a sentence with names and values.
func Example(r harness.Results, f harness.Finding) string { return run.Example(r, f) }

// Explained returns the outcome of [Explain], which is that of [OutcomeOf].
func Explained(r harness.Results) Outcome { return run.Explained(r) }

// OutcomeOf returns the outcome of a run. A violation takes precedence over an error of the environment, and that over
// an interrupt.
func OutcomeOf(r harness.Results) Outcome { return layout.OutcomeOf(r) }

// WorstExit returns the exit code for many runs.
func WorstExit(exits []int) int { return exitcode.Worst(exits) }

// Change says how a service differs after the fault of a finding. Service is the subject of the Clause, which ends with a colon if a Quote
// from the service's log follows. All three are safe to print.
type Change = run.Change

// Changes compares each service before and after the fault of the first finding, and returns those that differ, the most suspect first.
func Changes(in Input) []Change { return run.ChangesOf(in) }

// Clue returns the best hint at the cause of the first finding: why the cluster did not become ready, or else the first of [Changes].
// It is "" if there is none, and safe to print.
func Clue(in Input) string { return run.Clue(in) }

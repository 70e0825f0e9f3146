package report

import (
	"io"

	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/report/internal/series"
)

// Runs adds up runs that differ in their seeds. Of each outcome, of each violation by its identity, and of each cause of an unknown
// verdict, it keeps the run with the lowest seed. Set its fields before the first run is added:
//
//	Target   string
//	Wanted   int             // how many runs there were to be
//	Virtual  bool            // a minority of the runs may be too weak to find anything
//	Accepted nights.Accepted // the outcomes that do not affect the exit code
//
// Its methods are:
//
//	Add(Run) Run                               // counts a run, and returns the run that is not kept
//	Count(exit int) int                        // how many runs had an exit code
//	Exit() int                                 // the exit code of all runs together
//	Bad() bool                                 // a run was neither valid nor without a verdict
//	HasViolation() bool                        // a run had a violation that is not accepted
//	OnlyAccepted() bool                        // the worst run has findings, and the plan accepts them
//	Kept() []Run                               // the runs that were kept, the worst first
//	Together() harness.Results                 // the results of valid runs, as if they were one run
//	String() string                            // how many runs had the worst outcome, and what the others showed
//	AcceptedText(io.Writer, TextOptions) error // what the plan accepts, and the lines that would accept the other violations
//	Write() error                              // writes the reports of the first kept run, which also account for the others
type Runs = series.Runs

// Run is one of [Runs]. Its fields are:
//
//	Seed    uint64
//	Results harness.Results // zero if there are none
//	Exit    int             // as in Outcome
//	Err     error           // why the run itself failed
type Run = series.Run

// GatherNight completes a night from its folder: failures get their commands, and runs that are gone lose their links.
func GatherNight(n nights.Night, dir string) nights.Night { return series.GatherNight(n, dir) }

// NightText writes what a terminal shows after a night: the headline, each failure, and where the page is.
func NightText(w io.Writer, n nights.Night, page string, options TextOptions) error {
	return series.NightText(w, n, page, options)
}

// NightHTML writes the page of a night. It makes no requests, and is complete without its script.
func NightHTML(w io.Writer, n nights.Night) error { return series.NightHTML(w, n) }

// NightMarkdown writes a summary of a night for CI services.
func NightMarkdown(w io.Writer, n nights.Night) error { return series.NightMarkdown(w, n) }

// NightJUnit writes a test case for each target under each of the faults, and for each test that needs a look. Every failure is
// reported as one, whether it is new or known, unless a plan accepts it. A test without a verdict is an error, and so is each reason for
// which runs make the night inconclusive. Other reasons, accepted failures, and a test that was not reached, are skipped.
func NightJUnit(w io.Writer, n nights.Night) error { return series.NightJUnit(w, n) }

// NightScoreboard writes a Markdown page of the published bugs that a night's plans list, and of how well they were found.
func NightScoreboard(w io.Writer, n nights.Night) error { return series.NightScoreboard(w, n) }

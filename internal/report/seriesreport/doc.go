// Package seriesreport renders the reports of many runs: those that differ only in their seeds, and those of a nightly run.
//
// # Files
//
//   - runs.go, runsaccepted.go: the summary of runs that differ only in their seeds, and what their plan accepts
//   - accept.go: the lines with which a plan accepts a failure
//   - night.go: the page of a nightly run, whose data the other formats also use
//   - nightfailures.go, nightgrid.go, nighttested.go: its failures, its grid of earlier results, and what it tested
//   - nightcommands.go: the commands that repeat, shrink and bisect a failure
//   - nighttext.go, nightjunit.go: the terminal, Markdown and JUnit
//   - nightscores.go: the scoreboard of published bugs
package seriesreport

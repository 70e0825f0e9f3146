// Package report is the directory of the renderers, which write terminal text, self-contained HTML, Markdown for CI
// summaries, and JUnit XML. Its own code only describes the rules of the verdict for the reference.
//
// Every report of a run is rendered from one figure.Input, which runreport.Gather reads from the run's directory. The
// renderers do not read files or the clock and never change the verdict, so their output is deterministic.
//
// # Packages
//
// Each imports only those before it:
//
//   - runcount: how many runs are counted and excused
//   - layout: what all reports are written with, such as sanitized text, the terminal's printer and templates
//   - figure: the timelines, charts and diagrams of a run
//   - aftermath: how the services of a run differ after a fault
//   - diskreport: how the files of the replicas differ
//   - runreport: the reports of one run
//   - comparereport: comparisons
//   - seriesreport: many runs, and nightly runs
//
// reporttest has the runs that their tests share.
//
// # Rules
//
//   - Every verdict gets a report. If a renderer fails, runreport.WriteFiles returns an error, but the verdict is not affected.
//   - The report of a valid run always states how much was checked and which faults were injected.
//   - Reports choose their advice from the fields of the results, never from the wording of a message.
//   - Every string from a history, a log or an error is untrusted. It passes through layout.Clean, which makes
//     control characters visible and truncates long strings. In HTML, html/template then escapes it. No report
//     uses template.HTML, and the scripts insert strings only as text nodes.
package report

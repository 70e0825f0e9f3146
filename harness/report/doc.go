// Package report renders the results of runs, comparisons and nightly runs as terminal text, self-contained HTML,
// Markdown for CI summaries, and JUnit XML.
//
// Every report of a run is rendered from one [Input], which [Gather] reads from the run directory. The renderers do not
// read files or the clock and never change the verdict, so their output is deterministic.
//
//	in, err := report.Gather(results)
//	if err != nil {
//		return err
//	}
//	return report.Text(os.Stdout, in, report.TextOptions{})
//
// [Runs] summarizes runs that differ only in their seeds, and [Comparison] compares targets. The functions whose names begin with Night
// render a nightly run.
//
// # Packages
//
// This package has only the public names. The code is in six packages below internal, each of which imports only earlier ones:
//
//   - layout: what all reports are written with, such as sanitized text, the terminal's printer and templates
//   - figure: the timelines, charts and diagrams of a run
//   - aftermath: how the services of a run differ after a fault
//   - run: the reports of one run
//   - compare: comparisons
//   - series: many runs, and nightly runs
//
// The types here are aliases, whose comments list their fields and methods. For the JSON keys and further details, read the aliased
// type, as in `go doc ./harness/report/internal/compare Compared`.
//
// # Rules
//
//   - Every verdict gets a report. If a renderer fails, [WriteFiles] returns an error, but the verdict is not affected.
//   - The report of a valid run always states how much was checked and which faults were injected.
//   - Reports choose their advice from the fields of the results, never from the wording of a message.
//   - Every string from a history, a log or an error is untrusted. It passes through layout.Clean, which makes
//     control characters visible and truncates long strings. In HTML, html/template then escapes it. No report
//     uses template.HTML, and the scripts insert strings only as text nodes.
package report

// Package report renders the results of runs, comparisons and nightly runs as terminal text, self-contained HTML,
// Markdown for CI summaries, and JUnit XML.
//
// Every report of a run is rendered from one [Input], which [Gather] reads from the run directory. The renderers do not
// read files or the clock and never change the verdict, so their output is deterministic.
//
// # Files
//
//   - outcome.go: the glyph, word and exit code of each verdict
//   - headline.go, counterexample.go: the one-sentence description of a finding, and the guarantee that it violates
//   - text.go, html.go, markdown.go, junit.go: the four output formats
//   - printer.go: line wrapping, labels and colours for the terminal
//   - pages.go: loading of the HTML templates, style sheets and scripts
//   - explain.go: the output of `capsize explain`, which shows every finding with its counterexample
//   - story.go, cycle.go, drawing.go: a counterexample as a timeline or a transaction cycle, and its rendering as text
//   - phrases.go: descriptions of single operations, built from the datatype's [harness.Phrase] values
//   - stories.go, calls.go: the remaining timelines and the nearby operations, which run.js displays on demand
//   - clients.go: the charts of responses by client and of latency
//   - spread*.go, requests.go, faultlogs.go, application.go: the grid, timeline, logs and wording for an application
//   - why.go, sequence*.go: the conclusions of `capsize why`, and their sequence diagram
//   - metrics*.go, tally.go, losses.go: the numbers that a run contributes to a comparison
//   - compare*.go, anomaly.go, needs.go, trials.go, cost.go: comparisons; tradeoff*.go: their verdicts, sentences and picture
//   - night*.go: nightly runs
//   - runs.go: the summary of many runs that differ only in their seeds
//   - facts.go, rows.go: labelled sentences and table rows
//   - next.go: advice on what to do after each verdict
//   - logs.go: the nodes' log lines around an anomaly or a failed fault injection
//   - format.go, value.go, list.go: formatting of numbers, times, values and operations
//   - clean.go: sanitizing of untrusted text
//
// # Rules
//
//   - Every verdict gets a report. If a renderer fails, [WriteFiles] returns an error, but the verdict is not affected.
//   - The report of a valid run always states how much was checked and which faults were injected.
//   - Reports choose their advice from the fields of the results, never from the wording of a message.
//   - Every string from a history, a log or an error is untrusted. It passes through the function clean, which makes
//     control characters visible and truncates long strings. In HTML, html/template then escapes it. This package never
//     uses template.HTML, and its scripts insert strings only as text nodes.
package report

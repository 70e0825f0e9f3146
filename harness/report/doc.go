// Package report renders the result of a run: as text for the terminal, as one HTML page, as Markdown for CI summaries,
// and as JUnit XML.
//
// All reports are made from one value, [Input]. [Gather] reads it from the folder of a run. The renderers read no files
// and no clock, and never change the verdict, so the same input always gives the same bytes.
//
// # Files
//
//   - outcome.go: glyph, word and exit code of a verdict
//   - headline.go: what happened, in one sentence, and what it breaks
//   - text.go, html.go, markdown.go, junit.go: the four formats
//   - printer.go: lines, labels and colours for the terminal; pages.go loads the templates, styles and scripts
//   - explain.go: each finding with its proof, for `capsize explain`
//   - story.go, cycle.go: a counterexample as rows, or as a cycle of transactions; drawing.go draws them as text
//   - stories.go, calls.go: the other wrong operations, and the calls near them, which run.js shows when it is asked
//   - clients.go: what each client got over time, and how long answers took
//   - compare*.go, tally.go, cost.go: a comparison; night*.go: a night
//   - facts.go, rows.go: sentences and tables; next.go: what to do after the verdict
//   - logs.go: the lines of the nodes' logs near a violation or a failed fault
//   - format.go, value.go: numbers, times, values and operations as text; clean.go: text that may be hostile
//
// # Rules
//
//   - There is a report for every verdict. If a renderer fails, [WriteFiles] returns an error and the verdict stands.
//   - A valid verdict always says how much was checked, and under which faults.
//   - Every string from a history, a log or an error may be hostile. It goes through clean, which makes control
//     characters visible and cuts long strings. html/template escapes it; this package never uses template.HTML, and
//     its scripts set only the text of elements.
package report

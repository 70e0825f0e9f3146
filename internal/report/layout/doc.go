// Package layout has what all reports are written with: sanitized text, formatted numbers and values, and a writer for each format.
//
// Every string from a history, a log or an error is untrusted, and must pass through [Clean] or a function that calls it.
//
// # Files
//
//   - clean.go: sanitizing, measuring and wrapping of untrusted text
//   - sentence.go: sentences, names, and the note that a run matches a known bug
//   - section.go: the parts of reports that are only labelled rows
//   - format.go, value.go, list.go: formatting of numbers, times, values and operations
//   - commands.go: commands and commits as a report shows them
//   - outcome.go: the glyph, word and exit code of each verdict
//   - printer.go: line wrapping, labels, colours and tables for the terminal
//   - markdown.go, junit.go: the writers of Markdown and JUnit XML
//   - pages.go: loading of the HTML templates, style sheets and scripts
//   - parts.html, copy.js, run.js: the templates that pages share, and all scripts
package layout

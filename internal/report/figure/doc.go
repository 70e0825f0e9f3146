// Package figure lays out the pictures of a run: timelines, transaction cycles, charts and sequence diagrams.
//
// A figure is plain data for a template. [Draw] also renders a counterexample as text. [Input] is declared here, because this is the
// first package that reads a whole run.
//
// # Files
//
//   - input.go: what the reports of a run are made from
//   - timeline.go, cycle.go, drawing.go: a counterexample as a timeline or a transaction cycle, and its rendering as text
//   - checks.go: the rows or the output of a plan's failed check, as text
//   - phrases.go: descriptions of single operations, built from the datatype's phrases
//   - faults.go: which faults a timeline shows, and their names
//   - leaders.go, leaderrows.go, band.go: who was leader when, as rows of a timeline and as a band above the charts
//   - clients.go: the charts of responses by client and of latency
//   - requests.go: the chart of an application's requests
//   - sequence*.go: the sequence diagram of `capsize why`
//   - logtime.go: the times of log lines
package figure

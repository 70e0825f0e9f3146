// Package runreport renders the reports of one run, and measures the numbers that a run contributes to a comparison.
//
// # Files
//
//   - gather.go: reading a run's directory, and writing the reports into it
//   - text.go, html.go, ci.go: the terminal, the page, and Markdown and JUnit for CI services
//   - explain.go: the output of `capsize explain`, which shows every finding with its counterexample
//   - headline.go, counterexample.go: the one-sentence description of a finding, and the guarantee that it violates
//   - sections.go: the list of the labelled rows of the full text and the page; a new row goes here
//   - facts.go, rows.go: the sentences of those rows, and the rows of the page's tables
//   - next.go, errors.go, held.go: advice on what to do after each verdict
//   - stories.go, pagedata.go: the remaining timelines and the nearby operations, which the page's script displays on demand
//   - changes.go: how the services differ after the fault of a finding
//   - logs.go, faultlogs.go: the nodes' log lines around an anomaly or a fault
//   - grid*.go, application.go: the grid and the wording for an application
//   - wire.go: the requests and responses of an example
//   - issue*.go: the page for the maintainers of a server
//   - why.go: the conclusions of `capsize why`
//   - invariants.go, omission.go, sites.go, tuning.go, unsimulated.go, upgrade.go: the parts that only some runs have
//   - metrics*.go, served.go, tally.go, losses.go, agreement.go: the metrics, which the page and a comparison both show
package runreport

// Package comparereport renders a comparison of several targets under the same load and the same faults.
//
// Each [Compared] collects the runs of one target. [Comparison.Finish] then derives all that the formats show. The metrics come from
// package runreport, so a number in a comparison is always on the page that it links to.
//
// # Files
//
//   - comparison.go: the comparison, its page and its Markdown
//   - compared.go, trials.go, search.go: a target's runs, its further runs and its simulated search
//   - needs.go, tradeoff.go, place.go: a target's verdict, its trade-off and its position on the map
//   - cost.go, noise.go, eventual.go: latencies and outages, which differences are noise, and how soon replicas agree
//   - products.go, answer.go: the best setting of each product, and the headline
//   - screen.go, columns.go, full.go: the terminal's first screen and its full text
//   - table.go, cells.go, rows.go: the table, its cells and the details of its rows
//   - map.go, picture.go: the map of the trade-off, and the strips that show who was served
//   - comparedtext.go, footnotes.go, bugs.go: notes, caveats and known bugs
package comparereport

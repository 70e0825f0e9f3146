// Package lookup builds the pages of the reference from the declarations of a program's parts. "capsize explain TERM" searches them, and
// a test writes them to docs/reference.
package lookup

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report"
	"github.com/capsize-dev/capsize/internal/text/reference"
	"github.com/capsize-dev/capsize/targets/program"
)

// Pages returns the whole reference. Its order is that in which the entries of one name are printed.
func Pages(parts plans.Parts, models []checkers.Model, commands reference.Page) []reference.Page {
	rules, findings := report.Reference()
	datastores, systemCalls := program.Reference(parts.Workloads)
	pages := []reference.Page{
		commands, keysPage(), faultsPage(parts.Faults), workloadsPage(parts), modelsPage(models), guaranteesPage(parts),
		anomaliesPage(findings), rules, stepsPage(), glossaryPage(), storesPage(parts.Targets),
	}
	return slices.Concat(pages, datastores, systemCalls)
}

// isCompiledIn reports whether a target is a part of the program, unlike a datastore, which has a page of its own.
func isCompiledIn(target harness.Target) bool {
	_, isServer := target.(harness.Builder)
	return !isServer
}

package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/plans"
)

// usualLoad returns the keys of the load that apply unless the plan of a setup has them.
func (m *comparison) usualLoad(s *setup) plans.Plan {
	name := cmp.Or(s.plan.Workload, m.usualWorkload())
	workload, _ := m.runner.Parts.Workload(name) // resolving the plan reports the error
	clients := max(2, workload.MinClients, workload.DefaultClients)

	leavesClientsOpen := s.plan.Concurrency == "" && !s.plan.Given["readers"]
	addsReaders := leavesClientsOpen && m.hasReads(name) && (m.Stored == nil || m.Stored.HasReaders)
	if addsReaders || s.plan.Readers {
		clients++
	}
	return plans.Plan{
		Workload:    name,
		Concurrency: fmt.Sprintf("%dn", clients),
		Readers:     addsReaders,
		Rate:        cmp.Or(m.Use.rate, DefaultRate),
		OpTimeout:   usualOpTimeout + s.regions.Allowance(),
		Seed:        new(DefaultSeed),
		Given:       map[string]bool{"keys": true}, // every target gets the workload's number of keys, not its own recommendation
	}
}

func (m *comparison) usualWorkload() string {
	if _, err := m.runner.Parts.Workload(DefaultWorkload); err != nil {
		return "register" // this program was built without it
	}
	return DefaultWorkload
}

// hasReads reports whether a workload has reads that any client can make.
func (m *comparison) hasReads(name string) bool {
	workload, _ := m.runner.Parts.Workload(name) // resolving the plan reports the error
	accesses := slices.Collect(maps.Values(consistency.AccessesOf(workload.Checker)))
	hasRoles := workload.MinClients > 1
	return !hasRoles && (slices.Contains(accesses, history.Reads) || slices.Contains(accesses, history.Transacts))
}

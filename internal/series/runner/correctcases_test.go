package runner_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/regions"
	"github.com/capsize-dev/capsize/internal/series/runner"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// correctCase is one run of a correct system.
type correctCase struct {
	workload string
	faults   []string // each in a lane of its own
	seed     uint64
}

// plan returns the plan of the case for a system. Each lane has two strikes, which overlap those of the other lane.
func (c correctCase) plan(system plans.Plan) plans.Plan {
	const (
		duration = 1500 * time.Millisecond // enough for an election
		interval = 2500 * time.Millisecond
	)
	p := system
	p.Workload = c.workload
	p.Seed = &c.seed
	p.TimeLimit = 3 * interval
	p.Nemesis = "none"
	p.Regions = ""
	for lane, fault := range c.faults {
		p.Nemesis = ""
		first := time.Second + time.Duration(lane)*duration/3
		for _, at := range []time.Duration{first, first + interval} {
			p.Schedule = append(p.Schedule, nemesis.Line{At: at, For: duration, Fault: fault, Lane: lane})
		}
		if regions.IsSelector(faultname.Parse(fault).Selector) {
			p.Regions = system.Regions
		}
	}
	return p
}

// spellings returns the examples of a kind of fault, and the kind with every selector that it takes in a cluster of some size.
func spellings(kind nemesis.Kind, nodes int) []string {
	names := slices.Clone(kind.Examples)
	for _, selector := range slices.Concat(faultname.Selectors(), faultname.Shapes(), []string{regions.Any, regions.Name(0), "n1"}) {
		names = append(names, faultname.Name{Kind: kind.Name, Selector: selector}.String())
	}
	slices.Sort(names)

	// Without a role, any word may be the name of a node, so "kill:bridge" is refused only once the cluster has started.
	role := harness.Role{Name: "server", HasLeader: true}
	for i := range nodes {
		role.Nodes = append(role.Nodes, fmt.Sprint("n", i+1))
	}
	kinds := nemesis.WithRoles([]nemesis.Kind{kind}, harness.Roles{role})
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		_, err := nemesis.Parse(kinds, name)
		return err != nil
	})
}

// correctCases returns the cases of a system, in random order: each fault with each selector, each kind of fault with each workload, and
// each pair of kinds. The rest of a case is chosen at random. Only what capsize refuses before a run is left out.
func correctCases(r *runner.Runner, system plans.Plan, rng *rand.Rand) []correctCase {
	accepts := func(workload string, faults ...string) bool {
		run, err := r.Resolve(correctCase{workload: workload, faults: faults}.plan(system))
		return err == nil && r.Parts.Serves(run.Test) == nil
	}
	var served []string
	for _, w := range workloads.All() {
		if accepts(w.Name) {
			served = append(served, w.Name)
		}
	}
	var kinds [][]string
	for _, kind := range nemesis.All() {
		names := slices.DeleteFunc(spellings(kind, system.Nodes), func(fault string) bool { return !accepts(served[0], fault) })
		if len(names) > 0 {
			kinds = append(kinds, names)
		}
	}

	var cases []correctCase
	pick := func(from []string) string { return from[rng.IntN(len(from))] }
	add := func(workload string, faults ...string) {
		cases = append(cases, correctCase{workload: workload, faults: faults, seed: rng.Uint64N(1_000_000)})
	}
	for i, kind := range kinds {
		for _, fault := range kind {
			add(pick(served), fault)
		}
		for _, workload := range served {
			add(workload, pick(kind))
		}
		for _, other := range kinds[:i+1] {
			add(pick(served), pick(kind), pick(other))
		}
	}
	rng.Shuffle(len(cases), func(i, j int) { cases[i], cases[j] = cases[j], cases[i] })
	return cases
}

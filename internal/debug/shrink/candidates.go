package shrink

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// maxParts is the largest number of parts into which a list is divided in order to remove one part.
const maxParts = 8

// candidate is a reduction to try.
type candidate struct {
	plans.Smaller
	site string // the call site that it removes, if it changes nothing else
}

func newCandidate(p plans.Plan, how string) candidate {
	return candidate{Smaller: plans.Smaller{Plan: p, How: how}}
}

// candidates returns the reductions of a plan in the order in which to try them. Unless all is set, it returns only the reductions
// that remove a large part of a simulated plan.
//
// Call sites come before faults. Each fault is another chance to trigger the bug, so after faults have been removed, it takes more seeds
// to tell whether a site matters.
func (s *search) candidates(p plans.Plan, all bool) []candidate {
	var list []candidate
	sites := sitesOf(p)
	if p.Runtime == harness.VirtualRuntime {
		hit := s.log.hitSites(p)
		list = slices.Concat(pinned(p, hit), withoutIdleStalls(p, hit))
		for _, part := range parts(len(sites)) {
			list = append(list, withoutSites(p, part))
		}
		for _, part := range parts(len(p.Schedule)) {
			if part.to-part.from > 1 {
				list = append(list, withoutFaults(p, part))
			}
		}
	}
	if !all {
		return list
	}

	for i := range sites {
		list = append(list, withoutSites(p, part{i, i + 1}))
	}
	for _, smaller := range p.Smaller() {
		if (s.isApplication() || s.StopsAtOneFault && len(p.Schedule) > 0) && !hasFewerFaults(smaller.Plan, p) {
			continue
		}
		if enough := s.withEnoughClients(smaller.Plan); enough.Clients() > smaller.Clients() {
			if enough.Clients() >= p.Clients() {
				continue
			}
			smaller = plans.Smaller{Plan: enough, How: prose.Counted(enough.Clients(), "client")}
		}
		list = append(list, candidate{Smaller: smaller})
	}
	return list
}

// withFaultOfExample returns the original plan with only the first fault that was active during the finding's example, if it has others.
func (s *search) withFaultOfExample() []plans.Smaller {
	if len(s.Results.Findings) == 0 || len(s.Results.Findings[0].Faults) == 0 || len(s.Plan.Schedule) < 2 {
		return nil
	}
	kept := s.Results.Findings[0].Faults[0]
	if kept < 0 || kept >= len(s.Plan.Schedule) {
		return nil
	}

	p := withoutFaults(s.Plan, part{kept + 1, len(s.Plan.Schedule)}).Plan
	p = withoutFaults(p, part{0, kept}).Plan
	return []plans.Smaller{{Plan: p, How: "only the fault of the example"}}
}

// hasFewerFaults is false for a plan without any, because a search that stops at one fault does not try that.
func hasFewerFaults(smaller, p plans.Plan) bool {
	return len(smaller.Schedule) > 0 && len(smaller.Schedule) < len(p.Schedule) && smaller.TimeLimit == p.TimeLimit
}

// withEnoughClients raises the clients of a plan to the number that its workload needs.
func (s *search) withEnoughClients(p plans.Plan) plans.Plan {
	if needed := s.MinClients * p.Nodes; p.Clients() < needed {
		p.Concurrency = strconv.Itoa(needed)
	}
	return p
}

// part is a range of indexes, excluding to.
type part struct{ from, to int }

// parts returns the halves, quarters and eighths of a list of n elements, without empty and repeated parts. Later parts come first,
// because removing late faults leaves the beginning of a run unchanged.
func parts(n int) []part {
	var all []part
	for count := 2; count <= maxParts; count *= 2 {
		for i := count - 1; i >= 0; i-- {
			p := part{n * i / count, n * (i + 1) / count}
			if p.from < p.to && !slices.Contains(all, p) {
				all = append(all, p)
			}
		}
	}
	return all
}

// withoutFaults removes a part of a plan's schedule.
func withoutFaults(p plans.Plan, removed part) candidate {
	how := fmt.Sprintf("without faults %d to %d of %d", removed.from+1, removed.to, len(p.Schedule))
	for range removed.to - removed.from {
		p = p.WithFault(removed.from, "")
	}
	return newCandidate(p, how)
}

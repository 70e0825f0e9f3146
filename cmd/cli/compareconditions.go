package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/prose"
)

// describeConditions returns the sentences about how the setups were tested that are true for all of them. Each row gets the others.
func describeConditions(setups []*setup) string {
	sentences := each(setups, (*setup).conditions)
	isShared := func(sentence string) bool {
		return !slices.ContainsFunc(sentences, func(own []string) bool { return !slices.Contains(own, sentence) })
	}
	for i, s := range setups {
		s.row.Conditions = strings.Join(slices.DeleteFunc(slices.Clone(sentences[i]), isShared), " ")
	}
	shared := slices.DeleteFunc(slices.Clone(sentences[0]), func(sentence string) bool { return !isShared(sentence) })
	return strings.Join(shared, " ")
}

func (s *setup) conditions() []string {
	p := s.plan
	all := []string{s.clusterText(), s.faultsText(), s.loadText()}
	if p.Runtime == harness.VirtualRuntime {
		all = append(all, "The runs were simulated, so latencies do not include CPU time.")
	}
	for _, key := range [][2]string{{"tuning", p.Tuning}, {"image", p.Image}, {"upgrade_to", p.UpgradeTo}, {"upgrade_from", p.UpgradeFrom}} {
		if key[1] != "" {
			all = append(all, fmt.Sprintf("The plan set %s to %s.", key[0], key[1]))
		}
	}
	return all
}

func (s *setup) clusterText() string {
	nodes := harness.Counted(s.plan.Nodes, "node")
	if roles := s.about.Roles; len(roles) > 0 {
		nodes = fmt.Sprintf("%s (%s)", harness.Counted(len(roles.Nodes()), "node"), roles)
	}
	if sizes := s.regions.Sizes; len(sizes) > 0 {
		nodes += fmt.Sprintf(" in %d regions (%s), with a round-trip time of %s between them",
			len(sizes), strings.Join(each(sizes, harness.Number), "+"), harness.HowLong(s.regions.RoundTrip))
	}
	return "The cluster had " + nodes + "."
}

func (s *setup) faultsText() string {
	schedule := s.plan.Schedule
	switch {
	case s.plan.IsSwarm():
		return "Each seed chose the faults."
	case len(schedule) == 0:
		return "No fault was injected."
	case len(schedule) == 1 && schedule[0].Fault == isolateNode:
		return "One node (a leader, if there is one) was isolated for " + harness.HowLong(schedule[0].For) + "."
	case len(schedule) == 1 && schedule[0].Fault == isolateRegion:
		return "One region (the leader's, unless it holds a majority) was cut off for " + harness.HowLong(schedule[0].For) + "."
	}

	var faults []string
	for _, line := range schedule {
		if text := line.Fault + " for " + harness.HowLong(line.For); !slices.Contains(faults, text) {
			faults = append(faults, text)
		}
	}
	return "Each run had " + harness.Counted(len(schedule), "fault") + ": " + harness.Listed(faults, 6) + "."
}

func (s *setup) loadText() string {
	p := s.plan
	rate := "at maximum load"
	if p.Rate > 0 {
		rate = fmt.Sprintf("at %g ops/s", p.Rate)
	}
	details := []string{"concurrency " + p.Concurrency, "a timeout of " + harness.HowLong(p.OpTimeout)}
	if perNode, isPerNode := strings.CutSuffix(p.Concurrency, "n"); isPerNode && perNode != "" {
		details[0] = perNode + " clients per node"
	}
	if p.Keys > 0 {
		details = append(details, harness.Counted(p.Keys, "key"))
	}
	if p.Precreate {
		details = append(details, "queues that were created beforehand")
	}
	return fmt.Sprintf("The workload %s ran %s, with %s.", p.Workload, rate, prose.And(details))
}

// describeRuns says how often each target was tested. complete is false if some of the planned runs were not executed.
func (m *comparison) describeRuns(complete bool) string {
	switch {
	case !complete:
		return "The comparison ended before all runs had finished."
	case m.runs == 1:
		return "Each target was tested once."
	}
	return fmt.Sprintf("Each target was tested %d times.", m.runs)
}

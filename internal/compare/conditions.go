package compare

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/nemesis"
)

// describeConditions returns the sentences about how the targets were tested that are true for all rows, and the others of each row.
func describeConditions(rows []*comparefile.Row) (shared string, own []string) {
	sentences := slice.Map(rows, func(row *comparefile.Row) []string { return slices.Concat(row.Conditions, describeRuns(row)) })
	isShared := func(sentence string) bool {
		return !slices.ContainsFunc(sentences, func(ofRow []string) bool { return !slices.Contains(ofRow, sentence) })
	}
	for _, ofRow := range sentences {
		own = append(own, strings.Join(slices.DeleteFunc(slices.Clone(ofRow), isShared), " "))
	}
	common := slices.DeleteFunc(slices.Clone(sentences[0]), func(sentence string) bool { return !isShared(sentence) })
	return strings.Join(common, " "), own
}

// describeRuns says whether the runs of a row are complete, and when they began. A row that was added later may have had another host.
func describeRuns(row *comparefile.Row) (sentences []string) {
	if slices.ContainsFunc(row.Runs, func(run *comparefile.Run) bool { return run.Skipped == comparefile.EndedEarly }) {
		sentences = append(sentences, "The comparison ended before all runs had finished.")
	}
	for _, run := range row.Runs {
		if started, err := store.Started(run.Dir); err == nil {
			return append(sentences, "The runs began on "+started.Format(time.DateOnly)+".")
		}
	}
	return sentences
}

var runtimeTexts = map[string]string{
	harness.ContainerRuntime: "The nodes ran in containers.",
	harness.NativeRuntime:    "The nodes ran in Linux namespaces.",
	harness.VirtualRuntime:   "The runs were simulated.",
}

func (s *setup) conditions() []string {
	p := s.plan
	all := []string{s.clusterText(), s.faultsText(), s.loadText()}
	if text := runtimeTexts[p.Runtime]; text != "" {
		all = append(all, text)
	}
	for _, key := range [][2]string{{"tuning", p.Tuning}, {"image", p.Image}, {"upgrade_to", p.UpgradeTo}, {"upgrade_from", p.UpgradeFrom}} {
		if key[1] != "" {
			all = append(all, fmt.Sprintf("The plan set %s to %s.", key[0], key[1]))
		}
	}
	return all
}

func (s *setup) clusterText() string {
	nodes := prose.Counted(s.plan.Nodes, "node")
	if roles := s.about.Roles; len(roles) > 0 {
		nodes = fmt.Sprintf("%s (%s)", prose.Counted(len(roles.Nodes()), "node"), roles)
	}
	if sizes := s.regions.Sizes; len(sizes) > 0 {
		nodes += fmt.Sprintf(" in %d regions (%s), with a round-trip time of %s between them",
			len(sizes), strings.Join(slice.Map(sizes, prose.Number), "+"), prose.HowLong(s.regions.RoundTrip))
	}
	return "The cluster had " + nodes + "."
}

func (s *setup) faultsText() string {
	schedule := s.plan.Schedule
	length := func(line nemesis.Line) string {
		if s.isSizedForFailover {
			return "long enough for a failover"
		}
		return prose.HowLong(line.For)
	}
	switch {
	case s.plan.IsSwarm():
		return "Each seed chose the faults."
	case len(schedule) == 0:
		return "No fault was injected."
	case len(schedule) == 1 && schedule[0].Fault == isolateNode:
		return "One node (a leader, if there is one) was isolated for " + length(schedule[0]) + "."
	case len(schedule) == 1 && schedule[0].Fault == isolateRegion:
		return "One region (the leader's, unless it holds a majority) was cut off for " + length(schedule[0]) + "."
	}

	var faults []string
	for _, line := range schedule {
		if text := line.Fault + " for " + length(line); !slices.Contains(faults, text) {
			faults = append(faults, text)
		}
	}
	return "Each run had " + prose.Counted(len(schedule), "fault") + ": " + prose.Listed(faults, 6) + "."
}

func (s *setup) loadText() string {
	p := s.plan
	rate := "at maximum load"
	if p.Rate > 0 {
		rate = fmt.Sprintf("at %g ops/s", p.Rate)
	}
	details := []string{"concurrency " + p.Concurrency, "a timeout of " + prose.HowLong(p.OpTimeout)}
	if perNode, isPerNode := strings.CutSuffix(p.Concurrency, "n"); isPerNode && perNode != "" {
		details[0] = perNode + " clients per node"
	}
	if p.Readers {
		details[0] += " (one only reads)"
	}
	if p.Keys > 0 {
		details = append(details, prose.Counted(p.Keys, "key"))
	}
	if p.Precreate {
		details = append(details, "queues that were created beforehand")
	}
	return fmt.Sprintf("The workload %s ran %s, with %s.", p.Workload, rate, prose.And(details))
}

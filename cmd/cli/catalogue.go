package cli

import (
	"slices"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/text/slice"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/program"
)

// Catalogue is everything that the commands can run. They list it in this order.
type Catalogue struct {
	Targets   []harness.Target
	Workloads []harness.Workload
	Faults    []nemesis.Kind
	Models    []checkers.Model // what `check` can check a history against
}

// Parts returns what plans can name, for harnesstest.RunPlan.
func (c Catalogue) Parts() plans.Parts {
	return plans.Parts{Targets: c.Targets, Workloads: c.Workloads, Faults: c.Faults, Program: program.Target}
}

// The names of what is in the catalogue.
func (c Catalogue) targetNames() []string   { return slice.Map(c.Targets, harness.Target.Name) }
func (c Catalogue) workloadNames() []string { return slice.Map(c.Workloads, workloadName) }

// builtFromSource returns the targets that build their server from a published module, at any version.
func (c Catalogue) builtFromSource() []string {
	var names []string
	for _, t := range c.Targets {
		if _, selects := t.(harness.VersionSelector); selects && slices.Contains(plans.Runtimes(t), harness.VirtualRuntime) {
			names = append(names, t.Name())
		}
	}
	return names
}

func workloadName(w harness.Workload) string { return w.Name }

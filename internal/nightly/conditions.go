package nightly

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// conditionsOf returns what the seed of a plan chooses for its run, and a failure may need. See nights.Conditions.
func conditionsOf(parts plans.Parts, p plans.Plan) []string {
	test, _, _, err := parts.Resolve(p)
	if err != nil {
		return nil // the run reports the error
	}
	conditions := []string{"workload " + test.Workload.Name, fmt.Sprint("nodes ", test.Nodes)}

	// A default is a condition too: a failure may need torn writes.
	for _, setting := range harness.SettingsOf(test.Target) {
		conditions = append(conditions, setting.Name+"="+test.Tuning[setting.Name])
	}

	lanes, _ := harness.Plan(test) // the run reports that error too
	for _, strike := range slices.Concat(lanes...) {
		conditions = append(conditions, "fault "+faultname.Kind(strike.Fault.Name()))
	}
	slices.Sort(conditions)
	return slices.Compact(conditions)
}

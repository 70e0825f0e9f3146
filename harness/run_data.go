package harness

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/capsize-dev/capsize/internal/contract/padding"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

// dataSettings are the tuning parameters that shape the load of a run. Whether they apply depends on the workload
// too, so they are not among [SettingsOf] a target.
var dataSettings = []Setting{
	{Name: plankey.OpsPerKey, Doc: "operations on a key before it is replaced", Check: countUpTo(math.MaxInt32), AnyRuntime: true},
	{Name: plankey.ValueSize, Doc: "maximum size of a padded value in bytes", Check: countUpTo(padding.MaxSize), AnyRuntime: true},
	{Name: plankey.Load, Doc: "calls gather around faults", Values: []string{plankey.Bursts}, AnyRuntime: true},
}

func countUpTo(limit int) func(string) error {
	return func(value string) error {
		if count, err := strconv.Atoi(value); err != nil || count < 1 || count > limit {
			return fmt.Errorf("must be an integer from 1 to %d", limit)
		}
		return nil
	}
}

// settings returns the tuning parameters that a test may name.
func (t Test) settings() []Setting { return slices.Concat(SettingsOf(t.Target), dataSettings) }

// dataParameter returns the value of one of the dataSettings, or 0 if the test does not set it.
func (t Test) dataParameter(name string) int {
	count, _ := strconv.Atoi(t.Tuning[name]) // checkTuning has accepted it
	return count
}

// checkData refuses the dataSettings that would have no effect.
func (t Test) checkData() error {
	about := AboutOf(t.Target)
	setsLifetime := t.dataParameter(plankey.OpsPerKey) > 0
	switch {
	case t.hasBursts() && (t.Rate == 0 || about.Application != nil || len(about.Tests)+len(t.Scenario.Steps) > 0):
		return refuse("the tuning %s=%s needs a rate, and cannot be used with an application, a scenario or a "+
			"project's own tests; remove it", plankey.Load, plankey.Bursts)
	case setsLifetime && about.Application != nil:
		return refuse("the tuning parameter %s cannot be used with an application, whose keys are replaced after each fault; remove it",
			plankey.OpsPerKey)
	case setsLifetime && t.Workload.MaxOpsPerKey == 0:
		return refuse("the tuning parameter %s cannot be used with the workload %s, which decides itself how long it uses a key; "+
			"remove it, or choose another workload", plankey.OpsPerKey, t.Workload.Name)
	case t.dataParameter(plankey.ValueSize) > 0 && !padding.IsSupported(about.Client, t.Workload.Datatype):
		return refuse("the tuning parameter %s cannot be used, because the client of %s does not pad the values of the workload %s; "+
			"remove it, or choose another workload", plankey.ValueSize, t.Target.Name(), t.Workload.Name)
	}
	return nil
}

// clusterTuning returns the tuning parameters that the target applies.
func (t Test) clusterTuning() Tuning {
	tuning := maps.Clone(t.Tuning)
	for _, s := range dataSettings {
		delete(tuning, s.Name)
	}
	return tuning
}

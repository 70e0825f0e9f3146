package nights

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/logs/crash"
)

// maskNames gives one identity to the crashes of a target that differ only in names: see [crash.Patterns]. It changes the runs, but not
// the observations that they share with their copies.
func maskNames(history []Run) {
	for _, runs := range runsByTarget(history) {
		runs, _ = partition(runs, func(r *Run) bool { return r.Failed() && r.Observed != nil })
		patterns := crash.Patterns(independentCrashes(runs))
		if len(patterns) == 0 {
			continue
		}
		masked := func(id Identity) Identity {
			if pattern := patterns[id.Detail()]; pattern != "" {
				return identityOf(id.Kind(), pattern)
			}
			return id
		}

		for _, r := range runs {
			all := slices.Clone(*r.Observed)
			for i, o := range all {
				all[i].Identity = masked(o.Identity)
				all[i].SymptomOf = masked(o.SymptomOf)
				if o.Formerly == "" && all[i].Identity != o.Identity {
					all[i].Formerly = o.Identity
				}
			}
			r.Observed = new(distinct(all))
		}
	}
}

// independentCrashes returns the descriptions of the crashes in some runs. Simulations with one seed choose the same names, so they count
// once.
func independentCrashes(runs []*Run) (descriptions []string) {
	type occurrence struct {
		identity  Identity
		seed      uint64
		isVirtual bool
	}
	seen := map[occurrence]bool{}
	for _, r := range runs {
		for _, o := range r.Observations() {
			if key := (occurrence{o.Identity, r.Seed, r.Virtual}); o.isCrash() && !seen[key] {
				seen[key] = true
				descriptions = append(descriptions, o.Identity.Detail())
			}
		}
	}
	return descriptions
}

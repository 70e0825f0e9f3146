package nights

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/judge/crash"
)

// maskNames gives one identity to the crashes of a target that differ only in names: see [crash.Supersedes] and [crash.Patterns]. It
// changes the runs, but not the observations that they share with their copies.
func maskNames(history []Run) {
	for _, runs := range runsByTarget(history) {
		runs, _ = partition(runs, func(r *Run) bool { return r.Failed() && r.Format != withoutIdentities })
		renameCrashes(runs, successors(independentCrashes(runs)))
		renameCrashes(runs, crash.Patterns(independentCrashes(runs)))
	}
}

// successors maps each description that still has the random name of a file to the description that masks it, if a run has that one.
func successors(descriptions []string) map[string]string {
	slices.Sort(descriptions)
	descriptions = slices.Compact(descriptions)

	found := map[string]string{}
	for _, earlier := range descriptions {
		supersedes := func(description string) bool { return crash.Supersedes(description, earlier) }
		if at := slices.IndexFunc(descriptions, supersedes); at >= 0 {
			found[earlier] = descriptions[at]
		}
	}
	return found
}

// renameCrashes replaces the descriptions that are keys of a map.
func renameCrashes(runs []*Run, replacements map[string]string) {
	if len(replacements) == 0 {
		return
	}
	renamed := func(id Identity) Identity {
		if description := replacements[id.Detail()]; description != "" {
			return identityOf(id.Kind(), description)
		}
		return id
	}

	for _, r := range runs {
		all := slices.Clone(r.Observations())
		for i, o := range all {
			all[i].Identity = renamed(o.Identity)
			all[i].SymptomOf = renamed(o.SymptomOf)
			if o.Formerly == "" && all[i].Identity != o.Identity {
				all[i].Formerly = o.Identity
			}
		}
		r.Observed = new(distinct(all))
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

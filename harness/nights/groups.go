package nights

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/faultname"
)

// Group is failed runs that probably have one cause. They have logged the same warning or, where the logs say nothing, have the same worst
// anomaly and the same likely fault. Each failed run is in one group, but one bug may have several.
type Group struct {
	Target    string   `json:"target"`
	Anomalies []string `json:"anomalies"` // the worst one of each run, each once
	// Faults has the fault that the group is defined by, and the kinds that took effect in each of its runs but not in most other runs.
	Faults []string      `json:"faults,omitempty"`
	Runs   int           `json:"runs"`
	After  time.Duration `json:"after_ns"` // when the first of them ended, since the start of the night
	// The example is a run that lost data if there is one, and has the fewest kinds of fault. Runs whose directory was kept come first.
	Seed    uint64 `json:"seed"`
	Folder  string `json:"folder,omitempty"`
	Command string `json:"command"`

	// Warning is a warning or an error that each of the runs has logged, with names and numbers masked, or "". Passed counts the runs that
	// have logged it without failing. Unless ByWarning is set, it is only a hint, and has not been used for grouping.
	Warning   string `json:"warning,omitempty"`
	Passed    int    `json:"passed,omitempty"`
	ByWarning bool   `json:"by_warning,omitempty"`
	LosesData bool   `json:"loses_data,omitempty"`
}

// group groups the failed runs of each target, and adds the warning of its group to the fingerprint of each failed run of any night.
func (n *Night) group(tonight, before []Run) {
	earlier := comparableRuns(before)
	byTarget := comparableRuns(tonight)
	for _, target := range slices.Sorted(maps.Keys(byTarget)) {
		runs := byTarget[target]
		all := causesOf(runs)
		all.markWarnings(runs, earlier[target])

		// In any other test, all runs have the same faults, so the fingerprints say it all.
		isSwarm := slices.ContainsFunc(runs, func(r *Run) bool { return r.Faults == faultname.Swarm })
		if isSwarm || len(all) > 0 && all[0].warning != "" {
			n.Groups = append(n.Groups, all.groups(runs)...)
		}
	}
}

// markWarnings sets [Fingerprint].Warning, so that a known anomaly with another warning is a new failure. It leaves out the failures that
// are known only from a release that did not read the logs.
func (all causes) markWarnings(tonight, before []*Run) {
	logsRead := map[Fingerprint]bool{}
	for _, r := range before {
		if r.Failed() {
			logsRead[r.Failure] = logsRead[r.Failure] || r.LogsRead
		}
	}
	for _, r := range slices.Concat(before, tonight) {
		if isRead, isKnown := logsRead[r.Failure]; r.Failed() && (isRead || !isKnown) {
			r.Failure.Warning = all.of(r).warning
		}
	}
}

// groups returns the groups of one target: first those that lost data, and then in the order in which they were found.
func (all causes) groups(runs []*Run) []Group {
	var order []cause
	members := map[cause][]*Run{}
	for _, r := range runs {
		if !r.Failed() {
			continue
		}
		c := all.of(r)
		if members[c] == nil {
			order = append(order, c)
		}
		members[c] = append(members[c], r)
	}

	var groups []Group
	for _, c := range order {
		groups = append(groups, groupOf(c, members[c], runs))
	}
	slices.SortStableFunc(groups, func(a, b Group) int {
		return cmp.Or(trueFirst(a.LosesData, b.LosesData), cmp.Compare(a.After, b.After))
	})
	return groups
}

func groupOf(c cause, failed, all []*Run) Group {
	failed = slices.SortedStableFunc(slices.Values(failed), func(a, b *Run) int { return trueFirst(a.losesData(), b.losesData()) })
	first := slices.MinFunc(failed, func(a, b *Run) int { return cmp.Compare(a.After, b.After) })
	example := slices.MinFunc(failed, func(a, b *Run) int {
		return cmp.Or(trueFirst(a.Folder != "", b.Folder != ""), trueFirst(a.losesData(), b.losesData()), len(a.Injected.List())-len(b.Injected.List()))
	})
	g := Group{
		Target: first.Target, Runs: len(failed), After: first.After, LosesData: failed[0].losesData(),
		Seed: example.Seed, Folder: example.Folder, Command: example.Command,
	}
	for _, r := range failed {
		g.Anomalies = appendNew(g.Anomalies, r.symptom())
	}

	inGroup := countFaults(failed)
	inAll := countFaults(all)
	g.Faults = slices.DeleteFunc(example.Injected.List(), func(kind string) bool {
		isUsual := 2*(inAll[kind]-len(failed)) > len(all)-len(failed)
		return kind != c.fault && (inGroup[kind] < len(failed) || isUsual)
	})

	g.ByWarning = c.warning != ""
	if g.ByWarning {
		g.Warning = c.warning
		with, _ := partition(all, logged(c.warning))
		_, passed := partition(with, (*Run).Failed)
		g.Passed = len(passed)
	} else {
		g.Warning = exclusiveWarning(failed, all)
	}
	return g
}

// exclusiveWarning returns a warning that all runs of a group have logged and no other run has, or "".
func exclusiveWarning(group, all []*Run) string {
	if len(group) == len(all) {
		return ""
	}
	for _, warning := range group[0].Warnings.List() {
		own, _ := partition(group, logged(warning))
		if len(own) < len(group) {
			continue
		}
		if with, _ := partition(all, logged(warning)); len(with) == len(group) {
			return warning
		}
	}
	return ""
}

func (r *Run) losesData() bool { return r.Failure.LosesData() }

// LosesData reports whether acknowledged writes were lost.
func (f Fingerprint) LosesData() bool { return f.Guarantee == harness.Durable }

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// How many directories of failed runs are kept, of all nights.
const (
	keptOfGroup = 3
	// keptUnexplained applies to the runs of a swarm that have only their anomaly in common, because each may show another bug.
	keptUnexplained = 20
)

// IsWorthKeeping reports whether the directory of a failed run adds to those that are kept of the runs in a history.
func (r Run) IsWorthKeeping(history []Run) bool {
	runs := comparableRuns(history)[r.Target]
	tonight, _ := partition(runs, func(other *Run) bool { return other.Night == r.Night })
	all := causesOf(append(tonight, &r))
	own := all.of(&r)

	sameFailure, sameCause := 0, 0
	for _, other := range runs {
		if other.Folder == "" || !other.Failed() {
			continue
		}
		if other.Failure == r.Failure && other.Cell == r.Cell && other.Seed == r.Seed { // a repeat must not take the place of another seed
			return false
		}
		if other.Failure == r.Failure {
			sameFailure++
		}
		if all.of(other) == own {
			sameCause++
		}
	}
	if r.Faults == faultname.Swarm && !own.isExplained() {
		return sameFailure < keptOfGroup || sameCause < keptUnexplained
	}
	return min(sameFailure, sameCause) < keptOfGroup
}

// AddsTo reports whether one of the anomalies of a failed run occurs in none of some other runs that has only faults which this run has too.
//
// Deprecated: use [Run.IsWorthKeeping].
func (r Run) AddsTo(others []Run) bool {
	injected := r.Injected.List()
	isForeign := func(fault string) bool { return !slices.Contains(injected, fault) }

	return r.Injected != "" && slices.ContainsFunc(r.Anomalies.List(), func(anomaly string) bool {
		return !slices.ContainsFunc(others, func(other Run) bool {
			return other.Target == r.Target && slices.Contains(other.Anomalies.List(), anomaly) && !slices.ContainsFunc(other.Injected.List(), isForeign)
		})
	})
}

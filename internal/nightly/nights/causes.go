package nights

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultset"
)

// criterion selects the runs of a [Group] among those with one outcome: by a known bug, a warning or a fault. The zero value stands for the
// runs that have none of the other causes.
type criterion struct {
	bug            record.BugReference
	warning, fault string
}

// significance is the probability below which a warning or a fault is not taken to accompany an outcome by chance.
const significance = faultset.Significance

// division is the runs with one outcome that have one cause.
type division struct {
	criterion
	runs []*Run
}

// divide explains the runs with an outcome by comparing them with the runs that passed. It sets aside all runs with the likeliest cause and
// looks again among the others, where a frequent bug no longer outnumbers a rare one.
func divide(id Identity, failed, passed []*Run) (all []division) {
	setAside := func(c criterion, matches func(*Run) bool) {
		var own []*Run
		own, failed = partition(failed, matches)
		_, passed = partition(passed, matches)
		all = append(all, division{c, own})
	}
	bugOf := func(r *Run) record.BugReference {
		o, _ := r.observation(id)
		return o.KnownBug
	}

	for len(failed) > 0 {
		if i := slices.IndexFunc(failed, func(r *Run) bool { return bugOf(r).Title != "" }); i >= 0 {
			bug := bugOf(failed[i])
			setAside(criterion{bug: bug}, func(r *Run) bool { return bugOf(r) == bug })
		} else if warning := likeliestWarning(failed, passed); warning != "" {
			setAside(criterion{warning: warning}, logged(warning))
		} else if fault, p := likeliestFault(slices.Concat(failed, passed), failed); p < significance {
			setAside(criterion{fault: fault}, func(r *Run) bool { return r.hasFault(fault) })
		} else {
			setAside(criterion{}, func(*Run) bool { return true })
		}
	}
	return all
}

// likeliestWarning returns the warning that best separates some runs from those that passed, or "" if none is strong evidence of one bug.
//
// Most warnings only reflect a fault or a workload, and would merge all bugs that need it. So a warning counts only if a third of the runs
// that log it fail, and if no fault explains those failures as well.
func likeliestWarning(failed, passed []*Run) (warning string) {
	failed, _ = partition(failed, func(r *Run) bool { return r.LogsRead })
	passed, _ = partition(passed, func(r *Run) bool { return r.LogsRead })

	var candidates []string // in the order of the logs, because a cause comes before its consequences
	inFailed := map[string]int{}
	for _, r := range failed {
		for _, w := range r.Warnings.List() {
			if inFailed[w]++; inFailed[w] == 2 {
				candidates = append(candidates, w)
			}
		}
	}
	if len(candidates) == 0 {
		return ""
	}
	inPassed := map[string]int{}
	for _, r := range passed {
		for hash := range strings.SplitAfterSeq(r.WarningHashes, " ") {
			inPassed[hash]++
		}
	}

	lowest := significance
	for _, w := range candidates {
		with := inFailed[w] + inPassed[hashesOf(Names(w))]
		p := chance(inFailed[w], with, len(failed)-inFailed[w], len(failed)+len(passed)-with)
		if p >= lowest || 3*inFailed[w] < with {
			continue
		}
		own, _ := partition(failed, logged(w))
		if _, byFault := likeliestFault(slices.Concat(own, passed), own); byFault > chance(len(own), with, 0, len(own)+len(passed)-with) {
			warning = w
			lowest = p
		}
	}
	return warning
}

// likeliestFault returns the fault whose share of the failed runs is hardest to explain by chance, and the probability of that share.
func likeliestFault(runs, failed []*Run) (fault string, lowest float64) {
	inRuns := countFaults(runs)
	inFailed := countFaults(failed)

	lowest = 1
	for _, kind := range slices.Sorted(maps.Keys(inFailed)) {
		if p := chance(inFailed[kind], inRuns[kind], len(failed)-inFailed[kind], len(runs)-inRuns[kind]); p < lowest {
			fault = kind
			lowest = p
		}
	}
	return fault, lowest
}

func countFaults(runs []*Run) map[string]int {
	counts := map[string]int{}
	for _, r := range runs {
		for _, fault := range r.Injected.List() {
			counts[fault]++
		}
	}
	return counts
}

func partition(runs []*Run, matches func(*Run) bool) (matching, others []*Run) {
	for _, r := range runs {
		if matches(r) {
			matching = append(matching, r)
		} else {
			others = append(others, r)
		}
	}
	return matching, others
}

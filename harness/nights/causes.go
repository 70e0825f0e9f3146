package nights

import (
	"maps"
	"slices"
	"strings"
)

// cause selects the failed runs of a [Group]: those that have logged a warning, or else those with a symptom, and with a fault if it is
// not "".
type cause struct{ warning, symptom, fault string }

// isExplained reports whether the runs have more in common than their symptom.
func (c cause) isExplained() bool { return c.warning != "" || c.fault != "" }

// causes has the causes of one target. A run belongs to the first that matches.
type causes []cause

// of returns the cause of a failed run, which may be from another night.
func (all causes) of(r *Run) cause {
	for _, c := range all {
		if c.warning != "" && logged(c.warning)(r) || c.warning == "" && c.symptom == r.symptom() && r.hasFault(c.fault) {
			return c
		}
	}
	return cause{symptom: r.symptom()}
}

// significance is the probability below which a warning or a fault is not taken to accompany a failure by chance.
const significance = 0.002

// causesOf explains the failures among the runs of a target that have a verdict. It sets aside all runs with the likeliest cause and looks
// again among the others, where a frequent bug no longer outnumbers a rare one.
func causesOf(runs []*Run) causes {
	var all causes
	for {
		warning := likeliestWarning(runs)
		if warning == "" {
			break
		}
		all = append(all, cause{warning: warning})
		_, runs = partition(runs, logged(warning))
	}

	var symptoms []string
	for _, r := range runs {
		if r.Failed() {
			symptoms = appendNew(symptoms, r.symptom())
		}
	}
	for _, symptom := range symptoms {
		for rest := runs; ; {
			failed, _ := partition(rest, func(r *Run) bool { return r.Failed() && r.symptom() == symptom })
			fault, p := likeliestFault(rest, failed)
			if p >= significance {
				break
			}
			all = append(all, cause{symptom: symptom, fault: fault})
			_, rest = partition(rest, func(r *Run) bool { return r.hasFault(fault) })
		}
	}
	return all
}

// likeliestWarning returns the warning that best separates the failed runs from the others, or "" if none is strong evidence of one bug.
//
// Most warnings only reflect a fault or a workload, and would merge all bugs that need it. So a warning counts only if a third of the runs
// that log it fail, and if no fault explains those failures as well.
func likeliestWarning(runs []*Run) (warning string) {
	runs, _ = partition(runs, func(r *Run) bool { return r.LogsRead })
	failed, passed := partition(runs, (*Run).Failed)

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
		p := chance(inFailed[w], with, len(failed)-inFailed[w], len(runs)-with)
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

// comparableRuns returns by target the runs that can be compared with each other: those with a verdict that did not look for a known bug.
func comparableRuns(runs []Run) map[string][]*Run {
	byTarget := map[string][]*Run{}
	for i := range runs {
		if r := &runs[i]; r.Bug == "" && !r.NoVerdict() {
			byTarget[r.Target] = append(byTarget[r.Target], r)
		}
	}
	return byTarget
}

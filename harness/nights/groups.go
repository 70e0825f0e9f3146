package nights

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/faultname"
	"github.com/capsize-dev/capsize/internal/nodelog"
)

// Group is the failed runs of a swarm that have an anomaly and probably a cause in common. Different bugs can have the same anomaly, and
// so the same [Fingerprint], but they seldom need the same faults. One bug may have several groups.
type Group struct {
	Target    string        `json:"target"`
	Anomalies []string      `json:"anomalies"`        // several if they occur in exactly the same runs
	Faults    []string      `json:"faults,omitempty"` // the kinds that took effect in every one of the runs
	Runs      int           `json:"runs"`
	After     time.Duration `json:"after_ns"` // when the first of them ended, since the start of the night
	// The example is the run with the fewest kinds of fault, among those whose directory was kept if there are any.
	Seed    uint64 `json:"seed"`
	Folder  string `json:"folder,omitempty"`
	Command string `json:"command"`
}

// significance is the probability below which a fault is not taken to accompany an anomaly by chance.
const significance = 0.002

// AnomaliesOf names the findings that decide a run's verdict. A crash is named with its cause, because each panic is another bug.
func AnomaliesOf(res harness.Results) Names {
	var names []string
	for _, f := range res.Findings {
		if res.Verdict == harness.Invalid && !f.Promised && !f.Required {
			continue
		}
		line, _, _ := strings.Cut(f.Log, "\n")
		if nodelog.Marker(line) == "" { // without a panic, the excerpt is the end of the log
			line = nodelog.LastLines(f.Log, 1)
		}
		if line != "" {
			names = append(names, f.Name+" ("+signatureOf(line)+")")
		} else {
			names = append(names, f.Name)
		}
	}
	return NamesOf(names...)
}

// withDigits matches a word that may differ between two occurrences of one message, such as an index, an address or a time.
var withDigits = regexp.MustCompile(`[\w.:+-]*\d[\w.:+-]*`)

func signatureOf(line string) string {
	const maxRunes = 100
	signature := []rune(withDigits.ReplaceAllString(strings.TrimSpace(line), "N"))
	return string(signature[:min(len(signature), maxRunes)])
}

// InjectedOf returns the kinds of fault that took effect in a run, in alphabetical order: "interrupt:compact", "kill".
func InjectedOf(res harness.Results) Names {
	var kinds []string
	for _, f := range res.Faults {
		if !f.TookEffect || f.State == string(history.Skipped) {
			continue
		}
		kinds = append(kinds, faultname.Parse(f.Fault).Action())
	}
	slices.Sort(kinds)
	return NamesOf(kinds...)
}

// groupsOf groups the failed runs of each target's swarms.
func groupsOf(tonight []Run) []Group {
	swarms := map[string]bool{}
	for _, r := range tonight {
		swarms[r.Cell] = swarms[r.Cell] || r.Injected != ""
	}
	byTarget := map[string][]*Run{}
	for i := range tonight {
		if r := &tonight[i]; swarms[r.Cell] && r.Bug == "" && !r.NoVerdict() {
			byTarget[r.Target] = append(byTarget[r.Target], r)
		}
	}

	var groups []Group
	for _, target := range slices.Sorted(maps.Keys(byTarget)) {
		groups = append(groups, groupsOfTarget(byTarget[target])...)
	}
	slices.SortStableFunc(groups, func(a, b Group) int {
		return cmp.Or(strings.Compare(a.Target, b.Target), cmp.Compare(a.After, b.After))
	})
	return groups
}

func groupsOfTarget(runs []*Run) []Group {
	var anomalies []string
	for _, r := range runs {
		if r.Failed() {
			for _, anomaly := range r.Anomalies.List() {
				anomalies = appendNew(anomalies, anomaly)
			}
		}
	}

	var groups []Group
	var members [][]*Run // of each group
	for _, anomaly := range anomalies {
		has := func(r *Run) bool { return r.Failed() && slices.Contains(r.Anomalies.List(), anomaly) }
		for _, failed := range splitByCause(runs, has) {
			i := slices.IndexFunc(members, func(other []*Run) bool { return slices.Equal(other, failed) })
			if i < 0 {
				i = len(groups)
				groups = append(groups, groupOf(failed))
				members = append(members, failed)
			}
			groups[i].Anomalies = append(groups[i].Anomalies, anomaly)
		}
	}
	return groups
}

// splitByCause divides the runs that have an anomaly. It sets aside all runs with the fault that best explains the anomaly, and looks again
// among the others, where a frequent bug no longer outnumbers a rare one. The runs that no fault explains come last.
func splitByCause(runs []*Run, hasAnomaly func(*Run) bool) [][]*Run {
	var parts [][]*Run
	for {
		failed, _ := partition(runs, hasAnomaly)
		if len(failed) == 0 {
			return parts
		}
		fault := likeliestCause(runs, failed)
		if fault == "" {
			return append(parts, failed)
		}

		hasFault := func(r *Run) bool { return slices.Contains(r.Injected.List(), fault) }
		explained, _ := partition(failed, hasFault)
		parts = append(parts, explained)
		_, runs = partition(runs, hasFault)
	}
}

// likeliestCause returns the fault whose share of the failed runs is hardest to explain by chance, or "" if chance explains them all.
func likeliestCause(runs, failed []*Run) string {
	inRuns := countFaults(runs)
	inFailed := countFaults(failed)

	cause := ""
	lowest := significance
	for _, fault := range slices.Sorted(maps.Keys(inFailed)) {
		if p := chance(inFailed[fault], inRuns[fault], len(failed)-inFailed[fault], len(runs)-inRuns[fault]); p < lowest {
			cause = fault
			lowest = p
		}
	}
	return cause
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

func groupOf(failed []*Run) Group {
	first := slices.MinFunc(failed, func(a, b *Run) int { return cmp.Compare(a.After, b.After) })
	candidates, _ := partition(failed, func(r *Run) bool { return r.Folder != "" })
	if len(candidates) == 0 {
		candidates = failed
	}
	example := slices.MinFunc(candidates, func(a, b *Run) int { return len(a.Injected.List()) - len(b.Injected.List()) })

	counts := countFaults(failed)
	common := slices.DeleteFunc(example.Injected.List(), func(fault string) bool { return counts[fault] < len(failed) })
	return Group{
		Target: first.Target, Faults: common, Runs: len(failed), After: first.After,
		Seed: example.Seed, Folder: example.Folder, Command: example.Command,
	}
}

// AddsTo reports whether a failed run of a swarm shows something that some other runs do not: one of its anomalies occurs in none of them
// that has only faults which this run has too. So it may have another cause.
func (r Run) AddsTo(others []Run) bool {
	injected := r.Injected.List()
	isForeign := func(fault string) bool { return !slices.Contains(injected, fault) }

	return r.Injected != "" && slices.ContainsFunc(r.Anomalies.List(), func(anomaly string) bool {
		return !slices.ContainsFunc(others, func(other Run) bool {
			return other.Target == r.Target && slices.Contains(other.Anomalies.List(), anomaly) && !slices.ContainsFunc(other.Injected.List(), isForeign)
		})
	})
}

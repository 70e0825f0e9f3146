package nights

import (
	"cmp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Group is runs with one outcome that probably have one cause. They show the same known bug, have logged the same warning or, where the
// logs say nothing, have the same likely fault. A run is in one group for each of its outcomes, and one bug may have several groups.
type Group struct {
	Target    string   `json:"target"`
	Anomalies []string `json:"anomalies"` // the [Identity] of the outcome
	// Faults has the fault that the group is defined by, and the kinds that took effect in each of its runs but not in most other runs.
	Faults []string      `json:"faults,omitempty"`
	Runs   int           `json:"runs"`
	After  time.Duration `json:"after_ns"` // when the first of them ended, since the start of the night
	// The example has the fewest kinds of fault. Runs whose directory was kept come first.
	Seed    uint64 `json:"seed"`
	Folder  string `json:"folder,omitempty"`
	Command string `json:"command"`

	// Warning is a warning or an error that each of the runs has logged, with names and numbers masked, or "". Passed counts the runs that
	// have logged it without failing, of PassedOf. Unless ByWarning is set, it is only a hint, and has not been used for grouping.
	Warning   string `json:"warning,omitempty"`
	Passed    int    `json:"passed,omitempty"`
	PassedOf  int    `json:"passed_of,omitempty"`
	ByWarning bool   `json:"by_warning,omitempty"`
	LosesData bool   `json:"loses_data,omitempty"`
	// KnownBug is the bug whose signature each of the runs has.
	KnownBug record.BugReference `json:"known_bug,omitzero"`
}

// group divides the runs of each outcome. Weak runs are left alone, because they have shown nothing of the system.
func (n *Night) group(tonight []Run) {
	byTarget := runsByTarget(tonight)
	for _, f := range slices.Concat(n.New, n.Known, n.Inconclusive) {
		if causeObservation(f.Cause).isWeak() {
			continue
		}
		runs := byTarget[f.Target]
		failed, _ := partition(runs, hasOutcome(f.Identity))
		passed, _ := partition(runs, (*Run).hasPassed)
		for _, d := range divide(f.Identity, failed, passed) {
			g := groupOf(d, passed)
			g.Anomalies = []string{string(f.Identity)}
			g.LosesData = f.LosesData()
			if d.bug.Title == "" && g.Warning == "" && f.With == "" {
				g.Warning = exclusiveWarning(d.runs, runs)
			}
			n.Groups = append(n.Groups, g)
		}
	}
}

// runsByTarget returns the runs that did not look for a known bug.
func runsByTarget(runs []Run) map[string][]*Run {
	byTarget := map[string][]*Run{}
	for i := range runs {
		if r := &runs[i]; r.Bug == "" {
			byTarget[r.Target] = append(byTarget[r.Target], r)
		}
	}
	return byTarget
}

func (r *Run) hasPassed() bool { return !r.NoVerdict() && !r.Failed() }

func groupOf(d division, passed []*Run) Group {
	first := slices.MinFunc(d.runs, func(a, b *Run) int { return cmp.Compare(a.After, b.After) })
	example := slices.MinFunc(d.runs, func(a, b *Run) int {
		return cmp.Or(slice.TrueFirst(a.Folder != "", b.Folder != ""), len(a.Injected.List())-len(b.Injected.List()))
	})
	g := Group{
		Target: first.Target, Runs: len(d.runs), After: first.After, Seed: example.Seed, Folder: example.Folder, Command: example.Command,
		Warning: d.warning, ByWarning: d.warning != "", PassedOf: len(passed), KnownBug: d.bug,
	}

	inGroup := countFaults(d.runs)
	inPassed := countFaults(passed)
	g.Faults = slices.DeleteFunc(example.Injected.List(), func(kind string) bool {
		isUsual := 2*inPassed[kind] >= len(passed)
		return kind != d.fault && (inGroup[kind] < len(d.runs) || isUsual)
	})

	if d.bug.Title != "" {
		warning := likeliestWarning(d.runs, passed)
		if with, _ := partition(d.runs, logged(warning)); len(with) == len(d.runs) {
			g.Warning = warning
		}
	}
	if g.Warning != "" {
		with, _ := partition(passed, logged(g.Warning))
		g.Passed = len(with)
	}
	return g
}

// fewestOthers is how many other runs must lack a warning before that says anything.
const fewestOthers = 10

// exclusiveWarning returns a warning that all runs of a group have logged and no other run has, or "".
func exclusiveWarning(group, all []*Run) string {
	all, _ = partition(all, func(r *Run) bool { return r.LogsRead })
	if len(all)-len(group) < fewestOthers {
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

// LosesData reports whether acknowledged writes were lost.
func (f Fingerprint) LosesData() bool { return f.Guarantee == harness.Durable }

// How many directories of failed runs are kept, of all nights.
const (
	keptOfGroup = 3
	// keptUnexplained applies to the runs of a swarm that have only their anomaly in common, because each may show another bug.
	keptUnexplained = 20
)

// IsWorthKeeping reports whether the directory of a failed run adds to those that are kept of the runs in a history.
func (r Run) IsWorthKeeping(history []Run) bool {
	passed, relevant := partition(runsByTarget(history)[r.Target], func(other *Run) bool { return other.Night == r.Night && other.hasPassed() })
	lines := make([]Run, 0, len(relevant)+1)
	for _, other := range append(relevant, &r) {
		lines = append(lines, *other)
	}
	maskNames(lines)
	own := &lines[len(lines)-1]
	known, _ := knowledgeOf(lines, r.Night)

	// The runs from before a fix, and those of an anomaly under other faults, may show another bug.
	return slices.ContainsFunc(own.outcomes(), func(o Observation) bool {
		key := outcomeKey{r.Target, o.Identity}
		e := cmp.Or(known.episodes[scope{key, r.Faults}], known.episodes[scope{key, ""}])
		return e == nil || own.addsExample(o, e.runs[:len(e.runs)-1], passed)
	})
}

// addsExample reports whether too few directories are kept of the runs that have an outcome for the same cause as this run.
func (r *Run) addsExample(o Observation, failed, passed []*Run) bool {
	kept, _ := partition(failed, func(other *Run) bool { return other.Folder != "" })
	if slices.ContainsFunc(kept, func(other *Run) bool { return other.Cell == r.Cell && other.Seed == r.Seed }) {
		return false // a repeat must not take the place of another seed
	}

	compared, _ := partition(failed, func(other *Run) bool { return other.Night == r.Night || other.Folder != "" })
	divisions := divide(o.Identity, append(compared, r), passed)
	own := divisions[slices.IndexFunc(divisions, func(d division) bool { return slices.Contains(d.runs, r) })]
	kept, _ = partition(own.runs, func(other *Run) bool { return other != r && other.Folder != "" })
	if r.Faults == faultname.Swarm && own.criterion == (criterion{}) && !o.isCrash() {
		return len(kept) < keptUnexplained
	}
	return len(kept) < keptOfGroup
}

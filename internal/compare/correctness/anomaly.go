package correctness

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// consistencyLevel classifies an anomaly of a comparison. The mildest comes first.
type consistencyLevel int

const (
	toleratedAnomaly consistencyLevel = iota // it does not count against the target
	incorrectResult
	lostWrite
)

// Anomaly is a finding, with the run that showed it.
type Anomaly struct {
	harness.Finding
	level    consistencyLevel
	Kind     Kind
	Folder   string
	severity []int // of its run
}

// IsViolation reports whether the anomaly counts against its setting.
func (a *Anomaly) IsViolation() bool { return a.level > toleratedAnomaly }

// worstAnomaly returns the worst anomaly of a run, or nil.
func (run Run) worstAnomaly(required []harness.Guarantee) (worst *Anomaly) {
	for _, f := range run.Results.Findings {
		if level := levelOf(f, run.Kind, required); worst == nil || level > worst.level {
			worst = &Anomaly{Finding: f, level: level, Kind: run.Kind, Folder: run.Folder}
		}
	}
	if worst == nil {
		return nil
	}

	worst.severity = run.Severity()
	if LosesData(worst.Finding) {
		worst.Count = run.Lost
		worst.AtLeast = run.AtLeast
	}
	return worst
}

// levelOf classifies a finding. If the user required no guarantee, every anomaly is a violation.
func levelOf(f harness.Finding, kind Kind, required []harness.Guarantee) consistencyLevel {
	counts := len(required) == 0 || f.Breaks(required) != ""
	switch kind {
	case Swarm:
		// A swarm also has I/O errors and damaged files, after which few servers keep every promise. It tests only the requirements.
	case OwnFaults:
		counts = counts || f.Promised || LosesData(f)
	default:
		counts = counts || f.Promised
	}

	switch {
	case !counts:
		return toleratedAnomaly
	case LosesData(f):
		return lostWrite
	}
	return incorrectResult
}

// isWorseThan compares two anomalies of one kind of run. Except for losses, it agrees with the choice of the run that a row shows.
func (a *Anomaly) isWorseThan(b *Anomaly) bool {
	if b == nil {
		return true
	}
	losses := 0
	if a.level == lostWrite {
		losses = cmp.Compare(a.Count, b.Count)
	}
	return cmp.Or(cmp.Compare(a.level, b.level), losses, slices.Compare(a.severity, b.severity)) > 0
}

// LosesData reports whether a finding shows that acknowledged writes are gone.
func LosesData(f harness.Finding) bool { return f.Breaks([]harness.Guarantee{harness.Durable}) != "" }

package report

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

// observedAnomaly is a finding, with the run that showed it.
type observedAnomaly struct {
	harness.Finding
	level    consistencyLevel
	trial    Trial
	folder   string
	severity []int // of its run: see severityOf
}

func (a *observedAnomaly) isViolation() bool { return a.level > toleratedAnomaly }

// observe returns the worst anomaly of a run, or nil.
func observe(in Input, trial Trial, required []harness.Guarantee) (worst *observedAnomaly) {
	for _, f := range in.Results.Findings {
		if level := levelOf(f, trial, required); worst == nil || level > worst.level {
			worst = &observedAnomaly{Finding: f, level: level, trial: trial, folder: in.Folder}
		}
	}
	if worst == nil {
		return nil
	}

	worst.severity = severityOf(in)
	if losesData(worst.Finding) {
		worst.Count, worst.AtLeast = lostWrites(in)
	}
	return worst
}

// levelOf classifies a finding. If the user required no guarantee, every anomaly is a violation.
func levelOf(f harness.Finding, trial Trial, required []harness.Guarantee) consistencyLevel {
	counts := len(required) == 0 || f.Breaks(required) != ""
	switch trial {
	case Swarm:
		// A swarm also has I/O errors and damaged files, after which few servers keep every promise. It tests only the requirements.
	case ownFaults:
		counts = counts || f.Promised || losesData(f)
	default:
		counts = counts || f.Promised
	}

	switch {
	case !counts:
		return toleratedAnomaly
	case losesData(f):
		return lostWrite
	}
	return incorrectResult
}

// isWorseThan compares two anomalies of one kind of run. Except for losses, it agrees with the choice of the run that a row shows.
func (a *observedAnomaly) isWorseThan(b *observedAnomaly) bool {
	if b == nil {
		return true
	}
	losses := 0
	if a.level == lostWrite {
		losses = cmp.Compare(a.Count, b.Count)
	}
	return cmp.Or(cmp.Compare(a.level, b.level), losses, slices.Compare(a.severity, b.severity)) > 0
}

// counted describes an anomaly that has a natural count, as in "lost 50 writes". It returns nil for any other.
func (a *observedAnomaly) counted() citedText {
	text := func(before, noun, after string) citedText {
		count := harness.Counted(a.Count, noun)
		if a.AtLeast {
			count = "≥" + count
		}
		return citedText{{Text: before}, {Text: count, Folder: a.folder}, {Text: after}}
	}
	switch {
	case losesData(a.Finding):
		return text("lost ", "write", "")
	case a.Guarantee == harness.Exclusive:
		return text("granted ", "lock", " twice")
	case a.Guarantee == harness.Linearizable && a.StaleMS > 0:
		return text("returned ", "stale read", "")
	}
	return nil
}

func (a *observedAnomaly) name() Reading { return Reading{Text: clean(a.Name, 60), Folder: a.folder} }

// brief describes the anomaly in a cell of the table.
func (a *observedAnomaly) brief() citedText {
	if text := a.counted(); text != nil {
		return text
	}
	return citedText{a.name()}
}

// text says what a target did, as in "lost 50 writes after a power loss".
func (a *observedAnomaly) text(terms faultTerms) citedText {
	text := a.counted()
	if text == nil {
		text = citedText{{Text: "failed the " + clean(string(a.Guarantee), 40) + " check ("}, a.name(), {Text: ")"}}
	}
	_, cause := a.trial.words(terms)
	return append(text, Reading{Text: cause})
}

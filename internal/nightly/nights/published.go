package nights

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// PublishedBug is a bug that is known from elsewhere. Its plan runs equally often on a target with the bug and on one without it.
type PublishedBug struct {
	Name      string   `json:"name"` // such as etcd#18089
	Link      string   `json:"link,omitempty"`
	Symptom   string   `json:"symptom,omitempty"`
	Target    string   `json:"target"`
	Fixed     string   `json:"fixed,omitempty"`     // the target without the bug; "" if there is none
	Anomalies []string `json:"anomalies,omitempty"` // a run shows the bug if it has a finding with one of these names
	NotFound  string   `json:"not_found,omitempty"` // what was tried in vain; such a bug has no runs
	File      string   `json:"file"`                // the plan that lists it
	FoundBy   string   `json:"found_by,omitempty"`  // the workload and the faults of its plan
}

// CellName returns the name of the bug's test on the target with it, or on the fixed one.
func (b PublishedBug) CellName(fixed bool) string {
	if fixed {
		return b.Name + " on " + b.Fixed + " (fixed)"
	}
	return b.Name + " on " + b.Target
}

// ShownBy reports whether a run with these findings shows the bug.
func (b PublishedBug) ShownBy(findings []harness.Finding) bool {
	return slices.ContainsFunc(findings, func(f harness.Finding) bool { return slices.Contains(b.Anomalies, f.Name) })
}

// Score is how the plan of a published bug did in one night.
type Score struct {
	Bug      PublishedBug `json:"bug"`
	Affected Attempts     `json:"affected"`
	Fixed    Attempts     `json:"fixed"`
}

// Attempts counts the runs of a published bug's plan on one target.
type Attempts struct {
	Runs      int           `json:"runs"`
	Found     int           `json:"found"`
	Unrelated int           `json:"unrelated"` // that violated a guarantee in another way
	NoVerdict int           `json:"no_verdict"`
	Median    time.Duration `json:"median_ns"` // of the runs' durations, because the first may include a build
}

// TimePerFind returns the mean time until one job finds the bug, or 0 if it was not found.
func (a Attempts) TimePerFind() time.Duration {
	if a.Found == 0 {
		return 0
	}
	return a.Median * time.Duration(a.Runs) / time.Duration(a.Found)
}

func scoresOf(bugs []PublishedBug, tonight []Run) []Score {
	if len(bugs) == 0 {
		return nil
	}
	byCell := map[string][]Run{}
	for _, r := range tonight {
		byCell[r.Cell] = append(byCell[r.Cell], r)
	}

	var scores []Score
	for _, b := range bugs {
		scores = append(scores, Score{b, attemptsOf(byCell[b.CellName(false)]), attemptsOf(byCell[b.CellName(true)])})
	}
	return scores
}

func attemptsOf(runs []Run) Attempts {
	a := Attempts{Runs: len(runs)}
	var durations []time.Duration
	for _, r := range runs {
		durations = append(durations, r.Took)
		switch {
		case r.NoVerdict():
			a.NoVerdict++
		case r.Found():
			a.Found++
		case r.Verdict == harness.Invalid:
			a.Unrelated++
		}
	}

	if len(durations) > 0 {
		slices.Sort(durations)
		a.Median = durations[(len(durations)-1)/2]
	}
	return a
}

// unfixed counts the published bugs that showed on their fixed target, whether or not their anomaly breaks a promise.
func (n *Night) unfixed() int {
	count := 0
	for _, s := range n.Scores {
		if s.Fixed.Found > 0 {
			count++
		}
	}
	return count
}

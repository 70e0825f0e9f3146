package nights

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/stats"
)

// Fix is an outcome that has stopped occurring. It is new if it returns.
type Fix struct {
	Target   string   `json:"target"`
	Identity Identity `json:"identity"`
	Faults   string   `json:"faults,omitempty"` // the plan of the nemesis, if the outcome is still known under others
	LastSeen string   `json:"last_seen"`        // the last night that had it
	Runs     int      `json:"runs"`             // with new seeds since then, of the tests that had it
	Seeds    int      `json:"seeds,omitempty"`  // that had it, and pass on a changed server
}

// episode is an outcome from the night in which it appeared until it is fixed.
type episode struct {
	outcome  Observation
	since    string
	lastSeen string
	runs     []*Run
	// By cell, the runs with new seeds up to the night lastSeen, and the number of those after it.
	during map[string]stats.Rate
	after  map[string]int
	// isInherited is set if an earlier release has reported it, possibly under another name.
	isInherited bool
	// isSuperseded is set if it was last seen only as a symptom, or under the identity of a later release.
	isSuperseded bool
}

func newEpisode(o Observation, since string) *episode {
	return &episode{outcome: o, since: since, during: map[string]stats.Rate{}, after: map[string]int{}}
}

// couldShow reports whether a run says anything about the outcome.
func (e *episode) couldShow(r *Run) bool {
	return !r.NoVerdict() || e.outcome.Cause != "" && r.isTracked()
}

// count adds the runs of a night, of which those with the outcome are in e.runs already.
func (e *episode) count(night string, runs []*Run) {
	hits := map[string]int{}
	for _, r := range runs {
		isHit := r.isTracked() && r.shows(e.outcome.Identity)
		if isHit {
			e.lastSeen = night
		}
		if _, hasHadIt := e.during[r.Cell]; !hasHadIt || r.isChosen() || !e.couldShow(r) {
			continue
		}
		e.after[r.Cell] += r.count()
		if isHit {
			hits[r.Cell] += r.count()
		}
	}
	if e.lastSeen != night {
		return
	}

	for cell, runs := range e.after {
		e.during[cell] = sum(e.during[cell], stats.Rate{Hits: hits[cell], Runs: runs})
	}
	clear(e.after)
	e.isSuperseded = e.runs[len(e.runs)-1].Night != night
}

// silence returns the number of runs since the outcome was last seen, and the probability that they all lack it by chance. Each test is
// compared by itself, because their rates differ.
func (e *episode) silence() (runs int, chance float64) {
	chance = 1
	for cell, after := range e.after {
		runs += after
		chance *= e.during[cell].ChanceAgainst(stats.Rate{Runs: after})
	}
	return runs, chance
}

// passedSeeds returns how many recorded seeds a night without the outcome has repeated on a changed server. It returns 0 unless those are
// all that a [Queue] repeats. Only a simulation is bound to fail again with its seed.
func (e *episode) passedSeeds(night []*Run) int {
	cells := cellsOf(night)
	recorded, _ := partition(e.runs, func(r *Run) bool { return r.Virtual && r.Failed() && r.Folder != "" && cells[r.Cell] })
	repeats, _ := partition(night, func(r *Run) bool { return r.Repeat && !r.NoVerdict() })
	latest := map[string]*Run{}
	for _, r := range e.runs {
		latest[r.Cell] = r
	}

	passed := 0
	byCell := map[string]int{}
	for _, failed := range slices.Backward(recorded) {
		if byCell[failed.Cell] == maxRepeats {
			continue
		}
		last := latest[failed.Cell]
		hasPassed := slices.ContainsFunc(repeats, func(r *Run) bool {
			return r.Cell == failed.Cell && r.Seed == failed.Seed && r.Format == last.Format && haveOtherServers(r, last)
		})
		if !hasPassed {
			return 0
		}
		byCell[failed.Cell]++
		passed++
	}
	return passed
}

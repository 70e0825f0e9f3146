package nights

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/stats"
)

// Tested is how much a night has tested one target. It counts only the runs with a verdict.
type Tested struct {
	Target     string `json:"target"`
	Runs       int    `json:"runs"` // with new seeds
	Failed     int    `json:"failed"`
	Operations int    `json:"operations"` // that succeeded in those runs
	Strikes    int    `json:"strikes"`    // faults that took effect in them
	// Kinds has for each kind of fault the number of those runs in which it took effect.
	Kinds map[string]int `json:"kinds"`
	// Steered counts those of the runs whose seeds were chosen because they avoid a frequent failure.
	Steered int `json:"steered,omitempty"`
	// Bound is the fraction of runs with random seeds that fail at most, with 95% confidence.
	Bound float64 `json:"bound"`
	// Repeats counts the seeds that were run because they had failed in earlier nights, and Recurred those that failed again.
	Repeats  int `json:"repeats,omitempty"`
	Recurred int `json:"recurred,omitempty"`
}

func testedIn(tonight []Run) []Tested {
	var all []Tested
	for target, runs := range runsByTarget(tonight) {
		if _, runs = partition(runs, (*Run).NoVerdict); len(runs) == 0 {
			continue
		}
		repeats, fresh := partition(runs, func(r *Run) bool { return r.Repeat })
		recurred, _ := partition(repeats, (*Run).Failed)
		failed, _ := partition(fresh, (*Run).Failed)
		t := Tested{Target: target, Failed: len(failed), Repeats: len(repeats), Recurred: len(recurred)}
		randomFailures := 0
		for _, r := range fresh {
			if r.Steered {
				t.Steered += r.count()
			} else if r.Failed() {
				randomFailures++
			}
			t.Runs += r.count()
			t.Operations += r.Operations
			t.Strikes += r.Strikes
		}
		t.Bound = stats.Rate{Hits: randomFailures, Runs: t.Runs - t.Steered}.UpperBound()
		if t.Runs == len(fresh) { // a line that stands for several runs has the faults of only one
			t.Kinds = countFaults(fresh)
		}
		all = append(all, t)
	}
	slices.SortFunc(all, func(a, b Tested) int { return strings.Compare(a.Target, b.Target) })
	return all
}

// Coverage is the code that the runs of a night have reached in a simulated Go server. A block is a sequence of statements without a branch.
type Coverage struct {
	Server  string `json:"server"`
	Profile string `json:"profile"` // the file for "go tool cover", seen from nightly.json
	Runs    int    `json:"runs"`
	Blocks  int    `json:"blocks"`
	Reached int    `json:"reached"`
	// Recent counts the blocks that were first reached in the last Window of the night.
	Recent int           `json:"recent"`
	Window time.Duration `json:"window_ns"`
	// Functions counts all functions. Files has the files with functions that never ran, those with the most blocks in such functions first.
	Functions int            `json:"functions"`
	Files     []FileCoverage `json:"files"`
}

// FileCoverage is a source file with functions that never ran.
type FileCoverage struct {
	File     string   `json:"file"`
	Blocks   int      `json:"blocks"`
	Reached  int      `json:"reached"`
	NeverRan []string `json:"never_ran"`
}

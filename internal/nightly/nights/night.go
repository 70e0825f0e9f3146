package nights

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/runcount"
)

// Night is what a night found, as in nightly.json. The zero value has proved nothing.
type Night struct {
	State
	Headline   string      `json:"headline"` // the worst news, which is the reason for Exit
	Exit       int         `json:"exit"`
	Runs       int         `json:"runs"`              // in real time, without those that look for known bugs
	Virtual    int         `json:"virtual"`           // in virtual time
	NoVerdict  int         `json:"no_verdict"`        // of all of them, without the few that a test in virtual time can do without
	Slow       int         `json:"slow"`              // with a correct history, but slower than required
	New        []Failure   `json:"new"`               // the worst first
	Known      []Failure   `json:"known"`             // also those that became more frequent, and those that are accepted
	Allowed    []Failure   `json:"allowed,omitempty"` // went wrong, but was neither promised nor required; under any faults
	Hidden     []Run       `json:"hidden"`            // known bugs that were no longer found: the last run of each
	Found      int         `json:"found"`             // known bugs that were found
	Silent     []Run       `json:"silent"`            // the last run of each cell that gave no verdict
	Reasons    []Reason    `json:"reasons"`           // of the runs that NoVerdict counts, failures to recover first
	NotReached []Skipped   `json:"not_reached"`       // what the time was too short for
	Late       []Run       `json:"late"`              // the last run of each cell that was slower than required
	Refused    []Run       `json:"refused"`
	Rows       []Row       `json:"rows"`
	Columns    []string    `json:"columns"`  // the faults, those with new failures first
	Nights     []string    `json:"nights"`   // the last ones, of which Rows tell
	Outcomes   [][]Outcome `json:"outcomes"` // for each of Nights

	// Details has the other news, one sentence each.
	Details []string `json:"details,omitempty"`
	// Inconclusive has the causes of unknown verdicts, by target. A run may have several, but is in only one of Reasons and Excused.
	Inconclusive []Failure `json:"inconclusive,omitempty"`
	// Doubtful has the tests in which most runs, but not all, were inconclusive.
	Doubtful []Doubt `json:"doubtful,omitempty"`
	// Fixed has the outcomes that this night has shown to have stopped.
	Fixed []Fix `json:"fixed,omitempty"`
	// Absent has the accepted failures that did not occur.
	Absent []Absence `json:"absent,omitempty"`
	// Unsimulated holds the first run of each target that had an unsimulated event.
	Unsimulated []Run `json:"unsimulated,omitempty"`
	// Threaded holds the first valid run of each target whose threads switched only at system calls.
	Threaded []Run `json:"threaded,omitempty"`
	// LeftOut holds the first run of each target that left out an operation.
	LeftOut []Run `json:"left_out,omitempty"`
	// NeverMet has the places that a target has declared, and that no run has reached.
	NeverMet []NeverMet `json:"never_met,omitempty"`
	// Groups separates the runs of each of New, Known and Inconclusive by their likely cause.
	Groups []Group `json:"groups,omitempty"`
	// Tested has an entry for each target with a verdict.
	Tested []Tested `json:"tested,omitempty"`
	// Coverage has an entry for each simulated Go server. [Judge] leaves it to its caller.
	Coverage []Coverage `json:"coverage,omitempty"`
	// Scores has an entry for each of [State].Published.
	Scores []Score `json:"scores,omitempty"`
	// Counts has the outcomes of the runs. They add up to Runs plus Virtual.
	Counts Counts `json:"counts"`
	// Excused holds the reasons of the simulated runs that NoVerdict does not count, because they were only too weak.
	Excused []Reason `json:"excused,omitempty"`
}

// Counts counts runs by outcome, in the fields Valid, Violations, Allowed, TooSlow, Unknown and Errors.
type Counts runcount.Counts

// State is what is known of a night besides its runs.
type State struct {
	Name     string        `json:"name"` // such as 2026-12-17 01:17
	Began    time.Time     `json:"began"`
	Spent    time.Duration `json:"spent_ns"`
	Finished bool          `json:"finished"`
	Shard    string        `json:"shard,omitempty"`   // such as 3/8
	Missing  []string      `json:"missing,omitempty"` // shards that did not finish, if several were merged
	Plan     []Cell        `json:"plan,omitempty"`    // what was to be run; nil if that is not known
	FailOn   string        `json:"fail_on,omitempty"` // [FailOnKnown], or "" for new failures only

	Accepted map[string]Accepted `json:"accepted,omitempty"` // by the plans of each target

	Published []PublishedBug `json:"published,omitempty"` // that the plans list
	Host      string         `json:"host,omitempty"`      // such as "linux/amd64 with 2 cores"

	// PublishedOn is the remote branch to which the directory is pushed, such as origin/nights. Commands refer to the runs there.
	PublishedOn string `json:"published_on,omitempty"`
}

// FailOnKnown is the [State].FailOn of a night that is red as long as there are any failures.
const FailOnKnown = "known"

// Reason is why some runs gave no verdict.
type Reason struct {
	Runs    int      `json:"runs"`
	What    string   `json:"what"`              // in the example
	Cells   []string `json:"cells"`             // whose runs they are
	Folder  string   `json:"folder,omitempty"`  // of the example
	Cause   string   `json:"cause,omitempty"`   // see [Run]
	Seed    uint64   `json:"seed"`              // of the example
	Command string   `json:"command,omitempty"` // repeats the example
	// Tolerated is true if the runs do not affect the exit code, because their cause is known, or because they are weak and few.
	Tolerated bool `json:"tolerated,omitempty"`
}

// Skipped is a test that was not reached, or a known bug that was not looked for often enough to say that it is gone.
type Skipped struct {
	Cell
	Last string `json:"last,omitempty"` // the last night that had an answer; "" if none ever had
}

// Doubt is a test in which most runs were inconclusive.
type Doubt struct {
	Cell string `json:"cell"`
	Runs int    `json:"runs"` // that were inconclusive
	Of   int    `json:"of"`
}

const (
	// maxNights is how many nights a [Night] tells of.
	maxNights = 21
	// fewVerdicts is the fraction of its runs that a night tolerates to be weak for a new cause.
	fewVerdicts = 0.1
)

// Judge says what a night found. The history has the runs of this night and of those before it, in the
// order in which they ended.
func Judge(state State, history []Run) Night {
	history = slices.SortedStableFunc(slices.Values(Latest(history)), func(a, b Run) int {
		return cmp.Or(strings.Compare(a.Night, b.Night), strings.Compare(a.Cell, b.Cell), cmp.Compare(a.Seed, b.Seed))
	})
	history = slices.DeleteFunc(history, func(r Run) bool { return r.Night > state.Name })
	maskNames(history)
	start, _ := slices.BinarySearchFunc(history, state.Name, func(r Run, name string) int { return strings.Compare(r.Night, name) })
	before, tonight := history[:start], history[start:]

	n := Night{State: state}
	n.compare(history, start)
	n.group(tonight)
	n.allow(tonight)
	n.Absent = absences(state.Accepted, history, state.Name)
	n.Tested = testedIn(tonight)
	n.Scores = scoresOf(state.Published, tonight)
	n.Unsimulated = firstOfEachTarget(tonight, func(r Run) bool { return r.Unsimulated != "" })
	n.Threaded = withUncoveredThreads(tonight)
	n.LeftOut = firstOfEachTarget(tonight, func(r Run) bool { return r.LeftOut != "" })
	n.NeverMet = neverMetIn(tonight)

	summary := n.count(tonight, before).Summarize(runcount.Policy{MaxWeak: fewVerdicts})
	n.account(summary)
	n.matrix(history)
	n.outcomes(history)
	n.conclude(summary, tonight, len(before) == 0)
	return n
}

// withUncoveredThreads returns the first run of each target whose threads switched only at system calls, in all of its runs with a verdict.
func withUncoveredThreads(tonight []Run) []Run {
	isReal := map[string]bool{}
	for _, r := range tonight {
		isReal[r.Target] = isReal[r.Target] || !r.Virtual && !r.NoVerdict()
	}
	return firstOfEachTarget(tonight, func(r Run) bool { return r.Threads != record.ThreadLimit{} && !isReal[r.Target] })
}

// firstOfEachTarget returns the first matching run of each target, whatever its verdict.
func firstOfEachTarget(runs []Run, matches func(Run) bool) []Run {
	var first []Run
	seen := map[string]bool{}
	for _, r := range runs {
		if matches(r) && !seen[r.Target] {
			seen[r.Target] = true
			first = append(first, r)
		}
	}
	return first
}

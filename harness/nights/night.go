package nights

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runcount"
)

// Night is what a night found, as in nightly.json. The zero value has proved nothing.
type Night struct {
	State
	Headline   string      `json:"headline"`
	Exit       int         `json:"exit"`
	Runs       int         `json:"runs"`       // in real time, without those that look for known bugs
	Virtual    int         `json:"virtual"`    // in virtual time
	NoVerdict  int         `json:"no_verdict"` // of all of them, without the few that a test in virtual time can do without
	Slow       int         `json:"slow"`       // with a correct history, but slower than required
	New        []Failure   `json:"new"`
	Known      []Failure   `json:"known"`             // also those that became more frequent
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

	// Unsimulated holds the first run of each target that had an unsimulated event.
	Unsimulated []Run `json:"unsimulated,omitempty"`
	// Threaded holds the first valid run of each target whose threads switched only at system calls.
	Threaded []Run `json:"threaded,omitempty"`
	// LeftOut holds the first run of each target that left out an operation.
	LeftOut []Run `json:"left_out,omitempty"`
	// Undecided is empty, because Reasons includes such runs. Earlier releases excused them, and listed them here.
	Undecided []Reason `json:"undecided,omitempty"`
	// Groups separates the failed runs by their likely cause, for each target with a swarm or with a warning that explains failures.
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
	// Tolerated is true if the runs were weak, and few enough not to affect the exit code.
	Tolerated bool `json:"tolerated,omitempty"`
}

// Skipped is a test that was not reached, or a known bug that was not looked for often enough to say that it is gone.
type Skipped struct {
	Cell
	Last string `json:"last,omitempty"` // the last night that had an answer; "" if none ever had
}

// Failure is one kind of failure in one night.
type Failure struct {
	Fingerprint
	Runs int    `json:"runs"` // that had it
	Of   int    `json:"of"`   // with a verdict, of the cells that ever had it
	What string `json:"what"` // went wrong in the example
	// Recurred counts the runs that had it with a seed of an earlier night. Runs and Of leave those out.
	Recurred int `json:"recurred,omitempty"`
	// Before and BeforeOf are Runs and Of of all earlier nights.
	Before   int    `json:"before"`
	BeforeOf int    `json:"before_of"`
	Since    string `json:"since,omitempty"` // the first night that had it; "" if it was there from the first night on
	// MoreFrequent is the confidence that it became more frequent, from 0 to 1. It is 0 if its own history explains it.
	MoreFrequent float64 `json:"more_frequent,omitempty"`
	LastGood     string  `json:"last_good,omitempty"` // the last other version without it
	// Of a new failure: the last night in which its target gave a verdict, and how many it gave in all earlier nights.
	LastGoodNight string `json:"last_good_night,omitempty"`
	GoodRuns      int    `json:"good_runs,omitempty"`
	Version       string `json:"version,omitempty"`
	Folder        string `json:"folder,omitempty"`
	Command       string `json:"command"`
	// Commands that say how often it happens, find its smallest run, and find its commit, as far as that is possible.
	Repro  string `json:"repro,omitempty"`
	Shrink string `json:"shrink,omitempty"`
	Bisect string `json:"bisect,omitempty"`
	// BadCommit is the first commit of a user's server that had the failure. GoodCommit is the last one that was tested before it.
	GoodCommit harness.Checkout `json:"good_commit,omitzero"`
	BadCommit  harness.Checkout `json:"bad_commit,omitzero"`
}

const (
	// maxNights is how many nights a [Night] tells of.
	maxNights = 21
	// confidence is how sure it must be that some failure became more frequent. So no more than one night in a hundred is
	// red by chance.
	confidence = 0.99
	// fewVerdicts is the share of weak runs that a night tolerates.
	fewVerdicts = 0.1
)

// Judge says what a night found. The history has the runs of this night and of those before it, in the
// order in which they ended.
func Judge(state State, history []Run) Night {
	history = slices.SortedStableFunc(slices.Values(Latest(history)), func(a, b Run) int {
		return cmp.Or(strings.Compare(a.Night, b.Night), strings.Compare(a.Cell, b.Cell), cmp.Compare(a.Seed, b.Seed))
	})
	n := Night{State: state}
	var tonight, before []Run
	for _, r := range history {
		if r.Night == state.Name {
			tonight = append(tonight, r)
		} else if r.Night < state.Name {
			before = append(before, r)
		}
	}
	tally := n.count(tonight, before)
	n.group(tonight, before)
	n.failures(tonight, before)
	n.allow(tonight)
	n.Tested = testedIn(tonight)
	n.Scores = scoresOf(state.Published, tonight)
	n.Unsimulated = firstOfEachTarget(tonight, func(r Run) bool { return r.Unsimulated != "" })
	n.Threaded = firstOfEachTarget(tonight, func(r Run) bool { return r.Threads != harness.ThreadLimit{} })
	n.LeftOut = firstOfEachTarget(tonight, func(r Run) bool { return r.LeftOut != "" })
	n.matrix(append(before, tonight...))
	n.outcomes(history)

	summary := tally.Summarize(runcount.Policy{MaxWeak: fewVerdicts, Verdicts: []int{n.exitOfTests()}})
	n.account(summary)
	n.Headline = n.headline(summary, len(before) == 0)
	return n
}

// failures finds the failures of the night, and compares them with the earlier nights.
func (n *Night) failures(tonight, before []Run) {
	found := map[Fingerprint]*Failure{}
	folders := map[Fingerprint]string{}        // the latest that was kept
	cells := map[Fingerprint]map[string]bool{} // that had the failure, in any night
	since := map[Fingerprint]string{}
	recurred := map[Fingerprint]int{}
	all := append(slices.Clip(before), tonight...)
	for _, r := range all {
		if !r.Failed() {
			continue
		}
		if cells[r.Failure] == nil {
			cells[r.Failure] = map[string]bool{}
			since[r.Failure] = r.Night
		}
		cells[r.Failure][r.Cell] = true
		folders[r.Failure] = cmp.Or(r.Folder, folders[r.Failure])
		if r.Night != n.Name {
			continue
		}
		if r.Repeat {
			recurred[r.Failure]++
		}
		if f := found[r.Failure]; f == nil || f.Folder == "" && r.Folder != "" {
			found[r.Failure] = &Failure{Fingerprint: r.Failure, Since: since[r.Failure], What: r.What, Version: r.Version,
				Folder: r.Folder, Command: r.Command}
		}
	}
	now, earlier := recordsOf(tonight), recordsOf(before)
	for _, f := range slices.SortedFunc(maps.Values(found), byName) {
		f.Runs, f.Of = rate(now, f.Fingerprint, cells[f.Fingerprint])
		f.Recurred = recurred[f.Fingerprint]
		f.Folder = cmp.Or(f.Folder, folders[f.Fingerprint])
		f.Before, f.BeforeOf = rate(earlier, f.Fingerprint, cells[f.Fingerprint])
		f.GoodCommit, f.BadCommit = commitsOf(all, f.Fingerprint, cells[f.Fingerprint])
		isNew := f.Since == n.Name
		if f.Since == all[0].Night {
			f.Since = ""
		}
		if isNew {
			f.LastGood = lastVersion(before, cells[f.Fingerprint], f.Version)
			f.LastGoodNight, f.GoodRuns = verdictsOf(before, f.Target)
			n.New = append(n.New, *f)
			continue
		}
		// with many known failures, some would look more frequent by chance
		if p := chance(f.Runs, f.Of, f.Before, f.BeforeOf); p*float64(len(found)) <= 1-confidence {
			f.MoreFrequent = 1 - p
		}
		n.Known = append(n.Known, *f)
	}
}

// allow finds what went wrong although no failure, the most frequent first.
func (n *Night) allow(tonight []Run) {
	verdicts := map[string]int{} // by target
	for _, r := range tonight {
		if r.Bug != "" || r.NoVerdict() {
			continue
		}
		if verdicts[r.Target]++; r.Verdict != harness.Allowed {
			continue
		}
		i := slices.IndexFunc(n.Allowed, func(f Failure) bool { return f.Target == r.Target && f.Anomaly == r.Failure.Anomaly })
		if i < 0 {
			i = len(n.Allowed)
			n.Allowed = append(n.Allowed, Failure{Fingerprint: r.Failure, What: r.What, Version: r.Version, Command: r.Command})
			n.Allowed[i].Faults = ""
		}
		n.Allowed[i].Runs++
	}
	for i := range n.Allowed {
		n.Allowed[i].Of = verdicts[n.Allowed[i].Target]
	}
	slices.SortStableFunc(n.Allowed, func(a, b Failure) int { return cmp.Or(strings.Compare(a.Target, b.Target), b.Runs-a.Runs) })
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

func byName(a, b *Failure) int { return strings.Compare(a.String(), b.String()) }

// record is how often a cell failed in some nights, and in which ways.
type record struct {
	verdicts int
	failures map[Fingerprint]int
}

func recordsOf(runs []Run) map[string]*record {
	records := map[string]*record{}
	for i := range runs {
		r := &runs[i]
		if r.NoVerdict() || r.Repeat {
			continue
		}
		if records[r.Cell] == nil {
			records[r.Cell] = &record{failures: map[Fingerprint]int{}}
		}
		records[r.Cell].verdicts += r.count()
		if r.Failed() {
			records[r.Cell].failures[r.Failure]++
		}
	}
	return records
}

// rate counts the runs with a failure, and all runs with a verdict, of some cells.
func rate(records map[string]*record, failure Fingerprint, cells map[string]bool) (had, of int) {
	for cell := range cells {
		if c := records[cell]; c != nil {
			had, of = had+c.failures[failure], of+c.verdicts
		}
	}
	return had, of
}

// lastVersion returns the last version in which the cells gave a verdict, or "" if it is the present one.
func lastVersion(before []Run, cells map[string]bool, present string) string {
	for _, r := range slices.Backward(before) {
		if cells[r.Cell] && !r.NoVerdict() {
			if r.Version == present {
				return ""
			}
			return r.Version
		}
	}
	return ""
}

// verdictsOf returns the last night in which a target gave a verdict, and how many it gave.
func verdictsOf(runs []Run, target string) (night string, verdicts int) {
	for _, r := range runs {
		if r.Target == target && r.Bug == "" && !r.NoVerdict() {
			night, verdicts = r.Night, verdicts+r.count()
		}
	}
	return night, verdicts
}

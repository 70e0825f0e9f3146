package nights

import (
	"cmp"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Cell is what is repeated with one seed after the other. People know it as a test.
type Cell struct {
	Name    string `json:"name"` // says everything but the seed
	Target  string `json:"target"`
	Faults  string `json:"faults"`            // the plan of the nemesis
	Virtual bool   `json:"virtual,omitempty"` // in virtual time
	Bug     string `json:"bug,omitempty"`     // the known bug that is to be found, in this cell or another one with the same bug
	Seed    uint64 `json:"-"`                 // the first one, in the first night
	Seldom  bool   `json:"-"`                 // it gets a third of the time of the others
	// Swarm is set if each seed chooses other faults. Such a cell keeps its share of the time, however often it finds one failure.
	Swarm bool `json:"-"`
	// Supplements names the simulated cell for which this one runs real processes, or is "". Such a cell gets a tenth of the time and of
	// the runs. Only its failures count, because nobody has promised that the server can run in that way.
	Supplements string `json:"supplements,omitempty"`
	// Runs is the number of runs that the cell has in a night, if it is not 0. A known bug has them all, even after it has been found.
	Runs int `json:"runs,omitempty"`
	// If Shards is above 1, so many machines share the seeds of the cell, and this one is Shard, counted from 1.
	Shard, Shards int `json:"-"`
}

// owns reports whether a seed belongs to the cell's shard. Each shard gets one of every Shards consecutive seeds, but not always the same
// one, because some choices of a search depend on the seed's remainder.
func (c Cell) owns(seed uint64) bool {
	if c.Shards <= 1 {
		return true
	}
	shards := uint64(c.Shards)
	rotation := rand.NewPCG(seed/shards, 0).Uint64() % shards
	return (seed%shards+rotation)%shards == uint64(c.Shard-1)
}

// test names what is to have a verdict: a cell, or a known bug.
func (c Cell) test() string { return cmp.Or(c.Bug, c.Name) }

const (
	// knownBugTries is how often a known bug may hide in a night before it counts as no longer found.
	knownBugTries = 10
	// maxErrors is how many runs of a cell may err in a row before it is given up for the night.
	maxErrors = 4
	// knownFinds is how often a cell finds the same failure in a night until its frequency is known well enough.
	knownFinds = 10
	// maxRepeats is how many seeds of one failure in one cell a night repeats.
	maxRepeats = 5
	// seldom and rarely divide the time of a cell that is [Cell].Seldom, and of a supplement or a cell whose failure is known.
	seldom, rarely = 3, 10
)

// Queue says which cell is run next: first the seeds that failed in earlier nights, and the known bugs, each until it is found; then what
// was tested least recently, and of that, what found most. After that, each cell gets the same time, however long its runs take. A run that
// erred is repeated once. Everything follows from the history, so a night that was killed goes on with a new Queue.
type Queue struct {
	// Conditions, unless it is nil, lets the queue prefer the seeds of a swarm that avoid its frequent failures.
	Conditions Conditions

	cells []*queued
	runs  int
}

type queued struct {
	Cell
	night   string          // the last one in which it was tested
	found   int             // failures, in all nights
	first   uint64          // the lowest seed that no earlier night can have run
	next    uint64          // seeds from first up to it were run, or belong to other shards
	repeats []uint64        // seeds that failed in earlier nights, and have not been run in this one
	tries   map[uint64]int  // by seed, in this night
	erred   map[uint64]bool // seeds to be repeated
	going   int
	spent   time.Duration // on runs of this night that ended
	usual   time.Duration // what the latest run took; 0 if that is not known
	finds   map[Identity]int
	known   bool // it found the same failure again and again
	errors  int  // in a row
	hidden  int  // runs with a verdict that did not find the known bug
	settled bool // nothing more is to be run in this night

	steering steering
}

// NewQueue returns a queue for a night of which the history may have a part. It runs at most so many new seeds of each cell, on all
// shards together, or any number if runs is 0.
func NewQueue(cells []Cell, history []Run, night string, runs int) *Queue {
	q := &Queue{runs: runs}
	known := make(map[string]*queued)
	for _, c := range cells {
		if known[c.Name] == nil {
			known[c.Name] = &queued{Cell: c, first: c.Seed, tries: map[uint64]int{}, erred: map[uint64]bool{}, finds: map[Identity]int{}}
			known[c.Name].steering = steering{conditions: map[uint64][]string{}, steered: map[uint64]bool{}}
			q.cells = append(q.cells, known[c.Name])
		}
	}
	for _, r := range history {
		c := known[r.Cell]
		switch {
		case c == nil:
		case r.Night == night:
			c.tries[r.Seed]++
			c.going++
			q.End(r)
		default:
			c.night = max(c.night, r.Night)
			c.first = max(c.first, r.Seed+1)
			c.usual = cmp.Or(r.Took, c.usual)
			if r.Failed() {
				c.found++
			}
		}
	}

	for _, r := range knownFailures(history, night) {
		if c := known[r.Cell]; c != nil && c.dependsOnSeed() && c.owns(r.Seed) && c.tries[r.Seed] == 0 && !slices.Contains(c.repeats, r.Seed) {
			c.repeats = append(c.repeats, r.Seed)
		}
	}
	return q
}

// dependsOnSeed reports whether a failure of the cell is more likely to recur with its own seed than with a new one. A cell with a fixed
// number of runs is a measurement, which a choice of seeds would distort.
func (c Cell) dependsOnSeed() bool { return (c.Swarm || c.Virtual) && c.Bug == "" && c.Runs == 0 }

// knownFailures returns the failed runs of earlier nights whose seeds a night repeats. Of the runs with one failure in one cell, these are
// the newest few whose directories were kept, because those stand for the different groups.
func knownFailures(history []Run, night string) []Run {
	type kind struct {
		cell     string
		identity Identity
	}
	counts := map[kind]int{}
	var runs []Run
	for _, r := range slices.Backward(history) {
		if r.Night == night || !r.Failed() || r.Folder == "" {
			continue
		}
		if slices.ContainsFunc(r.outcomes(), func(o Observation) bool { return counts[kind{r.Cell, o.Identity}] < maxRepeats }) {
			runs = append(runs, r)
			for _, o := range r.outcomes() {
				counts[kind{r.Cell, o.Identity}]++
			}
		}
	}
	return runs
}

// IsRepeat reports whether a seed of a cell was chosen because it had failed in an earlier night.
func (q *Queue) IsRepeat(cell string, seed uint64) bool {
	return slices.ContainsFunc(q.cells, func(c *queued) bool { return c.Name == cell && seed < c.first })
}

// newSeed returns the lowest new seed of the shard that has not been run.
func (c *queued) newSeed() uint64 {
	c.next = max(c.next, c.first)
	for c.tries[c.next] > 0 || !c.owns(c.next) {
		c.next++
	}
	return c.next
}

// Next returns the next cell and its seed, or false if there is nothing to run at the moment. There may be
// again after [Queue.End], if a run erred.
func (q *Queue) Next() (cell Cell, seed uint64, ok bool) {
	var best *queued
	for _, c := range q.cells {
		if q.open(c) && (best == nil || compare(c, best) < 0) {
			best = c
		}
	}
	if best == nil {
		return Cell{}, 0, false
	}
	switch {
	case len(best.erred) > 0:
		seed = slices.Min(slices.Collect(maps.Keys(best.erred)))
		delete(best.erred, seed)
	case len(best.repeats) > 0:
		seed = best.repeats[0]
		best.repeats = best.repeats[1:]
	default:
		seed = q.steeredSeed(best)
	}
	best.tries[seed]++
	best.going++
	return best.Cell, seed, true
}

// open reports whether a cell has something to run now. A known bug is run once at a time, because one find is enough.
func (q *Queue) open(c *queued) bool {
	switch {
	case c.settled:
		return false
	case c.Runs > 0:
		return len(c.erred) > 0 || len(c.tries) < c.Runs
	case c.Bug != "" && c.going > 0:
		return false
	case len(c.erred) > 0, len(c.repeats) > 0, c.Bug != "":
		return true
	}
	return q.runs == 0 || c.newSeed()-c.first < q.seedsOf(c)
}

// seedsOf returns how many new seeds a cell gets on all shards together, if the queue has a limit.
func (q *Queue) seedsOf(c *queued) uint64 {
	if c.Supplements != "" {
		return uint64(q.runs+rarely-1) / rarely
	}
	return uint64(q.runs)
}

// RunsLeft returns how many more runs the queue will hand out if none errs and each known bug is found at once. It returns 0 if the queue
// has no limit.
func (q *Queue) RunsLeft() (left int) {
	for _, c := range q.cells {
		switch {
		case q.runs == 0 || !q.open(c):
		case c.Runs > 0:
			left += c.Runs - len(c.tries)
		case c.Bug != "":
			left++
		default:
			left += len(c.repeats)
			for seed := c.newSeed(); seed-c.first < q.seedsOf(c); seed++ {
				if c.owns(seed) {
					left++
				}
			}
		}
	}
	return left
}

func compare(a, b *queued) int {
	return cmp.Or(
		slice.TrueFirst(len(a.repeats) > 0, len(b.repeats) > 0),
		slice.TrueFirst(a.Bug != "", b.Bug != ""),
		cmp.Compare(a.time(), b.time()), len(a.tries)-len(b.tries), cmp.Compare(a.night, b.night), b.found-a.found,
	)
}

// time returns how much of its share of the night a cell has had, with the runs that are going on.
func (c *queued) time() time.Duration {
	if c.going > 0 && c.usual == 0 {
		return math.MaxInt64 // its first run may take long
	}
	spent := c.spent + time.Duration(c.going)*c.usual
	if c.Seldom {
		spent *= seldom
	}
	if c.known || c.Supplements != "" {
		spent *= rarely
	}
	return spent
}

// End tells the queue how a run ended.
func (q *Queue) End(r Run) {
	i := slices.IndexFunc(q.cells, func(c *queued) bool { return c.Name == r.Cell })
	if i < 0 {
		return
	}
	c := q.cells[i]
	c.end(r)
	if c.Bug == "" || c.Runs > 0 || !r.Found() {
		return
	}
	for _, other := range q.cells {
		other.settled = other.settled || other.Bug == c.Bug
	}
}

func (c *queued) end(r Run) {
	c.going--
	c.steering.add(r)
	c.spent, c.usual = c.spent+r.Took, cmp.Or(r.Took, c.usual)
	delete(c.erred, r.Seed)
	if r.Verdict != harness.Error {
		c.errors = 0
	} else if c.errors++; c.tries[r.Seed] == 1 {
		c.erred[r.Seed] = true
	}
	if r.Failed() {
		c.found++
		for _, o := range r.outcomes() {
			c.finds[o.Identity]++
			c.known = c.known || !c.Swarm && c.finds[o.Identity] == knownFinds
		}
	}
	if c.Bug != "" && !r.NoVerdict() {
		c.hidden++
	}
	givenUp := c.Bug != "" && c.Runs == 0 && (c.hidden == knownBugTries || len(c.tries) == 2*knownBugTries)
	c.settled = c.settled || r.Refused || c.errors == maxErrors || givenUp
}

// Found reports whether the run found something wrong, be it promised or not.
func (r Run) Found() bool {
	return (r.Verdict == harness.Invalid || r.Verdict == harness.Allowed) && !r.Unrelated
}

package nights

import (
	"math/rand/v2"
	"slices"
)

// A failure that ends most runs hides the bugs that those runs would have met later. A night therefore skips most seeds
// that have the conditions of such a failure. It changes no run, so a seed still describes its whole run.

const (
	// minFinds is how often a failure must have occurred for its runs to say what it needs.
	minFinds = 3
	// sampleOdds says that one seed in so many is never skipped. Those keep measuring how frequent each failure is.
	sampleOdds = 8
	// maxEvidence is how many of a cell's first runs show which conditions to avoid.
	maxEvidence = 300
)

// Conditions returns what the run of a cell with a seed would have, such as its workload, its tuning and its kinds of
// fault.
type Conditions func(cell string, seed uint64) []string

// steering is what a [Queue] knows about the failures of one swarm in this night.
type steering struct {
	runs       []Run // with a verdict; their seeds were chosen without regard to their conditions, or are repeats
	conditions map[uint64][]string
	avoided    [][]string // for each frequent failure, the conditions that all its runs had
	learnedAt  int        // the number of runs that avoided is based on
	steered    map[uint64]bool
}

func isSample(seed uint64) bool { return rand.NewPCG(seed, sampleOdds).Uint64()%sampleOdds == 0 }

func (s *steering) add(r Run) {
	if !r.NoVerdict() && !r.Steered && len(s.runs) < maxEvidence {
		s.runs = append(s.runs, r)
	}
}

// learn updates the conditions to avoid.
func (s *steering) learn(conditionsOf func(seed uint64) []string) {
	if s.learnedAt == len(s.runs) {
		return
	}
	s.learnedAt = len(s.runs)
	remembered := func(seed uint64) []string {
		if s.conditions[seed] == nil {
			s.conditions[seed] = conditionsOf(seed)
		}
		return s.conditions[seed]
	}

	finds := map[Identity]int{}
	for _, r := range s.runs {
		for _, o := range r.outcomes() {
			if r.Failed() {
				finds[o.Identity]++
			}
		}
	}
	s.avoided = nil
	for id, count := range finds {
		if count >= minFinds {
			if shared, isWorthAvoiding := s.conditionsOfFailure(id, remembered); isWorthAvoiding {
				s.avoided = append(s.avoided, shared)
			}
		}
	}
}

// conditionsOfFailure returns what all runs with a failure had. That is worth avoiding if it takes a third of the runs,
// and half of those have the failure. Otherwise the failure leaves room for other bugs, which may need the same faults.
func (s *steering) conditionsOfFailure(id Identity, of func(uint64) []string) (shared []string, isWorthAvoiding bool) {
	isFirst := true
	for _, r := range s.runs {
		switch {
		case !r.Failed() || !r.shows(id):
		case isFirst:
			shared = slices.Clone(of(r.Seed))
			isFirst = false
		default:
			shared = slices.DeleteFunc(shared, func(c string) bool { return !slices.Contains(of(r.Seed), c) })
		}
	}

	var all, exposed, failed int
	for _, r := range s.runs {
		if r.Repeat { // it was chosen because it fails
			continue
		}
		all++
		if hasAll(of(r.Seed), shared) {
			exposed++
		}
		if r.Failed() && r.shows(id) {
			failed++
		}
	}
	return shared, failed >= minFinds && 3*exposed >= all && 2*failed >= exposed
}

func hasAll(conditions, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(c string) bool { return !slices.Contains(conditions, c) })
}

// steeredSeed returns the next new seed of a cell that is a sample, or avoids its frequent failures.
func (q *Queue) steeredSeed(c *queued) uint64 {
	// A fixed number of runs is a measurement, and only the seeds of a swarm differ in their conditions.
	if q.Conditions == nil || q.runs > 0 || !c.Swarm || !c.dependsOnSeed() {
		return c.newSeed()
	}
	conditionsOf := func(seed uint64) []string { return q.Conditions(c.Name, seed) }
	c.steering.learn(conditionsOf)

	for ; ; c.next++ {
		seed := c.newSeed()
		if len(c.steering.avoided) == 0 || isSample(seed) {
			return seed
		}
		conditions := conditionsOf(seed)
		if !slices.ContainsFunc(c.steering.avoided, func(avoided []string) bool { return hasAll(conditions, avoided) }) {
			c.steering.steered[seed] = true
			return seed
		}
	}
}

// IsSteered reports whether a seed of a cell was chosen because it avoids a frequent failure.
func (q *Queue) IsSteered(cell string, seed uint64) bool {
	return slices.ContainsFunc(q.cells, func(c *queued) bool { return c.Name == cell && c.steering.steered[seed] })
}

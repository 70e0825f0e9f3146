package nights

import (
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/stats"
)

// falseAlarms is the fraction of nights in which some rate may seem to have risen by chance.
const falseAlarms = 0.01

// Rise is a significant increase in the rate of an outcome in one test.
type Rise struct {
	Cell string `json:"cell"`
	Runs int    `json:"runs"`
	Of   int    `json:"of"`
	// UsualRuns and UsualOf count the earlier nights since the rate last changed.
	UsualRuns int `json:"usual_runs"`
	UsualOf   int `json:"usual_of"`
}

// sample counts the runs with new seeds that one test had in one night.
type sample struct {
	night             string
	format            string // of its runs
	isUnreported      bool   // at the start of tonight
	verdicts, unknown int
	hits              map[Identity]int
}

// rateOf returns the rate of a failure among the runs with a verdict, or that of a cause among those and the inconclusive ones.
func (s *sample) rateOf(o Observation) stats.Rate {
	rate := stats.Rate{Hits: s.hits[o.Identity], Runs: s.verdicts}
	if o.Cause != "" {
		rate.Runs += s.unknown
	}
	return rate
}

// rates has the samples of each test, in the order of their nights.
type rates struct {
	tonight string
	byCell  map[string][]*sample
	// threshold is the probability below which two rates differ. It allows for the number of rates that a night compares.
	threshold float64
}

// ratesOf counts a history that is sorted by night, and ends with tonight.
func ratesOf(history []Run, tonight string) rates {
	all := rates{tonight: tonight, byCell: map[string][]*sample{}}
	for i := range history {
		r := &history[i]
		if r.isChosen() || r.Bug != "" || r.Verdict == harness.Error {
			continue
		}
		samples := all.byCell[r.Cell]
		if len(samples) == 0 || samples[len(samples)-1].night != r.Night {
			samples = append(samples, &sample{night: r.Night, format: r.Format, hits: map[Identity]int{}})
			all.byCell[r.Cell] = samples
		}
		s := samples[len(samples)-1]
		s.add(r)
		s.isUnreported = s.isUnreported || r.isUnreportedAt(tonight)
	}

	comparisons := 0
	for _, samples := range all.byCell {
		if samples[len(samples)-1].night != tonight {
			continue
		}
		seen := map[Identity]int{}
		for _, s := range samples {
			maps.Copy(seen, s.hits)
		}
		comparisons += len(seen)
	}
	all.threshold = falseAlarms / float64(max(comparisons, 1))
	return all
}

func (s *sample) add(r *Run) {
	if r.NoVerdict() {
		s.unknown += r.count()
	} else {
		s.verdicts += r.count()
	}
	if r.isTracked() {
		for _, o := range r.outcomes() {
			s.hits[o.Identity] += r.count()
		}
	}
}

func sum(a, b stats.Rate) stats.Rate { return stats.Rate{Hits: a.Hits + b.Hits, Runs: a.Runs + b.Runs} }

// pooled returns the rate of an outcome in some tests together, tonight and in all earlier nights.
func (all rates) pooled(o Observation, cells map[string]bool) (tonight, before stats.Rate) {
	for cell := range cells {
		for _, s := range all.byCell[cell] {
			if s.night == all.tonight {
				tonight = sum(tonight, s.rateOf(o))
			} else {
				before = sum(before, s.rateOf(o))
			}
		}
	}
	return tonight, before
}

// riseOf returns the most significant rise of an outcome in some tests, and the confidence that it is one. Without any, that is 0.
// Each test is compared by itself, because the tests' shares of the runs differ from night to night.
func (all rates) riseOf(o Observation, cells map[string]bool, after string) (rise Rise, confidence float64) {
	lowest := all.threshold
	for _, cell := range slices.Sorted(maps.Keys(cells)) {
		samples := all.byCell[cell]
		if len(samples) == 0 || samples[len(samples)-1].night != all.tonight {
			continue
		}
		now := samples[len(samples)-1].rateOf(o)
		usual := all.usualRate(o, samples, after)
		if p := now.ChanceAgainst(usual); p < lowest {
			lowest = p
			rise = Rise{Cell: cell, Runs: now.Hits, Of: now.Runs, UsualRuns: usual.Hits, UsualOf: usual.Runs}
			confidence = 1 - p
		}
	}
	return rise, confidence
}

// usualRate adds up the samples before the last one, from the night in which the outcome appeared or its rate last changed. A rise is
// therefore news only once. The nights up to the one called after do not count, because the outcome has been fixed since.
func (all rates) usualRate(o Observation, samples []*sample, after string) (usual stats.Rate) {
	last := samples[len(samples)-1]
	for _, s := range samples[:len(samples)-1] {
		rate := s.rateOf(o)
		switch {
		case s.night <= after || s.isUnreported:
		case s.format != last.format: // its release chose other faults, and had other rules for a verdict
		case usual.Hits == 0 && rate.Hits > 0, min(rate.ChanceAgainst(usual), usual.ChanceAgainst(rate)) < all.threshold:
			usual = rate
		default:
			usual = sum(usual, rate)
		}
	}
	return usual
}

package comparereport

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The runs of one setting share a machine with other runs, and their median latencies often differ by a factor of two. One setting
// therefore counts as slower than another only if all of its runs were slower by a margin, which is wider if there are too few runs to show
// the spread.
const (
	latencyMargin        = 1.5
	latencyMarginFewRuns = 3
	enoughLatencyRuns    = 3
)

// latencyBand is the range of write latencies that the runs of a setting leave open, in milliseconds.
type latencyBand struct{ low, high float64 }

func (c *Compared) latencyBand() latencyBand {
	if len(c.writes) == 0 {
		return latencyBand{}
	}
	margin := latencyMargin
	if len(c.writes) < enoughLatencyRuns {
		margin = latencyMarginFewRuns
	}
	each := math.Sqrt(margin) // either band has its part of the margin
	return latencyBand{slices.Min(c.writes) / each, slices.Max(c.writes) * each}
}

func (b latencyBand) overlaps(other latencyBand) bool {
	return b.low <= other.high && other.low <= b.high
}

// latencyTies returns the largest groups of some settings in which no write latency differs from another by more than the noise, the fastest
// first. A setting can be in several.
func latencyTies(settings []*Compared) (ties [][]*Compared) {
	measured := slices.DeleteFunc(slices.Clone(settings), func(t *Compared) bool { return t.Metrics[runreport.MetricWriteLatency].Text == "" })
	slices.SortStableFunc(measured, func(a, b *Compared) int { return cmp.Compare(a.latencyBand().high, b.latencyBand().high) })

	// The bands of a group share a point, which can be moved up to the end of one of them.
	var previous []*Compared
	for _, t := range measured {
		point := latencyBand{t.latencyBand().high, t.latencyBand().high}
		group := slices.DeleteFunc(slices.Clone(measured), func(other *Compared) bool { return !other.latencyBand().overlaps(point) })
		isNew := slices.ContainsFunc(group, func(other *Compared) bool { return !slices.Contains(previous, other) })
		if len(group) > 1 && isNew {
			slices.SortFunc(group, comparePositions)
			ties = append(ties, group)
			previous = group
		}
	}
	return ties
}

// tiedSettings returns the earlier settings of a target's product whose write latency is within the noise of its own, in their order.
func (c *Comparison) tiedSettings(t *Compared) []*Compared {
	tied := slices.DeleteFunc(slices.Clone(c.Targets), func(other *Compared) bool {
		isEarlierSetting := t.Product != "" && other.Product == t.Product && other.position < t.position
		isMeasured := other.Metrics[runreport.MetricWriteLatency].Text != "" && t.Metrics[runreport.MetricWriteLatency].Text != ""
		return !isEarlierSetting || !isMeasured || !other.latencyBand().overlaps(t.latencyBand())
	})
	slices.SortFunc(tied, comparePositions)
	return tied
}

// noiseText names the settings whose write latencies cannot be told apart, or returns "". It compares the best settings of the products, and
// the settings of each product.
func (c *Comparison) noiseText() string {
	ties := latencyTies(c.bestSettings(func(*Compared) bool { return true }))
	for _, p := range c.products() {
		ties = append(ties, latencyTies(p.settings)...)
	}

	var groups []string
	for _, tie := range ties {
		groups = append(groups, prose.And(namesOf(tie)))
	}
	if len(groups) == 0 {
		return ""
	}
	return "Write latencies within the noise of each other: " + strings.Join(groups, "; ") + "."
}

func namesOf(targets []*Compared) (names []string) {
	for _, t := range targets {
		names = append(names, layout.TargetName(t.Target))
	}
	return names
}

// alike reports whether the means of two samples differ by no more than their noise and the slack explain.
func alike(a, b []float64, slack float64) bool {
	if len(a) < 2 || len(b) < 2 {
		return false
	}
	noise := math.Sqrt(variance(a)/float64(len(a)) + variance(b)/float64(len(b)))
	return math.Abs(runreport.Mean(a)-runreport.Mean(b)) <= 2*noise+slack
}

func variance(values []float64) float64 {
	m, sum := runreport.Mean(values), 0.0
	for _, v := range values {
		sum += (v - m) * (v - m)
	}
	return sum / float64(len(values)-1)
}

func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[len(values)/2]
}

package report

import (
	"math"

	"github.com/capsize-dev/capsize/harness/internal/correctness"
	"github.com/capsize-dev/capsize/internal/prose"
)

// tradeoffPlot places each target by its write outage and its verdict. Each point has a line of its own within its band, so labels never
// overlap at any width.
type tradeoffPlot struct {
	Bands   []plotBand
	Ticks   []placed
	Limit   *placed // the longest outage that the use accepts
	Omitted string  // the targets without a verdict or an outage
}

type plotBand struct {
	Title, Class string
	Points       []plotPoint
}

type plotPoint struct {
	Target    string
	X         string // in percent
	LabelLeft bool
	Outage    link
}

// The axis is logarithmic and fixed, so a point is at the same place in every comparison.
const (
	longestOnAxisMS = 100_000
	axisLength      = 80 // in percent
	untilHealedAt   = 95
)

// outagePosition returns where an outage is on the axis, in percent.
func outagePosition(ms float64) float64 {
	if math.IsInf(ms, 1) {
		return untilHealedAt
	}
	ms = min(max(ms, instantMS), longestOnAxisMS)
	return axisLength * math.Log(ms/instantMS) / math.Log(float64(longestOnAxisMS)/instantMS)
}

// plot returns nil if no target has a point.
func (c *Comparison) plot() *tradeoffPlot {
	var points [correctness.NoVerdict][]plotPoint
	var omitted []string
	for _, t := range c.Targets {
		outage, hasSides := t.Metrics[metricOutage]
		if !hasSides || !t.assessed.Verdict.IsDecided() {
			omitted = append(omitted, targetName(t.Target))
			continue
		}
		x := outagePosition(outage.value)
		point := plotPoint{Target: targetName(t.Target), X: num(x), LabelLeft: x > 50, Outage: c.metricLink(outage)}
		if math.IsInf(outage.value, 1) {
			point.Outage.Text = untilHealed // its lower bound would look shorter than the outages to its left
		}
		points[t.assessed.Verdict] = append(points[t.assessed.Verdict], point)
	}
	if len(omitted) == len(c.Targets) {
		return nil
	}

	plot := &tradeoffPlot{Omitted: prose.And(omitted)}
	for g := range correctness.NoVerdict {
		if len(points[g]) > 0 || g == correctness.Correct { // an empty band shows that nothing was correct
			plot.Bands = append(plot.Bands, plotBand{groups[g].name, groups[g].class, points[g]})
		}
	}
	for _, ms := range []float64{instantMS, 1000, 3000, 10_000, 30_000, longestOnAxisMS} {
		plot.Ticks = append(plot.Ticks, placed{num(outagePosition(ms)), num(ms/1000) + " s"})
	}
	plot.Ticks = append(plot.Ticks, placed{num(untilHealedAt), untilHealed})
	if c.MaxOutageMS > 0 {
		plot.Limit = &placed{num(outagePosition(c.MaxOutageMS)), "limit: " + span(c.MaxOutageMS)}
	}
	return plot
}

package report

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/prose"
)

// tradeoffPlot places each target by its availability and by the consistency that was observed. Each point has a line of its own
// within its band, so labels never overlap at any width.
type tradeoffPlot struct {
	Bands []plotBand
	// Majority is the percentage of the clients that were on the majority side, or "" if it differs between the targets.
	Majority string
	Omitted  string // the targets without a verdict or a measurement
}

type plotBand struct {
	Title, Class string
	Points       []plotPoint
}

type plotPoint struct {
	Target       string
	X            string // in percent
	LabelLeft    bool
	Unpromised   bool
	Availability link
	Note         []link
}

func (c *Comparison) plot() *tradeoffPlot {
	bands := []plotBand{
		noAnomaly:        {Title: "No anomalies", Class: "valid"},
		toleratedAnomaly: {Title: "Tolerated anomalies", Class: "slow"},
		incorrectResult:  {Title: "Incorrect results", Class: "allowed"},
		lostWrite:        {Title: "Lost writes", Class: "violation"},
	}
	var omitted, majorities []string
	for _, t := range c.Targets {
		if t.tradeoff.group >= incorrectUnmeasured {
			omitted = append(omitted, targetName(t.Target))
			continue
		}
		band := &bands[t.tradeoff.level]
		band.Points = append(band.Points, c.pointOf(t))
		majorities = append(majorities, majorityPercent(t.measured[0]))
	}
	if len(omitted) == len(c.Targets) {
		return nil
	}

	plot := &tradeoffPlot{Omitted: prose.And(omitted)}
	if len(slices.Compact(majorities)) == 1 && c.terms() == partitionTerms {
		plot.Majority = majorities[0]
	}
	for level, band := range bands {
		// These two bands are drawn even if they are empty, so that the axis always has a good and a bad end.
		if len(band.Points) > 0 || level == int(noAnomaly) || level == int(incorrectResult) {
			plot.Bands = append(plot.Bands, band)
		}
	}
	return plot
}

func (c *Comparison) pointOf(t *Compared) plotPoint {
	availability := t.Metrics[metricAvailability]
	point := plotPoint{
		Target:       targetName(t.Target),
		X:            num(100 * availability.value),
		LabelLeft:    availability.value > 0.45,
		Unpromised:   t.tradeoff.level < incorrectResult && len(t.unpromised()) > 0,
		Availability: c.link(availability),
	}
	switch {
	case t.tradeoff.anomaly != nil:
		point.Note = c.links(t.tradeoff.anomaly.text())
	case t.Metrics[metricOutage].Text != "":
		point.Note = c.links(t.availabilityText(c.terms()))
	}
	return point
}

// majorityPercent returns the availability of a cluster that serves the whole majority side and nothing else, or "" if the
// clients are all on one side.
func majorityPercent(in Input) string {
	kinds := during(in, measuredFaults(in))
	minority := sum(kinds[0][0], kinds[1][0]).total().Seconds()
	majority := sum(kinds[0][1], kinds[1][1]).total().Seconds()
	if minority == 0 || majority == 0 {
		return ""
	}
	return num(100 * majority / (minority + majority))
}

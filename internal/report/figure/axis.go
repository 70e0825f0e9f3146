package figure

import (
	"fmt"

	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Axis places the times of a load on a chart. A lull gets only a narrow gap, so that a long wait does not squeeze the
// faults into a corner. All values are milliseconds. The page's script has the same function.
type Axis struct {
	Lulls   [][2]float64 `json:",omitempty"`
	Gap     float64      // the length that each lull gets
	loadEnd float64
}

// AxisOf returns the axis of a run's charts.
func AxisOf(in Input) Axis {
	a := Axis{loadEnd: layout.Milliseconds(LoadLength(in))}
	for _, lull := range facts.Lulls(in.History, in.Info) {
		a.Lulls = append(a.Lulls, [2]float64{layout.Milliseconds(lull.From), layout.Milliseconds(lull.To)})
	}
	const gapFraction, widestGap = 0.03, 5000
	a.Gap = max(min(gapFraction*a.Length(), widestGap), 1)
	return a
}

// At returns the position of a time.
func (a Axis) At(ms float64) float64 {
	position := ms
	for _, lull := range a.Lulls {
		length := lull[1] - lull[0]
		position -= min(max(ms-lull[0], 0), length) * (1 - a.Gap/length)
	}
	return position
}

// Length returns the position of the load's end.
func (a Axis) Length() float64 { return a.At(a.loadEnd) }

// Fraction returns the position of a time as a fraction of the whole.
func (a Axis) Fraction(ms float64) float64 { return a.At(ms) / a.Length() }

// Note says which times the chart shortens, or returns "".
func (a Axis) Note() string {
	var periods []string
	for _, lull := range a.Lulls {
		periods = append(periods, fmt.Sprintf("from %s to %s", layout.TimeAt(lull[0]), layout.TimeAt(lull[1])))
	}
	if periods == nil {
		return ""
	}
	return "No request was sent " + prose.Listed(periods, 3) + ". The chart shortens that time."
}

// ticks places round times on the axis, except in a lull.
func (a Axis) ticks() (ticks []placed) {
	step := layout.RoundStep(a.Length() / 6)
	last := -step
	for at := 0.0; a.Fraction(at) < 0.92; at += step {
		isIdle := a.At(at+step)-a.At(at) < step/2
		if !isIdle && a.At(at)-last > step/2 {
			last = a.At(at)
			ticks = append(ticks, placed{layout.Coordinate(100 * a.Fraction(at)), layout.Coordinate(at/1000) + " s"})
		}
	}
	return ticks
}

package comparereport

import (
	"strings"

	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

// pictureRow shows who a setting served over time.
type pictureRow struct {
	Target string
	Link   string // to the run in the picture
	Sides  [len(runreport.BothSides)]pictureSide
}

// pictureSide has a strip for the reads and one for the writes. Without any, Note says why.
type pictureSide struct {
	Strips []pictureStrip
	Note   string
}

type pictureStrip struct {
	Kind       string
	Paths      [availability.Slow + 1]string
	Faults     []figure.Rectangle
	Served     link
	WrongClass string // the color of its wrong responses
}

// The strips begin an eighth of the fault's length before it, and end three eighths after it. The faults of all rows then line up, even if
// their lengths differ.
const (
	stripParts              = 120
	partsBefore, partsAfter = 10, 30
)

// picture has the rows of each product.
func (c *Comparison) picture() (all [][]pictureRow) {
	for _, p := range c.products() {
		var rows []pictureRow
		for _, t := range p.settings {
			rows = append(rows, c.pictureRow(t))
		}
		all = append(all, rows)
	}
	return all
}

func (c *Comparison) pictureRow(t *Compared) pictureRow {
	row := pictureRow{Target: layout.TargetName(t.Target), Link: c.href(t.Shown)}
	for _, of := range runreport.BothSides {
		for _, kind := range availability.Kinds {
			if t.hasKind(kind) {
				row.Sides[of].Strips = append(row.Sides[of].Strips, c.pictureStrip(t, of, kind))
			}
		}
		if note := t.whyNoStrips(of); note != "" {
			row.Sides[of] = pictureSide{Note: note}
		}
	}
	return row
}

// hasKind reports whether any node was sent operations of a kind in the run that is shown. A workload of locks has no reads.
func (c *Compared) hasKind(kind availability.Kind) bool {
	return c.service.Timeline.Tally(runreport.OtherSide.Nodes(nil), kind, 0, c.service.LoadEnd).Tried() > 0
}

// whyNoStrips returns "" if a side had clients in the run that is shown.
func (c *Compared) whyNoStrips(of runreport.Side) string {
	switch {
	case c.Runs == 0:
		return "no run"
	case c.service.Timeline.Count(of.Nodes(runreport.AffectedAt(c.service.Faults, 0))) == 0:
		return "no clients"
	}
	return ""
}

func (c *Comparison) pictureStrip(t *Compared, of runreport.Side, kind availability.Kind) pictureStrip {
	s := t.service
	w := s.FaultWindow()
	if len(s.Faults) > 0 {
		part := w.Length() / (stripParts - partsBefore - partsAfter)
		w = runreport.Window{From: w.From - partsBefore*part, To: w.To + partsAfter*part}
	}

	served, _ := s.Reading(of, kind)
	served.Folder = t.Shown
	strip := pictureStrip{Kind: runreport.KindNames[kind], Served: c.metricLink(served), WrongClass: dataClasses[dataStaleOrWrong]}
	if kind == availability.Writes && dataOutcomeOf(t.shown.Results.Findings...) == dataLost {
		strip.WrongClass = dataClasses[dataLost]
	}

	states := s.Strip(of, kind, w, stripParts)
	var paths [len(strip.Paths)]strings.Builder
	figure.DrawRuns(paths[:], stripParts, 0, 1, func(part int) int { return int(states[part]) })
	for state := range paths {
		strip.Paths[state] = paths[state].String()
	}

	scale := stripParts / float64(max(w.Length(), 1))
	for _, f := range s.Faults {
		during := s.WindowOf(f)
		strip.Faults = append(strip.Faults, figure.Rectangle{
			X: layout.Coordinate(scale * float64(during.From-w.From)),
			W: layout.Coordinate(scale * float64(during.Length())),
		})
	}
	return strip
}

// stripLegend explains the characters of [stripText].
const stripLegend = "o served, s slow, . not served, X wrong or lost"

var stateCharacters = map[availability.State]byte{
	runreport.Untried: ' ', availability.Unserved: '.', availability.Served: 'o', availability.Slow: 's', availability.Wrong: 'X',
}

func stripText(states []availability.State) string {
	text := make([]byte, len(states))
	for i, state := range states {
		text[i] = stateCharacters[state]
	}
	return string(text)
}

package report

import (
	"strings"

	"github.com/capsize-dev/capsize/harness/internal/availability"
)

// pictureRow shows who a setting served over time.
type pictureRow struct {
	Target string
	Link   string // to the run in the picture
	Sides  [len(bothSides)]pictureSide
}

// pictureSide has a strip for the reads and one for the writes. Without any, Note says why.
type pictureSide struct {
	Strips []pictureStrip
	Note   string
}

type pictureStrip struct {
	Kind       string
	Paths      [availability.Slow + 1]string
	Faults     []rectangle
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
	row := pictureRow{Target: targetName(t.Target), Link: c.href(t.Shown)}
	for _, of := range bothSides {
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
	return c.service.timeline.Tally(otherSide.nodes(nil), kind, 0, c.service.loadEnd).Tried() > 0
}

// whyNoStrips returns "" if a side had clients in the run that is shown.
func (c *Compared) whyNoStrips(of side) string {
	switch {
	case c.Runs == 0:
		return "no run"
	case c.service.timeline.Count(of.nodes(affectedAt(c.service.faults, 0))) == 0:
		return "no clients"
	}
	return ""
}

func (c *Comparison) pictureStrip(t *Compared, of side, kind availability.Kind) pictureStrip {
	s := t.service
	w := s.faultWindow()
	if len(s.faults) > 0 {
		part := w.length() / (stripParts - partsBefore - partsAfter)
		w = window{w.from - partsBefore*part, w.to + partsAfter*part}
	}

	served, _ := s.reading(of, kind)
	served.Folder = t.Shown
	strip := pictureStrip{Kind: kindNames[kind], Served: c.metricLink(served), WrongClass: dataClasses[dataStaleOrWrong]}
	if kind == availability.Writes && dataOutcomeOf(t.shown.Results.Findings...) == dataLost {
		strip.WrongClass = dataClasses[dataLost]
	}

	states := s.strip(of, kind, w, stripParts)
	var paths [len(strip.Paths)]strings.Builder
	drawRuns(paths[:], stripParts, 0, 1, func(part int) int { return int(states[part]) })
	for state := range paths {
		strip.Paths[state] = paths[state].String()
	}

	scale := stripParts / float64(max(w.length(), 1))
	for _, f := range s.faults {
		during := s.windowOf(f)
		strip.Faults = append(strip.Faults, rectangle{X: num(scale * float64(during.from-w.from)), W: num(scale * float64(during.length()))})
	}
	return strip
}

package report

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/internal/availability"
)

// side is one of the two groups of nodes during a fault.
type side int

const (
	hitSide side = iota // the nodes that the fault affected, such as the minority of a partition
	otherSide
)

var bothSides = [...]side{hitSide, otherSide}

// nodes selects the side's nodes, given those that a fault affected.
func (s side) nodes(affected []string) availability.Nodes {
	hit, others := availability.Sides(affected)
	if s == hitSide {
		return hit
	}
	return others
}

var kindNames = [...]string{availability.Reads: "reads", availability.Writes: "writes"}

// servedMetrics has the name of the metric for each side and kind. It includes slow responses.
var servedMetrics = [...][len(availability.Kinds)]string{
	hitSide:   {"minority_reads_responded", "minority_writes_responded"},
	otherSide: {"majority_reads_responded", "majority_writes_responded"},
}

// timelyMetrics are like servedMetrics, but leave out slow responses. Only the JSON has them.
var timelyMetrics = [...][len(availability.Kinds)]string{
	hitSide:   {"minority_reads_served", "minority_writes_served"},
	otherSide: {"majority_reads_served", "majority_writes_served"},
}

// service says who was served in a run, during its measured faults.
type service struct {
	timeline availability.Timeline
	faults   []harness.FaultResult // see measuredFaults
	loadEnd  time.Duration
}

func serviceOf(in Input) service {
	return service{in.Results.Timeline(in.History, in.Info), measuredFaults(in), loadLength(in)}
}

// window is a part of a run's time.
type window struct{ from, to time.Duration }

func (w window) length() time.Duration { return w.to - w.from }

// without returns the window without a fraction at its beginning.
func (w window) without(fraction float64) window {
	return window{w.from + time.Duration(fraction*float64(w.length())), w.to}
}

// windowOf rounds the start up, because results have whole microseconds, and the time just before a fault must not count.
func (s service) windowOf(f harness.FaultResult) window {
	return window{duration(f.StartMS) + 2*time.Microsecond, duration(healed(f, milliseconds(s.loadEnd)))}
}

// faultWindow lasts from the first fault to the last heal. Without faults, it is the whole load.
func (s service) faultWindow() window {
	if len(s.faults) == 0 {
		return window{0, s.loadEnd}
	}
	return window{s.windowOf(s.faults[0]).from, s.windowOf(s.faults[len(s.faults)-1]).to}
}

// tally adds up the faults, without the given fraction at the beginning of each. Without faults, it adds up the whole load.
func (s service) tally(of side, kind availability.Kind, skipped float64) (total availability.Tally) {
	faults := s.faults
	if len(faults) == 0 {
		faults = []harness.FaultResult{{}}
	}
	for _, f := range faults {
		w := s.windowOf(f).without(skipped)
		total = total.Plus(s.timeline.Tally(of.nodes(f.Nodes), kind, w.from, w.to))
	}
	return total
}

// reading returns the fraction of the faults in which a side served one kind, however slowly, if that was tried.
func (s service) reading(of side, kind availability.Kind) (r Reading, wasTried bool) {
	t := s.tally(of, kind, 0)
	served := responded(t)
	r = Reading{Text: percent(served), value: value(served)}
	if slow := t.Fraction(availability.Slow); isNotable(slow) {
		r.Detail = percent(slow) + " slow"
	}
	return r, served != nil
}

// responded returns the fraction of the time with responses of any kind, or nil if nothing was tried.
func responded(t availability.Tally) *float64 {
	return t.Fraction(availability.Served, availability.Wrong, availability.Slow)
}

func isMostlySlow(t availability.Tally) bool {
	return t[availability.Slow] > t[availability.Served]+t[availability.Wrong]
}

// isNotable reports whether a fraction of slow responses is worth its space in a report.
func isNotable(slow *float64) bool { return value(slow) >= 0.01 }

// untried is the state of a part of a strip in which nothing was tried.
const untried availability.State = -1

// strip divides a window into parts of equal length, and returns the state of each. A wrong response is always visible.
func (s service) strip(of side, kind availability.Kind, w window, parts int) []availability.State {
	states := make([]availability.State, parts)
	step := w.length() / time.Duration(parts)
	for i := range states {
		from := w.from + time.Duration(i)*step
		nodes := of.nodes(affectedAt(s.faults, from))
		switch t := s.timeline.Tally(nodes, kind, from, from+step); {
		case t.Tried() == 0:
			states[i] = untried
		case t[availability.Wrong] > 0:
			states[i] = availability.Wrong
		case t[availability.Unserved] > t[availability.Served]+t[availability.Slow]:
			states[i] = availability.Unserved
		case isMostlySlow(t):
			states[i] = availability.Slow
		default:
			states[i] = availability.Served
		}
	}
	return states
}

// affectedAt returns the nodes of the last fault that had begun at a time, or before all faults, those of the first.
func affectedAt(faults []harness.FaultResult, at time.Duration) (nodes []string) {
	for i, f := range faults {
		if i == 0 || duration(f.StartMS) <= at {
			nodes = f.Nodes
		}
	}
	return nodes
}

// stripLegend explains the characters of [stripText].
const stripLegend = "o served, s slow, . not served, X wrong or lost"

var stateCharacters = map[availability.State]byte{
	untried: ' ', availability.Unserved: '.', availability.Served: 'o', availability.Slow: 's', availability.Wrong: 'X',
}

func stripText(states []availability.State) string {
	text := make([]byte, len(states))
	for i, state := range states {
		text[i] = stateCharacters[state]
	}
	return string(text)
}

// fractions has a fraction of the time for the reads and for the writes of one side. A kind that was not tried is nil.
type fractions [len(availability.Kinds)]*float64

// unserved has the time in which one side was unavailable, and the further time in which it responded slowly.
type unserved struct{ down, slow fractions }

// unservedDuring returns the mean of some faults, in which longer ones count for more.
func unservedDuring(of side, faults ...harness.FaultResult) (u unserved) {
	onSide := func(s harness.Sides) *float64 { return [...]*float64{hitSide: s.Hit, otherSide: s.Others}[of] }
	for _, kind := range availability.Kinds {
		var downMS, slowMS, totalMS float64
		for _, f := range faults {
			timely, slow := f.Served.Reads, f.Served.SlowReads
			if kind == availability.Writes {
				timely, slow = f.Served.Writes, f.Served.SlowWrites
			}
			if onSide(timely) == nil || f.EndMS == nil {
				continue
			}
			lengthMS := *f.EndMS - f.StartMS
			downMS += remainder(*onSide(timely), value(onSide(slow))) * lengthMS
			slowMS += value(onSide(slow)) * lengthMS
			totalMS += lengthMS
		}
		if totalMS > 0 {
			u.down[kind] = new(downMS / totalMS)
			u.slow[kind] = new(slowMS / totalMS)
		}
	}
	return u
}

// remainder returns what two fractions leave of the whole. It drops the rounding error, which would be shown as "<0.1%".
func remainder(a, b float64) float64 {
	const precision = 1e12
	return math.Round((1-a-b)*precision) / precision
}

func (u unserved) wasTried() bool { return u != unserved{} }

func (u unserved) wasSlow() bool { return slices.ContainsFunc(u.slow[:], isNotable) }

// pair returns a text such as "0% / 100%".
func (f fractions) pair() string {
	if f == (fractions{}) {
		return "–"
	}
	return percent(f[availability.Reads]) + " / " + percent(f[availability.Writes])
}

// labelled returns texts such as "reads 0%" or "writes 10% (another 80% slow)", for the kinds that were tried.
func (u unserved) labelled() (texts []string) {
	for kind, down := range u.down {
		if down == nil {
			continue
		}
		text := kindNames[kind] + " " + percent(down)
		if isNotable(u.slow[kind]) {
			text += " (another " + percent(u.slow[kind]) + " slow)"
		}
		texts = append(texts, text)
	}
	if len(texts) == 0 {
		return []string{"–"}
	}
	return texts
}

// longOutageText describes the long outage of a run in a sentence, or returns "".
func longOutageText(r harness.Results) string {
	if r.LongOutage == nil {
		return ""
	}
	at := slices.IndexFunc(r.Faults, func(f harness.FaultResult) bool { return f.ID == r.LongOutage.Fault })
	if at < 0 {
		return ""
	}

	f := r.Faults[at]
	length := span(value(f.Served.StoppedMS))
	if f.Served.UntilHeal {
		length += ", until the heal"
	}
	return fmt.Sprintf("Long outage: during %s, the healthy majority served no writes for %s. A failover should take at most %s.",
		faultText(f), length, span(r.LongOutage.FailoverMS))
}

package runreport

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// Side is one of the two groups of nodes during a fault.
type Side int

// The sides.
const (
	HitSide Side = iota // the nodes that the fault affected, such as the minority of a partition
	OtherSide
)

// BothSides lists the sides in the order in which reports show them.
var BothSides = [...]Side{HitSide, OtherSide}

// Nodes selects the side's nodes, given those that a fault affected.
func (s Side) Nodes(affected []string) availability.Nodes {
	hit, others := availability.Sides(affected)
	if s == HitSide {
		return hit
	}
	return others
}

// KindNames has the name of each kind of operation.
var KindNames = [...]string{availability.Reads: "reads", availability.Writes: "writes"}

// ServedMetrics has the name of the metric for each side and kind. It includes slow responses.
var ServedMetrics = [...][len(availability.Kinds)]string{
	HitSide:   {"minority_reads_responded", "minority_writes_responded"},
	OtherSide: {"majority_reads_responded", "majority_writes_responded"},
}

// timelyMetrics are like ServedMetrics, but leave out slow responses. Only the JSON has them.
var timelyMetrics = [...][len(availability.Kinds)]string{
	HitSide:   {"minority_reads_served", "minority_writes_served"},
	OtherSide: {"majority_reads_served", "majority_writes_served"},
}

// Service says who was served in a run, during its measured faults.
type Service struct {
	Timeline availability.Timeline
	Faults   []record.FaultResult // see MeasuredFaults
	LoadEnd  time.Duration
}

// ServiceOf measures who was served in a run.
func ServiceOf(in figure.Input) Service {
	return Service{in.Results.Timeline(in.History, in.Info), MeasuredFaults(in), figure.LoadLength(in)}
}

// Window is a part of a run's time.
type Window struct{ From, To time.Duration }

// Length returns the duration of the window.
func (w Window) Length() time.Duration { return w.To - w.From }

// without returns the window without a fraction at its beginning.
func (w Window) without(fraction float64) Window {
	return Window{w.From + time.Duration(fraction*float64(w.Length())), w.To}
}

// WindowOf rounds the start up, because results have whole microseconds, and the time just before a fault must not count.
func (s Service) WindowOf(f record.FaultResult) Window {
	return Window{layout.Duration(f.StartMS) + 2*time.Microsecond, layout.Duration(figure.HealTime(f, layout.Milliseconds(s.LoadEnd)))}
}

// FaultWindow lasts from the first fault to the last heal. Without faults, it is the whole load.
func (s Service) FaultWindow() Window {
	if len(s.Faults) == 0 {
		return Window{0, s.LoadEnd}
	}
	return Window{s.WindowOf(s.Faults[0]).From, s.WindowOf(s.Faults[len(s.Faults)-1]).To}
}

// Tally adds up the faults, without the given fraction at the beginning of each. Without faults, it adds up the whole load.
func (s Service) Tally(of Side, kind availability.Kind, skipped float64) (total availability.Tally) {
	faults := s.Faults
	if len(faults) == 0 {
		faults = []record.FaultResult{{}}
	}
	for _, f := range faults {
		w := s.WindowOf(f).without(skipped)
		total = total.Plus(s.Timeline.Tally(of.Nodes(f.Nodes), kind, w.From, w.To))
	}
	return total
}

// Reading returns the fraction of the faults in which a side served one kind, however slowly, if that was tried.
func (s Service) Reading(of Side, kind availability.Kind) (r Reading, wasTried bool) {
	t := s.Tally(of, kind, 0)
	served := Responded(t)
	r = Reading{Text: layout.Percent(served), value: layout.OrZero(served)}
	if slow := t.Fraction(availability.Slow); isNotable(slow) {
		r.Detail = layout.Percent(slow) + " slow"
	}
	return r, served != nil
}

// Responded returns the fraction of the time with responses of any kind, or nil if nothing was tried.
func Responded(t availability.Tally) *float64 {
	return t.Fraction(availability.Served, availability.Wrong, availability.Slow)
}

func isMostlySlow(t availability.Tally) bool {
	return t[availability.Slow] > t[availability.Served]+t[availability.Wrong]
}

// isNotable reports whether a fraction of slow responses is worth its space in a report.
func isNotable(slow *float64) bool { return layout.OrZero(slow) >= 0.01 }

// Untried is the state of a part of a strip in which nothing was tried.
const Untried availability.State = -1

// Strip divides a window into parts of equal length, and returns the state of each. A wrong response is always visible.
func (s Service) Strip(of Side, kind availability.Kind, w Window, parts int) []availability.State {
	states := make([]availability.State, parts)
	step := w.Length() / time.Duration(parts)
	for i := range states {
		from := w.From + time.Duration(i)*step
		nodes := of.Nodes(AffectedAt(s.Faults, from))
		switch t := s.Timeline.Tally(nodes, kind, from, from+step); {
		case t.Tried() == 0:
			states[i] = Untried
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

// AffectedAt returns the nodes of the last fault that had begun at a time, or before all faults, those of the first.
func AffectedAt(faults []record.FaultResult, at time.Duration) (nodes []string) {
	for i, f := range faults {
		if i == 0 || layout.Duration(f.StartMS) <= at {
			nodes = f.Nodes
		}
	}
	return nodes
}

// fractions has a fraction of the time for the reads and for the writes of one side. A kind that was not tried is nil.
type fractions [len(availability.Kinds)]*float64

// unserved has the time in which one side was unavailable, and the further time in which it responded slowly.
type unserved struct{ down, slow fractions }

// unservedDuring returns the mean of some faults, in which longer ones count for more.
func unservedDuring(of Side, faults ...record.FaultResult) (u unserved) {
	onSide := func(s record.Sides) *float64 { return [...]*float64{HitSide: s.Hit, OtherSide: s.Others}[of] }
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
			downMS += remainder(*onSide(timely), layout.OrZero(onSide(slow))) * lengthMS
			slowMS += layout.OrZero(onSide(slow)) * lengthMS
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
	return layout.Percent(f[availability.Reads]) + " / " + layout.Percent(f[availability.Writes])
}

// labelled returns texts such as "reads 0%" or "writes 10% (another 80% slow)", for the kinds that were tried.
func (u unserved) labelled() (texts []string) {
	for kind, down := range u.down {
		if down == nil {
			continue
		}
		text := KindNames[kind] + " " + layout.Percent(down)
		if isNotable(u.slow[kind]) {
			text += " (another " + layout.Percent(u.slow[kind]) + " slow)"
		}
		texts = append(texts, text)
	}
	if len(texts) == 0 {
		return []string{"–"}
	}
	return texts
}

// longOutageText describes the long outages of a run in sentences, or returns "".
func longOutageText(r harness.Results) string {
	if r.LongOutage == nil {
		return ""
	}
	first, isKnown := faultOfOutage(r, *r.LongOutage)
	if !isKnown {
		return ""
	}

	text := fmt.Sprintf("Long outage: during %s, the healthy majority served %s. A failover should take at most %s.",
		figure.FaultText(first), whatStopped(*r.LongOutage), layout.Span(r.LongOutage.FailoverMS))
	for _, o := range r.OtherLongOutages {
		f, isKnown := faultOfOutage(r, o)
		if !isKnown {
			continue
		}
		text += " The majority also served " + whatStopped(o)
		if f.ID != first.ID {
			text += ", during " + figure.FaultText(f)
		}
		text += "."
	}
	return text
}

func faultOfOutage(r harness.Results, o record.LongOutage) (record.FaultResult, bool) {
	at := slices.IndexFunc(r.Faults, func(f record.FaultResult) bool { return f.ID == o.Fault })
	if at < 0 {
		return record.FaultResult{}, false
	}
	return r.Faults[at], true
}

// whatStopped returns the object of "served", as in "no writes for 30 s".
func whatStopped(o record.LongOutage) string {
	operations := layout.Clean(o.F, 40) + " operations"
	if o.F == "" {
		operations = "writes"
	}
	text := "no " + operations + " for " + layout.Span(o.LengthMS)
	if o.UntilHeal {
		text += ", until the heal"
	}
	return text
}

// FailoverPart is the fraction of a fault in which a cluster may still be failing over, or may not have noticed the fault.
const FailoverPart = 0.75

package recovery

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/contract/responses"
)

// Aspect is a way in which an application can differ from how it was.
type Aspect uint8

// The aspects, from the most severe.
const (
	Failures Aspect = iota + 1 // more requests fail
	NoWork                     // writes no longer become visible
	Forms                      // responses have another form
	Latency                    // requests are slow
	Traffic                    // the traffic between a service and a dependency has stopped or multiplied
)

// Difference is one way in which the tail of a period is worse than the [Norm].
type Difference struct {
	Aspect Aspect

	// Stream, Usual, Samples and Deviant are set for Failures, Forms and Latency.
	Stream           Stream
	Usual            StreamProfile // before the first fault
	Samples, Deviant Samples

	MissedWrites int // of NoWork

	// Route and Level are set for Traffic. Level is a multiple of the nearest usual level.
	Route Route
	Level float64

	// MayBeByDesign is true if a correct application can change in this way as its data grows or runs out. Only a control can then show
	// that a fault was the cause.
	MayBeByDesign bool
}

// IsOutage reports whether the application is unable to do something, as opposed to refusing it or doing it differently.
func (d Difference) IsOutage() bool {
	return d.Aspect == NoWork || d.Aspect == Failures && !d.MayBeByDesign
}

// IsLike reports whether two differences are about the same thing.
func (d Difference) IsLike(other Difference) bool {
	return d.Aspect == other.Aspect && d.Stream == other.Stream && d.Route == other.Route
}

// Assessment is the state of an application at the end of a period.
type Assessment struct {
	// IsUsual is true if nothing hints at a difference, and IsServing if nothing hints at more failures or at stalled work.
	IsUsual, IsServing bool
	// Lasting has the large differences that show throughout the period's tail: first the outages, and then by aspect.
	Lasting []Difference
	// Open has the failures that have not lasted so long, and the streams of which nothing is known.
	Open []Difference
	// Slight has the failures that show throughout the tail, but are too few to count.
	Slight []Difference
}

// HasOutage reports whether one of the lasting differences is an outage.
func (a Assessment) HasOutage() bool { return slices.ContainsFunc(a.Lasting, Difference.IsOutage) }

// Norm is what counts as usual for an application. A period differs from it only if it differs from each of its profiles.
type Norm struct {
	streams   []Stream
	profiles  []Profile // the baseline first
	drift     Profile   // of the latest recovery; it only makes higher latencies usual
	showsWork bool
}

// NormOf returns the norm of the time before the first fault. showsWork says whether reads have shown which writes were applied.
func NormOf(baseline Period, streams []Stream, showsWork bool) Norm {
	return Norm{streams: streams, profiles: []Profile{baselineOf(baseline, streams)}, showsWork: showsWork}
}

// Baseline returns the profile of the time before the first fault.
func (n Norm) Baseline() Profile { return n.profiles[0] }

// With returns a norm in which a further behavior is usual.
func (n Norm) With(usual Profile) Norm {
	n.profiles = append(slices.Clip(n.profiles), usual)
	return n
}

// DriftingTo returns the norm after a period at whose end the application was as usual. Latencies may grow with the data, whereas a fault
// changes them at once.
func (n Norm) DriftingTo(p Period) Norm {
	n.drift = ProfileOf(p.Last(pacing.Baseline), n.streams)
	return n
}

// Assess compares the end of a period with the norm.
func (n Norm) Assess(p Period) Assessment {
	a := Assessment{IsUsual: true}
	for _, s := range n.streams {
		n.compare(&a, p, s, Failures)
	}
	if len(a.Lasting) == 0 && len(n.streams) > 1 { // a few failures of each call may be significant only together
		n.compare(&a, p, Stream{}, Failures)
	}
	n.compareWork(&a, p)
	a.IsServing = a.IsUsual

	for _, aspect := range []Aspect{Forms, Latency} {
		for _, s := range n.streams {
			n.compare(&a, p, s, aspect)
		}
	}
	for _, link := range p.Links {
		n.compareTraffic(&a, p, link)
	}
	outages := slices.DeleteFunc(slices.Clone(a.Lasting), func(d Difference) bool { return !d.IsOutage() })
	a.Lasting = append(outages, slices.DeleteFunc(a.Lasting, Difference.IsOutage)...)
	return a
}

func (n Norm) compare(a *Assessment, p Period, s Stream, aspect Aspect) {
	all := n.seriesOf(p, s, aspect)
	if len(all) == 0 || slices.ContainsFunc(all, series.looksUsual) {
		return
	}

	a.IsUsual = false
	isEach := func(has func(series) bool) bool {
		return !slices.ContainsFunc(all, func(s series) bool { return !has(s) })
	}
	switch {
	case isEach(series.lasts):
		a.Lasting = append(a.Lasting, n.differenceOf(all[0], s, aspect))
	case aspect == Failures && isEach(series.isOpen):
		a.Open = append(a.Open, n.differenceOf(all[0], s, aspect))
	case aspect == Failures && isEach(series.persists):
		a.Slight = append(a.Slight, n.differenceOf(all[0], s, aspect))
	}
}

// seriesOf returns a series for each profile that says something about an aspect of a stream.
func (n Norm) seriesOf(p Period, s Stream, aspect Aspect) (all []series) {
	samples := p.Samples(s)
	if aspect != Failures {
		samples = samples.Where((*history.Pair).Answered)
	}
	for _, profile := range n.profiles {
		usual := profile.Of(s)
		switch {
		case aspect == Failures:
			all = append(all, series{p, samples, HasFailed, share{usual.Sent - usual.Served, usual.Sent}})
		case len(samples) == 0:
		case aspect == Forms && len(usual.Forms) > 0:
			forms := usualFormsOf(usual.Forms)
			all = append(all, series{p, samples, forms.deviates, forms.exceptions(usual.Forms)})
		case aspect == Latency && usual.Served > 0:
			usual.SlowAbove = max(usual.SlowAbove, slowAbove(n.drift.Of(s).Median)) // the end of a backlog does not move a median
			all = append(all, series{p, samples, usual.IsSlow, share{usual.Slow, usual.Served}})
		}
	}
	return all
}

func (n Norm) differenceOf(requests series, s Stream, aspect Aspect) Difference {
	d := Difference{Aspect: aspect, Stream: s, Usual: n.Baseline().Of(s), Samples: requests.since(requests.period.Tail().From)}
	d.Deviant = d.Samples.Where(requests.deviates)
	switch aspect {
	case Failures:
		d.MayBeByDesign = d.Deviant.AreMostly(IsRejected)
	case Forms:
		forms := usualFormsOf(d.Usual.Forms)
		d.MayBeByDesign = d.Deviant.AreMostly(func(op *history.Pair) bool { return forms.changeOf(responses.Form(op.Form)) == minorChange })
	}
	return d
}

func (n Norm) compareWork(a *Assessment, p Period) {
	if !n.showsWork || slices.ContainsFunc(n.profiles, func(p Profile) bool { return p.IsStalled }) || p.works() {
		return
	}
	a.IsUsual = false
	if d := (Difference{Aspect: NoWork, MissedWrites: p.Tail().stalledWrites()}); d.MissedWrites > 0 {
		a.Lasting = append(a.Lasting, d)
	} else {
		a.Open = append(a.Open, d)
	}
}

func (n Norm) compareTraffic(a *Assessment, p Period, link Link) {
	f := n.flowOf(link)
	if n.Baseline().on(link.Route).Lowest == 0 || f.looksUsual(p, n.Baseline()) {
		return
	}
	a.IsUsual = false
	if f.lasts(p) {
		level := p.Tail().levelsOf(link).perRequest()
		nearest := min(max(level, f.lowest), f.highest)
		a.Lasting = append(a.Lasting, Difference{Aspect: Traffic, Route: link.Route, Level: level / nearest, MayBeByDesign: true})
	}
}

// End returns when a difference from the beginning of a period disappeared.
func (n Norm) End(p Period, d Difference) time.Duration {
	switch d.Aspect {
	case NoWork:
		return p.workResumed()
	case Traffic:
		return n.flowOn(d.Route, p).endOfDeviation(p)
	}
	frequency := share{len(d.Deviant), len(d.Samples)}.fraction()
	return n.seriesOf(p, d.Stream, d.Aspect)[0].endOfDeviation(frequency)
}

// Example returns the earliest operations of a period that show a difference, because they are closest to its cause.
func (n Norm) Example(p Period, d Difference) []history.Pair {
	switch d.Aspect {
	case NoWork:
		return WorkIn(p.Ops).FirstMiss
	case Traffic:
		return nil
	}

	// The first requests after a heal may fail in another way, because a service is still starting.
	requests := n.seriesOf(p, d.Stream, d.Aspect)[0]
	last := d.Deviant[len(d.Deviant)-1]
	for _, op := range requests.samples {
		if requests.deviates(op) && op.Pending == last.Pending && IsRejected(op) == IsRejected(last) {
			return []history.Pair{*op}
		}
	}
	return nil
}

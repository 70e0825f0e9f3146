package investigate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// futuresFrom returns the experiment whose futures begin at some time. They omit the later faults, which would otherwise cause the
// violation again and hide the moment that decided it.
func (a *analysis) futuresFrom(at time.Duration) experiment {
	return experiment{from: at, omit: a.omittedFrom(at)}
}

const (
	// maxRefinements is how often an interval without a named event is halved. The moment is then known to a 32nd of that interval.
	maxRefinements = 5
	// maxSearches is how often the search for the moment is made if larger samples do not confirm its result.
	maxSearches = 3
)

// findMoment bisects for the time at which the fraction of failing futures rises above one half.
//
// Bisection relies on small samples, so its result is confirmed with full ones. If those show no significant rise, and many futures fail
// even before it, the rate has a plateau there. The search is then repeated for the rise to that plateau.
func (a *analysis) findMoment(ctx context.Context) error {
	marks := a.marks()
	probes := []time.Duration{0}
	for at := range marks {
		probes = append(probes, at, at+1)
	}
	slices.Sort(probes)
	probes = slices.Compact(probes)

	threshold := 0.5
	for range maxSearches {
		before, after, err := a.bisectTime(ctx, probes, threshold)
		if err != nil {
			return err
		}

		m := &why.Moment{}
		if m.Before, err = a.fill(ctx, before); err != nil {
			return err
		}
		if m.After, err = a.fill(ctx, after); err != nil {
			return err
		}
		if after == before+1 {
			m.Event = marks[before].event
			m.Node = marks[before].node
		}
		a.Moment = m

		switch {
		case m.IsDecisive():
			return nil
		case m.Before != nil && m.Before.Fraction() >= lowestPlateau:
			threshold = m.Before.Fraction() / 2
		case m.After == nil || m.After.Fraction() > threshold:
			return nil
		}
	}
	return nil
}

// lowestPlateau is the lowest fraction of failing futures whose beginning is worth finding. A sample cannot tell a lower one from zero.
const lowestPlateau = 0.4

// bisectTime returns two times: more than the threshold of the futures from after fail, and fewer from before. before is negative if
// there is no such time, and after is the end of the analysis if there is none. The probes are tried first, because nearly every rise is at
// one of them.
func (a *analysis) bisectTime(ctx context.Context, probes []time.Duration, threshold float64) (before, after time.Duration, err error) {
	before = -1
	after = a.end()

	// Most violations are decided when the last fault begins. The futures from before the first fault have been tried already.
	var likeliest []time.Duration
	if faults := a.faults(); len(faults) > 0 && !a.NeedsNoFault() {
		last := faults[len(faults)-1].Began
		likeliest = []time.Duration{last + 1, last}
		if a.WithoutFaults.Runs > 0 {
			before = faults[0].Began
		}
	}

	for refinements := 0; ; {
		inside := slices.DeleteFunc(slices.Clone(probes), func(at time.Duration) bool { return at <= before || at >= after })
		likely := slices.IndexFunc(likeliest, func(at time.Duration) bool { return slices.Contains(inside, at) })
		var at time.Duration
		switch {
		case likely >= 0:
			at = likeliest[likely]
		case len(inside) > 0:
			at = inside[len(inside)/2]
		case after-before > time.Millisecond && refinements < maxRefinements:
			at = before + (after-before)/2
			refinements++
		default:
			return before, after, nil
		}

		fails, err := a.lab.failsMoreThan(ctx, a.futuresFrom(at), threshold, a.Futures)
		switch {
		case err != nil:
			return 0, 0, err
		case fails:
			after = at
		default:
			before = at
		}
	}
}

// fill runs the full number of futures from a time. It returns nil for a time outside the analysis.
func (a *analysis) fill(ctx context.Context, at time.Duration) (*why.Point, error) {
	if at < 0 || at >= a.end() {
		return nil, nil
	}
	rate, err := a.lab.sample(ctx, a.Futures, a.futuresFrom(at))
	return &why.Point{At: at, Rate: rate}, err
}

// mark is something with a name that happened at one instant.
type mark struct {
	event string
	node  string // "" unless it happened to exactly one node
}

// marks returns the instants at which the outcome is most likely to have been decided.
func (a *analysis) marks() map[time.Duration]mark {
	marks := map[time.Duration]mark{}
	for _, e := range a.recorded.Events {
		if e.Kind == harness.NodeLeads && e.Term > 0 { // without a term, the time is only when capsize noticed the leader
			marks[e.At] = mark{fmt.Sprintf("%s becomes the leader of term %d", e.Node, e.Term), e.Node}
		}
	}

	for _, s := range a.faults() {
		name := faultName(s)
		node := ""
		if len(s.Nodes) == 1 {
			node = s.Nodes[0]
		}
		if s.End > 0 {
			marks[s.End] = mark{name + " has ended", node}
			marks[s.Heal] = mark{name + " ends", node}
		}
		marks[s.Start] = mark{name + " takes effect", node}
		marks[s.Began] = mark{name + " begins", node}
	}
	return marks
}

// faultName returns a fault's name with its nodes, and without its call sites.
func faultName(s history.Strike) string {
	name := faultname.WithoutSites(s.Fault)
	if len(s.Nodes) == 0 || faultname.Parse(name).Selector == strings.Join(s.Nodes, "+") {
		return name
	}
	return name + " on " + prose.Listed(s.Nodes, 3)
}

// points returns the results of all experiments of the kind [analysis.futuresFrom].
func (a *analysis) points() []why.Point {
	var points []why.Point
	for _, e := range slices.SortedFunc(maps.Keys(a.lab.series), func(p, q experiment) int { return cmp.Compare(p.from, q.from) }) {
		if rate := a.lab.series[e].rate; e == a.futuresFrom(e.from) && rate.Runs > 0 {
			points = append(points, why.Point{At: e.from, Rate: rate})
		}
	}
	return points
}

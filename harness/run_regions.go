package harness

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/regions"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// checkRegions refuses regions that are invalid, or that the target is known not to support.
func (t *Test) checkRegions() error {
	if len(t.Regions.Sizes) == 0 && t.Regions.RoundTrip == 0 {
		return nil
	}
	if err := t.Regions.Validate(); err != nil {
		return refuse("invalid regions %q: %w", t.Regions, err)
	}
	if err := checkRegionNodes(t.Regions, t.Nodes); err != nil {
		return err
	}
	if prototype := AboutOf(t.Target).Prototype; prototype != nil {
		if _, ok := prototype(t.runtime()).Cluster.(Shaper); !ok {
			return refuseRegions(t.Target, errCannotDelay)
		}
	}
	return nil
}

func checkRegionNodes(r Regions, nodes int) error {
	if nodes != r.Nodes() {
		return refuse("the regions %s have %d nodes, but the cluster has %d", r, r.Nodes(), nodes)
	}
	return nil
}

var errCannotDelay = errors.New("its network cannot delay traffic")

func refuseRegions(target Target, cause error) error {
	return remedy.With(refuse("cannot place %s in regions: %w", target.Name(), cause),
		remedy.Textf("choose another %s, or pass %s", remedy.Set("runtime"), remedy.Set("regions", "none")))
}

// regionShaper is a cluster's [Shaper] as faults see it in a run with regions. It adds the regions' delay to every shaping of a link
// between two regions, and hides that delay in the counters.
type regionShaper struct {
	Shaper
	members [][]string
	distant []Link // the links between regions
	oneWay  time.Duration
	initial map[Link]Traffic // the counters when the delay began

	mu       sync.Mutex     // guards the fields below, which hold values of Traffic.Delayed for distant links
	baseline map[Link]int64 // when a fault began to shape the link; missing if no fault shapes it
	byFaults map[Link]int64 // during earlier faults
}

// attach returns the context for faults. The receiver is nil in a run without regions.
func (s *regionShaper) attach(ctx context.Context) context.Context {
	if s == nil {
		return ctx
	}
	return context.WithValue(regions.WithMembers(ctx, s.members), shaperKey{}, s)
}

// delayRegions starts the delay between the regions, which lasts until the cluster stops.
func (r *run) delayRegions(ctx context.Context) error {
	if r.test.Regions.Nodes() == 0 {
		return nil
	}
	if err := checkRegionNodes(r.test.Regions, len(r.nodes)); err != nil {
		return err
	}
	shaper, ok := r.cluster.(Shaper)
	if !ok {
		return refuseRegions(r.test.Target, errCannotDelay)
	}
	s := newRegionShaper(shaper, r.test.Regions, r.info.Nodes)
	r.regions = s

	ctx, cancel := context.WithTimeout(ctx, injectLimit)
	defer cancel()
	return contain.Do(ctx, callGrace, func(ctx context.Context) (err error) {
		delay := Shaping{Delay: s.oneWay}
		if err := shaper.CanShape(delay); err != nil {
			return refuseRegions(r.test.Target, err)
		}
		if err := shaper.Shape(ctx, s.distant, delay); err != nil {
			return wrap("cannot delay the traffic between the regions", err)
		}
		s.initial, err = shaper.Traffic(ctx)
		return wrap("cannot read link traffic counters", err)
	})
}

func newRegionShaper(shaper Shaper, r Regions, nodes []string) *regionShaper {
	s := &regionShaper{Shaper: shaper, members: facts.RegionMembers(r, nodes), oneWay: r.RoundTrip / 2, baseline: map[Link]int64{}, byFaults: map[Link]int64{}}
	for i, from := range nodes {
		for j, to := range nodes {
			if regions.Of(r.Sizes, i) != regions.Of(r.Sizes, j) {
				s.distant = append(s.distant, Link{From: from, To: to})
			}
		}
	}
	return s
}

// split separates the links within a region from the links between regions.
func (s *regionShaper) split(links []Link) (near, distant []Link) {
	for _, l := range links {
		hasBothEnds := func(nodes []string) bool { return slices.Contains(nodes, l.From) && slices.Contains(nodes, l.To) }
		if slices.ContainsFunc(s.members, hasBothEnds) {
			near = append(near, l)
		} else {
			distant = append(distant, l)
		}
	}
	return near, distant
}

func (s *regionShaper) Shape(ctx context.Context, links []Link, shaping Shaping) error {
	if shaping == (Shaping{Reset: true}) { // it leaves the delay in place
		return s.Shaper.Shape(ctx, links, shaping)
	}
	near, distant := s.split(links)
	if err := s.Shaper.Shape(ctx, near, shaping); err != nil {
		return err
	}
	if err := s.shapeDistant(ctx, distant, shaping); err != nil {
		undoing, cancel := context.WithTimeout(context.WithoutCancel(ctx), faultGrace)
		defer cancel()
		return errors.Join(err, s.Unshape(undoing, links))
	}
	return nil
}

func (s *regionShaper) shapeDistant(ctx context.Context, links []Link, shaping Shaping) error {
	shaping.Delay += s.oneWay
	if err := s.Shaper.Shape(ctx, links, shaping); err != nil {
		return err
	}

	// The packets in flight have only the regions' delay, and some runtimes count a packet when it arrives.
	Wait(ctx, s.oneWay)
	now, err := s.Shaper.Traffic(ctx)
	if err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range links {
		s.byFaults[l] = s.delayedByFaults(l, now[l])
		s.baseline[l] = now[l].Delayed
	}
	return nil
}

func (s *regionShaper) Unshape(ctx context.Context, links []Link) error {
	near, distant := s.split(links)
	now, _ := s.Shaper.Traffic(ctx) // without counters, the links must still be healed
	if err := errors.Join(s.Shaper.Unshape(ctx, near), s.Shaper.Shape(ctx, distant, Shaping{Delay: s.oneWay})); err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range distant {
		s.byFaults[l] = s.delayedByFaults(l, now[l])
		delete(s.baseline, l)
	}
	return nil
}

func (s *regionShaper) Traffic(ctx context.Context) (map[Link]Traffic, error) {
	all, err := s.Shaper.Traffic(ctx)
	all = maps.Clone(all)

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.distant {
		if traffic, found := all[l]; found {
			traffic.Delayed = s.delayedByFaults(l, traffic)
			all[l] = traffic
		}
	}
	return all, err
}

// delayedByFaults returns how much a distant link has delayed while faults shaped it. The caller holds the lock.
func (s *regionShaper) delayedByFaults(l Link, now Traffic) int64 {
	if baseline, isShaped := s.baseline[l]; isShaped {
		return s.byFaults[l] + max(now.Delayed-baseline, 0)
	}
	return s.byFaults[l]
}

// recordRegionTraffic records the evidence that the delay took effect. It does so even if the run was interrupted.
func (r *run) recordRegionTraffic(ctx context.Context) {
	s := r.regions
	if s == nil || r.lost.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), faultGrace)
	defer cancel()
	now, err := contain.Call(ctx, callGrace, s.Shaper.Traffic)
	if err != nil {
		r.event(Event{Kind: Noticed, Text: "could not measure the traffic between the regions: " + err.Error()})
		return
	}

	for _, l := range s.distant {
		passed := now[l].Passed - s.initial[l].Passed
		r.info.RegionBytes += passed
		r.info.RegionBytesDelayed += min(now[l].Delayed-s.initial[l].Delayed, passed) // some runtimes count a packet when it is sent
	}
}

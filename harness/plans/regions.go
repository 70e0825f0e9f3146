package plans

import (
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/regions"
	"github.com/capsize-dev/capsize/nemesis"
)

const exampleRegions = "2+2+1:70ms"

// regions returns the plan's regions, or none if they are invalid, which checkRegions reports.
func (p Plan) regions() harness.Regions {
	r, _ := record.ParseRegions(p.Regions)
	return r
}

// checkRegions refuses a complete plan whose regions are invalid, or do not add up to its nodes.
func (c Parts) checkRegions(p Plan, target harness.Target) error {
	r, err := record.ParseRegions(p.Regions)
	if err != nil {
		return advice.Refuse("%v", err).Tryf("%s", c.set("regions", exampleRegions))
	}
	if r.Nodes() == 0 {
		return nil
	}

	switch roles := harness.AboutOf(target).Roles; {
	case len(roles) > 0 && len(roles.Nodes()) != r.Nodes():
		return advice.Refuse("the regions %s have %d nodes, but the roles have %d (%s)", r, r.Nodes(), len(roles.Nodes()), roles).
			Tryf("change %s to cover these nodes, in this order: %s", c.key("regions"), strings.Join(roles.Nodes(), " "))
	case len(roles) == 0 && p.Nodes != r.Nodes():
		return advice.Refuse("the regions %s have %d nodes, but %s is %d", r, r.Nodes(), c.key("nodes"), p.Nodes).
			Tryf("%s", c.set("nodes", strconv.Itoa(r.Nodes())))
	}
	return nil
}

// checkRegionFaults refuses faults that select a region which the test does not have.
func (c Parts) checkRegionFaults(test harness.Test, strikes []harness.Strike) error {
	for _, s := range strikes {
		err := nemesis.CheckRegions(s.Fault, test)
		if err != nil && test.Regions.Nodes() == 0 {
			return advice.Refuse("%v", err).Tryf("%s", c.set("regions", exampleRegions))
		}
		if err != nil {
			return advice.Refuse("%v", err)
		}
	}
	return nil
}

// fitRegions adapts the regions of plans that are smaller than p to their nodes. It drops the plans whose faults select a region that no
// longer exists.
func (p Plan) fitRegions(all []Smaller) []Smaller {
	if p.regions().Nodes() == 0 {
		return all
	}
	var kept []Smaller
	for _, s := range all {
		r := shrunkTo(s.regions(), s.totalNodes())
		s.Regions = r.String()
		lacksRegion := func(l nemesis.Line) bool {
			selector := faultname.Parse(l.Fault).Selector
			return regions.IsSelector(selector) && !regions.Exists(selector, len(r.Sizes))
		}
		if !slices.ContainsFunc(s.Schedule, lacksRegion) {
			kept = append(kept, s)
		}
	}
	return kept
}

// shrunkTo removes nodes from the largest regions, so that as many regions as possible remain.
func shrunkTo(r harness.Regions, nodes int) harness.Regions {
	if nodes < 2 {
		return harness.Regions{}
	}
	r.Sizes = slices.Clone(r.Sizes[:min(len(r.Sizes), nodes)])
	for r.Nodes() > nodes {
		largest := slices.Index(r.Sizes, slices.Max(r.Sizes))
		r.Sizes[largest]--
	}
	return r
}

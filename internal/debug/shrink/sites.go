package shrink

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/nemesis"
)

// Site is a call site that the smallest plan names.
type Site struct {
	Name   string
	Faults []string // the faults that name it, without their sites
	// RunsWithout is how many seeds were tried without this site alone. None of them reproduced the violation. If it is 0, nothing
	// shows that the violation needs the site.
	RunsWithout int
}

// hitSites returns the call sites at which the seed made each fault of a run act, by the fault's ID.
func hitSites(res harness.Results) map[int][]string {
	hit := map[int][]string{}
	for _, f := range res.Faults {
		sites := slices.SortedFunc(maps.Keys(f.Sites), faultname.CompareSites)
		sites = slices.DeleteFunc(sites, func(site string) bool { return !faultname.ValidSite(site) })
		if faultname.Seeded(f.Fault) && len(sites) > 0 {
			hit[f.ID] = sites
		}
	}
	return hit
}

// byFaultID returns the indexes of a plan's schedule in the order in which a run numbers its faults.
func byFaultID(p plans.Plan) []int {
	order := make([]int, len(p.Schedule))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		a, b := p.Schedule[i], p.Schedule[j]
		return cmp.Or(cmp.Compare(a.Lane, b.Lane), cmp.Compare(a.At, b.At))
	})
	return order
}

// pinned returns plans that name the sites that a run of p has hit, instead of leaving them to the seed.
//
// Naming the sites of a stall hardly changes the run, so the first plan does that for all stalls at once. The other faults are pinned one
// at a time, because they then hit their site at a different moment.
func pinned(p plans.Plan, hit map[int][]string) []candidate {
	var all []candidate
	stalls := p
	pinnedStalls := 0

	for id, i := range byFaultID(p) {
		line := p.Schedule[i]
		if !faultname.Seeded(line.Fault) || len(hit[id]) == 0 {
			continue
		}
		base := faultname.WithoutSites(line.Fault)
		if faultname.IsStall(base) && len(hit[id]) <= harness.MaxSites {
			stalls = stalls.WithFault(i, faultname.JoinSites(base, hit[id]))
			pinnedStalls++
			continue
		}

		for sites := range slices.Chunk(hit[id], harness.MaxSites) {
			how := fmt.Sprintf("fault %d at %s", i+1, sites[0])
			if len(sites) > 1 {
				how += fmt.Sprintf(" and %d more", len(sites)-1)
			}
			all = append(all, newCandidate(p.WithFault(i, faultname.JoinSites(base, sites)), how))
		}
	}

	if pinnedStalls > 0 {
		all = slices.Insert(all, 0, newCandidate(stalls, "name the sites of "+prose.Counted(pinnedStalls, "stall")))
	}
	return all
}

// withoutIdleStalls returns a plan without the stalls whose seed selected no site that a run of p has reached, if there are any.
func withoutIdleStalls(p plans.Plan, hit map[int][]string) []candidate {
	var idle []int
	for id, i := range byFaultID(p) {
		if fault := p.Schedule[i].Fault; faultname.IsStall(fault) && faultname.Seeded(fault) && len(hit[id]) == 0 {
			idle = append(idle, i)
		}
	}
	if len(idle) == 0 {
		return nil
	}

	slices.Sort(idle)
	for _, i := range slices.Backward(idle) {
		p = p.WithFault(i, "")
	}
	return []candidate{newCandidate(p, "without "+prose.Counted(len(idle), "idle stall"))}
}

// sitesOf returns the distinct sites in the names of a plan's faults, including [faultname.Any].
func sitesOf(p plans.Plan) []string {
	var all []string
	for _, line := range p.Schedule {
		_, sites := faultname.SplitSites(line.Fault)
		all = append(all, sites...)
	}
	slices.SortFunc(all, faultname.CompareSites)
	return slices.Compact(all)
}

// usesSites reports whether any fault of a plan acts at call sites, or at another event inside a node.
func usesSites(p plans.Plan) bool {
	isAimed := func(l nemesis.Line) bool { return faultname.Seeded(l.Fault) || nodeevent.IsIn(l.When) }
	return len(sitesOf(p)) > 0 || slices.ContainsFunc(p.Schedule, isAimed)
}

// withoutSites removes a part of [sitesOf] from all faults. A stall that has no sites left is removed, and any other fault is then
// injected at its time.
func withoutSites(p plans.Plan, of part) candidate {
	all := sitesOf(p)
	removed := all[of.from:of.to]

	for i, line := range slices.Backward(p.Schedule) {
		base, sites := faultname.SplitSites(line.Fault)
		if sites == nil {
			continue
		}

		sites = slices.DeleteFunc(sites, func(site string) bool { return slices.Contains(removed, site) })
		if len(sites) == 0 && faultname.IsStall(base) {
			base = ""
		}
		p = p.WithFault(i, faultname.JoinSites(base, sites))
	}

	if len(removed) > 1 {
		return newCandidate(p, fmt.Sprintf("without sites %d to %d of %d", of.from+1, of.to, len(all)))
	}
	c := newCandidate(p, "without @"+removed[0])
	c.site = removed[0]
	return c
}

// namedSites returns the sites that a plan names, and what the search has learned about them.
func (s *search) namedSites(p plans.Plan) []Site {
	var all []Site
	for _, name := range sitesOf(p) {
		if name == faultname.Any {
			continue
		}

		site := Site{Name: name, RunsWithout: s.runsWithout[name]}
		for _, line := range p.Schedule {
			base, sites := faultname.SplitSites(line.Fault)
			if slices.Contains(sites, name) && !slices.Contains(site.Faults, base) {
				site.Faults = append(site.Faults, base)
			}
		}
		all = append(all, site)
	}
	return all
}

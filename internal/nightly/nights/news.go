package nights

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultset"
)

// unexplained returns the fresh runs with an outcome that neither a plan accepts nor the reported runs have made known.
func (c *comparison) unexplained(key outcomeKey, fresh, reported []*Run) (news []*Run) {
	e := c.known.episodes[scope{key, ""}]
	if e == nil || e.isInherited && len(reported) == 0 { // only a supplement had it, or an earlier release under another name
		return nil
	}

	if len(reported) == 0 { // whether one run shows an anomaly alone or behind a worse one is a matter of chance
		reported = c.reportedAsSymptom(key)
	}

	// What a plan accepts under some faults must not become known under others.
	reported, _ = partition(reported, func(r *Run) bool {
		entry, _ := c.entryFor(r, key.identity)
		return len(entry.faults) == 0
	})
	needs := c.needsOf(reported, fresh)

	for _, r := range fresh {
		entry, isAccepted := c.entryFor(r, key.identity)
		hasOtherFaults := r.Failed() && !needs.Holds(r.faultSet())

		// Unlike the message of a crash, the name of an anomaly does not identify a bug.
		isNews := len(reported) == 0 || hasOtherFaults && e.outcome.isAnomaly()
		if isAccepted { // an entry that names no faults accepts all, unless the failure spreads to a test that was free of it
			isNews = len(entry.faults) == 0 && hasOtherFaults && c.tested[r.Cell]
		}
		if isNews {
			news = append(news, r)
		}
	}
	return news
}

// reportedAsSymptom returns the runs in which earlier nights have listed an anomaly as a symptom of a failure that is
// still known.
func (c *comparison) reportedAsSymptom(key outcomeKey) (runs []*Run) {
	isListed := func(o Observation) bool {
		// An outage while a node stays down says nothing about one without that cause.
		isAboutData := o.Guarantee != harness.Recovers
		failure := scope{outcomeKey{key.target, o.SymptomOf}, ""}
		return o.Identity == key.identity && isAboutData && c.known.episodes[failure] != nil
	}
	for i := range c.before {
		r := &c.before[i]
		if r.Target == key.target && !c.isFresh(r) && slices.ContainsFunc(r.Observations(), isListed) {
			runs = append(runs, r)
		}
	}
	return runs
}

// entryFor returns the entry of a plan that accepts an outcome of a run.
func (c *comparison) entryFor(r *Run, id Identity) (e entry, isAccepted bool) {
	o, _ := r.observation(id)
	return c.state.Accepted[r.Target].entryFor(r, o)
}

// needsOf returns the faults that the failure of some runs needs, in any of their tests. Tonight's passed runs, and some more, show which
// faults those tests choose.
func (c *comparison) needsOf(failed, more []*Run) faultset.Condition {
	if len(failed) == 0 {
		return nil
	}
	passed, _ := partition(c.tonight[failed[0].Target], (*Run).hasPassed)
	others := slices.Concat(passed, more)

	var all []faultset.Condition
	for cell := range cellsOf(failed) {
		own, _ := partition(failed, func(r *Run) bool { return r.Cell == cell })
		alike, _ := partition(others, func(r *Run) bool { return r.Cell == cell || r.Faults == own[0].Faults })
		all = append(all, faultset.NeededUnder(own[0].Faults, faultSets(own), faultSets(alike)))
	}
	return faultset.Either(all...)
}

func faultSets(runs []*Run) (sets []faultset.Set) {
	for _, r := range runs {
		sets = append(sets, r.faultSet())
	}
	return sets
}

// addAcceptance says whether the plans accept a failure in all of its fresh runs, and which faults a line that accepts it should name.
func (c *comparison) addAcceptance(f *Failure, fresh, reported []*Run) {
	_, refused := partition(fresh, func(r *Run) bool {
		_, isAccepted := c.entryFor(r, f.Identity)
		return isAccepted
	})
	if len(refused) == 0 && !f.New {
		entry, _ := c.entryFor(fresh[0], f.Identity)
		f.Accepted = entry.note
		if len(entry.faults) > 0 {
			return
		}
	}
	if f.Cause == "" {
		f.Needs = c.needsOf(slices.Concat(reported, fresh), nil).Offered()
	}
}

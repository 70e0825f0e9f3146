// Package faultset describes the faults that a failure needs, as in "kill and partition or unplug:all".
package faultset

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/stats"
)

// Set has faults that took effect in one run. Each is a kind, which a selector or a command may follow: "kill", "kill:all", "admin:compact".
type Set []string

// Of returns the set with some faults and their kinds.
func Of(faults ...string) (s Set) {
	for _, fault := range faults {
		s = append(s, fault, faultname.Kind(fault))
	}
	slices.Sort(s)
	return slices.Compact(s)
}

// Condition holds for a run that has all faults of one of its sets. The zero value holds for every run.
type Condition []Set

// Holds reports whether the faults of a run meet the condition.
func (c Condition) Holds(faults Set) bool {
	isMissing := func(fault string) bool { return !slices.Contains(faults, fault) }
	return len(c) == 0 || slices.ContainsFunc(c, func(s Set) bool { return !slices.ContainsFunc(s, isMissing) })
}

// Either returns the shortest condition that holds if one of some conditions does.
func Either(conditions ...Condition) (either Condition) {
	if slices.ContainsFunc(conditions, func(c Condition) bool { return len(c) == 0 }) {
		return nil
	}
	sets := slices.Concat(conditions...)
	slices.SortFunc(sets, func(a, b Set) int { return len(a) - len(b) })
	for _, s := range sets {
		if len(either) == 0 || !either.Holds(s) {
			either = append(either, s)
		}
	}
	slices.SortFunc(either, slices.Compare)
	return either
}

// Significance is the probability below which a fault is not taken to accompany a failure by chance.
const Significance = 0.002

// Needed returns what a failure needs, given the runs of one test that had it and some other runs of that test. It needs a fault that all
// of its runs had, unless the test chooses that fault at random and chance explains this. If that leaves no fault, any fault of the test
// will do.
func Needed(failed, others []Set) Condition {
	var needed Set
	for _, fault := range failed[0] {
		own, usual := rateOf(fault, failed), rateOf(fault, others)
		if own.Hits == own.Runs && (usual.Hits == usual.Runs || own.ChanceAgainst(usual) < Significance) {
			needed = append(needed, fault)
		}
	}
	if len(needed) > 0 {
		return Condition{needed}
	}

	var kinds Condition
	for _, s := range slices.Concat(failed, others) {
		if len(s) == 0 {
			return nil
		}
		for _, fault := range s {
			if kind := (Set{faultname.Kind(fault)}); len(kinds) == 0 || !kinds.Holds(kind) {
				kinds = append(kinds, kind)
			}
		}
	}
	return Either(kinds)
}

// NeededUnder is [Needed] for a test with a plan of the nemesis. The user of a swarm or of the standard faults has
// chosen no fault, and each run has many. One of those is needed only if the runs without it show that.
func NeededUnder(nemesis string, failed, others []Set) Condition {
	if nemesis != faultname.Swarm && nemesis != faultname.Standard {
		return Needed(failed, others)
	}
	needed := slices.DeleteFunc(slices.Clone(failed[0]), func(fault string) bool {
		own := rateOf(fault, failed)
		return own.Hits < own.Runs || own.ChanceAgainst(rateOf(fault, others)) >= Significance
	})
	if len(needed) == 0 {
		return nil
	}
	return Condition{needed}
}

func rateOf(fault string, runs []Set) (rate stats.Rate) {
	for _, s := range runs {
		rate.Add(slices.Contains(s, fault))
	}
	return rate
}

// maxAlternatives is the number of sets beyond which a condition only lists the faults of a swarm.
const maxAlternatives = 5

// Offered returns the condition as a report offers it for a plan, or "" if it says too little. Kinds that other faults imply are left out.
func (c Condition) Offered() string {
	if len(c) > maxAlternatives {
		return ""
	}
	var alternatives []string
	for _, s := range c {
		isImplied := func(kind string) bool {
			return slices.ContainsFunc(s, func(fault string) bool { return fault != kind && faultname.Kind(fault) == kind })
		}
		alternatives = append(alternatives, strings.Join(slices.DeleteFunc(slices.Clone(s), isImplied), " and "))
	}
	return strings.Join(alternatives, " or ")
}

const separator = " under "

// Join returns the key with which a plan accepts a failure under the faults of a [Condition.Offered].
func Join(failure, faults string) string {
	if faults == "" {
		return failure
	}
	return failure + separator + faults
}

// Split is the inverse of [Join]. The message of a crash, which is in parentheses, may contain any words.
func Split(key string) (failure string, c Condition, err error) {
	at := strings.LastIndex(key, separator)
	if at < 0 || strings.HasSuffix(key, ")") || strings.HasSuffix(key, `"`) { // the word is part of a crash or of the name of a check
		return key, nil, nil
	}
	for alternative := range strings.SplitSeq(key[at+len(separator):], " or ") {
		faults := strings.Split(alternative, " and ")
		for _, fault := range faults {
			if !faultname.Parse(fault).IsPlain() {
				return key, nil, fmt.Errorf(`invalid fault %q: write KIND or KIND:SELECTOR, and join several with "and" or "or"`, fault)
			}
		}
		c = append(c, Of(faults...))
	}
	return key[:at], c, nil
}

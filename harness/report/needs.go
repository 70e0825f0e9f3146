package report

import (
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/prose"
)

// standing is what the runs of a comparison have shown about one requirement. A later constant overrides an earlier one.
type standing int

const (
	needUnchecked  standing = iota // no partition run has decided it
	needHeld                       // promised, and checked without a violation
	needUnpromised                 // checked without a violation, which may be luck
	needUndecided                  // a run may contain a violation, or a further run could not check it
	needBroken
)

// standings returns what one run has shown about each requirement.
func standings(r harness.Results) map[string]standing {
	all := map[string]standing{}
	for need, met := range r.Met() {
		guarantee := harness.Guarantee(need)
		isGuarantee := slices.Contains(r.Require.Guarantees, guarantee)
		switch {
		case met == harness.Invalid:
			all[need] = needBroken
		case met != harness.Valid:
			all[need] = needUnchecked
		case isGuarantee && !r.IsPromised(guarantee):
			all[need] = needUnpromised
		default:
			all[need] = needHeld
		}
	}
	return all
}

// require adds the guarantees that a run was held to.
func (c *Compared) require(needs harness.Needs) {
	for _, g := range needs.Guarantees {
		if g != harness.Nothing && !slices.Contains(c.required, g) {
			c.required = append(c.required, g)
		}
	}
}

// updateNeeds derives the exported lists of requirements from the cells.
func (c *Compared) updateNeeds() {
	c.Needs = map[string]bool{}
	c.Open = nil
	c.Unpromised = nil

	own := c.cellOf(ownFaults).standings
	for _, need := range slices.Sorted(maps.Keys(own)) {
		s := own[need]
		for trial, other := range c.cells {
			if trial != ownFaults {
				s = s.with(other, need)
			}
		}

		switch s {
		case needHeld, needBroken:
			c.Needs[need] = s == needHeld
		case needUnpromised:
			c.Unpromised = append(c.Unpromised, need)
		case needUnchecked, needUndecided:
			c.Open = append(c.Open, need)
		}
	}
}

// with returns the standing of a requirement after further runs, which can only make it worse.
func (s standing) with(further *trialCell, need string) standing {
	found, wasRequired := further.standings[need]
	switch {
	case !wasRequired:
		return s
	case found >= needUndecided:
		return max(s, found)
	case !further.trial.isFault():
		return s
	case found == needUnchecked:
		return max(s, needUndecided)
	case s == needHeld:
		return found // the promises may exclude this fault
	}
	return s
}

// needsText marks each requirement. Only one that is promised and was checked gets a tick.
func (c *Compared) needsText() string {
	var all []string
	for _, need := range slices.Sorted(maps.Keys(c.Needs)) {
		mark := markViolated
		if c.Needs[need] {
			mark = markKept
		}
		all = append(all, string(mark)+" "+need)
	}
	for _, need := range c.Open {
		all = append(all, string(markUndecided)+" "+need)
	}
	if len(c.Unpromised) > 0 {
		all = append(all, string(markUnpromised)+" "+prose.And(c.Unpromised)+": not promised, but no violation seen")
	}
	return clean(strings.Join(all, ", "), 400)
}

// checkedBeyondPromises returns the guarantee that the runs were checked for if the user required none and the target
// does not promise it, and otherwise "".
func (c *Compared) checkedBeyondPromises() harness.Guarantee {
	r := c.shown.Results
	if len(r.Checks) == 0 || len(r.Require.Guarantees) > 0 || r.IsPromised(r.Checks[0].Guarantee) {
		return ""
	}
	return r.Checks[0].Guarantee
}

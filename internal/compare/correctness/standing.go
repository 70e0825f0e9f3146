package correctness

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// Standing is what the runs of a comparison have shown about one requirement. A later constant overrides an earlier one.
type Standing int

// The standings.
const (
	NeedUnchecked  Standing = iota // no partition run has decided it
	NeedHeld                       // promised, and checked without a violation
	NeedUnpromised                 // checked without a violation, which may be luck
	NeedUndecided                  // a run may contain a violation, or a further run could not check it
	NeedBroken
)

// standings returns what one run has shown about each requirement.
func standings(r harness.Results) map[string]Standing {
	all := map[string]Standing{}
	for need, met := range r.Met() {
		guarantee := harness.Guarantee(need)
		isGuarantee := slices.Contains(r.Require.Guarantees, guarantee)
		switch {
		case met == harness.Invalid:
			all[need] = NeedBroken
		case met != harness.Valid:
			all[need] = NeedUnchecked
		case isGuarantee && !r.IsPromised(guarantee):
			all[need] = NeedUnpromised
		default:
			all[need] = NeedHeld
		}
	}
	return all
}

// with returns the standing of a requirement after further runs, which can only make it worse.
func (s Standing) with(found Standing, kind Kind) Standing {
	switch {
	case found >= NeedUndecided:
		return max(s, found)
	case !kind.IsFault():
		return s
	case found == NeedUnchecked:
		return max(s, NeedUndecided)
	case s == NeedHeld:
		return found // the promises may exclude this fault
	}
	return s
}

// standingsOverall combines what each kind of run has shown about the requirements.
func standingsOverall(cells map[Kind]Cell) map[string]Standing {
	all := map[string]Standing{}
	for need, s := range cells[OwnFaults].standings {
		for kind, cell := range cells {
			if found, wasRequired := cell.standings[need]; wasRequired && kind != OwnFaults {
				s = s.with(found, kind)
			}
		}
		all[need] = s
	}
	return all
}

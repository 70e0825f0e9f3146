package isolation

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/weaker"
	"github.com/capsize-dev/capsize/harness/consistency"
)

// costlyLevels has the levels that can take much longer than a valid history does, each with the guarantees that are derived from it.
var costlyLevels = map[consistency.Guarantee][]consistency.Guarantee{
	consistency.Causal:            {consistency.Causal, consistency.ReadYourWrites, consistency.MonotonicReads},
	consistency.SnapshotIsolation: {consistency.SnapshotIsolation},
	consistency.Serializable:      {consistency.Serializable, consistency.RepeatableRead},
}

// scopeRadius is the number of transactions on either side of a contradiction among which a limited level is decided.
const scopeRadius = 5_000

// scope limits the levels that nobody needs to the surroundings of a known contradiction. That still gives the contradiction its usual
// name, because a history lacks every level that a part of it lacks. The zero value limits nothing.
type scope struct {
	limited []consistency.Guarantee
	center  int32
}

// scopeAround returns the scope for transactions that are not strictly serializable because of a contradiction near one of them.
func scopeAround(ctx context.Context, part []int32, near int32) scope {
	s := scope{center: near}
	if len(part) <= weaker.MaxUnneededOperations {
		return s
	}
	isNeeded := func(g consistency.Guarantee) bool {
		return consistency.IsNeeded(ctx, g, consistency.StrictSerializable)
	}
	for level, derived := range costlyLevels {
		if !slices.ContainsFunc(derived, isNeeded) {
			s.limited = append(s.limited, level)
		}
	}
	return s
}

func (s scope) limits(level consistency.Guarantee) bool { return slices.Contains(s.limited, level) }

// of returns the transactions among which a level is decided.
func (s scope) of(level consistency.Guarantee, part []int32) []int32 {
	if !s.limits(level) {
		return part
	}
	at, _ := slices.BinarySearch(part, s.center)
	return part[max(0, at-scopeRadius):min(at+scopeRadius, len(part))]
}

// explain adds to a verdict why limited levels are undecided.
func (s scope) explain(v *consistency.Verdict) {
	for _, level := range s.limited {
		for _, g := range costlyLevels[level] {
			if v.Weaker[g] != consistency.Unknown {
				continue
			}
			if v.WhyUnknown == nil {
				v.WhyUnknown = map[consistency.Guarantee]string{}
			}
			v.WhyUnknown[g] = weaker.UnneededReason(g)
		}
	}
}

package isolation

import (
	"context"
	"slices"

	"github.com/capsize-dev/capsize/checkers/internal/unneeded"
	"github.com/capsize-dev/capsize/harness"
)

// costlyLevels has the levels that can take much longer than a valid history does, each with the guarantees that are derived from it.
var costlyLevels = map[harness.Guarantee][]harness.Guarantee{
	harness.Causal:            {harness.Causal, harness.ReadYourWrites, harness.MonotonicReads},
	harness.SnapshotIsolation: {harness.SnapshotIsolation},
	harness.Serializable:      {harness.Serializable, harness.RepeatableRead},
}

// scopeRadius is the number of transactions on either side of a contradiction among which a limited level is decided.
const scopeRadius = 5_000

// scope limits the levels that nobody needs to the surroundings of a known contradiction. That still gives the contradiction its usual
// name, because a history lacks every level that a part of it lacks. The zero value limits nothing.
type scope struct {
	limited []harness.Guarantee
	center  int32
}

// scopeAround returns the scope for transactions that are not strictly serializable because of a contradiction near one of them.
func scopeAround(ctx context.Context, part []int32, near int32) scope {
	s := scope{center: near}
	if len(part) <= unneeded.MaxOperations {
		return s
	}
	isNeeded := func(g harness.Guarantee) bool { return harness.IsNeeded(ctx, g, harness.StrictSerializable) }
	for level, derived := range costlyLevels {
		if !slices.ContainsFunc(derived, isNeeded) {
			s.limited = append(s.limited, level)
		}
	}
	return s
}

func (s scope) limits(level harness.Guarantee) bool { return slices.Contains(s.limited, level) }

// of returns the transactions among which a level is decided.
func (s scope) of(level harness.Guarantee, part []int32) []int32 {
	if !s.limits(level) {
		return part
	}
	at, _ := slices.BinarySearch(part, s.center)
	return part[max(0, at-scopeRadius):min(at+scopeRadius, len(part))]
}

// explain adds to a verdict why limited levels are undecided.
func (s scope) explain(v *harness.Verdict) {
	for _, level := range s.limited {
		for _, g := range costlyLevels[level] {
			if v.Weaker[g] != harness.Unknown {
				continue
			}
			if v.WhyUnknown == nil {
				v.WhyUnknown = map[harness.Guarantee]string{}
			}
			v.WhyUnknown[g] = unneeded.Reason(g)
		}
	}
}

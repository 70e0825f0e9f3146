// This file decides [consistency.ExactlyOnce] for a checker that decides durability and finds every duplicate.

package weaker

import (
	"context"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
)

// NeedsOnce reports whether the guarantee is to be decided.
func NeedsOnce(ctx context.Context) bool {
	return consistency.IsNeeded(ctx, consistency.ExactlyOnce, "")
}

// DecideOnce adds the guarantee to the weaker ones of a verdict, if it is needed.
func DecideOnce(ctx context.Context, v *consistency.Verdict) {
	if !NeedsOnce(ctx) || v.Weaker == nil {
		return
	}
	validity := v.Weaker[consistency.Durable]
	for i := range v.Anomalies {
		a := &v.Anomalies[i]
		if a.Name == consistency.Duplicate {
			a.Also = append(slices.Clone(a.Also), consistency.ExactlyOnce)
		}
		if a.Breaks(consistency.ExactlyOnce) {
			validity = consistency.Invalid
		}
	}

	v.Weaker[consistency.ExactlyOnce] = validity
	if why := v.WhyUnknown[consistency.Durable]; validity == consistency.Unknown && why != "" {
		v.WhyUnknown = maps.Clone(v.WhyUnknown)
		v.WhyUnknown[consistency.ExactlyOnce] = why
	}
}

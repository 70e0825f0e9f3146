// Package once decides [harness.ExactlyOnce] for a checker that decides durability and finds every duplicate.
package once

import (
	"context"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// IsNeeded reports whether the guarantee is to be decided.
func IsNeeded(ctx context.Context) bool { return harness.IsNeeded(ctx, harness.ExactlyOnce, "") }

// Decide adds the guarantee to the weaker ones of a verdict, if it is needed.
func Decide(ctx context.Context, v *harness.Verdict) {
	if !IsNeeded(ctx) || v.Weaker == nil {
		return
	}
	validity := v.Weaker[harness.Durable]
	for i := range v.Anomalies {
		a := &v.Anomalies[i]
		if a.Name == harness.Duplicate {
			a.Also = append(slices.Clone(a.Also), harness.ExactlyOnce)
		}
		if a.Breaks(harness.ExactlyOnce) {
			validity = harness.Invalid
		}
	}

	v.Weaker[harness.ExactlyOnce] = validity
	if why := v.WhyUnknown[harness.Durable]; validity == harness.Unknown && why != "" {
		v.WhyUnknown = maps.Clone(v.WhyUnknown)
		v.WhyUnknown[harness.ExactlyOnce] = why
	}
}

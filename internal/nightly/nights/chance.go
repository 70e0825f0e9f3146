package nights

import "github.com/capsize-dev/capsize/internal/contract/stats"

// chance returns the probability that a failure shows in at least so many of tonight's runs, if it is as frequent as it was before.
func chance(tonight, of, before, beforeOf int) float64 {
	return stats.Rate{Hits: tonight, Runs: of}.ChanceAgainst(stats.Rate{Hits: before, Runs: beforeOf})
}

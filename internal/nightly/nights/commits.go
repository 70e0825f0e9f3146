package nights

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// commitsOf returns the commit of the first run with a failure, and the last commit on which its tests had reached a verdict in an
// earlier nightly run. history is sorted by nightly run, and cells has the tests that ever had the failure.
func commitsOf(history []Run, first *Run, cells map[string]bool) (good, bad harness.Checkout) {
	if first.Checkout.Commit == "" {
		return good, bad
	}

	for _, r := range slices.Backward(history) {
		// A rare failure may have been missed on the bad commit itself, so that commit is never the good one.
		isOtherCode := r.Checkout.Commit != first.Checkout.Commit || first.Checkout.Modified && !r.Checkout.Modified
		if cells[r.Cell] && r.Night < first.Night && !r.NoVerdict() && isOtherCode {
			return r.Checkout, first.Checkout
		}
	}
	return good, first.Checkout
}

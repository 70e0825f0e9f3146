package nights

import (
	"slices"

	"github.com/capsize-dev/capsize/harness"
)

// commitsOf returns the commit of the first run with a failure, and the last commit on which its tests had reached a verdict in an
// earlier nightly run. history is sorted by nightly run and contains the failure; cells has the tests that ever had it.
func commitsOf(history []Run, failure Fingerprint, cells map[string]bool) (good, bad harness.Checkout) {
	at := slices.IndexFunc(history, func(r Run) bool { return r.Failed() && r.Failure == failure })
	first := history[at]
	if first.Checkout.Commit == "" {
		return good, bad
	}

	for _, r := range slices.Backward(history[:at]) {
		// A rare failure may have been missed on the bad commit itself, so that commit is never the good one.
		isOtherCode := r.Checkout.Commit != first.Checkout.Commit || first.Checkout.Modified && !r.Checkout.Modified
		if cells[r.Cell] && r.Night < first.Night && !r.NoVerdict() && isOtherCode {
			return r.Checkout, first.Checkout
		}
	}
	return good, first.Checkout
}

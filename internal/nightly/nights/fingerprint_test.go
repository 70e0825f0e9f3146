package nights

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// A known failure would otherwise be new whenever another of its symptoms happened to come first.
func TestAFingerprintDoesNotDependOnTheOrderInTime(t *testing.T) {
	res := harness.Results{Findings: []harness.Finding{{Name: "stale read", Rank: 1}, {Name: "aborted read"}}}
	if got := FingerprintOf(res, "kill").Anomaly; got != "aborted read" || res.Findings[0].Name != "stale read" {
		t.Errorf("the fingerprint has %q, and the findings are now %+v", got, res.Findings)
	}
}

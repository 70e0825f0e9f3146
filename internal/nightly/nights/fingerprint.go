package nights

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// Fingerprint describes a finding without its details. Nightly runs tell failures apart by their [Identity].
type Fingerprint struct {
	Target    string            `json:"target"`
	Guarantee harness.Guarantee `json:"guarantee"` // what the failure breaks
	Anomaly   string            `json:"anomaly"`   // its kind, such as stale read
	Faults    string            `json:"faults"`    // the plan of the nemesis, not the fault that was on at that moment
}

// FingerprintOf returns the fingerprint of a run's worst finding, or the zero value if it has none. The faults are those
// of the run's plan, such as partition,kill.
func FingerprintOf(res harness.Results, faults string) Fingerprint {
	if len(res.Findings) == 0 {
		return Fingerprint{}
	}
	worst := BySeverity(res).Findings[0]
	return Fingerprint{Target: res.Target, Guarantee: worst.Guarantee, Anomaly: worst.Name, Faults: faults}
}

// BySeverity returns results whose findings are in the order of their severity, instead of the order in time.
func BySeverity(res harness.Results) harness.Results {
	res.Findings = slices.SortedStableFunc(slices.Values(res.Findings), func(a, b harness.Finding) int { return a.Rank - b.Rank })
	return res
}

// String returns the fingerprint in one line.
func (f Fingerprint) String() string {
	return strings.Join([]string{f.Target, string(f.Guarantee), f.Anomaly, f.Faults}, " · ")
}

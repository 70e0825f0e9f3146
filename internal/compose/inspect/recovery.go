package inspect

import (
	"cmp"
	"net/url"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// recoversByItself is the value of "manual_recovery" that overrides the page of a datastore's family.
const recoversByItself = "none"

// ManualRecovery returns the harness.About.ManualRecovery of a project. The plans of earlier releases do not say, and get the assumed one.
func ManualRecovery(p plans.Plan, assumed string) string {
	if p.ManualRecovery == recoversByItself {
		return ""
	}
	return cmp.Or(p.ManualRecovery, assumed)
}

// checkManualRecovery keeps a value such as "false" from being taken for a page.
func checkManualRecovery(value string) error {
	if page, err := url.Parse(value); value == "" || value == recoversByItself || err == nil && page.IsAbs() {
		return nil
	}
	return advice.Refuse("invalid manual_recovery %q", value).
		Tryf("give the URL of a page that describes the recovery, or %q if the cluster restarts by itself", recoversByItself)
}

// manualRecoveryOf returns the key "manual_recovery" for what the members have said, even if they are behind an application.
func manualRecoveryOf(c choice) string {
	peers := filter(c.members, (*server).needsQuorum)
	if len(peers) > 1 {
		return peers[0].facts.ManualRecovery
	}
	if first := c.connect[0]; first.facts != nil && first.datastore.Family.About.ManualRecovery != "" {
		return recoversByItself
	}
	return ""
}

// needsQuorum reports whether the server is one of a group that an operator must bootstrap after a full outage.
func (s *server) needsQuorum() bool { return s.facts != nil && s.facts.ManualRecovery != "" }

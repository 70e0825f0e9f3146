package harness

import (
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// recordSurvivors sets [FaultResult].SurvivingReplicas of each fault.
func (res *Results) recordSurvivors(rec facts.Record) {
	for _, s := range rec.History.Strikes {
		if s.Struck() {
			res.fault(s.ID).SurvivingReplicas = facts.SurvivingReplicas(s, rec)
		}
	}
}

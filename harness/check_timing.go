package harness

import (
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// judgeTiming sets UnreliableTiming. baseline is the share of the clients' time without an answer before the first fault.
func (res *Results) judgeTiming(rec facts.Record, baseline *float64) {
	res.UnreliableTiming = facts.TooBusy(rec, baseline)
	if waits := facts.WaitsByClock(rec.Events); waits != "" {
		res.UnreliableTiming = waits
		res.Notes = append(res.Notes, waits)
	}
}

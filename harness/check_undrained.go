package harness

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// noteUndrained mentions the undrained queues of a run that did not try to drain them. Such a run is from an earlier release, and keeps
// its verdict.
func (res *Results) noteUndrained(rec facts.Record) {
	if !rec.IsRun() || rec.Info.FinalDrains {
		return
	}
	if queues := facts.UndrainedQueues(rec); len(queues) > 0 {
		res.Notes = append(res.Notes, describeUndrained(queues))
	}
}

func describeUndrained(queues []*facts.KeyReads) string {
	return fmt.Sprintf("the final reads did not drain %s, so %s may have been lost unnoticed",
		Counted(len(queues), "queue"), Counted(facts.TotalBacklog(queues), "acknowledged element"))
}

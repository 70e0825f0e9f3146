package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// undrainedQueues returns the queues whose final dequeues stopped too early: they succeeded, but none found the queue empty, and
// acknowledged elements have not come out. The loss of those elements would not show. Final reads that are an [Observer] decide by
// themselves when to stop.
func undrainedQueues(rec Case) []*keyReads {
	if rec.Info.FinalAdaptive {
		return nil
	}
	queues := slices.DeleteFunc(finalKeys(withoutDamagedNodes(rec), 0), func(k *keyReads) bool { return k.complete || !k.wasRead() })
	if len(queues) == 0 {
		return nil
	}

	backlogs := backlogsOf(rec.History)
	for _, q := range queues {
		q.backlog = backlogs[q.id.key]
	}
	return slices.DeleteFunc(queues, func(q *keyReads) bool { return q.backlog == 0 })
}

// noteUndrained mentions the undrained queues of a run that did not try to drain them. Such a run is from an earlier release, and keeps
// its verdict.
func (res *Results) noteUndrained(rec Case) {
	if !rec.isRun() || rec.Info.FinalDrains {
		return
	}
	if queues := undrainedQueues(rec); len(queues) > 0 {
		res.Notes = append(res.Notes, describeUndrained(queues))
	}
}

func describeUndrained(queues []*keyReads) string {
	return fmt.Sprintf("the final reads did not drain %s, so %s may have been lost unnoticed",
		Counted(len(queues), "queue"), Counted(totalBacklog(queues), "acknowledged element"))
}

// backlogsOf returns how many acknowledged elements of each queue no dequeue has returned.
func backlogsOf(h history.History) map[string]int {
	type element struct{ queue, value string }
	taken := map[element]int{}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.Access() == history.Takes && p.Output != nil {
			taken[element{p.Key, fmt.Sprint(p.Output)}]++
		}
	}

	backlogs := map[string]int{}
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if !p.Stores() || p.Outcome != history.OK {
			continue
		}
		e := element{p.Key, fmt.Sprint(p.Input)}
		if taken[e] > 0 {
			taken[e]--
		} else {
			backlogs[p.Key]++
		}
	}
	return backlogs
}

// totalBacklog returns how many acknowledged elements have yet to come out of some queues.
func totalBacklog(queues []*keyReads) int {
	total := 0
	for _, q := range queues {
		total += q.backlog
	}
	return total
}

package facts

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// UndrainedQueues returns the queues whose final dequeues stopped too early: they succeeded, but none found the queue empty, and
// acknowledged elements have not come out. The loss of those elements would not show. Final reads that are a harness.Observer decide by
// themselves when to stop.
func UndrainedQueues(rec Record) []*KeyReads {
	if rec.Info.FinalAdaptive {
		return nil
	}
	queues := slices.DeleteFunc(FinalKeys(WithoutDamagedNodes(rec), 0), func(k *KeyReads) bool { return k.complete || !k.WasRead() })
	if len(queues) == 0 {
		return nil
	}

	backlogs := BacklogsOf(rec.History)
	for _, q := range queues {
		q.Backlog = backlogs[q.ID.Key]
	}
	return slices.DeleteFunc(queues, func(q *KeyReads) bool { return q.Backlog == 0 })
}

// BacklogsOf returns how many acknowledged elements of each queue no dequeue has returned.
func BacklogsOf(h history.History) map[string]int {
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

// TotalBacklog returns how many acknowledged elements have yet to come out of some queues.
func TotalBacklog(queues []*KeyReads) int {
	total := 0
	for _, q := range queues {
		total += q.Backlog
	}
	return total
}

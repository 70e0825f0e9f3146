package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file judges recovery without a test of recovery: in the histories of other tools, and in the runs of earlier releases. The only
// evidence is then the end of the history.

var withoutRecoveryTest = &Scope{"histories of clients without a test of recovery", func(f *facts.Facts) bool {
	return histories.Includes(f) && f.Info.Recovery == nil && !f.UnderLoad().EndedBroken
}}

var outageInHistory = &Rule{
	ID:    "outage-in-history",
	Stage: Detect,
	Only:  withoutRecoveryTest,
	Doc: fmt.Sprintf("Writes or reads must not keep failing on all nodes for %s after the last heal, and in the run of a datastore, neither "+
		"must one kind of operation. This is checked if you require recovers, or if "+
		"the history has final reads and is not from capsize's first release. If other operations succeeded meanwhile, the "+
		"system is not blamed. The evidence is also too weak if the nodes may still have been starting, or if the operations timed out "+
		"and the median latency exceeds half the timeout.",
		prose.HowLong(facts.MinOutage)),
	Remedy:    readLogsAfterHeal,
	Condition: available,
	Apply: func(p *Pass) {
		hasFinalReads := slices.ContainsFunc(p.History.Pairs, func(op history.Pair) bool { return op.Final })
		if hasFinalReads && !p.Info.WaivesRecovery || slices.Contains(p.Require.Guarantees, consistency.Recovers) {
			if end := endOfHistory(p); end.isOutage {
				p.FindLapse(end.finding, end.lapse)
			}
		}
	},
}

// historyEnd is what the operations after the last heal show.
type historyEnd struct {
	isOutage bool
	finding  record.Finding
	lapse    Lapse
	lacking  string // why they show neither an outage nor a recovery, or ""
}

func endOfHistory(p *Pass) historyEnd {
	healed, isHealed := facts.LastHeal(p.History)
	if !isHealed {
		return historyEnd{lacking: "the history does not end with its faults healed"}
	}

	after := facts.ServiceOf(p.History, p.Info.OpTimeout, func(op *history.Pair) bool { return op.Call >= healed })
	for i, a := range after {
		if a.LastFailure.End-a.FailingSince >= facts.MinOutage { // it has failed again since its last success
			after[i].Served = false
		}
	}
	normal := facts.NormalServiceOf(p.History, p.Info)
	normal.Ready = true // there is no telling
	shortfalls := slices.DeleteFunc(normal.Shortfalls(after), func(o facts.Shortfall) bool { return o.F != "" && !o.IsFailing() })

	isLong := func(o facts.Shortfall) bool { return o.Everywhere && o.LastFailure.End-healed >= facts.MinOutage }
	if i := slices.IndexFunc(shortfalls, isLong); i >= 0 {
		o := shortfalls[i]
		end := historyEnd{isOutage: true}
		end.finding, end.lapse = outageLapse(p.Record, o, normal)
		if o.F == "" && !after.ServedAnywhere(!o.Writes) {
			end.lapse.Doubt = cmp.Or(end.lapse.Doubt, earlierDoubt(p.Record, o, p.Counts().Latency))
			return end
		}

		// Writes end with the load. If nothing worked until then, they may have worked afterwards.
		duringLoad := facts.ServiceOf(p.History, 0, func(op *history.Pair) bool { return op.Call >= healed && !op.Final })
		if o.F != "" || duringLoad.ServedAnywhere(!o.Writes) {
			end.lapse.Doubt = "other operations succeeded, and these were not tried again"
			return end
		}
	}
	if len(shortfalls) > 0 || len(after) == 0 {
		return historyEnd{lacking: "the history does not show that all nodes served writes and reads again after the last heal"}
	}
	return historyEnd{}
}

// earlierDoubt says why an earlier release may have given up too soon, or returns "". It used the ordinary timeout to the end, and its
// deadline did not allow for slow starts.
func earlierDoubt(rec facts.Record, o facts.Shortfall, successes record.Latency) string {
	healed, _ := facts.LastHeal(rec.History)
	restarts := map[string]time.Duration{}
	for _, e := range rec.Events {
		restart, wasRestarted := restarts[e.Node]
		switch {
		case e.Kind == record.NodeStarted && e.At >= 0:
			restarts[e.Node] = e.At
		case e.Kind == record.NodeStarted && o.LastFailure.End-healed < -2*e.At:
			return "the nodes may need more time to restart, because their first start took " + prose.HowLong(-e.At)
		case e.Kind == record.NodeStarting && wasRestarted && !facts.RespondedSince(rec, e.Node, restart):
			return fmt.Sprintf("%s may still have been starting %s after its restart (%s)", e.Node, prose.HowLong(e.At-restart), e.Text)
		}
	}

	timeout := rec.Info.OpTimeout
	if median := latency.FromMillis(successes.P50); o.LastFailure.TimedOut && timeout > 0 && median > timeout/2 {
		return fmt.Sprintf("the timeout of %s may be too short, because the median successful operation took %s", prose.HowLong(timeout), prose.HowLong(median))
	}
	return ""
}

var unreadWithoutRetry = &Rule{
	ID:    "unread-without-retry",
	Stage: Detect,
	Only:  withoutRecoveryTest,
	After: []*Rule{outageInHistory},
	Doc: "Earlier releases made each final read only once. If a key with an acknowledged write could not be read in such a run, the " +
		"evidence is too weak for a violation.",
	Remedy:    remedy.Textf("repeat the run with this release"),
	Condition: keysRead,
	Apply: func(p *Pass) {
		if !p.IsRun() || p.HasFound(outageInHistory) {
			return
		}
		if unread := unreadWithoutRetries(p.Facts); len(unread) > 0 {
			f, _ := unreadLapse(p.Record, unread)
			p.FindLapse(f, Lapse{Doubt: "this run did not retry its final reads"})
		}
	},
}

// unreadWithoutRetries is [facts.Facts.Unread] for final reads that were made only once. Concurrent dequeues often abort each other, so a failure
// says nothing about a queue that has also responded, or from which nothing is missing.
func unreadWithoutRetries(rec *facts.Facts) []*facts.KeyReads {
	unread := rec.Unread()
	if len(unread) == 0 {
		return nil
	}
	isQueue := map[string]bool{}
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Access() == history.Takes && p.Outcome == history.OK {
			isQueue[p.Key] = true
		}
	}
	backlogs := facts.BacklogsOf(rec.History)
	return slices.DeleteFunc(unread, func(k *facts.KeyReads) bool { return k.Responded || isQueue[k.ID.Key] && backlogs[k.ID.Key] == 0 })
}

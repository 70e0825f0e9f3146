package harness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/millis"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// This file judges recovery without a [RecoveryTest]: in the histories of other tools, and in the runs of earlier releases. The only
// evidence is then the end of the history.

// minOutage is how long operations must fail after the last heal to show that a system has not recovered.
const minOutage = 10 * time.Second

func (res *Results) judgeUntestedRecovery(rec facts.Record) {
	hasFinalReads := slices.ContainsFunc(rec.History.Pairs, func(p history.Pair) bool { return p.Final })
	if hasFinalReads && !rec.Claimed || slices.Contains(res.Require.Guarantees, Recovers) {
		if l, found := res.outageInHistory(rec); found {
			res.addLapse(rec, l)
			return
		}
	}

	if !rec.IsRun() {
		return
	}
	if !slices.ContainsFunc(rec.History.Pairs, func(p history.Pair) bool { return p.Final && p.Answered() }) {
		res.Coverage = append(res.Coverage, servedUntilTheEnd(rec))
	}
	if unread := unreadWithoutRetries(rec); len(unread) > 0 {
		l := unreadLapse(rec, unread)
		l.doubt = "this run did not retry its final reads"
		res.addLapse(rec, l)
	}
}

// unreadWithoutRetries is [UnreadKeys] for final reads that were made only once. Concurrent dequeues often abort each other, so a failure
// says nothing about a queue that has also responded, or from which nothing is missing.
func unreadWithoutRetries(rec facts.Record) []*facts.KeyReads {
	unread := facts.UnreadKeys(rec)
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

// outageInHistory looks for operations that kept failing after the last heal. If there are too few to tell, it finds nothing, and
// [Recovers] cannot be required.
func (res *Results) outageInHistory(rec facts.Record) (l lapse, found bool) {
	healed, ok := facts.LastHeal(rec.History)
	if !ok {
		res.requireRecoveryEvidence("the history does not end with its faults healed")
		return l, false
	}

	after := facts.ServiceOf(rec.History, rec.Info.OpTimeout, func(p *history.Pair) bool { return p.Call >= healed })
	for i, a := range after {
		if a.LastFailure.End-a.FailingSince >= minOutage { // it has failed again since its last success
			after[i].Served = false
		}
	}
	normal := facts.NormalServiceOf(rec.History, rec.Info)
	normal.Ready = true // there is no telling
	shortfalls := normal.Shortfalls(after)

	isLong := func(o facts.Shortfall) bool { return o.Everywhere && o.LastFailure.End-healed >= minOutage }
	if i := slices.IndexFunc(shortfalls, isLong); i >= 0 {
		o := shortfalls[i]
		l = outageLapse(rec, o, normal)
		if !after.ServedAnywhere(!o.Writes) {
			l.doubt = cmp.Or(l.doubt, earlierDoubt(rec, o, res.Latency))
			return l, true
		}

		// Writes end with the load. If nothing worked until then, or a target reported its recovery later, they may have worked afterwards.
		duringLoad := facts.ServiceOf(rec.History, 0, func(p *history.Pair) bool { return p.Call >= healed && !p.Final })
		if duringLoad.ServedAnywhere(!o.Writes) && (rec.Info.Command != "" || !rec.Info.Recovered) {
			l.doubt = "other operations succeeded, and these were not tried again"
			return l, true
		}
	}
	if len(shortfalls) > 0 || len(after) == 0 {
		res.requireRecoveryEvidence("the history does not show that all nodes served writes and reads again after the last heal")
	}
	return l, false
}

// earlierDoubt says why an earlier release may have given up too soon, or returns "". It used the ordinary timeout to the end, and its
// deadline did not allow for slow starts.
func earlierDoubt(rec facts.Record, o facts.Shortfall, successes Latency) string {
	healed, _ := facts.LastHeal(rec.History)
	restarts := map[string]time.Duration{}
	for _, e := range rec.Events {
		restart, wasRestarted := restarts[e.Node]
		switch {
		case e.Kind == NodeStarted && e.At >= 0:
			restarts[e.Node] = e.At
		case e.Kind == NodeStarted && o.LastFailure.End-healed < -2*e.At:
			return "the nodes may need more time to restart, because their first start took " + HowLong(-e.At)
		case e.Kind == NodeStarting && wasRestarted && !facts.RespondedSince(rec, e.Node, restart):
			return fmt.Sprintf("%s may still have been starting %s after its restart (%s)", e.Node, HowLong(e.At-restart), e.Text)
		}
	}

	timeout := rec.Info.OpTimeout
	if median := millis.Duration(successes.P50); o.LastFailure.TimedOut && timeout > 0 && median > timeout/2 {
		return fmt.Sprintf("the timeout of %s may be too short, because the median successful operation took %s", HowLong(timeout), HowLong(median))
	}
	return ""
}

// servedUntilTheEnd requires that an operation succeeded in the last tenth of the load.
func servedUntilTheEnd(rec facts.Record) CoverageRule {
	var last time.Duration
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Outcome == history.OK {
			last = max(last, p.Return)
		}
	}
	end := facts.LoadEnd(rec.History, rec.Info)
	return CoverageRule{
		Rule: rulename.AvailableAtEnd, Met: last >= end-end/10,
		Detail: fmt.Sprintf("the last operation succeeded at %s, and the load ended at %s", At(last), At(end)),
	}
}

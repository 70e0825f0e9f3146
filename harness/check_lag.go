package harness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// judgeLag reports a replica that had stopped catching up when the cluster's time to recover was over.
func (res *Results) judgeLag(rec facts.Record) {
	healed, ok := facts.LastHeal(rec.History)
	if !ok || rec.Info.Recovered {
		return
	}
	waitBegan := max(healed, rec.Info.LastLoadTime())
	lag, ok := longestLag(rec, waitBegan)
	if !ok {
		return
	}

	l := lapse{rule: rulename.Recovered, doubt: cmp.Or(excuseForLag(rec, lag.Node), doubtAboutStall(rec, lag, waitBegan))}
	l.finding = Finding{
		Name: noRecovery, Count: 1,
		Summary:     fmt.Sprintf("%s had not caught up %s: %s", lag.Node, howLate(rec, lag.At), lag.Text),
		Explanation: fmt.Sprintf("From %s to %s, %s reported no progress in the replicated log.", At(lag.At-lag.For), At(lag.At), lag.Node),
	}
	if isFatal(lag) {
		l.isFinal = true
		l.finding.Explanation = fmt.Sprintf("At %s, %s reported that an error had stopped its replication.", At(lag.At), lag.Node)
	}
	// The lapse replaces this rule, which does not say why the cluster had not recovered.
	res.Coverage = slices.DeleteFunc(res.Coverage, func(c CoverageRule) bool { return c.Rule == rulename.Recovered })
	res.addLapse(rec, l)
}

// isFatal reports whether a replica that lags has said itself that it will not try again.
func isFatal(lag Event) bool { return lag.Log != "" }

// longestLag returns the longest stall since the wait began, among the replicas that were still behind after the test of recovery.
// A replica that had stopped with an error by then comes first.
func longestLag(rec facts.Record, waitBegan time.Duration) (longest Event, found bool) {
	isStillBehind := map[string]bool{}
	for _, e := range slices.Backward(rec.Events) {
		if e.Kind != NodeLags || e.At <= waitBegan {
			continue
		}
		if e.At > rec.Info.Recovery.End {
			if isFatal(e) {
				return e, true
			}
			isStillBehind[e.Node] = true
		} else {
			e.Log = "" // something may have restarted the replication since
		}
		if isStillBehind[e.Node] && e.For >= longest.For {
			longest = e
			found = true
		}
	}
	return longest, found
}

// doubtAboutStall says why a replica may only have paused, or returns "". To count as stuck, it must have made no progress for as long as
// an outage must last, after the two failovers that the deadlines allow. Retries back off while they fail, so a pause may also last as
// long as a fault, or as the wait before it.
func doubtAboutStall(rec facts.Record, lag Event, waitBegan time.Duration) string {
	timeToRecover := minOutage + 2*rec.Info.ExpectedFailover
	waitedBefore := lag.At - lag.For - waitBegan
	possiblePause := max(timeToRecover, waitedBefore)
	for _, s := range rec.History.Strikes {
		if s.Struck() {
			possiblePause = max(possiblePause, s.End-s.Start)
		}
	}

	if isFatal(lag) || lag.For > possiblePause {
		return ""
	}
	return fmt.Sprintf("%s may still have been catching up, because it was seen at that position for only %s", lag.Node, HowLong(lag.For))
}

// excuseForLag says which fault was allowed to leave a replica unable to catch up, or returns "".
func excuseForLag(rec facts.Record, node string) string {
	if facts.DamageIn(rec.History.Strikes).Has(node) {
		return "the files of " + node + " were damaged"
	}
	for _, s := range rec.History.Strikes {
		// A leader need not send entries again that the replica has acknowledged.
		if s.Struck() && facts.Wipes(s.Effects) && slices.Contains(s.Nodes, node) {
			return "the disk of " + node + " was wiped"
		}
	}
	for _, e := range rec.Info.Exclusions {
		if slices.ContainsFunc(facts.ExcludedBy(e, rec), func(l facts.Loss) bool { return slices.Contains(l.Strike.Nodes, node) }) {
			return fmt.Sprintf("the promises of %s do not cover %s", rec.Info.Target, e)
		}
	}
	return ""
}

package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

var stuckReplica = &Rule{
	ID:    "stuck-replica",
	Stage: Detect,
	Only:  recoveryTests,
	After: []*Rule{lastingOutage},
	Doc: fmt.Sprintf("A replica must catch up after the last fault. It is stuck if it reports that an error has stopped its replication, or if "+
		"its position in the log has not changed for longer than each of these times: %s plus twice the expected failover time, the "+
		"longest fault, and the wait before it was first seen at that position. A shorter pause is too weak as evidence, because retries "+
		"back off and a replica may catch up in steps.", prose.HowLong(facts.MinOutage)),
	Remedy:    remedy.Textf("read the replica's log from the last heal on"),
	Condition: caughtUp,
	Apply: func(p *Pass) {
		healed, isHealed := facts.LastHeal(p.History)
		if !isHealed || p.Info.Recovered || p.HasFound(lastingOutage) {
			return
		}
		waitBegan := max(healed, p.Info.LastLoadTime())
		lag, found := longestLag(p.Record, waitBegan)
		if !found {
			return
		}

		f := record.Finding{
			Name: noRecovery, Count: 1,
			Summary:     fmt.Sprintf("%s had not caught up %s: %s", lag.Node, howLate(p.Record, lag.At), lag.Text),
			Explanation: fmt.Sprintf("From %s to %s, %s reported no progress in the replicated log.", prose.At(lag.At-lag.For), prose.At(lag.At), lag.Node),
		}
		if isFatal(lag) {
			f.Explanation = fmt.Sprintf("At %s, %s reported that an error had stopped its replication.", prose.At(lag.At), lag.Node)
		}
		p.FindLapse(f, Lapse{Replica: lag.Node, Doubt: doubtAboutStall(p.Record, lag, waitBegan), IsFinal: isFatal(lag)})
	},
}

// isFatal reports whether a replica that lags has said itself that it will not try again.
func isFatal(lag record.Event) bool { return lag.Log != "" }

// longestLag returns the longest stall since the wait began, among the replicas that were still behind after the test of recovery.
// A replica that had stopped with an error by then comes first.
func longestLag(rec facts.Record, waitBegan time.Duration) (longest record.Event, found bool) {
	isStillBehind := map[string]bool{}
	for _, e := range slices.Backward(rec.Events) {
		if e.Kind != record.NodeLags || e.At <= waitBegan {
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
func doubtAboutStall(rec facts.Record, lag record.Event, waitBegan time.Duration) string {
	timeToRecover := facts.MinOutage + 2*rec.Info.ExpectedFailover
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
	return fmt.Sprintf("%s may still have been catching up, because it was seen at that position for only %s", lag.Node, prose.HowLong(lag.For))
}

var brokenReplica = &Rule{
	ID:     "broken-replica",
	Stage:  Excuse,
	Doc:    "A replica need not catch up if its files were damaged, its disk was wiped, or it was hit by a fault that the promises exclude.",
	Remedy: repeatWithoutFault,
	Apply: func(p *Pass) {
		excuseLapses(p, func(c Claim) string {
			if c.Lapse.Replica == "" {
				return ""
			}
			return excuseForLag(p.Record, c.Lapse.Replica)
		})
	},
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

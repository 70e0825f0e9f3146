package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file judges recovery by the test of recovery, in which the load resumes until every node serves its clients as it did before.

// noRecovery is the name of the finding that a cluster or a node did not recover from the faults.
const noRecovery = "no recovery"

// The conditions that a run does not meet if the system did not recover, but cannot be blamed for that.
var (
	available = &Condition{Stored: "the system was available at the end of the run", Cause: cause.NoRecovery}
	caughtUp  = &Condition{Stored: "the cluster recovered before the final reads", Cause: cause.NoRecovery, Advice: AfterLoad}
	keysRead  = &Condition{Stored: "every key with an acknowledged write was read after the load", Cause: cause.NoRecovery, Advice: AfterLoad}
)

var readLogsAfterHeal = remedy.Textf("read the nodes' logs from the last heal on")

var recoveryTests = &Scope{"runs that got as far as the test of recovery", func(f *facts.Facts) bool {
	return f.Info.Recovery != nil && !f.UnderLoad().EndedBroken
}}

var lastingOutage = &Rule{
	ID:    "lasting-outage",
	Stage: Detect,
	Only:  recoveryTests,
	Doc: fmt.Sprintf("After the last fault, each node must serve writes and reads again if it did during the load. In a datastore, no "+
		"kind of operation that it served, such as a poll, may keep failing for %s and until the deadline. A node may turn operations away "+
		"if some healthy node did so before the first fault, as a replica does. The evidence is too weak if the failures are malformed "+
		"responses, or if the first fault came too early to show what a healthy replica does.", prose.HowLong(facts.MinOutage)),
	Remedy: readLogsAfterHeal,
	Findings: []Finding{{
		Name:    noRecovery,
		Means:   "After the last fault had healed, the system did not work again.",
		Example: "A node accepted writes before it was killed, and rejects all of them after its restart.",
	}},
	Condition: available,
	Apply: func(p *Pass) {
		normal := facts.NormalServiceOf(p.History, p.Info)
		if o, found := facts.FirstFailing(normal.Shortfalls(p.Info.Recovery.Attempts)); found {
			p.FindLapse(outageLapse(p.Record, o, normal))
		}
	},
}

func outageLapse(rec facts.Record, o facts.Shortfall, normal facts.NormalService) (record.Finding, Lapse) {
	operation := "read"
	switch {
	case o.F != "":
		operation = o.F + " operation"
	case o.Writes:
		operation = "write"
	}
	endpoint := facts.EndpointOf(rec.Info, o.Node)
	subject := endpoint.Did("still served no " + operation + "s")
	if o.Everywhere {
		subject = operation + "s still failed"
	}

	lapse := Lapse{Doubt: doubtAbout(o.LastFailure)}
	if !o.Everywhere && !normal.ShowsReplicas(o.Attempts) {
		lapse.Doubt = "the first fault came too early to show whether a healthy replica serves " + operation + "s"
	}
	f := record.Finding{
		Name: noRecovery, Count: o.Failures,
		Summary:     fmt.Sprintf("%s %s: %s", subject, howLate(rec, o.LastFailure.End), describeFailure(o.LastFailure, endpoint)),
		Explanation: explainOutage(o, endpoint, operation),
	}
	return f, lapse
}

func explainOutage(o facts.Shortfall, endpoint history.Endpoint, operation string) string {
	before := fmt.Sprintf("%s had served %ss before", cmp.Or(o.Node, "The system"), operation)
	others := " Other nodes did."
	if endpoint.Routed && o.Node != "" {
		before = "Earlier, " + endpoint.Did("had served "+operation+"s")
		others = " It did serve the clients of other nodes."
	}
	if o.Everywhere {
		others = ""
	}
	return fmt.Sprintf("%s. From %s to %s, it was sent %s, and served none.%s",
		before, prose.At(o.FailingSince), prose.At(o.LastFailure.End), prose.Counted(o.Failures, operation), others)
}

// howLate says when an operation failed, as in "31 s after the last fault healed".
func howLate(rec facts.Record, at time.Duration) string {
	healed, ok := facts.LastHeal(rec.History)
	if !ok {
		return "at the end of the run"
	}
	return prose.HowLong(at-healed) + " after the last fault healed"
}

// describeFailure returns a clause with the operation, the node and the error.
func describeFailure(f record.FailedOperation, endpoint history.Endpoint) string {
	text := strings.TrimSpace(f.F + " " + f.Key)
	if endpoint.Node != "" {
		text += " " + endpoint.On()
	}
	return text + " " + facts.DescribeOutcome(f)
}

func doubtAbout(f record.FailedOperation) string {
	if f.Malformed {
		return "the server reported success, so the client may be wrong"
	}
	return ""
}

var unreadableKey = &Rule{
	ID:    "unreadable-key",
	Stage: Detect,
	Only:  recoveryTests,
	After: []*Rule{lastingOutage},
	Doc: "If the cluster serves requests again, some undamaged node must respond to a final read of each key that has an acknowledged " +
		"write. The evidence is too weak if the last failure is a malformed response.",
	Remedy: remedy.Textf("look for the key and its error in the nodes' logs"),
	Findings: []Finding{{
		Name:    "unreadable key",
		Means:   "The cluster works again, but no node can read a key that has an acknowledged write.",
		Example: "After a power loss, every read of one key fails with a checksum error.",
	}},
	Condition: keysRead,
	Apply: func(p *Pass) {
		if unread := p.Unread(); len(unread) > 0 && !p.HasFound(lastingOutage) {
			p.FindLapse(unreadLapse(p.Record, unread))
		}
	},
}

func unreadLapse(rec facts.Record, unread []*facts.KeyReads) (record.Finding, Lapse) {
	first := unread[0]
	failure := facts.FailureOf(first.LastFailure, rec.Info.OpTimeout)
	subject := first.Name()
	if len(unread) > 1 {
		subject += " and " + prose.Counted(len(unread)-1, "other key")
	}

	f := record.Finding{
		Name: "unreadable key", Key: first.LastFailure.Key, Count: len(unread),
		Summary: fmt.Sprintf("%s still could not be read %s: %s", subject, howLate(rec, failure.End),
			describeFailure(failure, first.LastFailure.Endpoint())),
		Explanation: fmt.Sprintf("The cluster serves other requests, but %s of %s failed, so its acknowledged writes may be lost.",
			prose.Counted(first.Failures, "final read"), first.Name()),
	}
	return f, Lapse{Doubt: doubtAbout(failure)}
}

var recoveredInTime = &Rule{
	ID:        "recovered-in-time",
	Stage:     Require,
	Only:      clientRuns,
	Doc:       "After its faults, the target must have reported that every node had recovered before the final reads began.",
	Remedy:    readLogsAfterHeal,
	Condition: caughtUp,
	Apply: func(p *Pass) {
		if lacksRecovery(p) && !p.HasFound(stuckReplica) && !p.HasFound(notAsBefore) { // those rules say why
			p.Doubt("the cluster did not recover in time for the final reads")
		}
	},
}

func lacksRecovery(p *Pass) bool { return len(p.History.Strikes) > 0 && !p.Info.Recovered }

var recoveryTested = &Rule{
	ID:    "recovery-tested",
	Stage: Require,
	Only:  histories,
	Doc: "If you require recovers, a fault must have been injected and healed. Without a test of recovery, the history must show that all " +
		"nodes served writes and reads again.",
	Remedy:    remedy.Textf("inject a fault with %s, and let the load continue after its heal", remedy.Set("nemesis")),
	Condition: &Condition{Stored: "recovery was tested", Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		if !slices.Contains(p.Require.Guarantees, consistency.Recovers) {
			return
		}
		lacking := ""
		if _, isHealed := facts.LastHeal(p.History); recoveryTests.Includes(p.Facts) && !isHealed {
			lacking = "no fault was injected"
		} else if withoutRecoveryTest.Includes(p.Facts) {
			lacking = endOfHistory(p).lacking
		}
		if lacking != "" {
			p.Doubt("recovers could not be checked, because %s", lacking)
		}
	},
}

// lastFractionOfLoad is the part of the load in which an operation must succeed if nothing else shows that the system worked at the end.
const lastFractionOfLoad = 10

var availableAtEnd = &Rule{
	ID:    "available-at-end",
	Stage: Require,
	Only:  histories,
	Doc: fmt.Sprintf("The system must work at the end of the run. If the run has neither a test of recovery nor a successful final read, an "+
		"operation must have succeeded in the last %s of the load.", prose.Percent(1.0/lastFractionOfLoad)),
	Remedy:    readLogsAfterHeal,
	Condition: available,
	Apply: func(p *Pass) {
		if recoveryTests.Includes(p.Facts) && !p.HasFound(lastingOutage) {
			p.Met("the nodes served clients as they had before")
		}
		if !p.IsRun() || !withoutRecoveryTest.Includes(p.Facts) || p.HasFound(outageInHistory) {
			return
		}

		var last time.Duration
		for i := range p.History.Pairs {
			op := &p.History.Pairs[i]
			if op.Final && op.Answered() {
				return
			}
			if op.Outcome == history.OK {
				last = max(last, op.Return)
			}
		}
		end := facts.LoadEnd(p.History, p.Info)
		p.MetIf(last >= end-end/lastFractionOfLoad, "the last operation succeeded at %s, and the load ended at %s", prose.At(last), prose.At(end))
	},
}

var slowRecoveryHint = &Rule{
	ID:     "slow-recovery",
	Stage:  Remark,
	Doc:    "If your own server failed to recover outside simulation, and more time might have helped, a note says how to allow more.",
	Remedy: remedy.Textf("set a longer %s", remedy.Set("failover")),
	Apply: func(p *Pass) {
		if p.Info.Command == "" || p.Info.Runtime == record.VirtualRuntime {
			return
		}
		for _, c := range p.Standing() {
			if c.Lapse != nil && !c.Lapse.IsFinal {
				p.Note("%s", p.Advise("if the server only needs more time to recover, set a longer %s", remedy.Set("failover")))
			}
		}
	},
}

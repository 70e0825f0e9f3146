package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// noRecovery is the name of the finding that a cluster or a node did not recover from the faults.
const noRecovery = "no recovery"

// lapse is a way in which a cluster did not work at the end of a run.
type lapse struct {
	finding Finding
	rule    string // the coverage rule that is not met if the system cannot be blamed
	doubt   string // why it cannot, if the reason is specific to this lapse
	isFinal bool   // more time would not have helped
}

// judgeRecovery requires that the cluster worked at the end of the run, that no replica was stuck, and that every key could be read. If
// not, it adds a finding. The run is inconclusive instead if the system may not be to blame.
func (res *Results) judgeRecovery(rec facts.Record) {
	if rec.Info.UnderLoad.Timeout > 0 && !res.judgeUnderLoad(rec) {
		return
	}
	if rec.Info.Recovery == nil {
		res.judgeUntestedRecovery(rec)
		return
	}
	if _, healed := facts.LastHeal(rec.History); !healed {
		res.requireRecoveryEvidence("no fault was injected")
	}

	normal := facts.NormalServiceOf(rec.History, rec.Info)
	if o, found := facts.FirstFailing(normal.Shortfalls(rec.Info.Recovery.Attempts)); found {
		res.addLapse(rec, outageLapse(rec, o, normal))
		return
	}
	res.Coverage = append(res.Coverage, CoverageRule{Rule: rulename.AvailableAtEnd, Met: true, Detail: "the nodes served clients as they had before"})
	res.judgeLag(rec)
	if unread := facts.UnreadKeys(rec); len(unread) > 0 {
		res.addLapse(rec, unreadLapse(rec, unread))
	}
}

// requireRecoveryEvidence makes a run inconclusive if [Recovers] is required, because there is no evidence for it.
func (res *Results) requireRecoveryEvidence(why string) {
	if slices.Contains(res.Require.Guarantees, Recovers) {
		res.Coverage = append(res.Coverage, CoverageRule{Rule: "recovery was tested", Detail: "recovers could not be checked, because " + why})
	}
}

func (res *Results) addLapse(rec facts.Record, l lapse) {
	f := l.finding
	excuse := cmp.Or(excuseForOutage(rec), res.UnreliableTiming, l.doubt)
	if _, healed := facts.LastHeal(rec.History); excuse != "" || !healed {
		unmet := CoverageRule{Rule: l.rule, Detail: f.Summary}
		if excuse != "" {
			unmet.Detail += "; however, " + excuse
		}
		// This rule explains the others that are not met, unless something killed a node.
		at := 1 + slices.IndexFunc(res.Coverage, func(c CoverageRule) bool { return c.Rule == onlyOurKills })
		res.Coverage = slices.Insert(res.Coverage, at, unmet)
		return
	}

	if rec.Info.Command != "" && rec.Info.Runtime != VirtualRuntime && !l.isFinal {
		res.Notes = append(res.Notes, res.advise("if the server only needs more time to recover, set a longer %s", remedy.Set("failover")))
	}
	f.Guarantee = Recovers
	f.Impossible = -1
	f.Ops = append([]OpResult{}, f.Ops...)
	f.Faults = append([]int{}, f.Faults...)
	res.Findings = append(res.Findings, f)
}

func outageLapse(rec facts.Record, o facts.Shortfall, normal facts.NormalService) lapse {
	operation := "read"
	if o.Writes {
		operation = "write"
	}
	endpoint := facts.EndpointOf(rec.Info, o.Node)
	subject := endpoint.Did("still served no " + operation + "s")
	if o.Everywhere {
		subject = operation + "s still failed"
	}

	l := lapse{rule: rulename.AvailableAtEnd, doubt: doubtAbout(o.LastFailure)}
	if !o.Everywhere && !normal.ShowsReplicas(o.Writes) {
		l.doubt = "the first fault came too early to show whether a healthy replica serves " + operation + "s"
	}
	l.finding = Finding{
		Name: noRecovery, Count: o.Failures,
		Summary:     fmt.Sprintf("%s %s: %s", subject, howLate(rec, o.LastFailure.End), describeFailure(o.LastFailure, endpoint)),
		Explanation: explainOutage(o, endpoint, operation),
	}
	return l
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
		before, At(o.FailingSince), At(o.LastFailure.End), Counted(o.Failures, operation), others)
}

func unreadLapse(rec facts.Record, unread []*facts.KeyReads) lapse {
	first := unread[0]
	failure := facts.FailureOf(first.LastFailure, rec.Info.OpTimeout)
	subject := first.Name()
	if len(unread) > 1 {
		subject += " and " + Counted(len(unread)-1, "other key")
	}

	l := lapse{rule: rulename.EveryKey, doubt: doubtAbout(failure)}
	if d := facts.DamageIn(rec.History.Strikes); len(d) > 0 {
		l.doubt = "its only copy may have been on " + d.Subject()
	}
	l.finding = Finding{
		Name: "unreadable key", Key: first.LastFailure.Key, Count: len(unread),
		Summary: fmt.Sprintf("%s still could not be read %s: %s", subject, howLate(rec, failure.End), describeFailure(failure, first.LastFailure.Endpoint())),
		Explanation: fmt.Sprintf("The cluster serves other requests, but %s of %s failed, so its acknowledged writes may be lost.",
			Counted(first.Failures, "final read"), first.Name()),
	}
	return l
}

// howLate says when an operation failed, as in "31 s after the last fault healed".
func howLate(rec facts.Record, at time.Duration) string {
	healed, ok := facts.LastHeal(rec.History)
	if !ok {
		return "at the end of the run"
	}
	return HowLong(at-healed) + " after the last fault healed"
}

// describeFailure returns a clause with the operation, the node and the error.
func describeFailure(f FailedOperation, endpoint history.Endpoint) string {
	text := strings.TrimSpace(f.F + " " + f.Key)
	if endpoint.Node != "" {
		text += " " + endpoint.On()
	}
	return text + " " + facts.DescribeOutcome(f)
}

func doubtAbout(f FailedOperation) string {
	if f.Malformed {
		return "the server reported success, so the client may be wrong"
	}
	return ""
}

// excuseForOutage says why the system need not work at the end of a run, or returns "".
func excuseForOutage(rec facts.Record) string {
	switch {
	case killed(rec) != "":
		return "a process was killed by something other than capsize"
	case len(facts.MajorityWipes(rec)) > 0:
		return "the disks of a majority of the nodes were wiped"
	}
	return cmp.Or(fullDisks(rec), indispensable(facts.DamageIn(rec.History.Strikes), rec), needsOperator(rec))
}

// needsOperator says why the system may be waiting for an operator, or returns "". The faults need not overlap, because a node that
// was restarted may not have rejoined when the next one fails.
func needsOperator(rec facts.Record) string {
	var affected []string
	for _, s := range rec.History.Strikes {
		if s.Struck() {
			affected = append(affected, s.Nodes...)
		}
	}
	if rec.Info.ManualRecovery == "" || !facts.IsMajority(affected, rec.Info) {
		return ""
	}
	return "the faults hit a majority of the nodes, after which the system may need an operator (" + rec.Info.ManualRecovery + ")"
}

package rules

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the recovery of an application, whose load continues after each fault.

// An application whose requests keep failing has the finding [noRecovery]. These are the names of the other ways in which it can fail to
// recover.
const (
	noRecoveryUnderLoad = "no recovery under load"
	lateRecovery        = "late recovery"
	stalledWork         = "stalled work"
	changedResponses    = "changed responses"
	lastingSlowdown     = "lasting slowdown"
	changedTraffic      = "changed traffic"
)

// runControl ends a doubt that a control would settle. The reports print its command.
const runControl = "run the control to see whether that also happens without faults"

var recoveriesDecided = &Rule{
	ID:    "recoveries-decided",
	Stage: Require,
	Only:  applications,
	Doc: "When the time allowed for a recovery is over, each call must either work as before or have kept failing. " +
		"Failures that persist but are too rare for a finding get a note.",
	Remedy:       remedy.Textf("find out from the services' logs why some requests still fail"),
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "the recovery from every fault was decided", Weight: Sensitivity, Cause: cause.UnmetRule, Advice: OwnRemedy},
	Apply: func(p *Pass) {
		u := p.UnderLoad()
		if len(u.Slight) > 0 && len(u.Setbacks)+len(u.Undecided) == 0 {
			noteSlightDifference(p, u.Slight[0])
		}
		for _, s := range u.Undecided {
			p.Doubt("the application had neither failed nor fully recovered %s: %s", s.HowLate(s.To), facts.Symptom(s.Differences[0], p.Info.OpTimeout))
		}
	},
}

func noteSlightDifference(p *Pass, s facts.Setback) {
	d := s.Differences[0]
	p.Note("a few requests kept failing, but too few to count: %s, %s; before the first fault, %s of %s had failed", s.HowLate(s.To),
		facts.Symptom(d, p.Info.OpTimeout), prose.Number(d.Usual.Sent-d.Usual.Served), prose.Number(d.Usual.Sent))
}

var failureUnderLoad = &Rule{
	ID:    "failure-under-load",
	Stage: Detect,
	Only:  applications,
	Doc: fmt.Sprintf("After each fault, an application must be as it was before the first one, while the load continues. Each member must be "+
		"ready, and writes must become visible. No call may fail more often, get responses of another form, or take over %d times its "+
		"usual 90th percentile plus %s. The bytes per request between a service and a dependency must not fall or rise by a factor of "+
		"%d, if they flowed in every second of the baseline. They may move to a standby: a service whose name has a word in common, as "+
		"geo-east and geo-west do, or one that was idle and whose own fault brings them back. A difference in a call must affect a "+
		"further %s of its requests, and be significant (Fisher's exact test, p < %g). Any difference must last throughout the second "+
		"half of the wait, or the last %s of a longer one, and must not occur in the control. If it ends late, it is a violation only if "+
		"requests failed, and if it also took longer than a standard fault had lasted, which exponential backoff can explain. "+
		"Without a control, the evidence is too weak for rejections such as 409 and 429, for added fields, for missing "+
		"nested fields and for traffic, which can all change with the application's data. It is also too weak if the requests never "+
		"worked before, or if the application does not sustain the load without a fault either.",
		recovery.SlowFactor, prose.HowLong(recovery.SlowMargin), recovery.TrafficFactor, prose.Percent(recovery.LargeShare),
		recovery.Significance, prose.HowLong(recovery.LastingTime)),
	Remedy: remedy.Textf("read the services' logs from that heal on, and look for connections that are never made again"),
	Findings: []Finding{{
		Name:    noRecoveryUnderLoad,
		Means:   "An application recovered only when its load was taken away.",
		Example: "After a pause of the database, retries keep the connection pool exhausted.",
	}, {
		Name:    lateRecovery,
		Means:   "An application failed its requests for longer than is allowed after a heal, and then recovered.",
		Example: "A circuit breaker stays open for three minutes after a kill of one second.",
	}, {
		Name:    stalledWork,
		Means:   "An application responds, but its background work has stopped.",
		Example: "A worker never reconnects to its queue, so orders are accepted and not shipped.",
	}, {
		Name:    changedResponses,
		Means:   "The responses to a call keep a different form after a heal.",
		Example: "A page returns status 200 with an error field instead of its products.",
	}, {
		Name:    lastingSlowdown,
		Means:   "A call stays much slower after a heal.",
		Example: "A worker falls back from notifications to polling, and never returns to notifications.",
	}, {
		Name:    changedTraffic,
		Means:   "The traffic between a service and a dependency stays much higher or lower after a heal.",
		Example: "A service marks its cache as down, and never uses it again.",
	}},
	OfRandomLoad: true,
	Condition:    available,
	Apply: func(p *Pass) {
		var reported []string
		report := func(f record.Finding, lapse Lapse) {
			if !slices.Contains(reported, f.Name) {
				reported = append(reported, f.Name)
				p.FindLapse(f, lapse)
			}
		}

		u := p.UnderLoad()
		reportsMember := u.Unready.After != nil && !isUnreadyInControl(p)
		var harmless []facts.Setback
		for _, s := range u.Setbacks {
			switch {
			case len(s.Differences) == 0:
			case reportsMember && s.From == u.Unready.From && !s.Differences[0].IsOutage(): // the member is the cause
			case len(reported) > 0 && s.Differences[0].Aspect == recovery.Traffic: // it may follow from the earlier finding
			case s.IsHarmless():
				harmless = append(harmless, s)
			default:
				reportsMember = reportsMember && s.From != u.Unready.From
				report(lapseUnderLoad(p, s))
			}
		}
		if reportsMember {
			report(unreadyLapse(p))
		}
		noteSlowRecoveries(p, harmless)
		if slices.Contains(reported, lateRecovery) {
			p.Note("if a recovery may take that long, %s", p.Advise("allow for it with a longer %s", remedy.Set("failover")))
		}
	},
}

// noteSlowRecoveries writes one note for each difference, about the first fault after which it was slow to end.
func noteSlowRecoveries(p *Pass, setbacks []facts.Setback) {
	for len(setbacks) > 0 {
		first := setbacks[0]
		d := first.Differences[0]
		others := slices.DeleteFunc(slices.Clone(setbacks), func(s facts.Setback) bool { return s.Differences[0].IsLike(d) })

		text := fmt.Sprintf("the recovery was complete only %s: after %s, %s", first.HowLate(first.Recovered),
			prose.HowLong(first.Observed.Length()), facts.Symptom(d, p.Info.OpTimeout))
		if first.FollowsBackoff() {
			text += "; exponential backoff can explain that after so long an outage"
		}
		if repeats := len(setbacks) - len(others) - 1; repeats > 0 {
			text += "; that happened again after " + prose.Counted(repeats, "later fault")
		}
		p.Note("%s", text)
		setbacks = others
	}
}

// lapseUnderLoad describes the worst difference of a setback.
func lapseUnderLoad(p *Pass, s facts.Setback) (record.Finding, Lapse) {
	d := s.Differences[0]
	var f record.Finding
	var lapse Lapse
	var headline string
	f.Name, headline = nameOf(d)
	f.Count = max(d.MissedWrites, 1)
	f.Explanation = fmt.Sprintf("The load continued at %s from the heal at %s until %s. %s", loadOf(p.Info), prose.At(s.From), prose.At(s.To), extentOf(s))

	switch {
	case s.To == p.Info.UnderLoad.Relieved && d.IsOutage():
		headline = cmp.Or(addRelief(p, s, &f, &lapse), headline)
	case s.Recovered > 0:
		f.Name = lateRecovery
		headline = "the application recovered only " + s.HowLate(s.Recovered)
	}

	when := s.HowLate(s.Observed.To)
	if f.Name == lateRecovery {
		when = "after " + prose.HowLong(s.Observed.Length())
		f.Explanation += " The time allowed is " + prose.HowLong(p.Info.UnderLoad.Timeout) + "."
	}
	f.Summary = fmt.Sprintf("%s: %s, %s", headline, when, facts.Symptom(d, p.Info.OpTimeout))
	if d.Aspect == recovery.Forms && d.MayBeByDesign {
		f.Explanation += " If that change is harmless, say with -> what a good response is."
	}
	if p.HasControl() {
		f.Explanation += " The same load without faults had no such effect."
	}

	lapse.Doubt = cmp.Or(lapse.Doubt, doubtAboutCause(p, s))
	lapse.IsFinal = lapse.IsFinal || f.Name == lateRecovery || !d.IsOutage() // it has its own advice, or needs none
	f.SetExample(s.Norm.Example(s.Period, d), nil)
	f.AttachEvents(p.Events)
	f.At = cmp.Or(f.At, s.From)
	f.Faults = []int{s.After.ID}
	return f, lapse
}

// nameOf returns the name of a finding, and the beginning of its summary.
func nameOf(d recovery.Difference) (name, headline string) {
	switch {
	case d.Aspect == recovery.Traffic:
		return changedTraffic, "the application did not use a dependency as before"
	case d.Aspect == recovery.Latency:
		return lastingSlowdown, "the application stayed slow"
	case d.Aspect == recovery.Forms:
		return changedResponses, "the application's responses stayed different"
	case d.Aspect == recovery.NoWork || d.Deviant[len(d.Deviant)-1].Pending:
		return stalledWork, "the application responded but did no work"
	case !d.IsOutage():
		return noRecovery, "the application kept rejecting requests"
	case d.Samples.AreMostly(recovery.HasFailed):
		return noRecovery, "the application stayed down"
	}
	return noRecovery, "the application recovered only in part"
}

// extentOf says in sentences what was affected, and how it had been.
func extentOf(s facts.Setback) string {
	d := s.Differences[0]
	switch d.Aspect {
	case recovery.NoWork:
		return fmt.Sprintf("At the end of that time, reads saw none of %s.", prose.Counted(d.MissedWrites, "acknowledged write"))
	case recovery.Traffic:
		return "That traffic had been steady before the first fault."
	}

	var subjects []string
	for _, other := range s.Differences {
		if other.Aspect == d.Aspect {
			subjects = append(subjects, other.Stream.String())
		}
	}
	const maxSubjects = 4
	if len(subjects) > maxSubjects {
		subjects = append(subjects[:maxSubjects-1], prose.Number(len(subjects)-maxSubjects+1)+" more")
	}
	text := "The difference affected " + prose.And(subjects) + "."
	if d.Aspect == recovery.Failures && d.Usual.Sent > 0 {
		text += fmt.Sprintf(" Before the first fault, %s of %s had succeeded.", prose.Number(d.Usual.Served), prose.Counted(d.Usual.Sent, "such request"))
	}
	return text
}

// doubtAboutCause says why the fault may not be the cause of a setback, or returns "".
func doubtAboutCause(p *Pass, s facts.Setback) string {
	earlier := p.Between(0, s.From)
	usedToWork := func(d recovery.Difference) bool {
		return d.Aspect != recovery.Failures || slices.ContainsFunc(earlier.Samples(d.Stream), (*history.Pair).Answered)
	}
	switch {
	case !slices.ContainsFunc(s.Differences, usedToWork):
		return "those requests were not seen to work before the faults"
	case s.Differences[0].MayBeByDesign && p.HasOnlyBaseline(): // the other differences may follow from that one
		return "the fault may not be the cause; " + runControl
	}
	return ""
}

// addRelief adds what happened after the load was relieved. It returns a new headline, or "".
func addRelief(p *Pass, s facts.Setback, f *record.Finding, lapse *Lapse) (headline string) {
	test := p.Info.UnderLoad
	plannedEnd := test.Relieved + facts.ReliefTimeout(test, s.Length())
	if test.Resumed > 0 {
		plannedEnd = test.Resumed + test.Timeout
	}
	withoutLoad := prose.HowLong(s.Recovered - test.Relieved)

	switch {
	case p.Info.LastLoadTime() < plannedEnd:
		f.Name = ""
		lapse.Doubt = "the run ended before it showed whether the fault or the load was the cause"
		return "the application had not recovered"
	case test.Resumed == 0:
		f.Explanation += fmt.Sprintf(" The application did not recover in another %s with one request at a time.",
			prose.HowLong(p.Info.LastLoadTime()-test.Relieved))
		lapse.IsFinal = true
		if unready := test.Unready; unready != nil && unready.ReadyAt == 0 && !p.Info.Roles.Serves(unready.Node) {
			f.Explanation += fmt.Sprintf(" %s was not ready: %s.", unready.Node, unready.Reason)
			f.Log = unready.Log
		}
		return ""
	case !s.SustainedResumedLoad(p.Record):
		f.Explanation += " The application worked with one request at a time, but failed again under the full load."
		if !p.HasControl() {
			lapse.Doubt = "it did not sustain that load without a fault either; " + adviseLighterLoad(p)
		}
		return ""
	case wasLoadTheCause(p, s):
		f.Name = noRecoveryUnderLoad
		f.Explanation += fmt.Sprintf(" With one request at a time, the application recovered within %s, and then sustained the full load. "+
			"It did not recover in the same time under load. Look for retries without a limit, and for work on requests whose client has "+
			"given up.", withoutLoad)
		return "the application recovered only when the load stopped"
	}

	f.Name = lateRecovery
	if p.HasControl() && p.Info.Control.UnderFullLoad == record.ControlRecovered {
		f.Explanation += " It recovers in that time with and without the load, so look for a timer."
	} else {
		f.Explanation += fmt.Sprintf(" It recovered %s after the load had been relieved, so either a timer or a backlog may be the cause.", withoutLoad)
	}
	return "the application recovered only " + s.HowLate(s.Recovered)
}

// wasLoadTheCause reports whether it was the relief that helped, and not the time. Only a simulation can repeat the run without the
// relief. Otherwise the application must have had as much time under load, and either have been overloaded or have recovered at once.
func wasLoadTheCause(p *Pass, s facts.Setback) bool {
	if p.HasControl() && p.Info.Control.UnderFullLoad != "" {
		return p.Info.Control.UnderFullLoad == record.ControlNotRecovered
	}
	withoutLoad := s.Recovered - s.To
	d := s.Differences[0]
	wasQueued := func(op *history.Pair) bool { return !op.Pending && d.Usual.IsSlow(op) } // an open circuit fails at once
	return withoutLoad <= s.Length() && (withoutLoad <= pacing.LongOutage || d.Deviant.AreMostly(wasQueued))
}

// unreadyLapse describes a member that was not ready in time, although the requests did not depend on it.
func unreadyLapse(p *Pass) (record.Finding, Lapse) {
	member := p.Info.UnderLoad.Unready
	period := p.UnderLoad().Unready
	f := record.Finding{Name: noRecovery, Count: 1, Log: member.Log, At: period.From, Faults: []int{period.After.ID}}
	f.Summary = fmt.Sprintf("%s was still not ready %s: %s", member.Node, period.HowLate(member.At), member.Reason)
	f.Explanation = member.Node + " had been ready before the fault."
	if member.ReadyAt > 0 {
		f.Name = lateRecovery
		f.Summary = fmt.Sprintf("%s was ready only %s", member.Node, period.HowLate(member.ReadyAt))
	}
	return f, Lapse{IsFinal: true}
}

var waitingWrites = &Rule{
	ID:    "waiting-writes",
	Stage: Excuse,
	Only:  applications,
	Doc: "If an application still applied no writes at the end of the run, those that the final reads lack may be waiting for its worker. " +
		"They are not reported as lost, unless one of them had already been applied. Stale reads that the promises allow go with them.",
	Remedy: remedy.Textf("fix the stalled work first, and then repeat the run"),
	Apply: func(p *Pass) {
		if !endedWithStalledWork(p) {
			return
		}
		isLoss := func(f record.Finding) bool {
			return f.Breaks([]consistency.Guarantee{consistency.Durable, consistency.Converges}) != ""
		}
		if slices.ContainsFunc(p.Findings(), isLoss) {
			p.Note("the final reads lack acknowledged writes, which may be lost or may still be waiting to be applied")
		}

		seen := recovery.WorkIn(p.History.Pairs).Seen
		wasApplied := func(index int) bool { return slices.Contains(seen, index) }
		for _, c := range p.Standing() {
			isStale := c.Name == consistency.StaleRead || c.Guarantee == consistency.ReadYourWrites
			isAllowed := c.Breaks(p.Guarantees()) == ""
			if isStale && isAllowed || isLoss(c.Finding) && !slices.ContainsFunc(c.Wrong, wasApplied) {
				p.Excuse(c, Withdrawn, "the writes may still be waiting to be applied")
			}
		}
	},
}

// endedWithStalledWork reports whether writes had stalled when the load was relieved, and were not seen to resume for good.
func endedWithStalledWork(p *Pass) bool {
	test := p.Info.UnderLoad
	isStall := func(d recovery.Difference) bool { return d.Aspect == recovery.NoWork }
	return slices.ContainsFunc(p.UnderLoad().Setbacks, func(s facts.Setback) bool {
		hasStalled := s.To == test.Relieved && slices.ContainsFunc(slices.Concat(s.Differences, s.Own), isStall)
		wasSeenToResume := test.Resumed > 0 && p.Info.LastLoadTime() >= test.Resumed+test.Timeout
		return hasStalled && !(wasSeenToResume && s.SustainedResumedLoad(p.Record))
	})
}

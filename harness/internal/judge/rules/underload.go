package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/harness/internal/recovery"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/cause"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the recovery of an application, whose load continues after each fault.

// An application that stays down has the finding [noRecovery]. These are the names of the other ways in which it can fail to recover.
const (
	noRecoveryUnderLoad = "no recovery under load"
	stalledWork         = "stalled work"
)

var lightenLoad = remedy.Textf("if the application is too slow for the load, set a lower %s or a longer %s", remedy.Set("rate"), remedy.Set("op-timeout"))

var workedWithoutFaults = &Rule{
	ID:    "worked-without-faults",
	Stage: Require,
	Only:  applications,
	Doc: "If no fault was healed, an application must have served each of its requests before the first fault. Otherwise the run says " +
		"nothing about faults.",
	Remedy:    lightenLoad,
	Condition: &Condition{Stored: "the application worked without faults", Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		u := p.UnderLoad()
		if !u.FailedBaseline {
			return
		}
		detail := "the application did not work even without a fault: " + u.Baseline.Symptom(p.Info.OpTimeout)
		isLate := func(op history.Pair) bool {
			return !op.Answered() && (op.Pending || latency.TimedOut(&op, p.Info.OpTimeout))
		}
		if slices.ContainsFunc(u.Baseline.Period.Ops, isLate) {
			detail += "; " + adviseLighterLoad(p)
		}
		p.Doubt("%s", detail)
	},
}

func adviseLighterLoad(p *Pass) string {
	return p.Advise("if it is too slow for %s, set a lower %s or a longer %s", loadOf(p.Info), remedy.Set("rate"), remedy.Set("op-timeout"))
}

func loadOf(info record.RunInfo) string {
	if info.Rate == 0 {
		return "the maximum load of " + prose.Counted(info.Concurrency, "client")
	}
	return fmt.Sprintf("%g requests/s", info.Rate)
}

var recoveriesDecided = &Rule{
	ID:        "recoveries-decided",
	Stage:     Require,
	Only:      applications,
	Doc:       "When the time allowed for a recovery is over, the application must either serve nearly all requests or clearly have failed.",
	Remedy:    remedy.Textf("find out from the services' logs why some requests still fail"),
	Condition: &Condition{Stored: "the recovery from every fault was decided", Weight: Sensitivity, Cause: cause.UnmetRule},
	Apply: func(p *Pass) {
		for _, period := range p.UnderLoad().Undecided {
			p.Doubt("the application had neither failed nor fully recovered %s: %s", period.HowLate(), period.State.Symptom(p.Info.OpTimeout))
		}
	},
}

var failureUnderLoad = &Rule{
	ID:    "failure-under-load",
	Stage: Detect,
	Only:  applications,
	Doc: "After each fault, an application must serve its requests and apply its writes again while the load continues. It may have stayed " +
		"down, responded but done no work, or recovered only when the load stopped. The evidence is too weak if the requests never " +
		"worked before the faults, if the application does not sustain the load without a fault either, or if the run ended before it " +
		"showed whether the load was the cause.",
	Remedy:    remedy.Textf("read the services' logs from that heal on, and look for connections that are never made again"),
	Condition: available,
	Apply: func(p *Pass) {
		var reported []string
		for _, period := range p.UnderLoad().Failed {
			f, lapse := lapseUnderLoad(p, period)
			if !slices.Contains(reported, f.Name) {
				reported = append(reported, f.Name)
				p.FindLapse(f, lapse)
			}
		}
	},
}

// lapseUnderLoad describes a period at whose end the application had failed.
func lapseUnderLoad(p *Pass, period facts.AssessedPeriod) (record.Finding, Lapse) {
	test := p.Info.UnderLoad
	state := period.State
	symptom := period.HowLate() + ", " + state.Symptom(p.Info.OpTimeout)
	wasRelieved := period.To == test.Relieved
	lapse := Lapse{Doubt: doubtFromBaseline(p.Record, state, p.UnderLoad().Baseline)}
	f := record.Finding{Count: max(state.StalledWrites, 1)}
	f.Explanation = fmt.Sprintf("The load continued at %s from the heal at %s until %s. %s",
		loadOf(p.Info), prose.At(period.From), prose.At(period.To), state.Extent())

	switch {
	case wasRelieved && p.Info.LastLoadTime() < plannedEnd(test):
		f.Summary = "the application had not recovered: " + symptom
		lapse.Doubt = "the run ended before it showed whether the fault or the load was the cause"
	case wasRelieved && test.Resumed > 0:
		f.Name = noRecoveryUnderLoad
		f.Summary = "the application recovered only when the load stopped: " + symptom
		f.Explanation += fmt.Sprintf(" With one request at a time, the application recovered within %s, and then sustained the full load. "+
			"Look for retries without a limit, and for work on requests whose client has given up.", prose.HowLong(test.Resumed-test.Relieved))
		resumed := recovery.Between(p.History.Pairs, test.Resumed, p.Info.LastLoadTime())
		if !facts.Assess(p.History.Pairs, resumed, &p.Info).IsHealthy() {
			lapse.Doubt = "it did not sustain that load without a fault either; " + adviseLighterLoad(p)
		}
	case state.OnlyLacksWork():
		f.Name = stalledWork
		f.Summary = "the application responded but did no work: " + symptom
	default:
		f.Name = noRecovery
		f.Summary = "the application stayed down: " + symptom
	}
	if wasRelieved && test.Resumed == 0 {
		f.Explanation += fmt.Sprintf(" The application did not recover in another %s with one request at a time.",
			prose.HowLong(p.Info.LastLoadTime()-test.Relieved))
		lapse.IsFinal = true
	}

	f.SetExample(state.Example(), nil)
	f.AttachEvents(p.Events)
	f.Faults = []int{period.After.ID}
	return f, lapse
}

// plannedEnd returns until when the load had to continue after Relieved, to show why the application had not recovered.
func plannedEnd(t record.RecoveryUnderLoad) time.Duration {
	if t.Resumed > 0 {
		return t.Resumed + t.Timeout
	}
	return t.Relieved + facts.ReliefTimeout(t)
}

// doubtFromBaseline says why a fault may not be the cause of the failed requests, or returns "".
func doubtFromBaseline(rec facts.Record, a, baseline facts.Assessment) string {
	earlier := recovery.Between(rec.History.Pairs, 0, a.Period.From)
	usedToWork := func(o facts.StreamOutage) bool {
		before, _ := baseline.Period.Samples(o.Stream)
		if len(before.Failures()) > 0 {
			return baseline.Period.Serves(o.Stream)
		}
		return slices.ContainsFunc(earlier.Ops, func(p history.Pair) bool { return p.F == o.F && p.Node == o.Node && p.Answered() })
	}
	if a.StalledWrites > 0 || slices.ContainsFunc(a.Outages, usedToWork) {
		return ""
	}
	return "those requests were not seen to work before the faults"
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
	if test.Relieved == 0 {
		return false
	}
	return slices.ContainsFunc(p.UnderLoad().Failed, func(period facts.AssessedPeriod) bool {
		if period.To != test.Relieved || period.State.StalledWrites == 0 {
			return false
		}
		_, lapse := lapseUnderLoad(p, period)
		return test.Resumed == 0 || lapse.Doubt != ""
	})
}

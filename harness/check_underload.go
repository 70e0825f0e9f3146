package harness

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/harness/internal/recovery"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// plannedEnd returns until when the load had to continue after Relieved, to show why the application had not recovered.
func plannedEnd(t RecoveryUnderLoad) time.Duration {
	if t.Resumed > 0 {
		return t.Resumed + t.Timeout
	}
	return t.Relieved + facts.ReliefTimeout(t)
}

// An application that stays down has the finding [noRecovery]. These are the names of the other ways in which it can fail to recover.
const (
	noRecoveryUnderLoad = "no recovery under load"
	stalledWork         = "stalled work"
)

// judgeUnderLoad checks the recovery of an [Application] from each fault that was followed by enough time. It reports whether the
// application worked at the end of the load.
func (res *Results) judgeUnderLoad(rec facts.Record) (isWorking bool) {
	periods := facts.QuietPeriods(rec)
	baseline := facts.Assess(rec.History.Pairs, periods[0].Period, &rec.Info)
	if len(periods) == 1 {
		return res.requireBaseline(rec, baseline)
	}

	var reported []string
	for _, period := range periods[1:] {
		a := facts.Assess(rec.History.Pairs, period.Period, &rec.Info)
		switch {
		case a.IsHealthy() || period.Length() < rec.Info.UnderLoad.Timeout:
		case !a.HasFailed():
			res.requireSensitivity(CoverageRule{Rule: "the recovery from every fault was decided", Detail: fmt.Sprintf(
				"the application had neither failed nor fully recovered %s: %s", period.HowLate(), a.Symptom(rec.Info.OpTimeout))})
		default:
			l := res.lapseUnderLoad(rec, period, a, baseline)
			if !slices.Contains(reported, l.finding.Name) {
				reported = append(reported, l.finding.Name)
				res.addLapse(rec, l)
			}
		}
	}
	return rec.Info.UnderLoad.Relieved == 0
}

// requireBaseline makes a run inconclusive if the application did not work before any fault. It reports whether it did.
func (res *Results) requireBaseline(rec facts.Record, a facts.Assessment) bool {
	if a.IsHealthy() || !a.HasFailed() && a.Period.Length() < rec.Info.UnderLoad.Timeout {
		return true
	}
	detail := "the application did not work even without a fault: " + a.Symptom(rec.Info.OpTimeout)
	isLate := func(p history.Pair) bool {
		return !p.Answered() && (p.Pending || latency.TimedOut(&p, rec.Info.OpTimeout))
	}
	if slices.ContainsFunc(a.Period.Ops, isLate) {
		detail += "; " + res.adviseLighterLoad(rec.Info)
	}
	res.Coverage = slices.Insert(res.Coverage, 0, CoverageRule{Rule: "the application worked without faults", Detail: detail})
	return false
}

func (res *Results) adviseLighterLoad(info RunInfo) string {
	return res.advise("if it is too slow for %s, set a lower %s or a longer %s", loadOf(info), remedy.Set("rate"), remedy.Set("op-timeout"))
}

func loadOf(info RunInfo) string {
	if info.Rate == 0 {
		return "the maximum load of " + Counted(info.Concurrency, "client")
	}
	return fmt.Sprintf("%g requests/s", info.Rate)
}

// lapseUnderLoad describes a period at whose end the application had failed.
func (res *Results) lapseUnderLoad(rec facts.Record, period facts.QuietPeriod, a, baseline facts.Assessment) lapse {
	test := rec.Info.UnderLoad
	symptom := a.Symptom(rec.Info.OpTimeout)
	wasRelieved := period.To == test.Relieved
	l := lapse{rule: rulename.AvailableAtEnd, doubt: doubtFromBaseline(rec, a, baseline)}
	f := &l.finding
	f.Count = max(a.StalledWrites, 1)
	f.Explanation = fmt.Sprintf("The load continued at %s from the heal at %s until %s. %s", loadOf(rec.Info), At(period.From), At(period.To), a.Extent())

	switch {
	case wasRelieved && rec.Info.LastLoadTime() < plannedEnd(test):
		f.Summary = fmt.Sprintf("the application had not recovered: %s, %s", period.HowLate(), symptom)
		l.doubt = "the run ended before it showed whether the fault or the load was the cause"
	case wasRelieved && test.Resumed > 0:
		f.Name = noRecoveryUnderLoad
		f.Summary = fmt.Sprintf("the application recovered only when the load stopped: %s, %s", period.HowLate(), symptom)
		f.Explanation += fmt.Sprintf(" With one request at a time, the application recovered within %s, and then sustained the full load. "+
			"Look for retries without a limit, and for work on requests whose client has given up.", HowLong(test.Resumed-test.Relieved))
		control := facts.Assess(rec.History.Pairs, recovery.Between(rec.History.Pairs, test.Resumed, rec.Info.LastLoadTime()), &rec.Info)
		if !control.IsHealthy() {
			l.doubt = "it did not sustain that load without a fault either; " + res.adviseLighterLoad(rec.Info)
		}
	case a.OnlyLacksWork():
		f.Name = stalledWork
		f.Summary = fmt.Sprintf("the application responded but did no work: %s, %s", period.HowLate(), symptom)
	default:
		f.Name = noRecovery
		f.Summary = fmt.Sprintf("the application stayed down: %s, %s", period.HowLate(), symptom)
	}
	if wasRelieved && test.Resumed == 0 {
		f.Explanation += fmt.Sprintf(" The application did not recover in another %s with one request at a time.", HowLong(rec.Info.LastLoadTime()-test.Relieved))
		l.isFinal = true
	}
	if wasRelieved && a.StalledWrites > 0 && (test.Resumed == 0 || l.doubt != "") {
		res.withdrawLosses(rec.History)
	}

	f.SetExample(a.Example(), nil)
	f.AttachEvents(rec.Events)
	f.Faults = []int{period.After.ID}
	return l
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

// withdrawLosses removes the findings about writes that the final reads lack. They may still be waiting for the stalled worker. The
// stale reads that the promises allow go with them. A finding stays if one of its writes had already been applied.
func (res *Results) withdrawLosses(h history.History) {
	isLoss := func(f Finding) bool { return f.Breaks([]Guarantee{Durable, Converges}) != "" }
	if slices.ContainsFunc(res.Findings, isLoss) {
		res.Notes = append(res.Notes, "the final reads lack acknowledged writes, which may be lost or may still be waiting to be applied")
	}

	seen := recovery.WorkIn(h.Pairs).Seen
	wasApplied := func(index int) bool { return slices.Contains(seen, index) }
	res.Findings = slices.DeleteFunc(res.Findings, func(f Finding) bool {
		isStale := f.Name == StaleRead || f.Guarantee == ReadYourWrites
		isAllowed := f.Breaks(slices.Concat(res.Promises, res.Require.Guarantees)) == ""
		return isStale && isAllowed || isLoss(f) && !slices.ContainsFunc(f.Wrong, wasApplied)
	})
}

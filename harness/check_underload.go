package harness

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/harness/internal/recovery"
	"github.com/capsize-dev/capsize/internal/prose"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// reliefTimeout is how long a relieved application gets. Retries can build up more than a second of work each second.
func reliefTimeout(t RecoveryUnderLoad) time.Duration { return 2 * t.Timeout }

// plannedEnd returns until when the load had to continue after Relieved, to show why the application had not recovered.
func plannedEnd(t RecoveryUnderLoad) time.Duration {
	if t.Resumed > 0 {
		return t.Resumed + t.Timeout
	}
	return t.Relieved + reliefTimeout(t)
}

// An application that stays down has the finding [noRecovery]. These are the names of the other ways in which it can fail to recover.
const (
	noRecoveryUnderLoad = "no recovery under load"
	stalledWork         = "stalled work"
)

// judgeUnderLoad checks the recovery of an [Application] from each fault that was followed by enough time. It reports whether the
// application worked at the end of the load.
func (res *Results) judgeUnderLoad(rec Case) (isWorking bool) {
	periods := quietPeriods(rec)
	baseline := assess(rec.History.Pairs, periods[0].Period, &rec.Info)
	if len(periods) == 1 {
		return res.requireBaseline(rec, baseline)
	}

	var reported []string
	for _, period := range periods[1:] {
		a := assess(rec.History.Pairs, period.Period, &rec.Info)
		switch {
		case a.isHealthy() || period.Length() < rec.Info.UnderLoad.Timeout:
		case !a.hasFailed():
			res.requireSensitivity(CoverageRule{Rule: "the recovery from every fault was decided", Detail: fmt.Sprintf(
				"the application had neither failed nor fully recovered %s: %s", period.howLate(), a.symptom(rec.Info.OpTimeout))})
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

func (p quietPeriod) howLate() string {
	return fmt.Sprintf("%s after %s healed", HowLong(p.Length()), p.after.Fault)
}

// requireBaseline makes a run inconclusive if the application did not work before any fault. It reports whether it did.
func (res *Results) requireBaseline(rec Case, a assessment) bool {
	if a.isHealthy() || !a.hasFailed() && a.period.Length() < rec.Info.UnderLoad.Timeout {
		return true
	}
	detail := "the application did not work even without a fault: " + a.symptom(rec.Info.OpTimeout)
	isLate := func(p history.Pair) bool {
		return !p.Answered() && (p.Pending || latency.TimedOut(&p, rec.Info.OpTimeout))
	}
	if slices.ContainsFunc(a.period.Ops, isLate) {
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
func (res *Results) lapseUnderLoad(rec Case, period quietPeriod, a, baseline assessment) lapse {
	test := rec.Info.UnderLoad
	symptom := a.symptom(rec.Info.OpTimeout)
	wasRelieved := period.To == test.Relieved
	l := lapse{rule: rulename.AvailableAtEnd, doubt: doubtFromBaseline(rec, a, baseline)}
	f := &l.finding
	f.Count = max(a.stalledWrites, 1)
	f.Explanation = fmt.Sprintf("The load continued at %s from the heal at %s until %s. %s", loadOf(rec.Info), At(period.From), At(period.To), a.extent())

	switch {
	case wasRelieved && rec.Info.LastLoadTime() < plannedEnd(test):
		f.Summary = fmt.Sprintf("the application had not recovered: %s, %s", period.howLate(), symptom)
		l.doubt = "the run ended before it showed whether the fault or the load was the cause"
	case wasRelieved && test.Resumed > 0:
		f.Name = noRecoveryUnderLoad
		f.Summary = fmt.Sprintf("the application recovered only when the load stopped: %s, %s", period.howLate(), symptom)
		f.Explanation += fmt.Sprintf(" With one request at a time, the application recovered within %s, and then sustained the full load. "+
			"Look for retries without a limit, and for work on requests whose client has given up.", HowLong(test.Resumed-test.Relieved))
		control := assess(rec.History.Pairs, recovery.Between(rec.History.Pairs, test.Resumed, rec.Info.LastLoadTime()), &rec.Info)
		if !control.isHealthy() {
			l.doubt = "it did not sustain that load without a fault either; " + res.adviseLighterLoad(rec.Info)
		}
	case a.onlyLacksWork():
		f.Name = stalledWork
		f.Summary = fmt.Sprintf("the application responded but did no work: %s, %s", period.howLate(), symptom)
	default:
		f.Name = noRecovery
		f.Summary = fmt.Sprintf("the application stayed down: %s, %s", period.howLate(), symptom)
	}
	if wasRelieved && test.Resumed == 0 {
		f.Explanation += fmt.Sprintf(" The application did not recover in another %s with one request at a time.", HowLong(rec.Info.LastLoadTime()-test.Relieved))
		l.isFinal = true
	}
	if wasRelieved && a.stalledWrites > 0 && (test.Resumed == 0 || l.doubt != "") {
		res.withdrawLosses(rec.History)
	}

	f.SetExample(a.example(), nil)
	f.AttachEvents(rec.Events)
	f.Faults = []int{period.after.ID}
	return l
}

// doubtFromBaseline says why a fault may not be the cause of the failed requests, or returns "".
func doubtFromBaseline(rec Case, a, baseline assessment) string {
	earlier := recovery.Between(rec.History.Pairs, 0, a.period.From)
	usedToWork := func(o streamOutage) bool {
		before, _ := baseline.period.Samples(o.Stream)
		if len(before.Failures()) > 0 {
			return baseline.period.Serves(o.Stream)
		}
		return slices.ContainsFunc(earlier.Ops, func(p history.Pair) bool { return p.F == o.F && p.Node == o.Node && p.Answered() })
	}
	if a.stalledWrites > 0 || slices.ContainsFunc(a.outages, usedToWork) {
		return ""
	}
	return "those requests were not seen to work before the faults"
}

// onlyLacksWork reports whether a failed application responds to all requests.
func (a assessment) onlyLacksWork() bool {
	return !slices.ContainsFunc(a.outages, func(o streamOutage) bool {
		failures := o.samples.Failures()
		return !failures[len(failures)-1].Pending
	})
}

// extent says in a sentence which requests and nodes of a failed application were affected.
func (a assessment) extent() string {
	if len(a.outages) == 0 {
		return fmt.Sprintf("In the second half of that time, reads saw none of %s.", Counted(a.stalledWrites, "acknowledged write"))
	}
	var streams []string
	for _, o := range a.outages {
		streams = append(streams, o.F+" on "+o.Node)
	}
	return "The failure affected " + prose.And(streams) + "."
}

// example returns the earliest operations that show a failure, because they are closest to its cause.
func (a assessment) example() []history.Pair {
	if len(a.outages) > 0 {
		samples, _ := a.period.Samples(a.outages[0].Stream)
		isStalled := a.onlyLacksWork()
		for _, failure := range samples.Failures() {
			if failure.Pending || !isStalled {
				return []history.Pair{*failure}
			}
		}
	}
	return recovery.WorkIn(a.period.Ops).FirstMiss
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

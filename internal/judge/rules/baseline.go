package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/judge/recovery"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about what an application does without faults.

var workedWithoutFaults = &Rule{
	ID:    "worked-without-faults",
	Stage: Require,
	Only:  applications,
	Doc: "Most requests of each call must succeed without faults, apart from those that a rate limit rejects. Otherwise the run says " +
		"nothing about faults. That applies before the first fault, and also later if a control shows that the call stops working by " +
		"itself. Any other failures or lasting changes that occur without faults get a note.",
	Remedy: remedy.Textf("give the application enough data for the whole run; if it is too slow for the load, set a lower %s or a longer %s",
		remedy.Set("rate"), remedy.Set("op-timeout")),
	OfRandomLoad: true,
	Condition:    &Condition{Stored: "the application worked without faults", Cause: cause.UnmetRule, Advice: InDetail},
	Apply: func(p *Pass) {
		u := p.UnderLoad()
		if len(u.NeverWorked) > 0 {
			doubtWithoutFaults(p, "the application did not work even without a fault: ", facts.FailuresOf(u.NeverWorked[0], u.Baseline))
			return
		}
		if len(u.Drift) > 0 {
			p.Note("the application changed without a fault: at the end, %s", facts.Symptom(u.Drift[0], p.Info.OpTimeout))
		} else {
			noteBaselineFailures(p, u.Baseline)
		}

		for _, s := range u.Setbacks {
			if len(s.Own) > 0 && !s.IsHarmless() {
				describeOwnChange(p, s)
			}
		}
		if unready := p.Info.UnderLoad.Unready; unready != nil && isUnreadyInControl(p) {
			p.Doubt("%s stops being ready without faults too: %s", unready.Node, unready.Reason)
		}
	},
}

func doubtWithoutFaults(p *Pass, introduction string, d recovery.Difference) {
	detail := introduction + facts.Symptom(d, p.Info.OpTimeout)
	isLate := func(op *history.Pair) bool { return op.Pending || latency.TimedOut(op, p.Info.OpTimeout) }
	switch {
	case slices.ContainsFunc(d.Deviant, isLate):
		detail += "; " + adviseLighterLoad(p)
	case d.Deviant.AreMostly(isRateLimited):
		detail += "; " + p.Advise("%s", raiseRateLimit)
	case d.Deviant.AreMostly(recovery.IsRejected):
		detail += "; " + p.Advise("if the call uses something up, provide more with %s, or set a lower %s", remedy.Set("formed"), remedy.Set("rate"))
	}
	p.Doubt("%s", detail)
}

// describeOwnChange reports a difference after a heal that the control has too.
func describeOwnChange(p *Pass, s facts.Setback) {
	d := s.Own[0]
	introduction := fmt.Sprintf("the application changes even without faults: after %s of this load, ", prose.HowLong(s.Observed.To))
	stoppedWorking := d.IsOutage() || d.Aspect == recovery.Failures && len(d.Deviant) == len(d.Samples)
	if stoppedWorking && s.Recovered == 0 || s.To == p.Info.UnderLoad.Relieved {
		doubtWithoutFaults(p, introduction, d)
		return
	}
	p.Note("%s%s", introduction, facts.Symptom(d, p.Info.OpTimeout))
}

func noteBaselineFailures(p *Pass, baseline recovery.Period) {
	for _, stream := range facts.Streams(&p.Info) {
		samples := baseline.Samples(stream)
		failed := samples.Where(func(op *history.Pair) bool { return recovery.HasFailed(op) && !op.RateLimited })
		if len(failed) >= EnoughOK && float64(len(failed)) >= recovery.LargeShare*float64(len(samples)) {
			d := recovery.Difference{Aspect: recovery.Failures, Stream: stream, Samples: samples, Deviant: failed}
			p.Note("even without a fault, %s", facts.Symptom(d, p.Info.OpTimeout))
			return
		}
	}
}

func isUnreadyInControl(p *Pass) bool {
	return p.HasControl() && p.Info.Control.Unready == p.Info.UnderLoad.Unready.Node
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

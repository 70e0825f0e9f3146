package harness

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// summarize describes how the system behaved under faults: how available it was (bounded), how it reported errors
// (observable), and how soon it recovered (recoverable).
func (res *Results) summarize() {
	res.Bounded = res.boundedText()
	res.Observable = res.observableText()
	res.Recoverable = res.recoverableText()
}

func (res *Results) boundedText() string {
	if res.Available == nil {
		return ""
	}
	if len(res.Faults) == 0 {
		return fmt.Sprintf("The system was slow or unavailable to clients for %s of the time.", prose.Percent(1-*res.Available))
	}
	text := fmt.Sprintf("After the first fault began, the system was slow or unavailable to clients for %s of the time.",
		prose.Percent(1-*res.Available))
	if res.Spread != nil {
		return text
	}
	var worst *record.FaultResult
	for i := range res.Faults {
		f := &res.Faults[i]
		if f.NoAnswer.Others != nil && (worst == nil || *f.NoAnswer.Others > *worst.NoAnswer.Others) {
			worst = f
		}
	}
	switch {
	case worst == nil:
		return text
	case *worst.NoAnswer.Others == 0:
		return text + " Nodes that a fault did not target were always available."
	}
	return text + fmt.Sprintf(" For nodes that a fault did not target, the worst fraction was %s, during %s at %s.",
		prose.Percent(*worst.NoAnswer.Others), worst.Fault, prose.At(latency.FromMillis(worst.StartMS)))
}

func (res *Results) observableText() string {
	failed := res.Ops.Fail - res.Ops.ConditionFailed - res.Ops.Aborted - res.Ops.Abandoned
	text := fmt.Sprintf("%s definitely failed, and %s may or may not have taken effect", prose.Counted(failed, "operation"),
		prose.Counted(res.Ops.Info, "operation"))
	switch {
	case res.Ops.Total == 0:
		return "No operation was invoked, so nothing was observed."
	case failed+res.Ops.Info == 0:
		text = "Every operation got a response"
	}
	if res.Ops.Aborted > 0 {
		text += ". " + res.Ops.AbortedText()
	}
	if res.Ops.Abandoned > 0 {
		text += ". Clients aborted " + prose.Counted(res.Ops.Abandoned, "transaction") + " on purpose"
	}
	switch {
	case len(res.Findings) > 0:
		return text + ". Findings: " + res.summaries() + "."
	case res.Verdict == Valid:
		return text + ". No anomaly was found."
	}
	return text + ". The run could not establish whether all responses were correct."
}

func (res *Results) summaries() string {
	var all []string
	for _, f := range res.Findings {
		all = append(all, f.Summary)
	}
	return prose.Listed(all, 4)
}

func (res *Results) recoverableText() string {
	switch {
	case res.Available == nil:
		return ""
	case res.RecoveryMS != nil:
		return fmt.Sprintf("Recovery took at most %s.", prose.HowLong(max(latency.FromMillis(*res.RecoveryMS), facts.RecoveryStep)))
	case res.UnrecoveredMS > 0:
		return fmt.Sprintf("Recovery took more than %s.", prose.HowLong(latency.FromMillis(res.UnrecoveredMS)))
	}
	return "The recovery time was not measured."
}

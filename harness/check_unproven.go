package harness

import (
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// These are [CoverageRule]s without which a run cannot prove that a write is lost.
const (
	ReadsSawWrites = "the read template returned a written value"
	StateSettled   = "the server had stopped catching up"
)

// withdrawUnproven removes the findings for which the plan or the length of the run may be to blame, and says why.
func (res *Results) withdrawUnproven(rec facts.Record) {
	switch read := rec.Info.UnverifiedRead; {
	case read != nil && onlyEmptyResults(rec.History, read.F):
		why := "no read ever returned a written value, so the read template may be wrong"
		if read.Request != "" {
			why += fmt.Sprintf(": after a write, the response to %#q was %#q", read.Request, read.Response)
		}
		res.withdraw(CoverageRule{Rule: ReadsSawWrites, Detail: why}, func(Finding) bool { return true })

	case rec.Info.CatchingUp:
		const why = "the run ended before the final reads had stopped changing, so the missing writes may only be late"
		res.withdraw(CoverageRule{Rule: StateSettled, Detail: why}, mayBeLate)

	case drainedLaggingQueues(rec):
		const why = "a replica had not caught up when the queues were drained, so the missing elements may only be late"
		res.withdraw(CoverageRule{Rule: StateSettled, Detail: why}, mayBeLate)
	}
}

func mayBeLate(f Finding) bool {
	return f.Guarantee == Durable || slices.Contains(f.Also, Durable) || f.Name == Divergence
}

// drainedLaggingQueues reports whether the final dequeues began although the target had said that a replica was behind. That replica may have
// served them all, and unlike reads they cannot be compared with those of the others.
func drainedLaggingQueues(rec facts.Record) bool {
	info := rec.Info
	takes := func(p history.Pair) bool { return p.Access() == history.Takes }
	return info.Command == "" && info.FinalStart > 0 && !info.Recovered && slices.ContainsFunc(rec.History.Pairs, takes)
}

// withdraw removes some findings, and leaves undecided what the checks had concluded from them.
func (res *Results) withdraw(unmet CoverageRule, unproven func(Finding) bool) {
	if !slices.ContainsFunc(res.Findings, unproven) {
		return
	}
	res.Findings = slices.DeleteFunc(res.Findings, unproven)
	res.Coverage = slices.Insert(res.Coverage, 0, unmet)

	for i := range res.Checks {
		c := &res.Checks[i]
		switch {
		case c.Verdict != Invalid:
		case !slices.ContainsFunc(res.Findings, func(f Finding) bool { return f.Check == c.Name }):
			c.Verdict = Unknown
			c.Reason = unmet.Detail
			c.Weaker = nil
		default:
			c.WhyUnknown = maps.Collect(maps.All(c.WhyUnknown))
			for g, validity := range c.Weaker {
				if validity == Invalid && !res.breaks(g) {
					c.Weaker[g] = Unknown
					c.WhyUnknown[g] = unmet.Detail
				}
			}
		}
	}
}

// breaks reports whether a finding breaks a guarantee.
func (res *Results) breaks(g Guarantee) bool {
	return slices.ContainsFunc(res.Findings, func(f Finding) bool { return f.Breaks([]Guarantee{g}) != "" })
}

// onlyEmptyResults reports whether every operation f found what it would find in a new key.
func onlyEmptyResults(h history.History, f string) bool {
	for i := range h.Pairs {
		if p := &h.Pairs[i]; p.F == f && p.Outcome == history.OK && !isEmpty(p.Output) {
			return false
		}
	}
	return true
}

func isEmpty(result any) bool {
	if elements, isList := history.Elements(result); isList {
		return len(elements) == 0
	}
	return result == false || result == int64(0)
}

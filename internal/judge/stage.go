package judge

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// historyRules returns the rules of a stage that need only the workload's history.
func historyRules(stage rules.Stage) []*rules.Rule {
	return slices.DeleteFunc(slices.Clone(rules.All), func(r *rules.Rule) bool { return r.Stage != stage || !r.OfHistory })
}

// runRules returns the other rules of a stage.
func runRules(stage rules.Stage) []*rules.Rule {
	return slices.DeleteFunc(slices.Clone(rules.All), func(r *rules.Rule) bool { return r.Stage != stage || r.OfHistory })
}

// seenBy returns the rules whose reports a rule sees.
func seenBy(rule *rules.Rule) []*rules.Rule { return withPredecessors(rule.After) }

// withPredecessors returns some rules in their order, each preceded by those that it sees.
func withPredecessors(some []*rules.Rule) []*rules.Rule {
	var ordered []*rules.Rule
	for _, rule := range some {
		for _, r := range append(seenBy(rule), rule) {
			if !slices.Contains(ordered, r) {
				ordered = append(ordered, r)
			}
		}
	}
	return ordered
}

// apply returns the state after the rules of one stage. Each rule sees the state before the stage, with only the reports that it names in
// After. The order in which the rules run therefore cannot affect what they report.
func (j *session) apply(before rules.State, stage []*rules.Rule) rules.State {
	reports := map[*rules.Rule]rules.Report{}
	after := func(some []*rules.Rule) rules.State {
		s := before
		for _, rule := range some {
			s = withReport(s, rule, reports[rule])
		}
		return s
	}

	stage = withPredecessors(stage)
	for _, rule := range stage {
		seen := after(seenBy(rule))
		reports[rule] = rule.Run(j.facts, seen, j.tools(seen))
	}
	return after(stage)
}

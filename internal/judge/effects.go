package judge

import (
	"cmp"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// withReport returns the state after a rule's report. It shares memory with the earlier state, which it leaves as it is.
func withReport(s rules.State, rule *rules.Rule, report rules.Report) rules.State {
	for _, change := range report.Changes {
		s.Screened = change(s.Screened)
	}
	if report.Promises != nil {
		s.Promises = report.Promises
	}
	if len(report.SetAside) > 0 {
		s.SetAside = slices.Sorted(slices.Values(slices.Concat(s.SetAside, report.SetAside)))
	}

	if adopted := report.Adopted; adopted != nil {
		s.Workload = adopted.Workload
		s.Screened = adopted.Screened
		s.Verdict = adopted.Verdict
		s.Checks = adopted.Checks
		s.Claims = adopted.Claims
	}
	s.Claims = slices.Concat(s.Claims, report.Claims)
	s.Checks = slices.Concat(s.Checks, report.Checks)
	s.Missed = slices.Concat(s.Missed, report.Missed)
	s.Entries = slices.Concat(s.Entries, report.Entries)

	if report.ExcusesMissed {
		s.Missed = nil
	}
	excuse(&s, rule, report.Excusals)
	return s
}

// excuse applies the excusals of a rule to a state whose slices are its own.
func excuse(s *rules.State, rule *rules.Rule, excusals []rules.Excusal) {
	applied := map[rules.Effect]rules.Excusal{}
	for _, e := range excusals {
		at := slices.IndexFunc(s.Claims, e.Claim.Is)
		if at < 0 { // an adopted state lacks it
			at = len(s.Claims)
			s.Claims = append(s.Claims, e.Claim)
		}
		if s.Claims[at].IsWithdrawn {
			continue
		}
		s.Claims[at] = excused(e)
		s.Entries = append(s.Entries, entriesOf(rule, e)...)
		applied[e.Effect] = e
	}

	if e, isApplied := applied[rules.Unproven]; isApplied {
		s.Entries = append(s.Entries, rules.Entry{Rule: rule, Kind: rules.Unmet, Text: e.Reason})
		reopenChecks(s.Checks, s.Findings(), e.Reason)
	}
	if _, isApplied := applied[rules.Tolerated]; isApplied {
		weakenMainCheck(&s.Checks[0], s.Findings())
	}
	if _, isApplied := applied[rules.Unconfirmed]; isApplied {
		s.Missed = nil // a node that crashed, for example, also lowers the availability
	}
}

// excused returns the claim of an excusal, with the effect.
func excused(e rules.Excusal) rules.Claim {
	c := e.Claim
	switch e.Effect {
	case rules.Upheld, rules.Excluded: // the claim has its new example, or its exclusion
	case rules.Erased:
		c.Erased = true
	case rules.Damaged:
		c.Guarantee = consistency.DetectsDamage
		c.Also = nil
	case rules.Unconfirmed:
		c.IsUnconfirmed = true
	case rules.Withdrawn, rules.Unproven, rules.Tolerated:
		c.IsWithdrawn = true
	}
	return c
}

// entriesOf records an excusal under the rule that made it. A withdrawn finding also leaves the condition of its own rule unmet.
func entriesOf(rule *rules.Rule, e rules.Excusal) []rules.Entry {
	text := e.Claim.Summary
	if e.Reason != "" {
		text += "; however, " + e.Reason
	}
	switch finder := e.Claim.Rule; {
	case e.Effect == rules.Upheld:
		return []rules.Entry{{Rule: rule, Kind: rules.Acted, Text: e.Claim.Name + ": " + e.Reason}}
	case e.Effect == rules.Withdrawn && finder.Condition != nil:
		return []rules.Entry{{Rule: rule, Kind: rules.Acted, Text: cmp.Or(e.Reason, text)}, {Rule: finder, Kind: rules.Unmet, Text: text}}
	}
	return []rules.Entry{{Rule: rule, Kind: rules.Acted, Text: text}}
}

// reopenChecks leaves undecided what the checks had concluded from findings that are no longer among the remaining ones.
func reopenChecks(checks []record.Check, remaining []record.Finding, why string) {
	for i := range checks {
		c := &checks[i]
		if c.Verdict != consistency.Invalid {
			continue
		}
		if !hasFindingOf(*c, remaining) {
			c.Verdict = consistency.Unknown
			c.Reason = why
			c.Weaker = nil
			continue
		}

		c.Weaker = maps.Clone(c.Weaker)
		c.WhyUnknown = maps.Collect(maps.All(c.WhyUnknown))
		for g, validity := range c.Weaker {
			breaks := func(f record.Finding) bool { return f.Breaks([]consistency.Guarantee{g}) != "" }
			if validity == consistency.Invalid && !slices.ContainsFunc(remaining, breaks) {
				c.Weaker[g] = consistency.Unknown
				c.WhyUnknown[g] = why
			}
		}
	}
}

// weakenMainCheck makes a check whose findings were all tolerated a valid check of what the history does have.
func weakenMainCheck(main *record.Check, remaining []record.Finding) {
	if hasFindingOf(*main, remaining) {
		return
	}
	main.Verdict = consistency.Valid
	main.Guarantee = consistency.Durable
	main.Reason = "no acknowledged write was lost"
	if main.Weaker[consistency.ExactlyOnce] == consistency.Valid {
		main.Guarantee = consistency.ExactlyOnce
		main.Reason += " or applied twice"
	}
	main.Name = string(main.Guarantee)
	main.Reason += " in " + prose.Counted(main.Ops, "operation")
}

func hasFindingOf(c record.Check, findings []record.Finding) bool {
	return slices.ContainsFunc(findings, func(f record.Finding) bool { return f.Check == c.Name })
}

package rules

import (
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/judge/cause"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file is about the detection power: how many of the violations that are planted in a copy of the history the checker notices.

var raisePower = remedy.Textf("use fewer %s or a longer %s; if many operations on a key overlap, use more keys or fewer clients",
	remedy.Set("keys"), remedy.Set("time-limit"))

// NeedsPower reports whether the verdict on a record depends on its detection power. That of an imported history does not, because others
// chose what it records, and neither does that of a scenario.
func (s State) NeedsPower(rec facts.Record) bool {
	return rec.IsRun() && !rec.Info.IsScenario() && s.ClaimsAbsence()
}

var powerMeasured = &Rule{
	ID:    "power-measured",
	Stage: Require,
	Doc: fmt.Sprintf("The measurement of the detection power must finish within %s. For an imported history, and for a run with findings but "+
		"without requirements, a failed measurement is only a note.", prose.HowLong(checking.DefaultTimeout)),
	Remedy:    remedy.Textf("if the measurement timed out, use a shorter %s or more %s", remedy.Set("time-limit"), remedy.Set("keys")),
	Condition: &Condition{Weight: Open},
	Apply: func(p *Pass) {
		switch why := p.Power.Unmeasured; {
		case why == "":
		case p.NeedsPower(p.Record):
			p.Doubt("%s", why)
		default:
			p.Note("%s", why)
		}
	},
}

// EnoughPower is the ID of the rule about the detection power.
const EnoughPower record.RuleID = "enough-power"

var enoughPower = &Rule{
	ID:    EnoughPower,
	Stage: Require,
	Only:  clientRuns,
	Doc: fmt.Sprintf("The checker must notice at least %s of the violations that capsize plants in a copy of the history, for each kind that "+
		"can break a promised or required guarantee. A kind that the run has really shown is exempt. The power is not measured once "+
		"there is a violation.", prose.Percent(checking.EnoughPower)),
	Remedy:       raisePower,
	OfRandomLoad: true,
	Condition:    &Condition{Stored: " would have been detected", IsSuffix: true, Weight: Sensitivity, Cause: cause.LowPower},
	Apply: func(p *Pass) {
		for _, kind := range slices.Sorted(maps.Keys(p.Power.Noticed)) {
			// Violations are planted only in the keys without real ones.
			if !canBreakStandard(p, kind) || hasName(p.Standing(), kind) {
				continue
			}
			share := p.Power.Noticed[kind]
			subject := "a " + violationNoun(kind)
			e := Entry{Kind: Met, Subject: subject}
			e.Text = "the checker detected " + prose.Percent(share) + " of the violations planted in a copy of the history"
			if share < checking.EnoughPower {
				e.Kind = Unmet
				e.Text = fmt.Sprintf("%s could have gone undetected: the checker missed %s of the planted violations of that type; %s",
					subject, prose.Percent(1-share), p.Power.Advice[kind])
			}
			p.say(e)
		}
	},
}

func violationNoun(kind string) string {
	if kind == consistency.Reordered { // the only kind whose name is not a noun
		return "reordering"
	}
	return kind
}

// canBreakStandard reports whether a kind of violation can break what the history is held to. A system that only has to keep what was
// written may return old values.
func canBreakStandard(p *Pass, kind string) bool {
	mayBeReordered := kind == consistency.Reordered && p.Info.Application != nil
	if kind != consistency.StaleRead && kind != consistency.MissedWrite && !mayBeReordered {
		return true
	}
	return slices.ContainsFunc(p.Guarantees(), func(g consistency.Guarantee) bool {
		switch g {
		case consistency.LinearizableWrites:
			return mayBeReordered
		case consistency.ExactlyOnce, consistency.Durable, consistency.Converges, consistency.DefiniteErrors,
			consistency.StaysUp, consistency.Recovers, consistency.OneLeader, consistency.SameEntries,
			consistency.Leases, consistency.Exclusive, consistency.Fencing, consistency.Expires, consistency.DetectsDamage:
			return false
		case consistency.Nothing: // then a valid verdict says that nothing at all was wrong
			return len(p.Require.Guarantees) == 0
		}
		return true
	})
}

var weakHistory = &Rule{
	ID:    "weak-history",
	Stage: Remark,
	Only:  imports,
	Doc: fmt.Sprintf("An imported history gets a note if the checker notices less than %s of the planted violations of every kind.",
		prose.Percent(checking.EnoughPower)),
	Remedy: remedy.Textf("record more reads of each key, and read every key at the end"),
	Apply: func(p *Pass) {
		if len(p.Power.Noticed) == 0 {
			return
		}
		most := slices.Max(slices.Collect(maps.Values(p.Power.Noticed)))
		if most >= checking.EnoughPower {
			return
		}
		detected := "at most " + prose.Percent(most)
		if most == 0 {
			detected = "none"
		}
		p.Note("this history has low detection power: the checker detected %s of the violations planted in it", detected)
	},
}

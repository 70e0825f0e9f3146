package harness

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// measurePower adds what the run would have noticed to the conditions for a valid verdict. After a broken promise it
// does not matter, and without a decision there is nothing to measure.
func (res *Results) measurePower(ctx context.Context, rec facts.Record, verdict Verdict) {
	if res.holdTo() || res.Checks[0].Verdict == Unknown || CheckOptionsOf(ctx).SkipPower {
		return
	}
	res.Power = verdict.Power(ctx, rec.History)
	if res.Unmeasured != "" && !res.needsPower(rec) {
		res.Notes = append(res.Notes, res.Unmeasured)
		res.Unmeasured = ""
	}

	most := 0.0
	for _, kind := range slices.Sorted(maps.Keys(res.Noticed)) {
		share := res.Noticed[kind]
		most = max(most, share)
		if rec.Info.Schema == "" || !res.concerns(kind) {
			continue
		}
		if slices.ContainsFunc(res.Findings, func(f Finding) bool { return f.Name == kind }) {
			continue // the run noticed real ones; violations are planted only in the keys without them
		}
		rule := CoverageRule{Rule: detectionRule(kind), Met: share >= checking.EnoughPower,
			Detail: "the checker detected " + Percent(share) + " of the violations planted in a copy of the history"}
		if !rule.Met {
			rule.Detail = fmt.Sprintf("a %s could have gone undetected: the checker missed %s of the planted violations of that type; %s",
				violationNoun(kind), Percent(1-share), res.Advice[kind])
		}
		res.requireSensitivity(rule)
	}
	if rec.Info.Schema == "" && len(res.Noticed) > 0 && most < checking.EnoughPower { // others choose what they record
		detected := "at most " + Percent(most)
		if most == 0 {
			detected = "none"
		}
		res.Notes = append(res.Notes, "this history has low detection power: the checker detected "+detected+
			" of the violations planted in it")
	}
}

// needsPower reports whether the verdict depends on the detection power. That of a history file does not, because others chose what it
// records. For a run with findings, see [Results.requireSensitivity].
func (res *Results) needsPower(rec facts.Record) bool {
	return rec.Info.Schema != "" && (len(res.Findings) == 0 || res.Require.Given())
}

func violationNoun(kind string) string {
	if kind == Reordered { // the only kind whose name is not a noun
		return "reordering"
	}
	return kind
}

// detectionRule names the coverage rule about the power for a kind of violation.
func detectionRule(kind string) string {
	return "a " + violationNoun(kind) + rulename.Detected
}

// LacksPower reports whether the first coverage rule that the run did not meet is about its [Power]. The detail of such a rule gives
// the cause or the remedy.
func (res *Results) LacksPower() bool {
	first := slices.IndexFunc(res.Coverage, func(c CoverageRule) bool { return !c.Met })
	for kind := range res.Noticed {
		if first >= 0 && res.Coverage[first].Rule == detectionRule(kind) {
			return true
		}
	}
	return false
}

// requireSensitivity adds a condition on how much the run could have found. Such a condition guards the claim that nothing is
// wrong. A run with findings makes that claim only about what the user required, so without a requirement an unmet condition is a
// note, and the findings remain the verdict.
func (res *Results) requireSensitivity(rule CoverageRule) {
	if !rule.Met && len(res.Findings) > 0 && !res.Require.Given() {
		res.Notes = append(res.Notes, rule.Detail)
		return
	}
	res.Coverage = append(res.Coverage, rule)
}

// concerns reports whether a kind of violations can break what the history is held to. A system that only has to keep
// what was written may return old values.
func (res *Results) concerns(kind string) bool {
	mayBeReordered := kind == Reordered && res.Recorded != nil && res.Recorded.facts().IsRun() && res.Recorded.Info.Application != nil
	if kind != StaleRead && kind != MissedWrite && !mayBeReordered {
		return true
	}
	return slices.ContainsFunc(slices.Concat(res.Promises, res.Require.Guarantees), func(g Guarantee) bool {
		switch g {
		case LinearizableWrites:
			return mayBeReordered
		case ExactlyOnce, Durable, Converges, DefiniteErrors, StaysUp, Recovers, OneLeader, SameEntries, Leases, Exclusive, Fencing, Expires,
			DetectsDamage:
			return false
		case Nothing: // then a valid verdict says that nothing at all was wrong
			return len(res.Require.Guarantees) == 0
		}
		return true
	})
}

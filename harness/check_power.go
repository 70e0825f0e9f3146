package harness

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/contain"
	"github.com/capsize-dev/capsize/internal/rulename"
)

// Power says which share of violations a checker would have noticed in a history, by their kind. It is empty if every
// key has a finding, or if the checker does not know what can go wrong.
type Power struct {
	Noticed  map[string]float64 `json:"power,omitempty"`
	InFaults map[string]float64 `json:"power_in_faults,omitempty"` // of those that happened while a fault was on
	Advice   map[string]string  `json:"-"`                         // the cause or what would help, for the kinds below enoughPower
	// Unmeasured says why the measurement failed, for example because it timed out. The other fields are then empty.
	Unmeasured string `json:"power_unmeasured,omitempty"`
}

const (
	// enoughPower is the share of violations that a run must have been able to show for a valid verdict.
	enoughPower = 0.5

	// How many violations are planted of each kind, how often that may be impossible, and how many operations are
	// drawn.
	mostPlanted, mostImpossible, mostDrawn = 100, 1000, 20_000
)

// PowerOf checks a history and returns its power.
//
// Deprecated: use [Verdict.Power], which needs no second check. The last argument has no effect.
func PowerOf(ctx context.Context, h history.History, checker Checker, _ bool) Power {
	verdict, err := checker.Check(WithVerdictOnly(ctx), h)
	if err != nil {
		return Power{}
	}
	return verdict.Power(ctx, h)
}

// Power plants violations into copies of the history that the verdict is about, one at a time, and counts how many of
// them the checker notices. The same history gets the same power.
func (v Verdict) Power(ctx context.Context, h history.History) Power {
	if v.Plant == nil {
		return Power{}
	}
	ctx, cancel := context.WithTimeout(ctx, defaultCheck)
	defer cancel()
	power, err := contain.Call(ctx, abandonAfter, func(ctx context.Context) (Power, error) {
		all, during := outcomes{}, outcomes{}
		drawn := rand.New(rand.NewPCG(0, 0)).Perm(len(h.Pairs)) // any seed will do, as long as it is always the same
		for _, op := range drawn[:min(len(drawn), mostDrawn)] {
			p := &h.Pairs[op]
			inFault := slices.ContainsFunc(h.Strikes, func(s history.Strike) bool { return s.Overlaps(p.Call, p.Return) })
			for _, planted := range v.Plant(op) {
				if n := all[planted.Kind]; n.planted() == mostPlanted || n[NotPlanted]+n[Impossible] == mostImpossible {
					continue
				}
				outcome := planted.Try()
				all.add(planted.Kind, outcome)
				if inFault && outcome > Impossible {
					during.add(planted.Kind, outcome)
				}
			}
			if ctx.Err() != nil {
				return Power{}, ctx.Err()
			}
		}
		return Power{Noticed: all.shares(), InFaults: during.shares(), Advice: all.advice(v.WhyUndetected)}, nil
	})
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return Power{Unmeasured: "the measurement of the detection power timed out"}
	case err != nil:
		return Power{Unmeasured: "the measurement of the detection power failed: " + err.Error()}
	}
	return power
}

// outcomes counts violations by their kind and by what became of them.
type outcomes map[string]count

type count [Unseen + 1]int

func (n count) planted() int { return n[Found] + n[Missed] + n[Unseen] }

func (o outcomes) add(kind string, outcome Planted) {
	n := o[kind]
	n[outcome]++
	o[kind] = n
}

// shares returns the share that was found, by kind. Of what is possible nowhere, nothing would have been found.
func (o outcomes) shares() map[string]float64 {
	shares := map[string]float64{}
	for kind, n := range o {
		if n.planted()+n[Impossible] > 0 {
			shares[kind] = math.Floor(100*float64(n[Found])/float64(max(n.planted(), 1))) / 100
		}
	}
	return shares
}

func (o outcomes) advice(causes map[string]string) map[string]string {
	advice := map[string]string{}
	for kind, share := range o.shares() {
		switch n := o[kind]; {
		case share >= enoughPower:
		case causes[kind] != "":
			advice[kind] = causes[kind]
		case n[Unseen] < n[Missed]: // too much happened on a key at once
			advice[kind] = "use more keys or fewer clients"
		case kind == LostWrite:
			advice[kind] = "use fewer keys, run longer, or read every key at the end of the run"
		default:
			advice[kind] = "use fewer keys or run longer"
		}
	}
	return advice
}

// measurePower adds what the run would have noticed to the conditions for a valid verdict. After a broken promise it
// does not matter, and without a decision there is nothing to measure.
func (res *Results) measurePower(ctx context.Context, rec Recorded, verdict Verdict) {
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
		rule := CoverageRule{Rule: detectionRule(kind), Met: share >= enoughPower,
			Detail: "the checker detected " + Percent(share) + " of the violations planted in a copy of the history"}
		if !rule.Met {
			rule.Detail = fmt.Sprintf("a %s could have gone undetected: the checker missed %s of the planted violations of that type; %s",
				violationNoun(kind), Percent(1-share), res.Advice[kind])
		}
		res.requireSensitivity(rule)
	}
	if rec.Info.Schema == "" && len(res.Noticed) > 0 && most < enoughPower { // others choose what they record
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
func (res *Results) needsPower(rec Recorded) bool {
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
	mayBeReordered := kind == Reordered && res.Recorded.isRun() && res.Recorded.Info.Application != nil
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

package rules

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// This file decides whether an anomaly is confined to the nodes whose files were damaged. It does so for any checker, by checking the
// history again without the responses that may have come from those nodes.

var (
	inProgress = &Scope{"the checks during a run", func(f *facts.Facts) bool { return f.InProgress }}
	ended      = &Scope{"the final check", func(f *facts.Facts) bool { return !f.InProgress }}
)

var silentReplicas = &Rule{
	ID:        "silent-damaged-replica",
	Stage:     Screen,
	OfHistory: true,
	Doc:       "A node with damaged files may refuse every request. If it served no final read, the check of convergence does not wait for it.",
	Remedy:    remedy.Textf("read the node's log to see how it detected the damage"),
	Apply: func(p *Pass) {
		if !facts.MustConverge(p.Info, p.Checker) {
			return
		}
		if silent := facts.SilentReplicas(p.Workload.History); len(silent) > 0 {
			p.Hide(facts.WithoutSilentReplicas, "%s served no final read", prose.And(silent))
		}
	},
}

var recentDamage = &Rule{
	ID:        "recent-damage",
	Stage:     Screen,
	OfHistory: true,
	Only:      inProgress,
	Doc: "Only the final reads can show whether wrong data from a damaged node has spread. No read after the first damage therefore ends " +
		"a run early, and neither does a write on a damaged node.",
	Remedy: remedy.Textf("let the run finish"),
	Apply: func(p *Pass) {
		if d := p.Damage(); len(d) > 0 {
			hide := func(h history.History) history.History {
				return d.Hide(h, facts.Mask{Writes: true, ForwardedUntil: facts.Never})
			}
			p.Hide(hide, "the reads after the damage to %s were not checked", prose.And(d.Nodes()))
		}
	},
}

var damagedFiles = &Rule{
	ID:        "damaged-files",
	Stage:     Excuse,
	OfHistory: true,
	Only:      ended,
	After:     []*Rule{excludedFaults},
	Doc: "After files were damaged, capsize checks a history with anomalies again, without the responses that may have come from the " +
		"damaged nodes. An anomaly that disappears breaks only detects-damage. If one remains and detects-damage is promised or required, " +
		"that guarantee is undecided. It is also undecided if you require it and no file was damaged.",
	Remedy: remedy.Textf("to treat wrong data from a damaged node as a violation, use %s", remedy.Set("require", string(consistency.DetectsDamage))),
	Apply: func(p *Pass) {
		d := p.Damage()
		if len(d) == 0 {
			if slices.Contains(p.Require.Guarantees, consistency.DetectsDamage) {
				p.AddCheck(damageCheck(consistency.Unknown, "detects-damage could not be checked, because no file was damaged; add the fault flip or truncate"))
			}
			return
		}
		noteDamage(p, d)

		suspects := slices.DeleteFunc(p.Standing(), func(c Claim) bool { return !isSuspect(p.State, c.Finding) })
		if len(suspects) > 0 {
			blameDamage(p, d, suspects)
		} else if p.Undecided(p.Checks) == "" {
			p.AddCheck(damageCheck(consistency.Valid, d.Subject()+" returned no wrong data"))
		}
	},
}

func damageCheck(verdict consistency.Validity, reason string) record.Check {
	return record.Check{Name: "damage", Guarantee: consistency.DetectsDamage, Verdict: verdict, Reason: reason}
}

// dataGuarantees returns the guarantees about data that are promised or required.
func dataGuarantees(s State) []consistency.Guarantee {
	return slices.DeleteFunc(s.Guarantees(), func(g consistency.Guarantee) bool {
		return g == consistency.Nothing || g == consistency.DetectsDamage || facts.IsOperational(g)
	})
}

// isSuspect reports whether a finding shows wrong data. If no guarantee about data is stated, the strongest that was checked applies.
func isSuspect(s State, f record.Finding) bool {
	standard := dataGuarantees(s)
	if len(standard) == 0 {
		standard = []consistency.Guarantee{s.Checks[0].Guarantee}
	}
	// An operation that is impossible by itself, such as a read of a value that nobody wrote, is wrong however little is promised.
	return f.Excluded == nil && !f.Erased && (f.Guarantee == "" || f.Breaks(standard) != "" || len(f.Ops) == 1)
}

// recheckWithoutDamage hides ever more responses, until no wrong data is left. It returns the last result, and what was hidden for it.
func recheckWithoutDamage(p *Pass, d facts.Damage, suspects []Claim) (rest State, used facts.Mask) {
	isWrong := func(f record.Finding) bool { return isSuspect(p.State, f) }
	// Without a stated guarantee, stale reads everywhere may be normal, and must not be taken for forwarded ones.
	mayForward := len(dataGuarantees(p.State)) > 0
	for _, used = range d.Masks(p.Workload, findingsOf(suspects), mayForward) {
		rest = p.Recheck(d.Hide(p.Workload.History, used))
		if !slices.ContainsFunc(rest.Findings(), isWrong) && rest.Undecided(rest.Checks) == "" {
			break
		}
	}

	// A harmless finding must not hide a suspect of the same name.
	rest.Claims = slices.DeleteFunc(rest.Standing(), func(c Claim) bool { return !isWrong(c.Finding) && hasName(suspects, c.Name) })
	return rest, used
}

func hasName(claims []Claim, name string) bool {
	return slices.ContainsFunc(claims, func(c Claim) bool { return c.Name == name })
}

// blameDamage adopts the checks and findings of the history without the damaged nodes, and blames the suspects that it lacks on the damage.
func blameDamage(p *Pass, d facts.Damage, suspects []Claim) {
	rest, used := recheckWithoutDamage(p, d, suspects)
	isDecided := rest.Undecided(rest.Checks) == ""
	hidden := hiddenResponses(d, p.Info, used)
	p.Adopt(qualified(rest, d, suspects[0].Summary, hidden))

	hasCheck := facts.HasCheck(rest.Checks, consistency.DetectsDamage)
	for _, c := range suspects {
		if hasName(rest.Claims, c.Name) {
			continue
		}
		c.Summary += " after damage to " + prose.And(d.Nodes())
		c.Explanation += " " + d.Describe()
		switch {
		case !isDecided:
		case used.ForwardedUntil > 0:
			c.Explanation += " Clients of other nodes were affected too, but those nodes may have forwarded their reads: " +
				"the anomaly disappeared once capsize had stopped " + d.Subject() + "."
		default:
			c.Explanation += " Without " + hidden + ", the history does not have this anomaly."
		}
		p.Excuse(c, Damaged, "it was not found without "+hidden)
		if !hasCheck {
			p.AddCheck(damageCheck(consistency.Invalid, c.Summary))
			hasCheck = true
		}
	}

	// The anomalies of the other nodes may break no other stated guarantee, and must not pass for a sign that the damage was detected.
	if !hasCheck && slices.Contains(p.Guarantees(), consistency.DetectsDamage) {
		p.AddCheck(damageCheck(consistency.Unknown, suspects[0].Summary+", also on undamaged nodes, so it is unclear whether the damage spread or is "+
			"unrelated; repeat the run without damage"))
	}
}

// hiddenResponses names what a mask hides.
func hiddenResponses(d facts.Damage, info record.RunInfo, m facts.Mask) string {
	hidden := "the responses of " + d.Subject()
	if info.Routed {
		hidden = "the responses that may have come from " + d.Subject()
	}
	if m.ForwardedUntil > 0 {
		hidden += " and the reads that may have been forwarded there"
	}
	return hidden
}

// qualified returns a state whose checks and findings say what was hidden from them. suspicion is the summary of the first suspect.
func qualified(rest State, d facts.Damage, suspicion, hidden string) State {
	rest.Checks = slices.Clone(rest.Checks)
	for i := range rest.Checks {
		c := &rest.Checks[i]
		if c.Verdict == consistency.Unknown {
			c.Reason = fmt.Sprintf("%s; it is unclear whether only %s is affected, because %s", suspicion, d.Subject(), c.Reason)
		} else {
			c.Reason += ", ignoring " + hidden
		}
	}

	rest.Claims = slices.Clone(rest.Claims)
	for i := range rest.Claims {
		rest.Claims[i].Explanation += " " + d.Describe() + " The anomaly remains without " + hidden + "."
	}
	return rest
}

// noteDamage says what was damaged, which of the damaged nodes exited by themselves, and what the final reads left unverified.
func noteDamage(p *Pass, d facts.Damage) {
	const listed = 3
	for _, s := range d[:min(len(d), listed)] {
		p.Note("at %s: %s", prose.At(s.Start), s.Detail)
	}
	if len(d) > listed {
		p.Note("faults.jsonl describes %s", prose.Counted(len(d)-listed, "more damaging fault"))
	}

	for _, node := range d.Nodes() {
		at := slices.IndexFunc(p.Events, func(e record.Event) bool { return e.Node == node && isCrash(e) && d.HadHit(node, e.At) })
		if at < 0 {
			continue
		}
		e := p.Events[at]
		what := node + " exited, which a damaged node may do"
		if e.Kind == record.ChildCrashed {
			what = "a child process on " + node + " crashed, which is allowed on a damaged node"
		}
		p.Note("at %s: %s: %s", prose.At(e.At), what, causeOf(e))
	}

	if since := p.Info.DamagedDown; since > 0 && d.Served(p.Workload) && !facts.ReadEverythingSince(p.Workload, since) {
		p.Note("not every key could be read without %s, so the other nodes' copies are unverified", d.Subject())
	}
}

package harness

import (
	"context"
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
	"github.com/capsize-dev/capsize/internal/prose"
)

// hiddenResponses names what a mask hides of the damaged nodes.
func hiddenResponses(d facts.Damage, info RunInfo) string {
	if info.Routed {
		return "the responses that may have come from " + d.Subject()
	}
	return "the responses of " + d.Subject()
}

// judgeDamage makes the findings that only the damaged nodes are responsible for break [DetectsDamage] instead of their own guarantees.
// The checks of the results are then those of the remaining history, which it returns with the verdict of its main check.
func (res *Results) judgeDamage(ctx context.Context, rec facts.Record, verdict Verdict, checker Checker, budget Budget) (facts.Record, Verdict) {
	d := facts.DamageIn(rec.History.Strikes)
	check := Check{Name: "damage", Guarantee: DetectsDamage}
	if len(d) == 0 {
		if slices.Contains(res.Require.Guarantees, DetectsDamage) {
			check.Reason = "detects-damage could not be checked, because no file was damaged; add the fault flip or truncate"
			res.Checks = append(res.Checks, check)
		}
		return rec, verdict
	}
	res.Notes = append(res.Notes, damageNotes(d, rec.Events)...)
	if since := rec.Info.DamagedDown; since > 0 && d.Served(rec) && !facts.ReadEverythingSince(rec, since) {
		res.Notes = append(res.Notes, "not every key could be read without "+d.Subject()+", so the other nodes' copies are unverified")
	}

	standard, stated := res.standard()
	breaks := func(f Finding) bool {
		// An operation that is impossible by itself, such as a read of a value that nobody wrote, is wrong however little is promised.
		return f.Excluded == nil && !f.Erased && (f.Guarantee == "" || f.Breaks(standard) != "" || len(f.Ops) == 1)
	}
	suspects := slices.DeleteFunc(slices.Clone(res.Findings), func(f Finding) bool { return !breaks(f) })
	if len(suspects) == 0 {
		check.Verdict = Valid
		check.Reason = d.Subject() + " returned no wrong data"
		if res.undecided() == "" {
			res.Checks = append(res.Checks, check)
		}
		return rec, verdict
	}

	// Without a stated guarantee, stale reads everywhere may be normal, and must not be taken for forwarded ones.
	var rest Results
	var used facts.Mask
	masked := rec
	for _, used = range d.Masks(rec, suspects, stated) {
		masked.History = d.Hide(rec.History, used)
		rest = Results{Target: res.Target, Promises: res.Promises, Exclusions: res.Exclusions, Require: res.Require}
		verdict = rest.runChecks(ctx, masked, checker, budget)
		if !slices.ContainsFunc(rest.Findings, breaks) && rest.undecided() == "" {
			break
		}
	}
	rest.Findings = slices.DeleteFunc(rest.Findings, func(f Finding) bool { // which must not hide a suspect of the same name
		return !breaks(f) && slices.ContainsFunc(suspects, func(suspect Finding) bool { return suspect.Name == f.Name })
	})
	res.adopt(rest, suspects, d, used, hiddenResponses(d, rec.Info))

	// The anomalies of the other nodes may break no other stated guarantee, and must not pass for a sign that the damage was detected.
	if !res.checked(DetectsDamage) && slices.Contains(slices.Concat(res.Promises, res.Require.Guarantees), DetectsDamage) {
		check.Reason = fmt.Sprintf("%s, also on undamaged nodes, so it is unclear whether the damage spread or is unrelated; "+
			"repeat the run without damage", suspects[0].Summary)
		res.Checks = append(res.Checks, check)
	}
	return masked, verdict
}

// standard returns the guarantees by which a response of a damaged node is wrong: those about data that are promised or required. If
// none is stated, it is the strongest that was checked.
func (res *Results) standard() (guarantees []Guarantee, stated bool) {
	guarantees = slices.DeleteFunc(slices.Concat(res.Promises, res.Require.Guarantees), func(g Guarantee) bool {
		return g == Nothing || g == DetectsDamage || facts.IsOperational(g)
	})
	if len(guarantees) == 0 {
		return []Guarantee{res.Checks[0].Guarantee}, false
	}
	return guarantees, true
}

// adopt replaces the checks and findings by those of a masked history. The suspects that it no longer has are blamed on the damage.
func (res *Results) adopt(rest Results, suspects []Finding, d facts.Damage, used facts.Mask, ignored string) {
	open := rest.undecided()
	if used.ForwardedUntil > 0 {
		ignored += " and the reads that may have been forwarded there"
	}
	for i := range rest.Checks {
		c := &rest.Checks[i]
		if c.Verdict == Unknown {
			c.Reason = fmt.Sprintf("%s; it is unclear whether only %s is affected, because %s", suspects[0].Summary, d.Subject(), c.Reason)
		} else {
			c.Reason += ", ignoring " + ignored
		}
	}
	res.Checks = rest.Checks
	res.Findings = append([]Finding{}, rest.Findings...)

	for _, f := range suspects {
		if slices.ContainsFunc(rest.Findings, func(other Finding) bool { return other.Name == f.Name }) {
			continue
		}
		f.Guarantee = DetectsDamage
		f.Also = nil
		f.Summary += " after damage to " + prose.And(d.Nodes())
		f.Explanation += " " + d.Describe()
		switch {
		case open != "":
		case used.ForwardedUntil > 0:
			f.Explanation += " Clients of other nodes were affected too, but those nodes may have forwarded their reads: " +
				"the anomaly disappeared once capsize had stopped " + d.Subject() + "."
		default:
			f.Explanation += " Without " + ignored + ", the history does not have this anomaly."
		}
		res.Findings = append(res.Findings, f)
		if !res.checked(DetectsDamage) {
			res.Checks = append(res.Checks, Check{Name: "damage", Guarantee: DetectsDamage, Verdict: Invalid, Reason: f.Summary})
		}
	}
	for i := range rest.Findings {
		res.Findings[i].Explanation += " " + d.Describe() + " The anomaly remains without " + ignored + "."
	}
}

// damageNotes says what was damaged, and which of the damaged nodes exited by themselves.
func damageNotes(d facts.Damage, events []Event) []string {
	const listed = 3
	var notes []string
	for _, s := range d[:min(len(d), listed)] {
		notes = append(notes, fmt.Sprintf("at %s: %s", At(s.Start), s.Detail))
	}
	if len(d) > listed {
		notes = append(notes, "faults.jsonl describes "+Counted(len(d)-listed, "more damaging fault"))
	}

	for _, node := range d.Nodes() {
		if at := slices.IndexFunc(events, func(e Event) bool { return e.Node == node && causedExit(d, e) }); at >= 0 {
			e := events[at]
			what := node + " exited, which a damaged node may do"
			if e.Kind == ChildCrashed {
				what = "a child process on " + node + " crashed, which is allowed on a damaged node"
			}
			notes = append(notes, fmt.Sprintf("at %s: %s: %s", At(e.At), what, causeOf(e)))
		}
	}
	return notes
}

func causedExit(d facts.Damage, e Event) bool { return isCrash(e) && d.HadHit(e.Node, e.At) }

// withoutDamagedEvents returns the record without what nodes reported after they were damaged.
func withoutDamagedEvents(rec facts.Record) facts.Record {
	if d := facts.DamageIn(rec.History.Strikes); len(d) > 0 {
		rec.Events = slices.DeleteFunc(slices.Clone(rec.Events), func(e Event) bool { return d.HadHit(e.Node, e.At) })
	}
	return rec
}

// excuseOutages keeps a run from missing a required metric if the faults and the damage together may have left no majority.
func (res *Results) excuseOutages(rec facts.Record) {
	d := facts.DamageIn(rec.History.Strikes)
	if len(res.Missed) == 0 || len(d) == 0 {
		return
	}
	for _, s := range rec.History.Strikes {
		unusable := slices.DeleteFunc(d.Nodes(), func(node string) bool { return s.End > 0 && !d.HadHit(node, s.End) })
		if !s.Struck() || facts.IsMajority(s.Nodes, rec.Info) || !facts.IsMajority(slices.Concat(s.Nodes, unusable), rec.Info) {
			continue
		}
		res.Coverage = append(res.Coverage, CoverageRule{Rule: "a majority of the nodes was always intact", Detail: fmt.Sprintf(
			"the run missed %s, but %s and the damage to %s together affected a majority of the nodes",
			prose.And(res.Missed), s.Fault, prose.And(unusable))})
		res.Missed = nil
		return
	}
}

// indispensable says why the system may be unable to recover without its damaged nodes, or returns "". Not every system can fail
// over, so it must have shown that: by acknowledging a write while they were stopped.
func indispensable(d facts.Damage, rec facts.Record) string {
	for _, s := range d {
		wroteMeanwhile := func(p history.Pair) bool {
			return p.Outcome == history.OK && !p.OnlyReads() && p.Call >= s.Start && p.Return <= s.Heal
		}
		if !slices.ContainsFunc(rec.History.Pairs, wroteMeanwhile) {
			return fmt.Sprintf("%s was damaged, and the system may depend on that node", prose.And(s.Damaged))
		}
	}
	return ""
}

package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/prose"
)

// This file decides whether an anomaly is confined to the nodes whose files were damaged. It does so for any checker, by checking the
// history again without the responses that may have come from those nodes.

// damage has the faults of a run that corrupted files.
type damage []history.Strike

func damageIn(strikes []history.Strike) damage {
	var d damage
	for _, s := range strikes {
		if len(s.Damaged) > 0 {
			d = append(d, s)
		}
	}
	return d
}

// nodes returns the names of the damaged nodes, sorted.
func (d damage) nodes() []string {
	var names []string
	for _, s := range d {
		names = append(names, s.Damaged...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (d damage) has(node string) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool { return slices.Contains(s.Damaged, node) })
}

// hadHit reports whether a node was damaged by a certain time.
func (d damage) hadHit(node string, at time.Duration) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool { return s.Start <= at && slices.Contains(s.Damaged, node) })
}

func (d damage) hadBegun(at time.Duration) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool { return s.Start <= at })
}

// subject names the damaged nodes in a sentence: "the damaged node n1".
func (d damage) subject() string {
	if names := d.nodes(); len(names) > 1 {
		return "the damaged nodes " + prose.And(names)
	}
	return "the damaged node " + d.nodes()[0]
}

// describe says in sentences which files were damaged, and when.
func (d damage) describe() string {
	sentences := make([]string, len(d))
	for i, s := range d {
		sentences[i] = fmt.Sprintf("The fault %s at %s left %s.", s.Fault, At(s.Start), s.Detail)
	}
	return strings.Join(sentences, " ")
}

// mask says which responses after the damage are ignored. The results of the damaged nodes' reads always are. A dequeue that found
// its queue empty counts as a read: if it became indeterminate, it could explain the loss of an element.
type mask struct {
	// writes makes the damaged nodes' writes indeterminate. That is a separate step because it can make a check much harder.
	writes bool
	// disputed has the operations that are part of a finding. Only those failed writes become indeterminate: a node that is down
	// has thousands of others.
	disputed map[int]bool
	// forwardedUntil also removes the reads of all other nodes that began before this time.
	forwardedUntil time.Duration
	// damagedDown is that of [RunInfo].
	damagedDown time.Duration
}

// mayHaveServed reports whether a damaged node may have responded to an operation itself. A routed request can go to any node that runs.
func (d damage) mayHaveServed(p *history.Pair, damagedDown time.Duration) bool {
	if !p.Routed {
		return d.hadHit(p.Node, p.Return)
	}
	return d.hadBegun(p.Return) && (damagedDown == 0 || p.Call < damagedDown)
}

// responses names what a mask hides of the damaged nodes.
func (d damage) responses(info RunInfo) string {
	if info.Routed {
		return "the responses that may have come from " + d.subject()
	}
	return "the responses of " + d.subject()
}

// hide returns the history without the responses that the mask covers.
func (d damage) hide(h history.History, m mask) history.History {
	unusedProcess := 0
	for i := range h.Pairs {
		unusedProcess = max(unusedProcess, h.Pairs[i].Process+1)
	}

	pairs := make([]history.Pair, 0, len(h.Pairs))
	for _, p := range h.Pairs {
		own := p.End >= 0 && d.mayHaveServed(&p, m.damagedDown)
		forwarded := p.End >= 0 && p.Call < m.forwardedUntil && d.hadBegun(p.Return)
		if own || forwarded {
			if p.OnlyReads() || p.Access() == history.Takes && p.Answered() && p.Output == nil {
				continue
			}
			p.ConditionFailed = false // that is a statement about the data too
		}
		if own && m.writes && (p.Outcome == history.OK || m.disputed[p.Index]) {
			p.Outcome = history.Info
			p.Output = nil
			p.Revision = 0
			p.Aborted = false
			p.Abandoned = false
			p.Process = unusedProcess // an indeterminate operation is the last of its process
			unusedProcess++
		}
		pairs = append(pairs, p)
	}
	h.Pairs = pairs
	return h
}

// masks returns what to ignore in each further check of a run, from the least to the most.
func (d damage) masks(rec Case, findings []Finding, mayForward bool) []mask {
	disputed := map[int]bool{}
	for _, f := range findings {
		for _, op := range f.Ops {
			disputed[op.Index] = true
		}
		for _, proof := range f.Proofs {
			for _, index := range proof.Ops {
				disputed[index] = true
			}
		}
	}

	until := rec.Info.DamagedDown
	masks := []mask{{damagedDown: until}, {writes: true, disputed: disputed, damagedDown: until}}
	// With routing, those masks already cover the reads of all nodes.
	if mayForward && !rec.Info.Routed && d.served(rec) && readEverythingSince(rec, until) {
		masks = append(masks, mask{forwardedUntil: until}, mask{writes: true, disputed: disputed, forwardedUntil: until})
	}
	return masks
}

// served reports whether a node responded to a request after it was damaged. Otherwise no other node can have relayed its data.
func (d damage) served(rec Case) bool {
	return slices.ContainsFunc(d, func(s history.Strike) bool {
		return slices.ContainsFunc(s.Damaged, func(node string) bool { return respondedSince(rec, node, s.Start) })
	})
}

// readEverythingSince reports whether each key of the final reads was read successfully after a time that is not 0.
func readEverythingSince(rec Case, since time.Duration) bool {
	keys := finalKeys(rec, since)
	return since > 0 && len(keys) > 0 && !slices.ContainsFunc(keys, func(k *keyReads) bool { return !k.wasRead() })
}

// respondedSince reports whether a node responded to a call that was made after the given time. A node without clients
// responds through the other nodes.
func respondedSince(rec Case, node string, since time.Duration) bool {
	indirect := !rec.Info.Roles.Serves(node)
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; (indirect || p.Endpoint().MayReach(node)) && p.Call >= since && p.Answered() {
			return true
		}
	}
	return false
}

// judgeDamage makes the findings that only the damaged nodes are responsible for break [DetectsDamage] instead of their own guarantees.
// The checks of the results are then those of the remaining history, which it returns with the verdict of its main check.
func (res *Results) judgeDamage(ctx context.Context, rec Case, verdict Verdict, checker Checker, budget Budget) (Case, Verdict) {
	d := damageIn(rec.History.Strikes)
	check := Check{Name: "damage", Guarantee: DetectsDamage}
	if len(d) == 0 {
		if slices.Contains(res.Require.Guarantees, DetectsDamage) {
			check.Reason = "detects-damage could not be checked, because no file was damaged; add the fault flip or truncate"
			res.Checks = append(res.Checks, check)
		}
		return rec, verdict
	}
	res.Notes = append(res.Notes, d.notes(rec.Events)...)
	if since := rec.Info.DamagedDown; since > 0 && d.served(rec) && !readEverythingSince(rec, since) {
		res.Notes = append(res.Notes, "not every key could be read without "+d.subject()+", so the other nodes' copies are unverified")
	}

	standard, stated := res.standard()
	breaks := func(f Finding) bool {
		// An operation that is impossible by itself, such as a read of a value that nobody wrote, is wrong however little is promised.
		return f.Excluded == nil && !f.Erased && (f.Guarantee == "" || f.Breaks(standard) != "" || len(f.Ops) == 1)
	}
	suspects := slices.DeleteFunc(slices.Clone(res.Findings), func(f Finding) bool { return !breaks(f) })
	if len(suspects) == 0 {
		check.Verdict = Valid
		check.Reason = d.subject() + " returned no wrong data"
		if res.undecided() == "" {
			res.Checks = append(res.Checks, check)
		}
		return rec, verdict
	}

	// Without a stated guarantee, stale reads everywhere may be normal, and must not be taken for forwarded ones.
	var rest Results
	var used mask
	masked := rec
	for _, used = range d.masks(rec, suspects, stated) {
		masked.History = d.hide(rec.History, used)
		rest = Results{Target: res.Target, Promises: res.Promises, Exclusions: res.Exclusions, Require: res.Require}
		verdict = rest.runChecks(ctx, masked, checker, budget)
		if !slices.ContainsFunc(rest.Findings, breaks) && rest.undecided() == "" {
			break
		}
	}
	rest.Findings = slices.DeleteFunc(rest.Findings, func(f Finding) bool { // which must not hide a suspect of the same name
		return !breaks(f) && slices.ContainsFunc(suspects, func(suspect Finding) bool { return suspect.Name == f.Name })
	})
	res.adopt(rest, suspects, d, used, d.responses(rec.Info))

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
		return g == Nothing || g == DetectsDamage || isOperational(g)
	})
	if len(guarantees) == 0 {
		return []Guarantee{res.Checks[0].Guarantee}, false
	}
	return guarantees, true
}

// adopt replaces the checks and findings by those of a masked history. The suspects that it no longer has are blamed on the damage.
func (res *Results) adopt(rest Results, suspects []Finding, d damage, used mask, ignored string) {
	open := rest.undecided()
	if used.forwardedUntil > 0 {
		ignored += " and the reads that may have been forwarded there"
	}
	for i := range rest.Checks {
		c := &rest.Checks[i]
		if c.Verdict == Unknown {
			c.Reason = fmt.Sprintf("%s; it is unclear whether only %s is affected, because %s", suspects[0].Summary, d.subject(), c.Reason)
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
		f.Summary += " after damage to " + prose.And(d.nodes())
		f.Explanation += " " + d.describe()
		switch {
		case open != "":
		case used.forwardedUntil > 0:
			f.Explanation += " Clients of other nodes were affected too, but those nodes may have forwarded their reads: " +
				"the anomaly disappeared once capsize had stopped " + d.subject() + "."
		default:
			f.Explanation += " Without " + ignored + ", the history does not have this anomaly."
		}
		res.Findings = append(res.Findings, f)
		if !res.checked(DetectsDamage) {
			res.Checks = append(res.Checks, Check{Name: "damage", Guarantee: DetectsDamage, Verdict: Invalid, Reason: f.Summary})
		}
	}
	for i := range rest.Findings {
		res.Findings[i].Explanation += " " + d.describe() + " The anomaly remains without " + ignored + "."
	}
}

// notes says what was damaged, and which of the damaged nodes exited by themselves.
func (d damage) notes(events []Event) []string {
	const listed = 3
	var notes []string
	for _, s := range d[:min(len(d), listed)] {
		notes = append(notes, fmt.Sprintf("at %s: %s", At(s.Start), s.Detail))
	}
	if len(d) > listed {
		notes = append(notes, "faults.jsonl describes "+Counted(len(d)-listed, "more damaging fault"))
	}

	for _, node := range d.nodes() {
		if at := slices.IndexFunc(events, func(e Event) bool { return e.Node == node && d.causedExit(e) }); at >= 0 {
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

func (d damage) causedExit(e Event) bool { return isCrash(e) && d.hadHit(e.Node, e.At) }

// withoutDamagedEvents returns the record without what nodes reported after they were damaged.
func withoutDamagedEvents(rec Case) Case {
	if d := damageIn(rec.History.Strikes); len(d) > 0 {
		rec.Events = slices.DeleteFunc(slices.Clone(rec.Events), func(e Event) bool { return d.hadHit(e.Node, e.At) })
	}
	return rec
}

// withoutDamagedNodes returns the record to which the coverage rules apply. Damaged nodes need not serve, and their final reads do not
// count.
func withoutDamagedNodes(rec Case) Case {
	d := damageIn(rec.History.Strikes)
	if len(d) == 0 {
		return rec
	}
	rec.Info.Nodes = slices.DeleteFunc(slices.Clone(rec.Info.Nodes), d.has)
	rec.History.Pairs = slices.Clone(rec.History.Pairs)
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Final && d.has(p.Node) {
			p.Outcome = history.Fail // its key still has to be read elsewhere
			p.Error = cmp.Or(p.Error, "the node is damaged")
		}
	}
	return rec
}

// withoutSilentReplicas makes the operations of damaged nodes that served no final read anonymous, so that a check of [Converges] does
// not wait for those nodes.
func withoutSilentReplicas(h history.History) history.History {
	silent := damageIn(h.Strikes).nodes()
	for i := 0; i < len(h.Pairs) && len(silent) > 0; i++ {
		if p := &h.Pairs[i]; p.Final && p.Outcome == history.OK {
			silent = slices.DeleteFunc(silent, func(node string) bool { return node == p.Node })
		}
	}
	if len(silent) == 0 {
		return h
	}

	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		if p := &h.Pairs[i]; slices.Contains(silent, p.Node) {
			p.Node = ""
		}
	}
	return h
}

// withoutDamagedClients returns the history whose availability is measured. A damaged node may refuse every request.
func withoutDamagedClients(h history.History) history.History {
	if d := damageIn(h.Strikes); len(d) > 0 {
		h.Pairs = slices.DeleteFunc(slices.Clone(h.Pairs), func(p history.Pair) bool { return d.has(p.Node) })
	}
	return h
}

// excuseOutages keeps a run from missing a required metric if the faults and the damage together may have left no majority.
func (res *Results) excuseOutages(rec Case) {
	d := damageIn(rec.History.Strikes)
	if len(res.Missed) == 0 || len(d) == 0 {
		return
	}
	for _, s := range rec.History.Strikes {
		unusable := slices.DeleteFunc(d.nodes(), func(node string) bool { return s.End > 0 && !d.hadHit(node, s.End) })
		if !s.Struck() || isMajority(s.Nodes, rec.Info) || !isMajority(slices.Concat(s.Nodes, unusable), rec.Info) {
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
func (d damage) indispensable(rec Case) string {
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

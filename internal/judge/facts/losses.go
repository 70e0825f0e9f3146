package facts

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
)

// Loss is a moment at which a fault may lose acknowledged writes without the system being to blame.
type Loss struct {
	Strike history.Strike
	window time.Duration // the age of the oldest write that may be lost; 0 means any age
	// forked has the nodes that kept their data, if the others began a different log. They may show the old state at any later time.
	forked []string
	// outlived reports whether a write was read back after the fault. It is nil if that would prove nothing.
	outlived func(write *history.Pair) bool
}

// Losses are the permitted losses of a run. They explain an anomaly if one of them lies within its proof.
type Losses []Loss

// MajorityWipes returns the faults that erased the disks of more than half of the nodes at once. Nodes that were damaged before the
// wiped ones returned count too.
func MajorityWipes(rec Record) Losses {
	damage := DamageIn(rec.History.Strikes)
	var all Losses
	for _, s := range rec.History.Strikes {
		damaged := slices.DeleteFunc(damage.Nodes(), func(node string) bool { return s.End > 0 && !damage.HadHit(node, s.End) })
		if s.Struck() && Wipes(s.Effects) && IsMajority(slices.Concat(s.Nodes, damaged), rec.Info) {
			all = append(all, Loss{Strike: s, forked: forkedBy(s, rec)})
		}
	}
	return all
}

// forkedBy returns the nodes that a wipe spared, if nodes reported afterwards that they had applied different entries.
func forkedBy(wipe history.Strike, rec Record) []string {
	showsFork := func(e record.Event) bool { return e.Kind == record.NodeApplied && e.At >= wipe.Began }
	if !slices.ContainsFunc(rec.Events, showsFork) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(rec.Info.Nodes), func(node string) bool { return slices.Contains(wipe.Nodes, node) })
}

// ExcludedBy returns the faults that an exclusion covers.
func ExcludedBy(e consistency.Exclusion, rec Record) Losses {
	var all Losses
	for _, s := range rec.History.Strikes {
		if s.Struck() && CoversFault(e, s.Fault, s.Effects) && len(SurvivingReplicas(s, rec)) == 0 {
			l := Loss{Strike: s, window: e.Window, outlived: readBackAfter(s, rec)}
			if Wipes(s.Effects) {
				l.forked = forkedBy(s, rec)
			}
			all = append(all, l)
		}
	}
	return all
}

// FirstPermittedWipe returns when nodes first lost their disks in a way that the system need not survive, or [Never].
func FirstPermittedWipe(rec Record) time.Duration {
	all := MajorityWipes(rec)
	for _, e := range rec.Info.Exclusions {
		all = append(all, ExcludedBy(e, rec)...)
	}
	return slices.DeleteFunc(all, func(l Loss) bool { return !Wipes(l.Strike.Effects) }).first()
}

// first returns when the earliest loss began, or [Never].
func (all Losses) first() time.Duration {
	began := Never
	for _, l := range all {
		began = min(began, l.Strike.Began)
	}
	return began
}

// Unexplained returns the wrong operations of a finding that no loss explains, sorted by Index.
func (all Losses) Unexplained(f *record.Finding, h history.History, check func([]history.Pair) consistency.Verdict) []int {
	example := consistency.Proof{Wrong: f.Impossible}
	for _, op := range f.Ops {
		example.Ops = append(example.Ops, op.Index)
	}
	if example.Wrong < 0 {
		example.Wrong = slices.Max(example.Ops)
	}

	blamesFailure := f.Breaks([]consistency.Guarantee{consistency.DefiniteErrors}) != ""
	var wrong []int
	for _, proof := range append([]consistency.Proof{example}, f.Proofs...) {
		ops := checking.OperationsOf(proof.Ops, h)
		explains := func(l Loss) bool {
			if l.isSkew() {
				return !blamesFailure && l.skewExplains(f, ops, check)
			}
			// A loss cannot make a failed write take effect, but it can look the same: a lock is free after a failed release.
			return l.liesWithin(ops) && (!blamesFailure || check(l.survivors(ops)).Validity == consistency.Valid)
		}
		if !slices.ContainsFunc(all, explains) {
			wrong = append(wrong, proof.Wrong)
		}
	}
	// A lost write must itself be one that the fault may undo. This covers all of them, while a finding keeps only some proofs.
	for _, index := range f.Wrong {
		op := h.Find(index)
		if f.Guarantee != consistency.Durable || op == nil || !op.Stores() || op.Input == nil {
			continue
		}
		if !slices.ContainsFunc(all, func(l Loss) bool { return l.mayUndo(op) }) {
			wrong = append(wrong, index)
		}
	}

	slices.Sort(wrong)
	return slices.Compact(wrong)
}

// liesWithin reports whether the loss may have undone one operation of a proof or a forked node served it, and another completed
// after the loss.
func (l Loss) liesWithin(proof []history.Pair) bool {
	before, after := false, false
	for _, op := range proof {
		before = before || l.mayUndo(&op) || slices.ContainsFunc(l.forked, op.Endpoint().MayReach)
		after = after || op.Returned() && op.Return >= l.Strike.Began
	}
	return before && after
}

// survivors returns a proof without the writes that were acknowledged before the loss, and that it may have undone.
func (l Loss) survivors(proof []history.Pair) []history.Pair {
	return slices.DeleteFunc(slices.Clone(proof), func(op history.Pair) bool {
		return op.Outcome == history.OK && !op.OnlyReads() && op.Return <= l.Strike.Start && l.mayUndo(&op)
	})
}

// mayUndo reports whether an operation was invoked before the loss, recently enough to be lost in it, and is not known to have
// outlived it. Clock skew has its own rule.
func (l Loss) mayUndo(op *history.Pair) bool {
	if l.isSkew() {
		return l.mayLoseToSkew(op)
	}
	recent := l.window == 0 || !op.Returned() || op.Return >= l.Strike.Began-l.window
	return op.Call <= l.Strike.Start && recent && (l.outlived == nil || !l.outlived(op))
}

// needsUnsynced reports whether an exclusion is about writes that were acknowledged before they were synced.
func needsUnsynced(e consistency.Exclusion) bool { return e.Fault == "unplug" || e.Fault == "kill" }

// CoversFault is Covers for a fault that has been injected, so that its effects are known.
func CoversFault(e consistency.Exclusion, fault string, effects history.Effects) bool {
	switch e.Fault {
	case "unplug":
		return effects.LosesUnsynced && !effects.DiscardedNothing
	case "kill":
		return e.Covers(fault) || effects.DiscardedNothing
	case "wipe":
		return Wipes(effects)
	}
	return e.Covers(fault)
}

// Wipes reports whether a fault erases the disks of nodes that the cluster still relies on.
func Wipes(effects history.Effects) bool { return effects.ErasesDisks && !effects.RemovesMembers }

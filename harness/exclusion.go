package harness

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// Exclusion is a kind of fault that a system's promises do not cover: its documentation says that the fault may lose
// acknowledged writes. Such a loss breaks no promise, and neither do the anomalies that follow from it, such as a read
// that goes back in time. They still break what the user requires.
type Exclusion struct {
	Fault string `json:"fault"` // the kind, without a selector: "unplug"
	// Window is the age of the oldest write that the fault may lose; 0 means any age.
	Window time.Duration `json:"window_ns,omitempty"`
	Source string        `json:"source"` // the address of the page that describes the loss
}

// String names the fault for use in a sentence: "power loss".
func (e Exclusion) String() string {
	if e.Fault == "unplug" {
		return "power loss"
	}
	return "the " + e.Fault + " fault"
}

// Covers reports whether a fault, given by its full name such as unplug:all, is of the excluded kind.
func (e Exclusion) Covers(fault string) bool {
	kind, _, _ := strings.Cut(fault, ":")
	return kind == e.Fault
}

// IsPromised reports whether the target promises a guarantee under the faults of this run.
func (res *Results) IsPromised(g Guarantee) bool {
	if g.operational() {
		return true
	}
	for _, e := range res.Exclusions {
		injected := func(f FaultResult) bool { return f.State != string(history.Skipped) && e.Covers(f.Fault) }
		if g != DefiniteErrors && slices.ContainsFunc(res.Faults, injected) {
			return false
		}
	}
	return slices.ContainsFunc(res.Promises, func(promise Guarantee) bool { return promise.Includes(g) })
}

// exclude marks the findings that would break a promise, but that an excluded fault explains completely.
func (res *Results) exclude(h history.History) {
	for _, e := range res.Exclusions {
		losses := lossesOf(e, h)
		if len(losses.strikes) == 0 {
			continue
		}

		for i := range res.Findings {
			f := &res.Findings[i]
			if f.Excluded != nil || f.Breaks(res.Promises) == "" || !f.mayFollowFromLoss() {
				continue
			}
			unexplained := losses.unexplained(f)
			if len(unexplained) == 0 {
				f.Excluded = &e
				continue
			}

			// The example must prove the violation, so it cannot be one that the fault explains.
			isUnexplained := func(p Proof) bool { return slices.Contains(unexplained, p.Wrong) }
			if at := slices.IndexFunc(f.Proofs, isUnexplained); at >= 0 {
				*f = f.WithExample(f.Proofs[at], h, nil)
			}
			res.Notes = append(res.Notes, fmt.Sprintf(
				"%s: the promises of %s do not cover %s, but that fault cannot explain %s (the first is at index %d)",
				f.Name, res.Target, e, Counted(len(unexplained), "anomalous operation"), unexplained[0]))
		}
	}
}

// mayFollowFromLoss reports whether a loss of writes can cause this kind of finding. It cannot crash a node, nor make
// a failed write take effect.
func (f *Finding) mayFollowFromLoss() bool {
	return f.Guarantee != "" && !f.Guarantee.operational() && len(f.Ops) > 0 && f.Breaks([]Guarantee{DefiniteErrors}) == ""
}

// permittedLosses holds the moments of a history at which an exclusion permits a loss of writes.
type permittedLosses struct {
	history history.History
	strikes []history.Strike
	window  time.Duration
}

func lossesOf(e Exclusion, h history.History) permittedLosses {
	losses := permittedLosses{history: h, window: e.Window}
	for _, s := range h.Strikes {
		if s.Struck() && e.Covers(s.Fault) {
			losses.strikes = append(losses.strikes, s)
		}
	}
	return losses
}

// unexplained returns the wrong operations of a finding that no permitted loss explains, sorted by Index.
func (l permittedLosses) unexplained(f *Finding) []int {
	example := Proof{Wrong: f.Impossible}
	for _, op := range f.Ops {
		example.Ops = append(example.Ops, op.Index)
	}
	if example.Wrong < 0 {
		example.Wrong = slices.Max(example.Ops)
	}

	var all []int
	for _, proof := range append([]Proof{example}, f.Proofs...) {
		if !l.spannedBy(proof.Ops) {
			all = append(all, proof.Wrong)
		}
	}
	// A lost write must itself precede the fault. This covers all of them, while a finding keeps only some proofs.
	for _, index := range f.Wrong {
		op := l.history.Find(index)
		if f.Guarantee != Durable || op == nil || op.OnlyReads() || op.Input == nil {
			continue // a dequeue has no input
		}
		if !slices.ContainsFunc(l.strikes, func(s history.Strike) bool { return l.mayUndo(s, op) }) {
			all = append(all, index)
		}
	}

	slices.Sort(all)
	return slices.Compact(all)
}

// spannedBy reports whether a loss lies within a proof: it may have undone one operation, and another completed after it.
func (l permittedLosses) spannedBy(proof []int) bool {
	return slices.ContainsFunc(l.strikes, func(s history.Strike) bool {
		before, after := false, false
		for _, index := range proof {
			if op := l.history.Find(index); op != nil {
				before = before || l.mayUndo(s, op)
				after = after || op.Returned() && op.Return >= s.Began
			}
		}
		return before && after
	})
}

// mayUndo reports whether an operation was invoked before a strike, and recently enough to be lost in it.
func (l permittedLosses) mayUndo(s history.Strike, op *history.Pair) bool {
	recent := l.window == 0 || !op.Returned() || op.Return >= s.Began-l.window
	return op.Call <= s.Start && recent
}

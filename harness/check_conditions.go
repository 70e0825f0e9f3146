package harness

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// conditionsHeld is the [CoverageRule] without which a rejection proves nothing about a user's server.
const conditionsHeld = "every conditional operation succeeded at least once"

// isConditional reports whether a clause expects the success of an operation that a server may reject, such as a compare-and-set.
func (c Clause) isConditional() bool {
	return slices.Contains(c.Want, CallSucceeded) && slices.Contains(c.Tolerated, CallMismatch)
}

// noteDoubtedRejections repeats the reason for unchecked rejections, unless it is the reason for the verdict.
func (res *Results) noteDoubtedRejections() {
	for _, rule := range res.Coverage {
		if rule.Rule == conditionsHeld && rule.Detail != res.Inconclusive {
			res.Notes = append(res.Notes, rule.Detail)
		}
	}
}

// doubtRejections returns the history to check. If the server rejected an operation and never accepted it, not even in the contract
// check, the request or the reading of its response may be wrong. Those rejections are then indeterminate: they show nothing about the
// state, and they may have been successes.
func (res *Results) doubtRejections(rec facts.Record) history.History {
	h := rec.History
	for _, f := range rec.Info.UnverifiedConditions {
		succeeded := func(p history.Pair) bool { return p.F == f && p.Outcome == history.OK }
		rejected := func(p history.Pair) bool { return p.F == f && p.ConditionFailed }
		if slices.ContainsFunc(h.Pairs, succeeded) || !slices.ContainsFunc(h.Pairs, rejected) {
			continue
		}

		h.Pairs = slices.Clone(h.Pairs)
		count := 0
		for i := range h.Pairs {
			if p := &h.Pairs[i]; rejected(*p) {
				p.Outcome = history.Info
				p.ConditionFailed = false
				count++
			}
		}
		why := fmt.Sprintf("no %s ever succeeded, so %s could not be checked; the template or client may be wrong: "+
			"check the order of its arguments, and which responses count as a mismatch", f, Counted(count, "rejection"))
		res.Coverage = slices.Insert(res.Coverage, 0, CoverageRule{Rule: conditionsHeld, Detail: why})
	}
	return h
}

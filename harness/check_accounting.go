package harness

import (
	"reflect"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/judge/facts"
)

// The reasons that no checker states.
const (
	reasonMalformed = "the client could not parse the result"
	reasonCorrupt   = "the result was corrupt"
	reasonUnused    = "the checker cannot interpret the result"
)

// account assigns each operation of the workload to exactly one count of the accounting.
func (res *Results) account(rec facts.Record, check Check, ledger *checking.Ledger) {
	h := rec.History
	a := &res.Accounting
	corrupt := res.corruptOperations()
	usual := usualResults(h, ledger)
	for i := range h.Pairs {
		switch p := &h.Pairs[i]; {
		case rec.Info.Application.HasRequest(p.F): // see [Results.accountForRequests]
		case p.Malformed && corrupt[p.Index]:
			a.Malformed++
			noteUnchecked(a, p, reasonCorrupt, false)
		case p.Malformed:
			a.Malformed++
			noteUnchecked(a, p, reasonMalformed, true)
		case !isResponse(p):
			countWithoutResponse(a, p)
		case ledger == nil && check.Verdict == Unknown:
			a.Unchecked++
			noteUnchecked(a, p, "the check was inconclusive", false) // its own reason decides the verdict
		case ledger == nil:
			a.Checked++ // a checker without a ledger answers for the whole history
		case !isResponse(&ledger.Pairs[i]) && p.Outcome == history.OK: // see [Results.doubtPages]
			a.Unchecked++
			noteUnchecked(a, p, "the result may be only one page", false)
		case !isResponse(&ledger.Pairs[i]): // see [Results.doubtRejections]
			a.Unchecked++
			noteUnchecked(a, p, "that operation never succeeded", false)
		case ledger.Uses[i] == checking.Skipped:
			a.Unchecked++
			noteUnchecked(a, p, ledger.Reasons[i], false)
		case ledger.Uses[i] == checking.UsedWhole, ledger.Uses[i] == checking.UsedOutcome && usual.includes(p):
			a.Checked++
		default:
			a.Unchecked++
			noteUnchecked(a, p, reasonUnused, true)
		}
	}

	for i := range h.Keyless {
		if p := &h.Keyless[i]; isResponse(p) {
			a.Unchecked++
			noteUnchecked(a, p, "the key is missing", false)
		} else {
			countWithoutResponse(a, p)
		}
	}
}

// accountForRequests counts the named requests of an application. Their success is all that there is to check.
func (res *Results) accountForRequests(rec facts.Record) {
	for i := range rec.History.Pairs {
		switch p := &rec.History.Pairs[i]; {
		case !rec.Info.Application.HasRequest(p.F):
		case p.Outcome == history.OK:
			res.Accounting.Checked++
		default:
			countWithoutResponse(&res.Accounting, p)
		}
	}
}

// isResponse reports whether an operation says something about the system's state.
func isResponse(p *history.Pair) bool { return p.Outcome == history.OK || p.ConditionFailed }

func countWithoutResponse(a *Accounting, p *history.Pair) {
	if p.Outcome == history.Fail {
		a.Failed++
	} else {
		a.Indeterminate++
	}
}

// noteUnchecked adds an operation to the group with a reason.
func noteUnchecked(a *Accounting, p *history.Pair, reason string, inconclusive bool) {
	at := slices.IndexFunc(a.Reasons, func(g UncheckedGroup) bool { return g.Reason == reason })
	if at < 0 {
		at = len(a.Reasons)
		a.Reasons = append(a.Reasons, UncheckedGroup{Reason: reason, Inconclusive: inconclusive, Example: OpResultOf(*p)})
	}
	a.Reasons[at].Count++
}

// accountingDoubt describes responses that may hide a violation, or returns "".
func accountingDoubt(a *Accounting) string {
	if at := slices.IndexFunc(a.Reasons, func(g UncheckedGroup) bool { return g.Inconclusive }); at >= 0 {
		return a.Reasons[at].String()
	}
	return ""
}

// qualify adds the responses that were not checked to the reason of a valid verdict.
func qualify(a *Accounting, reason string) string {
	for _, g := range a.Reasons {
		reason += "; " + g.String()
	}
	return reason
}

// resultForm is the type of the results of a function.
type resultForm struct {
	f    string
	kind reflect.Type
}

// resultForms has the forms that most operations of their function return. Many systems acknowledge a write with a revision or a word.
type resultForms map[resultForm]bool

// usualResults returns the usual forms among the operations whose results the checker did not examine.
func usualResults(h history.History, ledger *checking.Ledger) resultForms {
	if ledger == nil {
		return nil
	}
	isAcknowledgement := func(op int) bool { return ledger.Uses[op] == checking.UsedOutcome && isGranted(&h.Pairs[op]) }

	counts := map[resultForm]int{}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; isAcknowledgement(i) && hasOwnResult(p) {
			counts[formOf(p)]++
		}
	}
	if len(counts) == 0 {
		return nil
	}

	totals := map[string]int{}
	for i := range h.Pairs {
		if isAcknowledgement(i) {
			totals[h.Pairs[i].F]++
		}
	}
	usual := resultForms{}
	for form, count := range counts {
		usual[form] = 2*count > totals[form.f]
	}
	return usual
}

// includes reports whether the result of an operation says nothing that a checker could have missed.
func (forms resultForms) includes(p *history.Pair) bool { return !hasOwnResult(p) || forms[formOf(p)] }

func formOf(p *history.Pair) resultForm { return resultForm{p.F, reflect.TypeOf(p.Output)} }

// hasOwnResult reports whether an operation returned something other than its input.
func hasOwnResult(p *history.Pair) bool {
	return isGranted(p) && p.Output != nil && !reflect.DeepEqual(p.Output, p.Input)
}

// isGranted reports whether an operation succeeded, and did not return false to say that it was refused.
func isGranted(p *history.Pair) bool { return p.Outcome == history.OK && p.Output != false }

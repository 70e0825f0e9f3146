package facts

import (
	"reflect"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
)

// The reasons that no checker states.
const (
	reasonMalformed = "the client could not parse the result"
	reasonCorrupt   = "the result was corrupt"
	reasonUnused    = "the checker cannot interpret the result"
)

// Checking is what a checker did with the history of a workload.
type Checking struct {
	History history.History  // before any response was hidden from the checker
	Ledger  *checking.Ledger // nil if the checker has none
	Decided bool
	Corrupt map[int]bool // the indices of the malformed responses that a finding reports
}

// Account assigns each operation of a record to exactly one count.
func Account(rec Record, c Checking) record.Accounting {
	var a record.Accounting
	usual := usualResults(c.History, c.Ledger)
	for i := range c.History.Pairs {
		if !rec.Info.Application.HasRequest(c.History.Pairs[i].F) {
			c.account(&a, i, usual)
		}
	}

	for i := range c.History.Keyless {
		if p := &c.History.Keyless[i]; isResponse(p) {
			a.Unchecked++
			noteUnchecked(&a, p, "the key is missing", false)
		} else {
			countWithoutResponse(&a, p)
		}
	}

	// The success of an application's named request is all that there is to check.
	for i := range rec.History.Pairs {
		switch p := &rec.History.Pairs[i]; {
		case !rec.Info.Application.HasRequest(p.F):
		case p.Outcome == history.OK:
			a.Checked++
		default:
			countWithoutResponse(&a, p)
		}
	}
	return a
}

// account counts the operation at a position of the history.
func (c Checking) account(a *record.Accounting, i int, usual resultForms) {
	switch p, ledger := &c.History.Pairs[i], c.Ledger; {
	case p.Malformed && c.Corrupt[p.Index]:
		a.Malformed++
		noteUnchecked(a, p, reasonCorrupt, false)
	case p.Malformed:
		a.Malformed++
		noteUnchecked(a, p, reasonMalformed, true)
	case !isResponse(p):
		countWithoutResponse(a, p)
	case ledger == nil && !c.Decided:
		a.Unchecked++
		noteUnchecked(a, p, "the check was inconclusive", false) // its own reason decides the verdict
	case ledger == nil:
		a.Checked++ // a checker without a ledger answers for the whole history
	case !isResponse(&ledger.Pairs[i]) && p.Outcome == history.OK: // hidden by the rule paginated-reads
		a.Unchecked++
		noteUnchecked(a, p, "the result may be only one page", false)
	case !isResponse(&ledger.Pairs[i]): // hidden by the rule unverified-rejections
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

// isResponse reports whether an operation says something about the system's state.
func isResponse(p *history.Pair) bool { return p.Outcome == history.OK || p.ConditionFailed }

func countWithoutResponse(a *record.Accounting, p *history.Pair) {
	if p.Outcome == history.Fail {
		a.Failed++
	} else {
		a.Indeterminate++
	}
}

// noteUnchecked adds an operation to the group with a reason.
func noteUnchecked(a *record.Accounting, p *history.Pair, reason string, inconclusive bool) {
	at := slices.IndexFunc(a.Reasons, func(g record.UncheckedGroup) bool { return g.Reason == reason })
	if at < 0 {
		at = len(a.Reasons)
		a.Reasons = append(a.Reasons, record.UncheckedGroup{Reason: reason, Inconclusive: inconclusive, Example: record.OpResultOf(*p)})
	}
	a.Reasons[at].Count++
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

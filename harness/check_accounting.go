package harness

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
)

// Accounting says what the verdict made of each operation. Its counts add up to the total of [Results].Ops. It is zero in the results
// of earlier releases.
type Accounting struct {
	Checked       int `json:"checked"`       // responses that the checker used
	Indeterminate int `json:"indeterminate"` // operations that may or may not have taken effect
	Failed        int `json:"failed"`        // operations that certainly had no effect
	Malformed     int `json:"malformed"`     // successful responses that the client could not parse
	Unchecked     int `json:"unchecked"`     // responses that the checker did not use
	// Reasons divides the malformed and the unchecked responses into groups, in the order of their first operations.
	Reasons []UncheckedGroup `json:"reasons,omitempty"`
}

// UncheckedGroup is a number of responses that the checker did not use, for one reason.
type UncheckedGroup struct {
	Count  int    `json:"count"`
	Reason string `json:"reason"`
	// Inconclusive is true if the responses may hide a violation, so that the verdict cannot be valid.
	Inconclusive bool     `json:"inconclusive"`
	Example      OpResult `json:"example"` // the first of them
}

// String describes the group in a clause, which quotes the example if the responses may hide a violation.
func (g UncheckedGroup) String() string {
	verb := "were"
	if g.Count == 1 {
		verb = "was"
	}
	text := fmt.Sprintf("%s %s not checked, because %s", Counted(g.Count, "response"), verb, g.Reason)
	if !g.Inconclusive {
		return text
	}
	return fmt.Sprintf("%s; operation %d (%s): %s", text, g.Example.Index, g.Example.F, quoteResponse(g.Example))
}

// maxQuotedResult is the number of characters of a result that a reason quotes.
const maxQuotedResult = 120

func quoteResponse(op OpResult) string {
	if op.Outcome != history.OK {
		return op.Error
	}
	encoded, err := json.Marshal(op.Output)
	if err != nil { // JSON has no NaN or infinity
		encoded = fmt.Append(nil, op.Output)
	}
	text := []rune(string(encoded))
	if len(text) > maxQuotedResult {
		text = append(text[:maxQuotedResult], '…')
	}
	return "the result was " + string(text)
}

// The reasons that no checker states.
const (
	reasonMalformed = "the client could not parse the result"
	reasonCorrupt   = "the result was corrupt"
	reasonUnused    = "the checker cannot interpret the result"
)

// account assigns each operation of the workload to exactly one count of the accounting.
func (res *Results) account(rec Recorded, check Check, ledger *Ledger) {
	h := rec.History
	a := &res.Accounting
	corrupt := res.corruptOperations()
	usual := usualResults(h, ledger)
	for i := range h.Pairs {
		switch p := &h.Pairs[i]; {
		case rec.Info.Application.hasRequest(p.F): // see [Results.accountForRequests]
		case p.Malformed && corrupt[p.Index]:
			a.Malformed++
			a.note(p, reasonCorrupt, false)
		case p.Malformed:
			a.Malformed++
			a.note(p, reasonMalformed, true)
		case !isResponse(p):
			a.countWithoutResponse(p)
		case ledger == nil && check.Verdict == Unknown:
			a.Unchecked++
			a.note(p, "the check was inconclusive", false) // its own reason decides the verdict
		case ledger == nil:
			a.Checked++ // a checker without a ledger answers for the whole history
		case !isResponse(&ledger.pairs[i]) && p.Outcome == history.OK: // see [Results.doubtPages]
			a.Unchecked++
			a.note(p, "the result may be only one page", false)
		case !isResponse(&ledger.pairs[i]): // see [Results.doubtRejections]
			a.Unchecked++
			a.note(p, "that operation never succeeded", false)
		case ledger.uses[i] == skipped:
			a.Unchecked++
			a.note(p, ledger.reasons[i], false)
		case ledger.uses[i] == usedWhole, ledger.uses[i] == usedOutcome && usual.includes(p):
			a.Checked++
		default:
			a.Unchecked++
			a.note(p, reasonUnused, true)
		}
	}

	for i := range h.Keyless {
		if p := &h.Keyless[i]; isResponse(p) {
			a.Unchecked++
			a.note(p, "the key is missing", false)
		} else {
			a.countWithoutResponse(p)
		}
	}
}

// accountForRequests counts the named requests of an application. Their success is all that there is to check.
func (res *Results) accountForRequests(rec Recorded) {
	for i := range rec.History.Pairs {
		switch p := &rec.History.Pairs[i]; {
		case !rec.Info.Application.hasRequest(p.F):
		case p.Outcome == history.OK:
			res.Accounting.Checked++
		default:
			res.Accounting.countWithoutResponse(p)
		}
	}
}

// isResponse reports whether an operation says something about the system's state.
func isResponse(p *history.Pair) bool { return p.Outcome == history.OK || p.ConditionFailed }

func (a *Accounting) countWithoutResponse(p *history.Pair) {
	if p.Outcome == history.Fail {
		a.Failed++
	} else {
		a.Indeterminate++
	}
}

// note adds an operation to the group with a reason.
func (a *Accounting) note(p *history.Pair, reason string, inconclusive bool) {
	at := slices.IndexFunc(a.Reasons, func(g UncheckedGroup) bool { return g.Reason == reason })
	if at < 0 {
		at = len(a.Reasons)
		a.Reasons = append(a.Reasons, UncheckedGroup{Reason: reason, Inconclusive: inconclusive, Example: OpResultOf(*p)})
	}
	a.Reasons[at].Count++
}

// doubt describes responses that may hide a violation, or returns "".
func (a *Accounting) doubt() string {
	if at := slices.IndexFunc(a.Reasons, func(g UncheckedGroup) bool { return g.Inconclusive }); at >= 0 {
		return a.Reasons[at].String()
	}
	return ""
}

// qualify adds the responses that were not checked to the reason of a valid verdict.
func (a *Accounting) qualify(reason string) string {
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
func usualResults(h history.History, ledger *Ledger) resultForms {
	if ledger == nil {
		return nil
	}
	isAcknowledgement := func(op int) bool { return ledger.uses[op] == usedOutcome && isGranted(&h.Pairs[op]) }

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

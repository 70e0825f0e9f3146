package record

import (
	"encoding/json"
	"fmt"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Accounting says what the verdict made of each operation. Its counts add up to the total of harness.Results.Ops. It is zero in the results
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
	text := fmt.Sprintf("%s %s not checked, because %s", prose.Counted(g.Count, "response"), verb, g.Reason)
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

// Check is the verdict of one checker.
type Check struct {
	Name       string                                         `json:"name"`
	Verdict    consistency.Validity                           `json:"verdict"`               // about Guarantee
	Guarantee  consistency.Guarantee                          `json:"guarantee,omitempty"`   // the strongest that the checker decides
	Weaker     map[consistency.Guarantee]consistency.Validity `json:"weaker,omitempty"`      // what an invalid history still has
	WhyUnknown map[consistency.Guarantee]string               `json:"why_unknown,omitempty"` // why a weaker guarantee was not decided
	Reason     string                                         `json:"reason"`
	Ops        int                                            `json:"ops"`
	Keys       int                                            `json:"keys"`
	Undecided  []string                                       `json:"undecided,omitempty"`
	TooWeak    bool                                           `json:"too_weak,omitempty"` // see [consistency.Verdict]
	DurationMS float64                                        `json:"duration_ms"`
	Stats      map[string]any                                 `json:"stats,omitempty"`
}

// OpCounts counts operations by outcome. Total is the sum of OK, Fail and Info. ConditionFailed counts those of Fail to
// which the system answered that a condition does not hold, Aborted those that it gave up because of a conflict, and
// Abandoned those that the client aborted on purpose. Hung counts those of Info whose client ignored its deadline.
type OpCounts struct {
	Total           int `json:"total"`
	OK              int `json:"ok"`
	Fail            int `json:"fail"`
	ConditionFailed int `json:"unmet"`
	Aborted         int `json:"aborted,omitempty"`
	Abandoned       int `json:"abandoned,omitempty"`
	Info            int `json:"info"`
	Hung            int `json:"hung"`
}

// CoverageRule is a condition that a run must meet for a valid verdict to mean anything.
type CoverageRule struct {
	Rule   string `json:"rule"` // "every kind of operation succeeded"
	Met    bool   `json:"met"`
	Detail string `json:"detail"` // the evidence, or what was missing
}

// ErrorKind classifies the error of a failed run, so that reports can give advice without parsing its text. It is empty for
// any other error.
type ErrorKind string

// The kinds of errors.
const (
	ErrorDiskFull ErrorKind = "disk-full" // the disk that holds the run directory is full
	ErrorRefused  ErrorKind = "refused"   // the error wraps harness.ErrRefused
	ErrorWithLog  ErrorKind = "with-log"  // the error quotes a node's log, which shows the cause
)

// AbortedText says which share of the calls was aborted.
func (c OpCounts) AbortedText() string {
	return prose.Percent(float64(c.Aborted)/float64(max(c.Total, 1))) +
		" of operations were aborted because of conflicts; aborts do not count as unavailability"
}

// ThreadLimit says that a supervised server had threads, which the simulator switches only at system calls. The zero value says nothing.
type ThreadLimit struct {
	// Runtime is one in which they switch anywhere.
	Runtime string `json:"runtime"`
}

// Note states the limit, and how to overcome it. The type of its result is not part of the API.
func (l ThreadLimit) Note() remedy.Text {
	return remedy.Textf("threads switched only at system calls, so a race between them may have been missed; "+
		"to cover that, also run with %s", remedy.Set("runtime", l.Runtime))
}

// NodeUpgrade says which version a node ran when: From until AtMS, and To since then.
type NodeUpgrade struct {
	Node string   `json:"node"`
	From string   `json:"from"`
	To   string   `json:"to"`
	AtMS *float64 `json:"at_ms"` // nil if the node was never upgraded
}

// RuleID names a rule of the verdict, such as "enough-operations". docs/reference/rules.md lists them.
type RuleID string

// RuleResult is something that a rule of the verdict has found, hidden, excused or missed in a run.
type RuleResult struct {
	ID     RuleID `json:"id"`
	Detail string `json:"detail"` // a clause with the measured values
}

package template

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"google.golang.org/grpc/codes"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Result is the kind of result that an operation has.
type Result int

// The kinds of results.
const (
	Ack        Result = iota // none: the operation only succeeds
	Condition                // none, but the operation may find that its condition does not hold
	Token                    // like Condition, with a fencing token
	Number                   // an integer, or no value
	List                     // integers
	Boolean                  // whether a set contained the element, or changed
	Presence                 // like Boolean, and false if the key has no value
	Offset                   // of a record in a log
	Records                  // pairs of an offset and a value
	Success                  // none, and any body will do
	Identifier               // of an object that the server has created, as a string
)

// unclear is the error of a response that a rule or a path could explain. The outcome of the operation is indeterminate.
type unclear struct {
	error
	hint string // what the user could add to the plan
}

func (u unclear) Error() string { return u.error.Error() + " (" + u.hint + ")" }
func (u unclear) Unwrap() error { return u.error }

// Advice returns the hint, which the contract check shows.
func (u unclear) Advice() string { return u.hint }

// The hints of [unclear].
const (
	hintEmpty    = "if this means that the key has no value, set empty_if"
	hintMismatch = "if this means that the condition did not hold, set mismatch_if"
	hintPick     = "add -> and the place of the result to the template"
	hintSuccess  = "if this means success, end the template with -> /REGEXP/ that matches it"
)

// Outcome interprets the response to a request that was filled in with the values. It returns the result as JSON, or nil if there
// is none. Its errors are those of a harness.Client.
//
// The first of these that applies decides: empty_if for a read, mismatch_if for an operation with a condition, failed_if, the meaning of a
// redirect, an error in the response, and finally the result. A result that does not fit its kind is malformed. The caller must have tested
// elsewhere_if. Of the other rules, only failed_if applies to a named call.
func (t *Template) Outcome(kind Result, rules Rules, r Response, values Values, quote Quote) ([]byte, error) {
	isRead := kind == Number || kind == List || kind == Records
	isConditional := kind == Condition || kind == Token
	switch {
	case kind == Success:
		return nil, t.checkSuccess(rules, r, values, quote)
	case isRead && r.matches(rules.empty):
		return nil, nil
	case kind == Presence && r.matches(rules.empty):
		return json.Marshal(false)
	case isConditional && r.matches(rules.mismatch):
		return nil, fmt.Errorf("%w: %s", harness.ErrConditionFailed, r.Describe(quote))
	case r.matches(rules.failed):
		return nil, fmt.Errorf("%w: %s", harness.ErrNotApplied, r.Describe(quote))
	case kind == Ack && r.redirect == AfterEffect:
		return nil, nil
	case r.redirect == Ambiguous, r.redirect == AfterEffect:
		return nil, r.redirect.Explain(errors.New(r.Describe(quote)))
	case r.reportsError(t.pick):
		return nil, unexplained(kind, rules, r, quote)
	}

	value, err := t.result(kind, rules, r, values)
	if missing := new(missingError); errors.As(err, missing) && kind != Ack && kind != Identifier {
		err = unclear{err, "correct the path, or write " + missing.path + "? if the server omits it to say that there is no value"}
	}
	switch {
	case errors.Is(err, harness.ErrConditionFailed):
		return nil, fmt.Errorf("%w: %s", err, r.Describe(quote))
	case err != nil:
		return nil, malformed{fmt.Errorf("unexpected response %s: %w", r.Describe(quote), err)}
	case value == nil:
		return nil, nil
	}
	return json.Marshal(value)
}

// result returns the result of an operation from a successful response.
func (t *Template) result(kind Result, rules Rules, r Response, values Values) (any, error) {
	if kind == Records {
		return t.pick.records(r, values)
	}
	value, err := t.pick.from(r, values)
	if err != nil {
		return nil, err
	}
	return t.convert(kind, value, rules)
}

// malformed, lacksRule and unsupported mark an error without changing its text.
type (
	malformed   struct{ error }
	lacksRule   struct{ error }
	unsupported struct{ error }
)

// Unsupported returns an error with the same text that also wraps harness.ErrUnsupported.
func Unsupported(err error) error { return unsupported{err} }

func (m malformed) Unwrap() []error { return []error{m.error, harness.ErrMalformed} }
func (l lacksRule) Unwrap() []error {
	return []error{l.error, harness.ErrMalformed, remedy.ErrLacksRule}
}
func (u unsupported) Unwrap() []error { return []error{u.error, harness.ErrUnsupported} }

var soundsAbsent = regexp.MustCompile(`(?i)key.*(not.?found|not exist)|no rows|no such key|^not.?found`)

var soundsLikeFollower = regexp.MustCompile(`(?i)not (the |a )?leader|no leader`)

// unexplained returns the error for an error response that no rule matches. If the plan evidently lacks a rule, the response
// counts as malformed, so that the contract check shows it before the run.
func unexplained(kind Result, rules Rules, r Response, quote Quote) error {
	err := errors.New(r.Describe(quote))
	if r.isRejected() {
		err = harness.NotApplied(err)
	}

	isAbsent := r.status == http.StatusNotFound || r.code == codes.NotFound || soundsAbsent.MatchString(r.body)
	isConflict := r.status == http.StatusConflict || r.status == http.StatusPreconditionFailed || r.code == codes.FailedPrecondition
	switch {
	case r.protocol == GRPC && soundsLikeFollower.MatchString(r.body): // which some servers report as FailedPrecondition
		return err
	case r.code == codes.Unimplemented:
		return unsupported{err}
	case r.status == http.StatusMethodNotAllowed, r.status == http.StatusNotImplemented,
		r.status == http.StatusNotFound && (kind == Ack || kind == Offset || kind == Identifier):
		return unsupported{err}
	case isAbsent && rules.empty == nil && (kind == Number || kind == List || kind == Presence || kind == Records):
		return lacksRule{unclear{err, hintEmpty}}
	case (isAbsent || isConflict) && rules.mismatch == nil && (kind == Condition || kind == Token):
		return lacksRule{unclear{err, hintMismatch}}
	}
	return err
}

// convert turns what the template picked from a successful response into the result of an operation.
func (t *Template) convert(kind Result, value any, rules Rules) (any, error) {
	switch kind {
	case Ack:
		return nil, t.checkAck(value)
	case Condition:
		return nil, t.checkCondition(value, rules)
	case Token:
		return t.token(value)
	case Identifier:
		return identifier(value)
	case Offset:
		return offset(value)
	case List:
		return list(value)
	case Boolean, Presence:
		return t.boolean(value)
	}

	text, isScalar := scalar(value)
	switch {
	case !isScalar:
		return nil, unclear{errors.New("expected an integer"), hintPick}
	case text == "":
		return nil, nil
	}
	return integer(text)
}

// successWord matches the plain texts that count as success. Any other text could be an error message.
var successWord = regexp.MustCompile(`(?i)^(true|yes|ok|okay|ack|done|success|successful|set|stored|saved|written|created|updated|` +
	`added|appended|enqueued|swapped|acquired|released)[.!]?$`)

// isYes reports whether a text is a word of success or a positive integer.
func isYes(text string) bool {
	n, err := integer(text)
	return err == nil && n > 0 || successWord.MatchString(text)
}

// isNo reports whether a value is an explicit refusal. No value counts only if the template picks it, or if it is the reply to
// SET: a script or an HTTP handler also returns nothing when it succeeds.
func (t *Template) isNo(value any) bool {
	text, isScalar := scalar(value)
	if text == "" && isScalar {
		return t.pick != nil || t.Protocol == Redis && strings.EqualFold(t.words[0].fill(nil), "SET")
	}
	return text == "0" || strings.EqualFold(text, "false")
}

func (t *Template) checkAck(value any) error {
	text, isScalar := scalar(value)
	_, notInteger := integer(text)
	switch {
	case t.pick != nil && (t.isNo(value) || errorText.MatchString(text) || strings.HasPrefix(text, "-")):
		return fmt.Errorf("%s does not show success", t.pick.source)
	case t.pick != nil, t.Protocol == Redis:
		return nil
	case !isScalar, text == "", notInteger == nil, successWord.MatchString(text):
		return nil
	}
	return unclear{errors.New("it could be an error message"), hintSuccess}
}

func (t *Template) checkCondition(value any, rules Rules) error {
	text, isScalar := scalar(value)
	undecided := errors.New("it does not show whether the condition held")
	switch {
	case t.isNo(value):
		return harness.ErrConditionFailed
	case isYes(text), !isScalar && rules.mismatch != nil, isScalar && text == "" && t.Protocol != Redis:
		return nil
	case !isScalar:
		return unclear{undecided, hintPick + ", or set mismatch_if"}
	}
	return unclear{undecided, hintMismatch + "; " + hintSuccess}
}

func (t *Template) token(value any) (any, error) {
	text, _ := scalar(value)
	if text == "0" {
		return nil, unclear{errors.New("0 could be a fencing token or a refusal"), hintMismatch}
	}
	if t.isNo(value) {
		return nil, harness.ErrConditionFailed
	}
	if token, err := integer(text); err == nil && token > 0 {
		return token, nil
	}
	return nil, unclear{errors.New("expected a positive fencing token"), hintPick}
}

func (t *Template) boolean(value any) (any, error) {
	text, _ := scalar(value)
	switch {
	case t.isNo(value):
		return false, nil
	case text == "1" || strings.EqualFold(text, "true"):
		return true, nil
	}
	return nil, unclear{errors.New("expected true, false, 1 or 0"), hintPick}
}

// maxExactFloat is the limit below which a float64 represents every integer.
const maxExactFloat = 1 << 53

// integer parses 7, and also 7.0 and 7e0, which some servers return for it.
func integer(text string) (int64, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, nil
	}
	if f, err := strconv.ParseFloat(text, 64); err == nil && f == math.Trunc(f) && math.Abs(f) < maxExactFloat {
		return int64(f), nil
	}
	return 0, errors.New("expected an integer")
}

// list reads an array of integers, or a text in which white space or commas separate them.
func list(value any) ([]int64, error) {
	if text, isString := value.(string); isString {
		value = decode(text)
	}
	elements, isArray := value.([]any)
	text, isScalar := scalar(value)
	notList := errors.New("expected a list of integers")
	if !isArray && !isScalar {
		return nil, unclear{notList, hintPick}
	}
	for _, field := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		elements = append(elements, field)
	}

	numbers := make([]int64, len(elements))
	for i, element := range elements {
		text, isScalar := scalar(element)
		if !isScalar {
			return nil, unclear{notList, "pick one value from each element, as in -> .[].value or -> .[][0]"}
		}
		n, err := integer(text)
		if err != nil {
			return nil, notList
		}
		numbers[i] = n
	}
	return numbers, nil
}

// Text returns the result of a probe, with one line for each element of an array. It is empty if there is no value.
func (t *Template) Text(r Response, values Values, quote Quote) (string, error) {
	// A status page may well count errors in its fields, so only the status and plain text show that the probe failed.
	if text, _ := r.value.(string); r.isError || errorText.MatchString(text) {
		return "", errors.New(r.Describe(quote))
	}
	value, err := t.pick.from(r, values)
	if err != nil {
		return "", fmt.Errorf("unexpected response %s: %w", r.Describe(quote), err)
	}

	elements, isArray := value.([]any)
	if !isArray {
		elements = []any{value}
	}
	lines := make([]string, len(elements))
	for i, element := range elements {
		lines[i] = textOf(element)
	}
	return strings.Join(lines, "\n"), nil
}

// CheckReady returns an error if a probe failed, or if it picks a result that is false, 0 or no value.
func (t *Template) CheckReady(r Response, values Values, quote Quote) error {
	text, err := t.Text(r, values, quote)
	if err == nil && t.pick != nil && t.isNo(text) {
		return fmt.Errorf("%s is false, 0 or empty in the response %s", t.pick.source, r.Describe(quote))
	}
	return err
}

// Package remedy represents errors and advice as data, so that they can be worded for the user when they are printed.
//
// The code that gives advice does not know whether the user sets a value with a flag or in a plan, or how they run capsize. It therefore
// passes each [Setting] and each [cmdline.Command] as an argument of [Textf], and the resulting [Text] keeps them apart from the words
// around them. [Describe] returns the Text of any error. A Text is sent between processes and stored as JSON, and [Text.Render] words it
// last. Literal text is never changed, so it can quote anything.
package remedy

import (
	"errors"
	"fmt"
	"slices"
)

// Errorf is [fmt.Errorf] with the arguments of [Textf].
func Errorf(format string, args ...any) error {
	return described{fmt.Errorf(format, args...), new(Textf(format, args...))}
}

// described is an error with its parts. They are behind a pointer, because errors are compared.
type described struct {
	error
	parts *Text
}

func (d described) Unwrap() error { return d.error }

func (d described) Parts() Text { return *d.parts }

// With returns an error with advice, for the packages that package advice imports.
func With(err error, do Text) error { return Errorf("%w%s", err, Do.Line(do)) }

// Verbatim marks an error whose advice is, or ends with, a command to paste. Such advice is never wrapped.
func Verbatim(err error) error {
	parts := slices.Clone(Describe(err))
	for i := range parts {
		parts[i].Verbatim = parts[i].Label == Do
	}
	return described{err, &parts}
}

// Describe returns the message of an error with the parts of the errors that it wraps. Its String is err.Error().
func Describe(err error) Text {
	var inner []Text
	switch e := err.(type) {
	case nil:
		return nil
	case interface{ Parts() Text }:
		inner = append(inner, e.Parts())
	case interface{ Unwrap() error }:
		inner = append(inner, Describe(e.Unwrap()))
	case interface{ Unwrap() []error }:
		for _, wrapped := range e.Unwrap() {
			inner = append(inner, Describe(wrapped))
		}
	}
	return Within(err.Error(), inner...)
}

// Of returns what an error advises the user to do, or "" if it gives no advice. See advice.Error.
func Of(err error) string {
	if _, do := Describe(err).Cut(Do); len(do) > 0 {
		return do.String()
	}
	var advising interface{ Advice() string } // its advice need not be in its message
	if !errors.As(err, &advising) {
		return ""
	}
	return advising.Advice()
}

// QuotesLog reports whether the text of an error includes an excerpt from a node's log.
func QuotesLog(err error) bool {
	var quoting interface{ QuotesLog() bool }
	return errors.As(err, &quoting) && quoting.QuotesLog()
}

// ErrLacksRule marks an error response that the contract check shows as malformed, because the plan seems to lack a rule for it. During
// the load it is an ordinary error: the server did not report success.
var ErrLacksRule = errors.New("no rule matches the error response")

// Package advice defines errors that tell the user what went wrong, why, and what to do next.
package advice

import (
	"errors"
	"slices"

	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Error is something that the user can do something about. Its text has a line for each part.
type Error struct {
	Err error  // what happened
	Why string // the cause, if it is known and Err does not say it
	Do  string // what to do, such as a command; "" if that is clear

	why, do *remedy.Text // the parts of Why and Do, if they have any
}

func (e Error) Error() string { return e.withLines(remedy.Plain(e.Err.Error())).String() }

// Parts returns the message as data, which capsize's command line words for its user.
func (e Error) Parts() remedy.Text { return e.withLines(remedy.Describe(e.Err)) }

func (e Error) withLines(what remedy.Text) remedy.Text {
	return slices.Concat(what, remedy.Why.Line(partsOf(e.Why, e.why)), remedy.Do.Line(partsOf(e.Do, e.do)))
}

// partsOf goes by the field, because a caller may have assigned it after its parts were set.
func partsOf(field string, parts *remedy.Text) remedy.Text {
	if parts == nil {
		return remedy.Plain(field)
	}
	return remedy.Within(field, *parts)
}

// Unwrap returns what happened.
func (e Error) Unwrap() error { return e.Err }

// Advice returns what to do. The harness adds no advice of its own to an error that has some.
func (e Error) Advice() string { return e.Do }

// ErrRefused marks a mistake of the user. Programs know it as harness.ErrRefused.
var ErrRefused = errors.New("refused")

// Refuse returns the error for a mistake of the user, which is an [ErrRefused].
func Refuse(format string, args ...any) Error {
	return Error{Err: mistake{remedy.Errorf(format, args...)}}
}

// Because returns the error with its cause.
func (e Error) Because(why error) Error {
	e.Why = why.Error()
	e.why = new(remedy.Describe(why))
	return e
}

// Try returns the error with what to do.
func (e Error) Try(do string) Error {
	e.Do = do
	e.do = nil
	return e
}

// Tryf is [Error.Try] with a format.
func (e Error) Tryf(format string, args ...any) Error {
	e.do = new(remedy.Textf(format, args...))
	e.Do = e.do.String()
	return e
}

type mistake struct{ error }

func (m mistake) Unwrap() error { return m.error }

func (mistake) Is(target error) bool { return target == ErrRefused }

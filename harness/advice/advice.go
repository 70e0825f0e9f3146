// Package advice defines errors that tell the user what went wrong, why, and what to do next.
package advice

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// Error is something that the user can do something about. Its text has a line for each part.
type Error struct {
	Err error  // what happened
	Why string // the cause, if it is known and Err does not say it
	Do  string // what to do, such as a command; "" if that is clear
}

func (e Error) Error() string {
	text := e.Err.Error()
	if e.Why != "" {
		text += remedy.WhyLine(e.Why)
	}
	if e.Do != "" {
		text += remedy.Line(e.Do)
	}
	return text
}

// Unwrap returns what happened.
func (e Error) Unwrap() error { return e.Err }

// Advice returns what to do. The harness adds no advice of its own to an error that has some.
func (e Error) Advice() string { return e.Do }

// Refuse returns the error for a mistake of the user, which is a [harness.ErrRefused].
func Refuse(format string, args ...any) Error {
	return Error{Err: mistake{fmt.Errorf(format, args...)}}
}

// Because returns the error with its cause.
func (e Error) Because(why error) Error {
	e.Why = why.Error()
	return e
}

// Try returns the error with what to do.
func (e Error) Try(do string) Error {
	e.Do = do
	return e
}

type mistake struct{ error }

func (m mistake) Unwrap() error { return m.error }

func (mistake) Is(target error) bool { return target == harness.ErrRefused }
